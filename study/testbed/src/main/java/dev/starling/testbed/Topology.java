package dev.starling.testbed;

import dev.starling.testbed.observe.Edge;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The topology of a job's network.
 *
 * @param kind the shape
 * @param degree the number of links that each peer opens, for RANDOM only
 */
public record Topology(Kind kind, int degree) {
    /** The shapes. */
    public enum Kind {
        FULL,
        LINE,
        RING,
        RANDOM
    }

    /** The full mesh. */
    public static final Topology EVERYBODY = new Topology(Kind.FULL, 0);

    /**
     * Parses {@code full}, {@code line}, {@code ring} or {@code random:K}.
     *
     * @throws IllegalArgumentException for anything else
     */
    public static Topology parse(String text) {
        return switch (text) {
            case "full" -> EVERYBODY;
            case "line" -> new Topology(Kind.LINE, 0);
            case "ring" -> new Topology(Kind.RING, 0);
            default -> random(text);
        };
    }

    private static Topology random(String text) {
        if (!text.matches("random:[1-9][0-9]{0,2}")) {
            throw new IllegalArgumentException(
                    "not a topology: \"" + text + "\"; expected full, line, ring or random:K with K from 1 to 999");
        }
        return new Topology(Kind.RANDOM, Integer.parseInt(text.substring("random:".length())));
    }

    /**
     * Returns the sorted links among {@code peers} peers. A random topology contains a ring, so that it is connected,
     * and draws the other links uniformly.
     */
    public List<Edge> edges(int peers, RandomGenerator random) {
        SortedSet<Edge> edges = new TreeSet<>();
        switch (kind) {
            case FULL -> {
                for (int i = 0; i < peers; i++) {
                    for (int k = i + 1; k < peers; k++) {
                        edges.add(new Edge(i, k));
                    }
                }
            }
            case LINE -> chain(edges, peers);
            case RING -> ring(edges, peers);
            case RANDOM -> {
                ring(edges, peers);
                long wanted = linkCount(peers);
                while (edges.size() < wanted) {
                    int one = random.nextInt(peers);
                    int other = random.nextInt(peers);
                    if (one != other) {
                        edges.add(Edge.of(one, other));
                    }
                }
            }
        }
        return new ArrayList<>(edges);
    }

    /** Returns the number of links that {@link #edges} makes. */
    public long linkCount(int peers) {
        long pairs = (long) peers * (peers - 1) / 2;
        return switch (kind) {
            case FULL -> pairs;
            case LINE -> peers - 1L;
            case RING -> Math.min(peers, pairs);
            case RANDOM -> Math.min((long) peers * degree, pairs);
        };
    }

    private static void chain(SortedSet<Edge> edges, int peers) {
        for (int i = 0; i + 1 < peers; i++) {
            edges.add(new Edge(i, i + 1));
        }
    }

    private static void ring(SortedSet<Edge> edges, int peers) {
        chain(edges, peers);
        if (peers > 2) {
            edges.add(new Edge(0, peers - 1));
        }
    }

    @Override
    public String toString() {
        return switch (kind) {
            case FULL -> "full";
            case LINE -> "line";
            case RING -> "ring";
            case RANDOM -> "random:" + degree;
        };
    }
}
