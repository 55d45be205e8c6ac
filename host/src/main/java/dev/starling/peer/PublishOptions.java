package dev.starling.peer;

import dev.starling.config.ImmutableSettings;
import dev.starling.core.Bytes;
import java.time.Duration;
import java.util.Optional;

/**
 * The options for {@link PeerGroup#publish(PublishOptions, byte[])}. Start from {@link #DEFAULT}. Instances are immutable
 * and thread-safe.
 */
public final class PublishOptions extends ImmutableSettings<PublishOptions> {
    /**
     * The default options: signed, with the event name "message", no predecessor, the default lifetime, and
     * confirmations only on demand.
     */
    public static final PublishOptions DEFAULT = new PublishOptions();

    private Optional<String> event = Optional.of("message");
    private Optional<Bytes> after = Optional.empty();
    private Duration ttl = Duration.ofHours(6);
    private boolean confirm = false;

    private PublishOptions() {}

    /** Returns the event name, or empty to publish a bare packet. */
    public Optional<String> event() {
        return event;
    }

    /** Returns the id of the message that this one follows in causal order. */
    public Optional<Bytes> after() {
        return after;
    }

    /**
     * Returns the time to live, counted from publication. Starling peers honour it across forwarding, excluding transit
     * time, but the reference implementation restarts it at each hop. A value from 6 to 12 hours selects the default,
     * in which members store the message for up to 12 hours and other peers for 6. Starling peers honour longer values
     * up to 7 days, and each copy then expires at some point in the last quarter.
     */
    public Duration ttl() {
        return ttl;
    }

    /**
     * Returns a copy with the given time to live.
     *
     * @throws IllegalArgumentException unless it is from a millisecond to 7 days
     */
    public PublishOptions ttl(Duration value) {
        if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(Duration.ofDays(7)) > 0) {
            throw new IllegalArgumentException("the time to live must be from a millisecond to 7 days, not " + value
                    + "; use a space for data that must wait longer");
        }
        return with(copy -> copy.ttl = value);
    }

    /**
     * Returns whether to request confirmations from the holders immediately, instead of when
     * {@link Publication#holders()} is first called.
     */
    public boolean confirm() {
        return confirm;
    }

    /** Returns a copy that sets whether confirmations are requested from the holders immediately. */
    public PublishOptions confirm(boolean value) {
        return with(copy -> copy.confirm = value);
    }

    /** Returns a copy with the given event name, by which subscribers can filter messages. */
    public PublishOptions event(String name) {
        return with(copy -> copy.event = Optional.of(name));
    }

    /** Returns a copy that publishes a bare packet, which has no event name and, in the reference's format, no signature. */
    public PublishOptions withoutEventAndSignature() {
        return with(copy -> copy.event = Optional.empty());
    }

    /**
     * Returns a copy that makes the message a causal successor of the given one. See {@link PeerGroup#subscribeInOrder}.
     */
    public PublishOptions after(Bytes packetId) {
        return with(copy -> copy.after = Optional.of(packetId));
    }
}
