package dev.starling.overlay.tree.plumtree;

/** The eager or lazy state of the link to a neighbour. */
final class NeighbourLink {
    final int peer;
    boolean eager = true;
    /** The number of times that either side has grafted the link. */
    int grafts;

    NeighbourLink(int peer) {
        this.peer = peer;
    }
}
