package dev.starling.internal.srp.group;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.BoundedMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * The replay protection of a strict group, which admits each message once (docs/protocol/srp.md §19). Recent messages
 * are remembered individually. For an older message only its expiry time remains, as a floor for the messages with the
 * same author and lifetime. A flood of other authors' messages therefore does not enable a replay.
 *
 * <p>An author adds a random number below 1,000 ms to its lifetimes, and draws a new one at each start and whenever its clock goes back, so
 * that earlier floors do not block it.
 */
public final class ReplayWindow {
    /** The usual number of messages that are remembered individually. */
    public static final int MESSAGES_DEFAULT = 16_384;

    private static final int FLOORS_MAX = 16_384;
    /** The tolerated clock skew. */
    public static final long CLOCK_SKEW_MS = 300_000;

    /**
     * The key of a floor. Messages with different lifetimes do not expire in the order in which they were written, so
     * each lifetime has its own floor.
     */
    private record FloorKey(Bytes author, long lifetimeMs) {}

    private record Expiry(FloorKey floorKey, long endsMs, boolean postdated) {}

    private static final Expiry UNCHECKED = new Expiry(new FloorKey(Bytes.EMPTY, 0), Long.MIN_VALUE, false);

    private final SequencedMap<Bytes, Expiry> messages = new LinkedHashMap<>();

    /** Older messages from a clock that was ahead. As floors, they would block what their author writes after correcting it. */
    private final SequencedMap<Bytes, Expiry> postdated = new LinkedHashMap<>();

    private final SequencedMap<FloorKey, Long> floors = BoundedMap.fifo(FLOORS_MAX);

    private final long messagesMax;

    /** Creates a window in which a message may be overtaken by the given number of others. */
    public ReplayWindow(long messagesMax) {
        this.messagesMax = messagesMax;
    }

    /** Returns whether the message has expired. */
    public static boolean isExpired(StrictGroupCipher.Content content, long nowMs) {
        return content.expiresMs() < nowMs - CLOCK_SKEW_MS;
    }

    /** Returns whether a message is among those that are remembered individually. */
    public boolean remembers(StrictGroupCipher.SignedContent signed) {
        Bytes key = Bytes.concat(signed.author(), signed.nonce());
        return messages.containsKey(key) || postdated.containsKey(key);
    }

    /** Records a message, and returns whether it had not been admitted before. */
    public boolean admit(StrictGroupCipher.SignedContent signed, long nowMs) {
        StrictGroupCipher.Content content = signed.content();
        FloorKey floorKey = new FloorKey(signed.author(), content.lifetimeMs());
        Bytes key = Bytes.concat(signed.author(), signed.nonce());
        boolean ahead = content.expiresMs() - content.lifetimeMs() > nowMs + CLOCK_SKEW_MS;
        if (content.expiresMs() <= floors.getOrDefault(floorKey, Long.MIN_VALUE)
                || postdated.containsKey(key)
                || messages.putIfAbsent(key, new Expiry(floorKey, content.expiresMs(), ahead)) != null) {
            return false;
        }
        evictOldest();
        return true;
    }

    /**
     * Marks the message with this {@linkplain StrictGroupCipher#replayKey key} as seen. Its signature is unverified, so it does not
     * raise a floor.
     */
    public void markSeen(Bytes name) {
        messages.putIfAbsent(name, UNCHECKED);
        evictOldest();
    }

    private void evictOldest() {
        if (messages.size() > messagesMax) {
            Map.Entry<Bytes, Expiry> oldest = messages.pollFirstEntry();
            if (oldest.getValue().postdated()) {
                postdated.put(oldest.getKey(), oldest.getValue());
            } else {
                raiseFloor(oldest.getValue());
            }
        }
        if (postdated.size() > messagesMax) {
            raiseFloor(postdated.pollFirstEntry().getValue());
        }
    }

    private void raiseFloor(Expiry evicted) {
        floors.putLast(
                evicted.floorKey(),
                Math.max(evicted.endsMs(), floors.getOrDefault(evicted.floorKey(), Long.MIN_VALUE)));
    }
}
