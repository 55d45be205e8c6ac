package dev.starling.peer.streams;

import dev.starling.peer.streams.self.SelfDescription;

/** What the other side of one connection knows of this host. On the connection's loop. */
final class SelfTold {
    /** Which of {@link SelfDescription#version} it was told last. */
    int version;
    /** Whether a push is under way. */
    boolean pushing;
    /** Pushes in a row that did not arrive. */
    int failed;

    SelfTold(int version) {
        this.version = version;
    }
}
