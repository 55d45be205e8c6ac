package dev.starling.overlay.snapshot;

import dev.starling.core.Bytes;
import dev.starling.overlay.snapshot.SnapshotReport.Channel;
import dev.starling.overlay.snapshot.SnapshotReport.Status;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The recording of one incoming channel: the messages that were in flight at the cut. */
final class ChannelRecording {
    /** The number of messages received before the local cut. */
    private final long before;

    private final List<Bytes> content = new ArrayList<>();
    private long after;
    private @Nullable Status ended;
    private boolean closed;

    ChannelRecording(long before) {
        this.before = before;
    }

    boolean open() {
        return ended == null;
    }

    /**
     * Counts a message that was sent before the sender's cut.
     *
     * @param store whether its payload fits within the limit and is stored
     */
    void add(Bytes payload, boolean store) {
        after++;
        if (store) {
            content.add(payload);
        }
    }

    /** Returns whether all messages have arrived, given the number that the sender sent before its cut. */
    boolean hasAll(long sent) {
        return before + after >= sent;
    }

    /** Ends the recording. The first status wins, so a complete channel stays complete when it closes. */
    void end(Status status) {
        if (ended == null) {
            ended = status;
        }
    }

    void close() {
        closed = true;
        end(Status.CLOSED);
    }

    Channel result(Bytes from) {
        return new Channel(from, ended == null ? Status.LATE : ended, !closed, after, content);
    }
}
