package dev.starling.internal.webrtc.sctp;

import dev.starling.core.Env;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Tracks the received TSNs, enforces the receive window and decides when to acknowledge (RFC 9260 §6.2). */
final class Receiver {
    /** The RFC permits 200 ms. A shorter delay keeps senders with a short probe timeout from retransmitting. */
    private static final long SACK_DELAY_NS = 25_000_000L;

    /** Further ahead, the 16-bit sequence number of a message in its stream could be mistaken for an old one. */
    private static final int TSNS_AHEAD_MAX = 0x7fff;

    private static final int RANGES_MAX = 1024;
    private static final int GAP_BLOCKS_MAX = 200;
    private static final int DUPLICATES_MAX = 16;

    private final SctpConfig config;
    private final SctpMachine.Listener listener;
    private final Reassembly reassembly;
    /** The received TSNs after the cumulative one, as a map from the first of each range to its last. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    private final List<Integer> duplicates = new ArrayList<>();
    private long cumulativeTsn;
    private long unreadBytes;
    private long advertisedBytes;
    private boolean dataInPacket;
    private int unackedPackets;
    private boolean sackNow;
    private long sackNs = Env.NEVER;

    Receiver(SctpConfig config, SctpMachine.Listener listener, Reassembly reassembly) {
        this.config = config;
        this.listener = listener;
        this.reassembly = reassembly;
        advertisedBytes = config.windowBytes();
    }

    void start(int initialTsn) {
        cumulativeTsn = initialTsn - 1L;
    }

    long cumulativeTsn() {
        return cumulativeTsn;
    }

    long freeBytes() {
        return Math.max(0, config.windowBytes() - reassembly.heldBytes() - unreadBytes);
    }

    void unread(long bytes) {
        unreadBytes = bytes;
        // Announcing only a large increase avoids the silly window syndrome (RFC 1122 §4.2.3.3).
        sackNow |= freeBytes() - advertisedBytes >= config.windowBytes() / 4;
    }

    void data(int flags, ByteBuffer chunk, StreamResets resets) throws ProtocolViolation {
        long tsn = Chunk.unwrap(chunk.getInt(), cumulativeTsn);
        int stream = chunk.getChar();
        int sequence = chunk.getChar();
        int protocol = chunk.getInt();
        if (!chunk.hasRemaining()) {
            throw new ProtocolViolation("a DATA chunk has no user data");
        }
        dataInPacket = true;
        sackNow |= (flags & Chunk.SACK_IMMEDIATELY) != 0 || tsn != cumulativeTsn + 1 || !ranges.isEmpty();
        Map.Entry<Long, Long> below = ranges.isEmpty() ? null : ranges.floorEntry(tsn);
        if (tsn <= cumulativeTsn || (below != null && tsn <= below.getValue())) {
            if (duplicates.size() < DUPLICATES_MAX) {
                duplicates.add((int) tsn);
            }
        } else if (!fits(tsn)) {
            sackNow = true;
            listener.count("sctp-beyond-window");
        } else if (resets.mustWait(stream, tsn)) {
            // Without an acknowledgement, the sender repeats the chunk, so it needs no queue here.
            listener.count("sctp-data-during-reset");
        } else {
            record(tsn, below);
            reassembly.add(new Reassembly.Run(tsn, flags, stream, sequence, protocol, Chunk.rest(chunk)));
        }
    }

    /**
     * Returns whether there is room for a chunk. A chunk that fills a gap is accepted beyond the window, because only
     * it can release the chunks behind it. Senders do not know our overhead, so they may overshoot a little.
     */
    private boolean fits(long tsn) {
        long used = reassembly.heldBytes() + unreadBytes;
        boolean fillsGap = !ranges.isEmpty() && tsn < ranges.lastKey();
        return tsn - cumulativeTsn <= TSNS_AHEAD_MAX
                && (ranges.size() < RANGES_MAX || tsn == cumulativeTsn + 1)
                && used < (fillsGap ? 2L * config.windowBytes() : config.windowBytes() * 9L / 8);
    }

    private void record(long tsn, Map.@Nullable Entry<Long, Long> below) {
        Long lastAbove = ranges.isEmpty() ? null : ranges.remove(tsn + 1);
        long last = lastAbove == null ? tsn : lastAbove;
        if (tsn == cumulativeTsn + 1) {
            cumulativeTsn = last;
        } else {
            ranges.put(below != null && below.getValue() == tsn - 1 ? below.getKey() : tsn, last);
        }
    }

    void forwardTsn(ByteBuffer chunk) throws ProtocolViolation {
        long tsn = Chunk.unwrap(chunk.getInt(), cumulativeTsn);
        sackNow = true;
        if (tsn <= cumulativeTsn) {
            return;
        }
        cumulativeTsn = tsn;
        while (!ranges.isEmpty() && ranges.firstKey() <= cumulativeTsn + 1) {
            cumulativeTsn = Math.max(cumulativeTsn, ranges.pollFirstEntry().getValue());
        }
        reassembly.discardThrough(tsn);
        while (chunk.remaining() >= 4) {
            reassembly.skipThrough(chunk.getChar(), chunk.getChar());
        }
    }

    /** Called after each packet. Every second one with data is acknowledged at once. */
    void packetEnded(long nowNs) {
        if (dataInPacket) {
            dataInPacket = false;
            sackNow |= ++unackedPackets >= 2;
            sackNs = Math.min(sackNs, nowNs + SACK_DELAY_NS);
        }
    }

    long deadlineNs() {
        return sackNs;
    }

    /** Writes a SACK if one is due, or if one is pending and a packet is about to be sent anyway. */
    void acknowledge(PacketWriter writer, boolean sendingAnyway, long nowNs) {
        if (!sackNow && nowNs < sackNs && !(sendingAnyway && sackNs != Env.NEVER)) {
            return;
        }
        int gaps = Math.min(ranges.size(), GAP_BLOCKS_MAX);
        advertisedBytes = freeBytes();
        ByteBuffer chunk = writer.chunk(Chunk.SACK, 0, 12 + 4 * (gaps + duplicates.size()))
                .putInt((int) cumulativeTsn)
                .putInt((int) advertisedBytes)
                .putChar((char) gaps)
                .putChar((char) duplicates.size());
        Iterator<Map.Entry<Long, Long>> all = ranges.entrySet().iterator();
        for (int i = 0; i < gaps; i++) {
            Map.Entry<Long, Long> range = all.next();
            chunk.putChar((char) (range.getKey() - cumulativeTsn)).putChar((char) (range.getValue() - cumulativeTsn));
        }
        duplicates.forEach(chunk::putInt);
        duplicates.clear();
        unackedPackets = 0;
        sackNow = false;
        sackNs = Env.NEVER;
    }
}
