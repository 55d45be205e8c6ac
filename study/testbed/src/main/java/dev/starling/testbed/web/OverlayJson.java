package dev.starling.testbed.web;

import dev.starling.testbed.overlay.LookupDetail;
import dev.starling.testbed.overlay.OverlayPicture;
import dev.starling.testbed.overlay.OverlayPicture.Node;
import dev.starling.testbed.overlay.OverlayPicture.Step;
import dev.starling.testbed.overlay.OverlayPicture.Walk;
import dev.starling.testbed.overlay.OverlayRound;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** Encodes an overlay picture as JSON for the web UI, with arrays instead of objects for long lists. */
final class OverlayJson {
    private static final int ROUNDS_MAX = 60;

    private OverlayJson() {}

    static byte[] event(
            String command, String scenario, int runNumber, OverlayPicture picture, List<LookupDetail> lookups) {
        return JsonBytes.object(json -> {
            json.writeStringProperty("type", "overlay");
            json.writeStringProperty("command", command);
            json.writeStringProperty("scenario", scenario);
            json.writeNumberProperty("run", runNumber);
            picture(json, picture, lookups, ROUNDS_MAX);
        });
    }

    /** Encodes the picture at the end of a round, with only that round's results. */
    static byte[] round(double beganMs, OverlayPicture picture, List<LookupDetail> lookups) {
        return JsonBytes.object(json -> {
            json.writeNumberProperty("beganMs", beganMs);
            picture(json, picture, lookups, 1);
        });
    }

    private static void picture(JsonGenerator json, OverlayPicture picture, List<LookupDetail> lookups, int roundsMax) {
        json.writeStringProperty("world", picture.world());
        json.writeStringProperty("overlay", picture.kind().toString());
        json.writeNumberProperty("timeMs", picture.timeMs());
        json.writeStringProperty("cut", picture.cut());
        JsonBytes.array(json, "peers", () -> {
            for (Node peer : picture.peers()) {
                JsonBytes.row(json, peer.number(), peer.place(), peer.hostile(), peer.score());
            }
        });
        JsonBytes.array(
                json, "links", () -> picture.links().forEach(link -> JsonBytes.row(json, link.low(), link.high())));
        JsonBytes.array(json, "walks", () -> picture.walks().forEach(walk -> walk(json, walk, lookups)));
        List<OverlayRound> rounds = picture.rounds();
        JsonBytes.array(json, "rounds", () -> {
            for (OverlayRound round : rounds.subList(Math.max(0, rounds.size() - roundsMax), rounds.size())) {
                JsonBytes.row(
                        json,
                        round.number(),
                        round.event(),
                        round.alive(),
                        round.wanted(),
                        round.possible(),
                        round.reached(),
                        round.hopsMax(),
                        round.latencyMsP50(),
                        round.latencyMsMax(),
                        round.messages(),
                        round.duplicates(),
                        round.changes().contains(OverlayRound.Change.FAULT),
                        round.changes().contains(OverlayRound.Change.RESTART));
            }
        });
    }

    private static void walk(JsonGenerator json, Walk walk, List<LookupDetail> lookups) {
        json.writeStartObject();
        json.writeNumberProperty("number", walk.number());
        json.writeNumberProperty("from", walk.from());
        json.writeStringProperty("what", walk.what());
        json.writeName("target");
        JsonBytes.value(json, walk.target());
        json.writeBooleanProperty("done", walk.done());
        json.writeStringProperty("outcome", JsonBytes.text(walk.outcome()));
        JsonBytes.array(json, "steps", () -> {
            for (Step step : walk.steps()) {
                JsonBytes.row(json, step.afterMs(), step.from(), step.to(), step.hops(), step.bits());
            }
        });
        lookups.stream().filter(lookup -> lookup.walk() == walk.number()).forEach(lookup -> lookup(json, lookup));
        json.writeEndObject();
    }

    private static void lookup(JsonGenerator json, LookupDetail lookup) {
        json.writeName("contacts");
        JsonBytes.value(json, lookup.contacts());
        JsonBytes.array(json, "requests", () -> {
            for (LookupDetail.Request request : lookup.requests()) {
                JsonBytes.row(
                        json,
                        request.to(),
                        request.referrer(),
                        request.sentMs(),
                        request.respondedMs(),
                        request.referrals());
            }
        });
    }
}
