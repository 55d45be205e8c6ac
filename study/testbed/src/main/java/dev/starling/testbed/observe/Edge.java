package dev.starling.testbed.observe;

/** A link between two peers, the lower number first. */
public record Edge(int low, int high) implements Comparable<Edge> {
    /** Returns the edge between two peers in either order. */
    public static Edge of(int one, int other) {
        return new Edge(Math.min(one, other), Math.max(one, other));
    }

    @Override
    public int compareTo(Edge other) {
        return low != other.low ? Integer.compare(low, other.low) : Integer.compare(high, other.high);
    }
}
