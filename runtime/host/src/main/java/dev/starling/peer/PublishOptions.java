package dev.starling.peer;

import dev.starling.core.Bytes;
import java.time.Duration;
import java.util.Optional;

/**
 * The options for {@link PeerGroup#publish(PublishOptions, byte[])}. Start from {@link #DEFAULT}. Instances are immutable
 * and thread-safe.
 *
 * @param event the event name, or empty to publish a bare packet
 * @param after the id of the message that this one follows in causal order
 * @param ttl the time to live, counted from publication. Starling peers honour it across forwarding, excluding transit
 *     time, but the reference implementation restarts it at each hop. A value from 6 to 12 hours selects the default,
 *     in which members store the message for up to 12 hours and other peers for 6. Starling peers honour longer values
 *     up to 7 days, and each copy then expires at some point in the last quarter
 * @param confirm whether to request confirmations from the holders immediately, instead of when
 *     {@link Publication#holders()} is first called
 */
public record PublishOptions(Optional<String> event, Optional<Bytes> after, Duration ttl, boolean confirm) {
    /**
     * The default options: signed, with the event name "message", no predecessor, the default lifetime, and
     * confirmations only on demand.
     */
    public static final PublishOptions DEFAULT =
            new PublishOptions(Optional.of("message"), Optional.empty(), Duration.ofHours(6), false);

    /** Returns a copy with the given event name, by which subscribers can filter messages. */
    public PublishOptions event(String name) {
        return new PublishOptions(Optional.of(name), after, ttl, confirm);
    }

    /** Returns a copy that publishes a bare packet, which has no event name and, in the reference's format, no signature. */
    public PublishOptions withoutEventAndSignature() {
        return new PublishOptions(Optional.empty(), after, ttl, confirm);
    }

    /**
     * Returns a copy that makes the message a causal successor of the given one. See {@link PeerGroup#subscribeInOrder}.
     */
    public PublishOptions after(Bytes packetId) {
        return new PublishOptions(event, Optional.of(packetId), ttl, confirm);
    }

    /** Returns a copy with the given time to live, which is at most 7 days. */
    public PublishOptions ttl(Duration value) {
        return new PublishOptions(event, after, value, confirm);
    }

    /** Returns a copy that sets whether confirmations are requested from the holders immediately. */
    public PublishOptions confirm(boolean value) {
        return new PublishOptions(event, after, ttl, value);
    }
}
