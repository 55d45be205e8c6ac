package dev.starling.peer.libp2p;

import dev.starling.peer.libp2p.identify.LocalIdentifyInfo;

/**
 * Tracks which version of this host's identify information one remote peer has. Confined to the connection's event
 * loop.
 */
final class IdentifyPushState {
    /** The last {@link LocalIdentifyInfo#version} that was sent. */
    int version;
    /** Whether a push is in flight. */
    boolean pushing;
    /** The number of consecutive failed pushes. */
    int failed;

    IdentifyPushState(int version) {
        this.version = version;
    }
}
