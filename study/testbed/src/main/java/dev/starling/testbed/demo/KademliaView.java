package dev.starling.testbed.demo;

import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.testbed.demo.Scene.Row;
import dev.starling.testbed.demo.Scene.Shape;
import dev.starling.testbed.demo.Scene.Tone;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds the scenes of the Kademlia demonstration. IDs and distances are cut to their leading bits for display. */
final class KademliaView {
    static final int BITS_SHOWN = 16;
    static final String KEY = "key";

    private final List<KadKey> keys;
    private final Set<Integer> crashed;

    /**
     * Creates a view of these live collections.
     *
     * @param keys the key of each peer, by number
     */
    KademliaView(List<KadKey> keys, Set<Integer> crashed) {
        this.keys = keys;
        this.crashed = crashed;
    }

    static int leading(KadKey key) {
        return (int) (key.first() >>> (Long.SIZE - BITS_SHOWN));
    }

    static String binary(int leadingBits) {
        return Integer.toBinaryString(leadingBits | (1 << BITS_SHOWN)).substring(1);
    }

    static int distance(KadKey one, KadKey other) {
        return leading(one) ^ leading(other);
    }

    /** Sorts peers by the full XOR distance from a key, nearest first. */
    List<Integer> nearestFirst(KadKey target, Collection<Integer> peers) {
        return peers.stream()
                .sorted(Comparator.comparing(keys::get, target::compareDistance))
                .toList();
    }

    Scene scene(Map<Integer, Tone> tones, Optional<KadKey> target, List<Scene.Link> links, List<Scene.Table> tables) {
        return new Scene(nodes(tones, target), links, List.of(), tables);
    }

    private List<Scene.Node> nodes(Map<Integer, Tone> tones, Optional<KadKey> target) {
        List<Scene.Node> nodes = new ArrayList<>();
        for (int peer = 0; peer < keys.size(); peer++) {
            Tone tone = tones.getOrDefault(peer, Tone.PLAIN);
            if (crashed.contains(peer) && tone != Tone.FAILURE) {
                tone = Tone.ABSENT;
            }
            String number = String.valueOf(peer);
            nodes.add(new Scene.Node(number, number, binary(leading(keys.get(peer))), Shape.PEER, tone));
        }
        target.ifPresent(key -> nodes.add(new Scene.Node(KEY, KEY, binary(leading(key)), Shape.KEY, Tone.FOCUS)));
        return nodes;
    }

    /** Returns the table that computes the distance between two peers. */
    Scene.Table xor(int one, int other) {
        int distance = distance(keys.get(one), keys.get(other));
        return new Scene.Table(
                "Distance between peers " + one + " and " + other,
                List.of("Value", "First " + BITS_SHOWN + " bits", "As a number"),
                List.of(
                        Row.of(Tone.FOCUS, "ID of peer " + one, binary(leading(keys.get(one))), ""),
                        Row.of(Tone.PLAIN, "ID of peer " + other, binary(leading(keys.get(other))), ""),
                        Row.of(Tone.ACTIVE, "XOR", binary(distance), distance)),
                "");
    }

    /** Groups all other peers by the bucket of {@code owner} that covers them, which is the length of the common prefix. */
    SortedMap<Integer, List<Integer>> ranges(int owner) {
        return IntStream.range(0, keys.size())
                .filter(peer -> peer != owner)
                .boxed()
                .collect(Collectors.groupingBy(
                        peer -> keys.get(owner).commonBits(keys.get(peer)), TreeMap::new, Collectors.toList()));
    }

    /** Returns the prefix of the IDs that a bucket covers. */
    String prefix(int owner, int bucket) {
        int flipped = leading(keys.get(owner)) ^ (bucket < BITS_SHOWN ? 1 << (BITS_SHOWN - 1 - bucket) : 0);
        return binary(flipped).substring(0, Math.min(BITS_SHOWN, bucket + 1)) + "…";
    }

    /** Returns the scene of a routing table, up to and including one bucket. */
    Scene buckets(int owner, Collection<Integer> contacts, int lastBucket) {
        Map<Integer, Tone> tones = new TreeMap<>(Map.of(owner, Tone.FOCUS));
        List<Scene.Group> groups = new ArrayList<>();
        List<Row> rows = new ArrayList<>();
        ranges(owner).headMap(lastBucket + 1).forEach((bucket, covered) -> {
            List<Integer> known = covered.stream().filter(contacts::contains).toList();
            known.forEach(peer -> tones.put(peer, Tone.ACTIVE));
            groups.add(new Scene.Group(
                    "bucket " + bucket, covered.stream().map(String::valueOf).toList()));
            rows.add(Row.of(Tone.PLAIN, bucket, prefix(owner, bucket), covered.size(), list(known)));
        });
        String title = "Routing table of peer " + owner + ", whose ID starts with " + binary(leading(keys.get(owner)));
        List<String> columns = List.of("Bucket", "Covers the IDs", "Peers in range", "Contacts");
        return new Scene(
                nodes(tones, Optional.empty()), List.of(), groups, List.of(new Scene.Table(title, columns, rows, "")));
    }

    static String list(Collection<Integer> peers) {
        return peers.isEmpty() ? "none" : peers.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
