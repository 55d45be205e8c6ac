package dev.starling.testbed.web;

import static dev.starling.testbed.web.JsonBytes.array;
import static dev.starling.testbed.web.JsonBytes.object;
import static dev.starling.testbed.web.JsonBytes.row;

import dev.starling.testbed.MainJob;
import dev.starling.testbed.live.Conditions;
import dev.starling.testbed.live.Overview;
import dev.starling.testbed.observe.Deliveries;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.Totals;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Setup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/** Encodes the feed's events as JSON. It uses arrays instead of objects for rows, because there may be ten thousand. */
final class FeedJson {
    /** The links of a special kind are sent in full with each event. A picture could not tell more of them apart. */
    private static final int STYLED_LINKS_MAX = 1000;

    private FeedJson() {}

    /**
     * The state of a run at one time.
     *
     * @param generation the number of times that the shown run has changed
     * @param next the number of the next observation
     * @param sinceNs the time of the oldest observation in the log
     * @param missing the number of items that each peer lacks
     */
    record State(
            int generation,
            long next,
            long sinceNs,
            Overview overview,
            Totals totals,
            List<Deliveries.Spread> items,
            Map<Integer, Integer> missing) {}

    /** Encodes the full state. */
    static byte[] fullState(Run run, MainJob job, State state) {
        Overview now = state.overview;
        return JsonBytes.object(json -> {
            json.writeStringProperty("type", "all");
            head(json, state);
            Setup setup = run.setup();
            object(json, "run", () -> {
                json.writeStringProperty("world", setup.simulated() ? "simulated" : "real");
                json.writeNumberProperty("seed", setup.seed());
                json.writeNumberProperty("peers", setup.peers());
                json.writeStringProperty(
                        "topology", String.valueOf(setup.protocol().settings().get("topology")));
                json.writeStringProperty("transport", setup.protocol().label());
                json.writeStringProperty("command", run.scenario().commandLine());
                json.writeBooleanProperty("replayable", true);
                Setup.Links first = setup.links();
                lossAndLatency(json, first.loss(), first.latencyMin(), first.latencyMax());
                json.writeStringProperty("scenario", run.scenario().name());
                json.writeStringProperty("whyNoSnapshot", job.whyNoSnapshot().orElse(""));
            });
            array(json, "forms", () -> setup.helpLines().forEach(json::writeString));
            array(json, "peers", () -> now.peers().forEach(peer -> peer(json, peer)));
            array(json, "links", () -> now.links().forEach(link -> link(json, link)));
            state(json, now, job);
            totals(json, state);
            array(json, "items", () -> state.items.forEach(item -> item(json, item)));
            array(json, "asked", () -> state.totals.commands().forEach(control -> asked(json, control)));
        });
    }

    /** Encodes the changes since the previous state. */
    static byte[] changes(State previous, State state, MessageSamples samples, MainJob job) {
        Overview before = previous.overview;
        Overview now = state.overview;
        return JsonBytes.object(json -> {
            json.writeStringProperty("type", "changes");
            head(json, state);
            if (before.timeNs() != now.timeNs() || !before.equals(now)) {
                peers(json, before, now);
                links(json, before, now);
                state(json, now, job);
            }
            totals(json, state);
            List<Deliveries.Spread> changed = state.items.stream()
                    .filter(item -> !previous.items.contains(item))
                    .toList();
            array(json, "items", () -> changed.forEach(item -> item(json, item)));
            array(json, "messages", () -> samples.flights.forEach(flight -> flight(json, flight)));
            json.writeStringProperty("whyNoSnapshot", job.whyNoSnapshot().orElse(""));
            array(json, "obeyed", () -> samples.obeyed.forEach(done -> asked(json, done)));
            array(json, "begun", () -> samples.begun.forEach(begun -> asked(json, begun)));
        });
    }

    /** Writes a command as a row of two elements when it starts, or of four when it has finished. A fifth marks one that was given up. */
    private static void asked(JsonGenerator json, Observation control) {
        if (control instanceof Observation.Obeyed done && done.givenUp()) {
            row(json, done.timeNs(), done.command(), done.ok(), done.answer(), done.givenUp());
        } else if (control instanceof Observation.Obeyed done) {
            row(json, done.timeNs(), done.command(), done.ok(), done.answer());
        } else if (control instanceof Observation.Asked begun) {
            row(json, begun.timeNs(), begun.command());
        }
    }

    private static void head(JsonGenerator json, State state) {
        Overview now = state.overview;
        json.writeNumberProperty("generation", state.generation);
        json.writeNumberProperty("timeNs", now.timeNs());
        json.writeNumberProperty("next", state.next);
        json.writeNumberProperty("missed", 0); // The totals include every observation, but clients rely on the field.
        json.writeNumberProperty("sinceNs", state.sinceNs);
        object(json, "clock", () -> {
            json.writeBooleanProperty("simulated", now.clock().simulated());
            json.writeBooleanProperty("paused", now.clock().paused());
            json.writeName("speed");
            JsonBytes.value(json, now.clock().speed());
        });
        Conditions conditions = now.conditions();
        object(json, "conditions", () -> {
            json.writeStringProperty("topology", conditions.topology());
            lossAndLatency(json, conditions.loss(), conditions.latencyMin(), conditions.latencyMax());
        });
    }

