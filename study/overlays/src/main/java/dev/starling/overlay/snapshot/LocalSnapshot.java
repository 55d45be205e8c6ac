package dev.starling.overlay.snapshot;

import dev.starling.core.Bytes;
import dev.starling.overlay.snapshot.SnapshotMessage.SnapshotId;
import dev.starling.overlay.snapshot.SnapshotReport.Channel;
import dev.starling.overlay.snapshot.SnapshotReport.ProcessRecord;
import dev.starling.overlay.snapshot.SnapshotReport.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One process's part of a snapshot: its recorded state, its channel recordings, and the routes back to the initiators.
 */
final class LocalSnapshot {
    /** The route to an initiator: the neighbours whose markers showed that they are closer to it than this process. */
    static final class Route {
        final int depth;
        private final TreeMap<Bytes, Integer> nearer = new TreeMap<>();
        /** The latest record version of each process that was forwarded on this route. */
        private final Map<Bytes, Integer> forwardedVersions = new TreeMap<>();

        private @Nullable Bytes last;

        Route(int depth) {
            this.depth = depth;
        }

        void marker(Bytes from, int depthOfSender) {
            if (depthOfSender < depth) {
                nearer.put(from, depthOfSender);
            }
        }

        /**
         * Removes a neighbour whose channel has closed. Returns whether the most recent records were sent through it.
         */
        boolean closed(Bytes peer) {
            nearer.remove(peer);
            return last != null && last.equals(peer);
        }

        /** Returns the neighbour closest to the initiator. Every hop reduces the depth, so routes have no loops. */
        Optional<Bytes> next() {
            Bytes best = null;
            for (Map.Entry<Bytes, Integer> each : nearer.entrySet()) {
                if (best == null || each.getValue() < nearer.getOrDefault(best, Integer.MAX_VALUE)) {
                    best = each.getKey();
                }
            }
            last = best;
            return Optional.ofNullable(best);
        }

        /** Records a version, and returns whether it is newer than those forwarded before. */
        boolean markForwarded(Bytes process, int version) {
            Integer before = forwardedVersions.get(process);
            if (before != null && before >= version) {
                return false;
            }
            forwardedVersions.put(process, version);
            return true;
        }
    }

    private final Bytes state;
    private final Map<Bytes, Long> sentBefore;
    private final int storedBytesMax;
    private final TreeMap<Bytes, ChannelRecording> channels = new TreeMap<>();
    private final Map<Bytes, Long> expected = new TreeMap<>();
    private final Map<SnapshotId, Route> routes = new LinkedHashMap<>();
    private int storedBytes;
    private int version;
    private boolean reported;
    long reportByNs;
    long forgetAtNs;

    /**
     * Creates a cut with the recorded state.
     *
     * @param sentBefore the number of messages sent to each neighbour before the cut
     */
    LocalSnapshot(Bytes state, Map<Bytes, Long> sentBefore, int storedBytesMax) {
        this.state = state;
        this.sentBefore = new TreeMap<>(sentBefore);
        this.storedBytesMax = storedBytesMax;
    }

    /** Sets the deadlines. The process forwards the records of others for a quarter longer than it records. */
    void setDeadlines(long nowNs, long withinMs) {
        reportByNs = nowNs + withinMs * 1_000_000;
        forgetAtNs = reportByNs + withinMs * 250_000 + 1;
    }

    void record(Bytes from, long receivedBefore) {
        channels.putIfAbsent(from, new ChannelRecording(receivedBefore));
        reported = false;
    }

    long sentBefore(Bytes to) {
        return sentBefore.getOrDefault(to, 0L);
    }

    Map<SnapshotId, Route> routes() {
        return routes;
    }

    /** Records a message that was sent before the sender's cut. */
    void add(Bytes from, Bytes payload) {
        ChannelRecording channel = channels.get(from);
        if (channel == null || !channel.open()) {
            return;
        }
        boolean store = storedBytes + payload.length() <= storedBytesMax;
        storedBytes += store ? payload.length() : 0;
        channel.add(payload, store);
        Long sent = expected.get(from);
        if (sent != null && channel.hasAll(sent)) {
            channel.end(Status.COMPLETE);
        }
    }

    /** Handles a marker on a FIFO channel, where all earlier messages have arrived before it. */
    void marker(Bytes from) {
        end(from, Status.COMPLETE);
    }

    /** Handles a marker on a reordering channel, with the number of messages sent before it. */
    void marker(Bytes from, long sent) {
        ChannelRecording channel = channels.get(from);
        if (channel != null && channel.hasAll(sent)) {
            channel.end(Status.COMPLETE);
        } else {
            expected.put(from, sent);
        }
    }

    void closed(Bytes peer) {
        ChannelRecording channel = channels.get(peer);
        if (channel != null) {
            channel.close();
            reported = false;
        }
        expected.remove(peer);
    }

    private void end(Bytes from, Status status) {
        ChannelRecording channel = channels.get(from);
        if (channel != null) {
            channel.end(status);
        }
    }

    /** Marks all channels that are still being recorded as late when the deadline has passed. */
    void markLate() {
        channels.values().forEach(channel -> channel.end(Status.LATE));
    }

    boolean complete() {
        return channels.values().stream().noneMatch(ChannelRecording::open);
    }

    /**
     * Returns whether the record should be sent: it is complete, an initiator has requested it, and it has changed
     * since it was last sent.
     */
    boolean due() {
        return !reported && !routes.isEmpty() && complete();
    }

    /** Makes the record due again, because another initiator has requested it. */
    void claimed() {
        reported = false;
    }

    /** Marks the record as sent and returns its new version. */
    int nextVersion() {
        reported = true;
        return ++version;
    }

    int version() {
        return version;
    }

    ProcessRecord result(Bytes name) {
        List<Channel> incoming = new ArrayList<>();
        channels.forEach((from, channel) -> incoming.add(channel.result(from)));
        return new ProcessRecord(name, state, incoming);
    }
}
