package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpPacket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores SRP packets in a segment log. A record's value is the encoded packet. An index maps packet ids to record keys,
 * so storing a packet again with other content, such as a new hop count, replaces the earlier record.
 */
final class PacketLog {
    private final SegmentLog log;
    private final Map<Bytes, Bytes> keys = new HashMap<>();
    private int undecodable;

    private PacketLog(SegmentLog log) {
        this.log = log;
    }

    /**
     * Opens the log and reads all of it.
     *
     * @param packets receives the stored packets, oldest first
     */
    static PacketLog open(
            LogFolder folder,
            SegmentLog.Limits limits,
            SegmentLog.@Nullable Tail distrusted,
            Consumer<? super SrpPacket> packets)
            throws IOException {
        PacketLog opened = new PacketLog(SegmentLog.open(folder, limits, distrusted));
        opened.read(packets);
        return opened;
    }

    private void read(Consumer<? super SrpPacket> packets) throws IOException {
        List<Bytes> invalid = new ArrayList<>();
        log.forEach((key, value) -> {
            switch (SrpCodec.decode(value)) {
                case SrpCodec.Decoded.Ok(SrpPacket packet, int consumed) -> {
                    keys.put(packet.packetId(), key);
                    packets.accept(packet);
                }
                case SrpCodec.Decoded.Refused refused -> invalid.add(key);
            }
        });
        invalid.forEach(log::drop);
        undecodable = invalid.size();
    }

    boolean contains(Bytes packetId) {
        return keys.containsKey(packetId);
    }

    /** Writes changes and makes them durable. A value is the datagram, or empty for a removal. */
    void write(Iterable<Map.Entry<Bytes, Optional<byte[]>>> changes) throws IOException {
        for (Map.Entry<Bytes, Optional<byte[]>> change : changes) {
            Bytes before;
            if (change.getValue().isPresent()) {
                Bytes key = log.append(change.getValue().get());
                before = keys.put(change.getKey(), key);
                if (key.equals(before)) {
                    continue;
                }
            } else {
                before = keys.remove(change.getKey());
            }
            if (before != null) {
                log.remove(before);
            }
        }
        log.force();
        // Prunes the ids of evicted packets, rarely enough that the cost is amortized.
        if (keys.size() > 2 * log.size() + 1024) {
            keys.values().removeIf(key -> !log.contains(key));
        }
    }

    /** Describes the damage that was found on opening, if any. */
    Optional<String> damage(String path) {
        SegmentLog.Recovery found = log.recovery();
        long wrong = log.mismatches() + undecodable;
        if (found.gaps() == 0 && found.unreadable() == 0 && wrong == 0) {
            return Optional.empty();
        }
        return Optional.of("some packets in " + path + " were damaged and are left out: " + found.gaps()
                + " places with " + found.skippedBytes() + " bytes, " + found.unreadable() + " unreadable files, "
                + wrong + " packets with wrong content. The other " + log.size()
                + " are intact; peers send lost ones again.");
    }

    /** Returns the reason why a file was left out on opening, or null if all were read. */
    @Nullable
    IOException readError() {
        return log.readError();
    }

    SegmentLog.@Nullable Tail tail() {
        return log.tail();
    }

    StoreStatus status(boolean writing, long dropped) {
        return new StoreStatus(
                writing,
                log.size(),
                log.liveBytes(),
                log.diskBytes(),
                log.evictions(),
                log.mismatches() + undecodable,
                dropped);
    }

    /** Closes the file. Unsynced changes may be lost. */
    void close() {
        try {
            log.close();
        } catch (IOException ignored) {
            // Durable data has been synced. The rest is written again or was never acknowledged.
        }
    }
}