    private static void lossAndLatency(JsonGenerator json, double loss, Duration latencyMin, Duration latencyMax) {
        json.writeNumberProperty("loss", loss);
        json.writeNumberProperty("latencyMinMs", latencyMin.toNanos() / 1e6);
        json.writeNumberProperty("latencyMaxMs", latencyMax.toNanos() / 1e6);
    }

    private static void state(JsonGenerator json, Overview now, MainJob job) {
        List<Edge> proxied = job.proxiedLinks();
        array(json, "proxied", () -> {
            if (proxied.size() <= STYLED_LINKS_MAX) {
                proxied.forEach(link -> link(json, link));
            }
        });
        array(json, "cut", () -> now.cut().forEach(line -> json.writeString(JsonBytes.text(line))));
        JsonBytes.numbers(json, "drops", now.drops());
        MainJob.Summary summary = now.summary();
        object(json, "summary", () -> {
            json.writeNumberProperty("peers", summary.peers());
            json.writeNumberProperty("links", summary.links());
            json.writeNumberProperty("pingsSent", summary.pingsSent());
            json.writeNumberProperty("pingsAnswered", summary.pingsAnswered());
            json.writeName("rttMsP50");
            JsonBytes.value(json, summary.rttMsP50());
            json.writeNumberProperty("published", summary.published());
            json.writeNumberProperty("delivered", summary.delivered());
            json.writeBooleanProperty("ok", summary.ok());
        });
    }

    private static void peer(JsonGenerator json, MainJob.Row peer) {
        row(
                json,
                peer.number(),
                peer.id(),
                peer.address(),
                peer.natType(),
                peer.links(),
                peer.received(),
                peer.cached());
    }

    private static void link(JsonGenerator json, Edge link) {
        row(json, link.low(), link.high());
    }

    private static void peers(JsonGenerator json, Overview before, Overview now) {
        Map<Integer, MainJob.Row> gone = new HashMap<>();
        before.peers().forEach(peer -> gone.put(peer.number(), peer));
        array(
                json,
                "peers",
                () -> now.peers().forEach(peer -> {
                    if (!peer.equals(gone.remove(peer.number()))) {
                        peer(json, peer);
                    }
                }));
        array(json, "gone", () -> gone.keySet().forEach(json::writeNumber));
    }

    private static void links(JsonGenerator json, Overview before, Overview now) {
        List<Edge> come = new ArrayList<>();
        List<Edge> gone = new ArrayList<>();
        differences(before.links(), now.links(), come, gone);
        if (!come.isEmpty() || !gone.isEmpty()) {
            array(json, "links", () -> come.forEach(link -> link(json, link)));
            array(json, "unlinked", () -> gone.forEach(link -> link(json, link)));
        }
    }

    /** Computes the differences by merging, because both lists are sorted and long. */
    private static void differences(List<Edge> before, List<Edge> now, List<Edge> come, List<Edge> gone) {
        int i = 0;
        int k = 0;
        while (i < before.size() || k < now.size()) {
            int order = i == before.size()
                    ? 1
                    : k == now.size() ? -1 : before.get(i).compareTo(now.get(k));
            if (order < 0) {
                gone.add(before.get(i));
            } else if (order > 0) {
                come.add(now.get(k));
            }
            i += order <= 0 ? 1 : 0;
            k += order >= 0 ? 1 : 0;
        }
    }

    private static void totals(JsonGenerator json, State state) {
        Totals totals = state.totals;
        array(
                json,
                "traffic",
                () -> totals.traffic()
                        .forEach(its -> row(json, its.kind(), its.sent(), its.received(), its.lost(), its.bytes())));
        JsonBytes.numbers(json, "lost", totals.lost());
        array(
                json,
                "seeds",
                () -> totals.seeds()
                        .forEach(seed ->
                                row(json, seed.peer(), seed.id(), seed.address(), totals.linksOf(seed.peer()))));
        array(json, "dead", () -> totals.dead().forEach((peer, timeNs) -> row(json, peer, timeNs)));
        array(
                json,
                "missing",
                () -> state.missing.forEach((peer, count) -> {
                    json.writeNumber(peer);
                    json.writeNumber(count);
                }));
        if (totals.seedLinks().size() <= STYLED_LINKS_MAX) {
            array(json, "seedLinks", () -> totals.seedLinks().forEach(link -> link(json, link)));
        }
    }

    private static void flight(JsonGenerator json, MessageSamples.Flight flight) {
        Observation.Sent sent = flight.sent();
        row(json, sent.from(), sent.to(), sent.kind(), sent.timeNs(), flight.endNs(), flight.lost() ? 1 : 0);
    }

    private static void item(JsonGenerator json, Deliveries.Spread spread) {
        Observation.Published item = spread.item();
        row(
                json,
                item.item(),
                item.peer(),
                item.text(),
                item.timeNs(),
                spread.received(),
                spread.of(),
                spread.delays().medianMs(),
                spread.delays().p95Ms(),
                spread.delays().maxMs(),
                spread.later(),
                spread.last(),
                spread.peers());
    }
}
