package dev.starling.webrtc;

import dev.starling.core.Bytes;
import dev.starling.internal.webrtc.datachannel.Session;
import dev.starling.internal.webrtc.sctp.Delivery;
import java.time.Duration;

/** The guarantees of a {@link DataChannel}, which apply in both directions. Instances are immutable. */
public final class ChannelOptions {
    /** Every message arrives, in order. */
    public static final ChannelOptions RELIABLE = new ChannelOptions(Delivery.RELIABLE, "", -1);

    /** A message is sent once and delivered when it arrives, like a UDP datagram with congestion control. */
    public static final ChannelOptions UNRELIABLE = RELIABLE.ordered(false).maxRetransmits(0);

    private static final int VALUE_MAX = 0xffff;

    private final Delivery delivery;
    private final String protocol;
    private final int negotiatedId;

    ChannelOptions(Delivery delivery, String protocol, int negotiatedId) {
        this.delivery = delivery;
        this.protocol = protocol;
        this.negotiatedId = negotiatedId;
    }

    /** Returns a copy whose messages are, or are not, delivered in the order in which they were sent. */
    public ChannelOptions ordered(boolean value) {
        return with(new Delivery(value, delivery.retransmissionsMax(), delivery.lifetimeMs()));
    }

    /** Returns whether messages are delivered in order. */
    public boolean ordered() {
        return delivery.ordered();
    }

    /** Returns a copy that gives a message up after 0 to 65,535 retransmissions. This replaces a lifetime. */
    public ChannelOptions maxRetransmits(int count) {
        return with(new Delivery(ordered(), inRange("maxRetransmits", count, VALUE_MAX), Delivery.UNLIMITED));
    }

    /** Returns a copy that gives a message up after 0 to 65,535 ms. This replaces a limit on retransmissions. */
    public ChannelOptions maxLifetime(Duration lifetime) {
        return with(
                new Delivery(ordered(), Delivery.UNLIMITED, inRange("maxLifetime", lifetime.toMillis(), VALUE_MAX)));
    }

    /** Returns whether every message is retransmitted until it arrives. */
    public boolean reliable() {
        return delivery.retransmissionsMax() == Delivery.UNLIMITED && delivery.lifetimeMs() == Delivery.UNLIMITED;
    }

    /** Returns a copy with a subprotocol name of at most 1,024 bytes, which the remote application can read. */
    public ChannelOptions protocol(String name) {
        return new ChannelOptions(delivery, checkedText("protocol", name), negotiatedId);
    }

    /** Returns the subprotocol name, or an empty string. */
    public String protocol() {
        return protocol;
    }

    /**
     * Returns a copy for a channel that is not announced. Both sides must open it with the same id from 0 to 1,023
     * before they connect.
     */
    public ChannelOptions negotiated(int id) {
        return new ChannelOptions(delivery, protocol, (int) inRange("the channel id", id, 1023));
    }

    @Override
    public String toString() {
        String limit = delivery.retransmissionsMax() != Delivery.UNLIMITED
                ? "at most " + delivery.retransmissionsMax() + " retransmissions"
                : "for at most " + delivery.lifetimeMs() + " ms";
        return (ordered() ? "ordered, " : "unordered, ") + (reliable() ? "reliable" : limit);
    }

    private ChannelOptions with(Delivery changed) {
        return new ChannelOptions(changed, protocol, negotiatedId);
    }

    private static long inRange(String name, long value, int max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(name + " must be between 0 and " + max + ", not " + value);
        }
        return value;
    }

    static String checkedText(String name, String text) {
        inRange("the length of the " + name, Bytes.utf8(text).length(), Session.LABEL_BYTES_MAX);
        return text;
    }

    Delivery delivery() {
        return delivery;
    }

    /** Returns the id of a negotiated channel, or -1. */
    int negotiatedId() {
        return negotiatedId;
    }
}
