package dev.starling.testbed.demo;

import dev.starling.testbed.observe.Edge;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The graph of the Gnutella and spanning tree demonstrations. It has cycles, and the page draws it without crossings. */
final class SmallMesh {
    static final int PEERS = 11;
    private static final List<Edge> EDGES = List.of(
            edge(0, 1),
            edge(0, 2),
            edge(1, 2),
            edge(1, 3),
            edge(1, 4),
            edge(2, 4),
            edge(2, 5),
            edge(3, 6),
            edge(4, 7),
            edge(5, 7),
            edge(5, 8),
            edge(6, 9),
            edge(7, 9),
            edge(7, 10),
            edge(8, 10));

    private SmallMesh() {}

    static Edge edge(int one, int other) {
        return new Edge(Math.min(one, other), Math.max(one, other));
    }

    static int[] neighbours(int peer) {
        return IntStream.range(0, PEERS)
                .filter(other -> other != peer && EDGES.contains(edge(peer, other)))
                .toArray();
    }

    /** Returns a link for each edge: the highlighted one if there is one, and otherwise a plain one. */
    static List<Scene.Link> links(Map<Edge, Scene.Link> highlighted) {
        return EDGES.stream()
                .map(edge -> highlighted.getOrDefault(
                        edge, new Scene.Link(HopNetwork.ids(edge.low(), edge.high()), Scene.Tone.PLAIN)))
                .toList();
    }

    /** Names peers for a sentence, as in "peers 3, 4 and 5". */
    static String names(Collection<Integer> peers) {
        List<String> numbers =
                peers.stream().distinct().sorted().map(String::valueOf).toList();
        return switch (numbers.size()) {
            case 0 -> "no peer";
            case 1 -> "peer " + numbers.getFirst();
            default ->
                "peers " + String.join(", ", numbers.subList(0, numbers.size() - 1)) + " and " + numbers.getLast();
        };
    }
}
