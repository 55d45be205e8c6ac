package dev.starling.testbed.demo;

import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.libp2p.KadPeer;
import dev.starling.testbed.demo.Scene.Row;
import dev.starling.testbed.demo.Scene.Tone;
import dev.starling.testbed.dht.LookupTrace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Turns the trace of a lookup into one frame for each request, with the requester's candidates at that point. */
final class LookupFrames {
    private static final int CANDIDATES_SHOWN = 12;

    /**
     * A peer that the requester knows of.
     *
     * @param source where the requester learned of it
     */
    private record Candidate(KadKey key, String source) {}

    private final KademliaView view;
    private final int requester;
    private final KadKey target;
    private final Function<KadPeer, Integer> numbers;
    private final Map<Integer, Candidate> candidates = new HashMap<>();
    private final Map<Integer, Tone> tones = new HashMap<>();
    private final List<Scene.Link> referrals = new ArrayList<>();

    LookupFrames(KademliaView view, int requester, KadKey target, Function<KadPeer, Integer> numbers) {
        this.view = view;
        this.requester = requester;
        this.target = target;
        this.numbers = numbers;
        tones.put(requester, Tone.FOCUS);
    }

    /** Returns the frames from the start of the lookup to its last request. */
    List<Frame> of(LookupTrace trace, String name, double beganMs, int bucketSize) {
        List<Frame> frames = new ArrayList<>();
        Map<Integer, KadPeer> contacts = new HashMap<>();
        trace.contacts().forEach(peer -> contacts.put(numbers.apply(peer), peer));
        List<Integer> first = view.nearestFirst(target, contacts.keySet()).stream()
                .limit(bucketSize)
                .toList();
        trace.contacts().stream()
                .filter(peer -> first.contains(numbers.apply(peer)))
                .forEach(peer -> learn(peer, "own table"));
        frames.add(frame(
                beganMs,
                "“" + name + "” hashes to a key that starts with " + KademliaView.binary(KademliaView.leading(target))
                        + ". Peer " + requester + " starts with its contacts nearest to it: " + KademliaView.list(first)
                        + ".",
                List.of()));
        trace.requests().forEach(request -> frames.add(frame(beganMs, request)));
        return frames;
    }

    private boolean learn(KadPeer peer, String source) {
        int number = numbers.apply(peer);
        if (number == requester || candidates.containsKey(number)) {
            return false;
        }
        candidates.put(number, new Candidate(KadKey.ofPeer(peer), source));
        tones.put(number, Tone.ACTIVE);
        return true;
    }

    private Frame frame(double beganMs, LookupTrace.Request request) {
        int peer = numbers.apply(request.to());
        learn(request.to(), "own table");
        String from = String.valueOf(requester);
        String to = String.valueOf(peer);
        String source = request.referrer().map(numbers).map(String::valueOf).orElse(from);
        referrals.add(new Scene.Link(List.of(source, to), request.hasResponse() ? Tone.SUCCESS : Tone.FAILURE));
        tones.put(peer, request.hasResponse() ? Tone.SUCCESS : Tone.FAILURE);
        String text = "Peer " + requester + " asks peer " + peer + ", at distance "
                + KademliaView.distance(target, KadKey.ofPeer(request.to())) + " from the key. ";
        Frame.Packet query = new Frame.Packet(List.of(from, to), "FIND_NODE", !request.hasResponse());
        if (!request.hasResponse()) {
            return frame(beganMs + request.sentMs(), text + "It does not respond.", List.of(query));
        }
        List<Integer> named = request.referrals().stream().map(numbers).toList();
        List<Integer> added = new ArrayList<>();
        for (KadPeer referral : request.referrals()) {
            if (learn(referral, "peer " + peer)) {
                added.add(numbers.apply(referral));
            }
        }
        return frame(
                beganMs + request.sentMs(),
                text + "It names " + KademliaView.list(named) + " (new: " + KademliaView.list(added) + ").",
                List.of(query, new Frame.Packet(List.of(to, from), KademliaView.list(named), /* dropped= */ false)));
    }

    /** Returns a frame with the candidates so far. */
    Frame frame(double timeMs, String text, List<Frame.Packet> packets) {
        List<Row> rows = new ArrayList<>();
        rows.add(Row.of(Tone.FOCUS, "key", KademliaView.binary(KademliaView.leading(target)), 0, "", ""));
        for (int peer : view.nearestFirst(target, candidates.keySet())) {
            Candidate candidate = candidates.get(peer);
            if (candidate != null && rows.size() <= CANDIDATES_SHOWN) {
                Tone tone = tones.getOrDefault(peer, Tone.ACTIVE);
                String id = KademliaView.binary(KademliaView.leading(candidate.key));
                rows.add(Row.of(
                        tone, peer, id, KademliaView.distance(target, candidate.key), candidate.source, state(tone)));
            }
        }
        Scene.Table table = new Scene.Table(
                "Candidates of peer " + requester + ", nearest to the key first",
                List.of("Peer", "ID", "Distance", "Source", "State"),
                rows,
                "");
        return new Frame(
                timeMs, text, packets, view.scene(tones, Optional.of(target), List.copyOf(referrals), List.of(table)));
    }

    private static String state(Tone tone) {
        return switch (tone) {
            case SUCCESS -> "responded";
            case FAILURE -> "no response";
            default -> "not queried";
        };
    }
}
