package dev.starling.testbed.overlay;

import java.util.List;

/** An observer of a running overlay. One thread at a time calls it, and it must not block. */
public interface Onlooker {
    /** Returns whether a viewer is connected. Pictures are expensive, so those within a round are built only then. */
    boolean hasViewer();

    /** Receives the current picture, and the details of its lookups if the overlay is Kademlia. */
    void show(OverlayPicture picture, List<LookupDetail> lookups);

    /** Receives the state at the end of a round, which began at this time of the world. */
    void roundEnded(double beganMs, OverlayPicture picture, List<LookupDetail> lookups);
}
