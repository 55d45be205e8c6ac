package dev.starling.internal.webrtc.datachannel;

import dev.starling.internal.webrtc.sctp.Delivery;

/** One data channel. Its stream id may be used by another channel after it has closed. */
public final class Channel {
    private final int id;
    private final String label;
    private final String protocol;
    private final Delivery delivery;

    /** Whether the remote peer is known to have the channel. Until then, messages are ordered (RFC 8832 §6). */
    boolean confirmed;

    boolean closing;

    Channel(int id, String label, String protocol, Delivery delivery) {
        this.id = id;
        this.label = label;
        this.protocol = protocol;
        this.delivery = delivery;
    }

    /** Returns the SCTP stream id. */
    public int id() {
        return id;
    }

    /** Returns the name that the opener gave the channel. */
    public String label() {
        return label;
    }

    /** Returns the subprotocol, or an empty string. */
    public String protocol() {
        return protocol;
    }

    /** Returns the guarantees for messages in both directions. */
    public Delivery delivery() {
        return delivery;
    }
}
