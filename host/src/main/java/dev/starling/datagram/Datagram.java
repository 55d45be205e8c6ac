package dev.starling.datagram;

import dev.starling.encoding.PeerId;

/** A datagram that a {@link PeerDatagramSocket} has received. Instances are thread-safe as long as the payload is not modified. */
public final class Datagram {
    private final PeerId sender;
    private final byte[] payload;

    Datagram(PeerId sender, byte[] payload) {
        this.sender = sender;
        this.payload = payload;
    }

    /** Returns the authenticated id of the peer that has sent it. */
    public PeerId sender() {
        return sender;
    }

    /** Returns the content, which may be empty. The array is not copied, and belongs to the caller. */
    public byte[] payload() {
        return payload;
    }

    @Override
    public String toString() {
        return "Datagram[" + payload.length + " bytes from " + sender + "]";
    }
}
