package dev.starling.testbed.live;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.Control;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.SnapshotResult;
import dev.starling.testbed.Topology;
import dev.starling.testbed.run.Answer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Executes the commands to a {@link MainJob}, on threads that may block. */
final class ControlExecutor {
    private static final int SNAPSHOTS_MAX = 20;

    private final ArrayDeque<TakenSnapshot> snapshots = new ArrayDeque<>();
    private final World world;
    private final MainJob job;

    ControlExecutor(World world, MainJob job) {
        this.world = world;
        this.job = job;
    }

    Answer execute(Control control) {
        return switch (control) {
            case Control.PingAround() -> pingAround();
            case Control.Ping(int from, int to) -> ping(from, to);
            case Control.Publish(int from, String text) -> publish(from < 0 ? first() : from, text);
            case Control.Snapshot(int initiator) -> snapshot(initiator < 0 ? first() : initiator);
            case Control.Add() -> {
                int number = job.add();
                yield Answer.of("added", Map.of("peer", number), "added peer " + number);
            }
            case Control.Kill(int peer) -> kill(peer);
            case Control.Cut(int one, int other) -> {
                job.cut(one, other);
                yield Answer.of("cut", pair(one, other), "cut the link between " + one + " and " + other);
            }
            case Control.Heal(int one, int other) -> {
                job.heal(one, other);
                yield Answer.of("healed", pair(one, other), "healed the link between " + one + " and " + other);
            }
            case Control.HealAll() -> {
                job.healAll();
                int missing = job.summary().linksMissing();
                yield Answer.of(
                        "healed",
                        Map.of("linksMissing", missing),
                        "healed all cuts and partitions"
                                + (missing == 0 ? "" : "; " + missing + " links are still missing"));
            }
            case Control.Partition(List<List<Integer>> parts) -> {
                job.partition(parts);
                yield Answer.of("partitioned", Map.of("parts", parts.size()), "partitioned");
            }
            case Control.Shape(Topology topology) -> shape(topology);
            case Control.Loss(double share) -> {
                simulated().loss(share);
                yield Answer.of(
                        "loss", Map.of("share", share), String.format(Locale.ROOT, "loss %.3g %%", share * 100));
            }
            case Control.LatencyRange(Duration min, Duration max) -> latency(min, max);
        };
    }

    private SimulatedWorld simulated() {
        if (world instanceof SimulatedWorld simulated) {
            return simulated;
        }
        throw new IllegalArgumentException("loss and latency can be set with --simulated only; real peers use the"
                + " machine's network as it is");
    }

    private int first() {
        return job.numbers().getFirst();
    }

    private Answer pingAround() {
        if (job.numbers().size() < 2) {
            throw new IllegalArgumentException("ping needs at least two peers; start one with the command add");
        }
        job.pingAround();
        MainJob.Summary summary = job.summary();
        return Answer.of(
                "pinged",
                Map.of("sent", summary.pingsSent(), "answered", summary.pingsAnswered()),
                "pings answered so far: " + summary.pingsAnswered() + " of " + summary.pingsSent());
    }

    private Answer ping(int from, int to) {
        Optional<Duration> rtt = job.ping(from, to);
        Map<String, Object> fields = pair(from, to);
        double ms = rtt.map(time -> time.toNanos() / 1e6).orElse(Double.NaN);
        fields.put("answered", rtt.isPresent());
        fields.put("rttMs", ms);
        return Answer.of(
                "ping",
                fields,
                rtt.isPresent()
                        ? String.format(Locale.ROOT, "%d -> %d: %.2f ms", from, to, ms)
                        : from + " -> " + to + ": no response within 5 s");
    }

    private Answer publish(int from, String text) {
        MainJob.Delivery delivery = job.deliver(from, text);
        Map<String, Object> fields = Answer.fieldsOf("from", from, "received", delivery.received());
        return Answer.of("published", fields, "received by " + delivery.received() + " of " + delivery.of());
    }

    private Answer snapshot(int initiator) {
        List<Integer> there = job.numbers();
        Optional<SnapshotResult> taken = job.snapshot(initiator);
        if (taken.isEmpty()) {
            throw new IllegalArgumentException(job.whyNoSnapshot()
                    .orElse("no snapshot: it did not finish in time; if links are cut, type heal and try again"));
        }
        remember(new TakenSnapshot(initiator, taken.get(), there));
        return SnapshotAnswer.of(initiator, taken.get(), there.size());
    }

    private synchronized void remember(TakenSnapshot taken) {
        snapshots.addFirst(taken);
        if (snapshots.size() > SNAPSHOTS_MAX) {
            snapshots.removeLast();
        }
    }

    /** Returns the most recent snapshots, newest first. */
    synchronized List<TakenSnapshot> snapshots() {
        return List.copyOf(snapshots);
    }

    private Answer kill(int peer) {
        if (job.numbers().contains(peer) && job.numbers().size() <= 2) {
            throw new IllegalArgumentException(
                    "at least two peers must remain; start another with the command add first");
        }
        job.kill(peer);
        return Answer.of(
                "killed", Map.of("peer", peer), peer < 0 ? "killed bootstrap node " + -peer : "killed peer " + peer);
    }

    private Answer shape(Topology topology) {
        job.shape(topology);
        int links = job.links().size();
        Map<String, Object> fields = Answer.fieldsOf("topology", topology.toString(), "links", links);
        boolean datagrams = job.summary().transport().equals(MainJob.Transport.UDP.toString());
        return Answer.of(
                "topology",
                fields,
                "changing the topology to " + topology + "; " + links + " links are up"
                        + (datagrams ? "; messages may be slow for a minute, until the old neighbours time out" : ""));
    }

    private Answer latency(Duration min, Duration max) {
        simulated().latency(min, max);
        Map<String, Object> fields = Answer.fieldsOf("minMs", min.toNanos() / 1e6, "maxMs", max.toNanos() / 1e6);
        return Answer.of("latency", fields, "one-way latency from " + min.toMillis() + " to " + max.toMillis() + " ms");
    }

    private static Map<String, Object> pair(int one, int other) {
        return Answer.fieldsOf("from", one, "to", other);
    }
}
