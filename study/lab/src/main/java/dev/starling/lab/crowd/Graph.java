package dev.starling.lab.crowd;

import java.util.Arrays;

/** An immutable, simple, undirected graph in compressed sparse row form. {@link Graphs} creates instances. */
public final class Graph {
    final int[] offsets;
    final int[] targets;

    Graph(int[] offsets, int[] targets) {
        this.offsets = offsets;
        this.targets = targets;
    }

    /** Returns the number of peers. */
    public int size() {
        return offsets.length - 1;
    }

    /** Returns the number of links, each counted once. */
    public int links() {
        return targets.length / 2;
    }

    /** Returns the number of neighbours of a peer. */
    public int degree(int peer) {
        return offsets[peer + 1] - offsets[peer];
    }

    /** Returns the neighbour of a peer at a 0-based index. */
    public int neighbour(int peer, int index) {
        return targets[offsets[peer] + index];
    }

    /** Returns a copy of a peer's neighbours. */
    public int[] neighbours(int peer) {
        return Arrays.copyOfRange(targets, offsets[peer], offsets[peer + 1]);
    }

    /** Returns whether two peers are linked. */
    public boolean linked(int one, int other) {
        for (int i = offsets[one]; i < offsets[one + 1]; i++) {
            if (targets[i] == other) {
                return true;
            }
        }
        return false;
    }

    /** Returns the hop distance of each peer from {@code source}, or -1 for unreachable peers. */
    public int[] distances(int source) {
        int[] distance = new int[size()];
        Arrays.fill(distance, -1);
        int[] queue = new int[size()];
        int end = 0;
        queue[end++] = source;
        distance[source] = 0;
        for (int begin = 0; begin < end; begin++) {
            int peer = queue[begin];
            for (int i = offsets[peer]; i < offsets[peer + 1]; i++) {
                int next = targets[i];
                if (distance[next] < 0) {
                    distance[next] = distance[peer] + 1;
                    queue[end++] = next;
                }
            }
        }
        return distance;
    }

    /** Returns whether every pair of peers is connected by a path. */
    public boolean connected() {
        // Union-find reads the links sequentially, whereas a graph search would access memory randomly.
        int[] parent = new int[size()];
        Arrays.setAll(parent, peer -> peer);
        int components = size();
        for (int peer = 0; peer < size() && components > 1; peer++) {
            int own = root(parent, peer);
            for (int i = offsets[peer]; i < offsets[peer + 1]; i++) {
                int other = targets[i] > peer ? root(parent, targets[i]) : own;
                if (other != own) {
                    parent[Math.max(own, other)] = Math.min(own, other);
                    own = Math.min(own, other);
                    components--;
                }
            }
        }
        return components <= 1;
    }

    /** Returns the root of a peer's component, with path halving. */
    private static int root(int[] parent, int peer) {
        int at = peer;
        while (parent[at] != at) {
            parent[at] = parent[parent[at]];
            at = parent[at];
        }
        return at;
    }

    /**
     * Returns the number of peers that a flood from {@code source} would reach within {@code ttl} hops if no paths
     * merged. This is the number of non-backtracking walks. For a regular graph of degree C, it is C·((C−1)^ttl −
     * 1)/(C−2).
     */
    public double treeBound(int source, int ttl) {
        int equal = equalDegree();
        return equal > 0 ? treeBound((double) equal, ttl) : walks(source, ttl);
    }

    private static double treeBound(double degree, int ttl) {
        double bound = 0;
        double ring = degree;
        for (int i = 1; i <= ttl && Double.isFinite(bound); i++) {
            bound += ring;
            ring *= degree - 1;
            if (ring == 0) {
                break;
            }
        }
        return bound;
    }

    /** Returns the degree that all peers have, or 0 if their degrees differ. */
    private int equalDegree() {
        int degree = degree(0);
        for (int peer = 1; peer < size(); peer++) {
            if (degree(peer) != degree) {
                return 0;
            }
        }
        return degree;
    }

    /**
     * Counts non-backtracking walks. Those of length t follow from those of length t − 1, minus the walks that would
     * backtrack.
     */
    private double walks(int source, int ttl) {
        double[] before = new double[size()];
        double[] last = new double[size()];
        before[source] = 1;
        for (int i = offsets[source]; i < offsets[source + 1]; i++) {
            last[targets[i]] = 1;
        }
        double bound = ttl > 0 ? degree(source) : 0;
        for (int length = 2; length <= ttl && bound < Double.MAX_VALUE / 2; length++) {
            double[] next = new double[size()];
            double ring = 0;
            for (int peer = 0; peer < size(); peer++) {
                double sum = 0;
                for (int i = offsets[peer]; i < offsets[peer + 1]; i++) {
                    sum += last[targets[i]];
                }
                // From the second step on, a walk can leave a peer by all of its links except one.
                next[peer] = sum - before[peer] * (length == 2 ? degree(peer) : degree(peer) - 1);
                ring += next[peer];
            }
            if (ring <= 0) {
                break;
            }
            bound += ring;
            before = last;
            last = next;
        }
        return bound;
    }
}
