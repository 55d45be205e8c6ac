package dev.starling.internal.host.libp2p.identify;

/**
 * Tracks which version of this host's identify information one remote peer has. Confined to the connection's event
 * loop.
 */
public final class IdentifyPushState {
    /** The last {@link LocalIdentifyInfo#version} that was sent. */
    public int version;
    /** Whether a push is in flight. */
    public boolean pushing;
    /** The number of consecutive failed pushes. */
    public int failed;

    public IdentifyPushState(int version) {
        this.version = version;
    }
}
