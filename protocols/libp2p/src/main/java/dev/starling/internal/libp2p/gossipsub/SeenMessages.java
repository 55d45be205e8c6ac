package dev.starling.internal.libp2p.gossipsub;

import static dev.starling.internal.core.util.Millis.DAY_MS;
import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.libp2p.MessageIds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The seen cache, which holds the ids of the messages of the last few minutes.
 *
 * <p>It also detects replays of older messages. An author's sequence numbers increase, so a number at or below one that
 * has already expired belongs to an old message. This rule applies only to authors whose numbers are timestamps in
 * nanoseconds, because older releases of js-libp2p pick random numbers, and other implementations restart their count in each
 * process run.
 */
final class SeenMessages {
    private static final int NUMBER_BYTES = 8;
    private static final int AUTHORS_MAX = 10_000;
    private static final long AUTHOR_NS = 24 * 3600 * 1_000_000_000L;

    /** Replaces the highest expired sequence number for an author whose numbers do not indicate a message's age. */
    private static final long UNORDERED = -1;

    enum State {
        UNJUDGED,
        GOOD,
        BAD,
        IGNORED
    }

    /** The validation state of one seen message. */
    static final class Entry {
        private final long untilNs;
        /** Whether the id consists of the author and a sequence number that is a timestamp. */
        private final boolean numbered;

        State state = State.UNJUDGED;
        long validatedNs;
        /** The peers other than the first that sent the message while its validation was pending. */
        @Nullable
        List<GossipPeer> duplicateSenders;

        Entry(long untilNs, boolean numbered) {
            this.untilNs = untilNs;
            this.numbered = numbered;
        }

        void setResult(State result, long nowNs) {
            state = result;
            validatedNs = nowNs;
        }

        void addDuplicateSender(GossipPeer peer) {
            if (duplicateSenders == null) {
                duplicateSenders = new ArrayList<>(2);
            }
            if (!duplicateSenders.contains(peer)) {
                duplicateSenders.add(peer);
            }
        }

        List<GossipPeer> takeDuplicateSenders() {
            List<GossipPeer> taken = duplicateSenders == null ? List.of() : duplicateSenders;
            duplicateSenders = null;
            return taken;
        }
    }

    private final int capacity;
    private final long ttlNs;
    /** All entries have the same TTL, so the oldest comes first. */
    private final Map<Bytes, Entry> entries = new LinkedHashMap<>();

    private final ExpiringMap<Bytes, Long> highestExpired = new ExpiringMap<>(AUTHORS_MAX);

    SeenMessages(int capacity, long ttlNs) {
        this.capacity = capacity;
        this.ttlNs = ttlNs;
    }

    @Nullable
    Entry get(Bytes id) {
        return entries.get(id);
    }

    boolean has(Bytes id) {
        return entries.containsKey(id);
    }

    /**
     * Marks a message as seen.
     *
     * @param numbered whether the id is the {@link MessageIds#DEFAULT} id of a signed message
     */
    Entry add(Bytes id, boolean numbered, long nowNs, long epochMs) {
        if (entries.size() >= capacity) {
            evictOldest(nowNs);
        }
        boolean dated = numbered && isTimestamp(id, epochMs);
        if (numbered && !dated) {
            highestExpired.put(author(id), UNORDERED, nowNs + AUTHOR_NS);
        }
        Entry entry = new Entry(nowNs + ttlNs, dated);
        entries.put(id, entry);
        return entry;
    }

    void remove(Bytes id) {
        entries.remove(id);
    }

    /** Returns whether an id that is not in the cache belongs to a message that has already expired from it. */
    boolean isReplay(Bytes id, long nowNs, long epochMs) {
        Long highest = highestExpired.get(author(id), nowNs);
        return highest != null && highest != UNORDERED && isTimestamp(id, epochMs) && number(id) <= highest;
    }

    /** Accepts the lower numbers of an author that has restarted with an earlier clock, until the higher ones are forgotten. */
    void onRestarted(Bytes id, long nowNs) {
        highestExpired.put(author(id), UNORDERED, nowNs + AUTHOR_NS);
    }

    /**
     * Returns whether the sequence number is a timestamp within the last year. go-libp2p and rust-libp2p count up from
     * their start time. A number that will still lie in the future when it expires does not count, because it would
     * silence an author that restarts with a corrected clock.
     */
    private boolean isTimestamp(Bytes id, long epochMs) {
        long ageMs = epochMs - number(id) / MS;
        return ageMs > -ttlNs / MS && ageMs < 365 * DAY_MS;
    }

    void expire(long nowNs) {
        Optional<Entry> first = first();
        while (first.isPresent() && first.get().untilNs <= nowNs) {
            evictOldest(nowNs);
            first = first();
        }
    }

    private Optional<Entry> first() {
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(entries.values().iterator().next());
    }

    private void evictOldest(long nowNs) {
        Iterator<Map.Entry<Bytes, Entry>> all = entries.entrySet().iterator();
        Map.Entry<Bytes, Entry> first = all.next();
        Bytes id = first.getKey();
        if (first.getValue().numbered) {
            Bytes author = author(id);
            Long before = highestExpired.get(author, nowNs);
            long number = number(id);
            if (before == null || (before != UNORDERED && before < number)) {
                highestExpired.put(author, number, nowNs + AUTHOR_NS);
            }
        }
        all.remove();
    }

    private static Bytes author(Bytes id) {
        return id.slice(0, id.length() - NUMBER_BYTES);
    }

    private static long number(Bytes id) {
        return ByteBuffer.wrap(id.backingArray()).getLong(id.length() - NUMBER_BYTES);
    }

    int size() {
        return entries.size();
    }
}
