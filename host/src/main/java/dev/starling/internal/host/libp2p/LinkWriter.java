package dev.starling.internal.host.libp2p;

import dev.starling.core.Env;
import dev.starling.internal.host.libp2p.stream.ConnectionProgress;
import dev.starling.internal.host.link.SecuredLink;
import dev.starling.internal.host.protocol.Traffic;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionStack;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes to a link with flow control, and closes the link after the last write. Runs on the link's event loop. */
final class LinkWriter {
    /** The maximum number of unsent bytes in the link. */
    static final int UNSENT_BYTES_MAX = 512 << 10;
    /**
     * Above this many unsent bytes, reading is suspended. This stops a peer that triggers responses without reading
     * them.
     */
    private static final int UNSENT_BYTES_SUSPEND_READS = 2 * UNSENT_BYTES_MAX;
    /** The time that the remote peer gets to close its side after this side has finished. */
    private static final long CLOSING_NS = 2_000_000_000L;
    /** The time for which the last bytes wait if the remote peer does not read. */
    private static final long STALL_NS = 10_000_000_000L;

    /** The activity monitor for both directions. */
    final Traffic traffic;

    /** The total of the data written to streams. Other threads read it. */
    volatile long writtenBytes;

    private final Link link;
    /** The timer that aborts the link if the remote peer does not close in time. */
    private LinkLoop.@Nullable Timer closeTimer;

    private @Nullable ConnectionProgress progress;
    private int unsent;
    private boolean readsSuspended;
    private boolean finishing;
    private boolean finished;

    LinkWriter(Link link) {
        this.link = link;
        traffic = new Traffic(link.loop());
    }

    /** Returns the progress of the machine that writes to the link. */
    ConnectionProgress measure(ConnectionStack machine) {
        progress = new ConnectionProgress(
                link.loop(),
                machine,
                link instanceof SecuredLink,
                link instanceof SecuredLink secured ? () -> secured.backlogBytes(unsent) : () -> unsent);
        return progress;
    }

    /** Records an input before the connection's machine receives it. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes the count.
    void beforeInput(ConnectionInput input) {
        if (input instanceof ConnectionInput.Write(long stream, ByteBuffer data, int headroomBytes)) {
            traffic.recordWrite(data.remaining());
            writtenBytes += data.remaining();
            Objects.requireNonNull(progress).onWritten(data.remaining());
        } else if (input instanceof ConnectionInput.Open) {
            traffic.recordWrite(0);
        }
    }

    void write(ByteBuffer data) {
        unsent += data.remaining();
        link.write(data);
        if (unsent > UNSENT_BYTES_SUSPEND_READS && !readsSuspended) {
            readsSuspended = true;
            link.reading(false);
        }
    }

    /** Called when the link has sent this many bytes. */
    void sent(int bytes) {
        unsent -= bytes;
        if (readsSuspended && unsent < UNSENT_BYTES_MAX) {
            readsSuspended = false;
            link.reading(true);
        }
    }

    /**
     * Returns the additional room to grant to the machine, or 0 if it is too little to be worth reporting.
     *
     * @param given the room that the machine has been granted and has not used
     */
    int moreRoom(long given) {
        long room = UNSENT_BYTES_MAX - unsent - given;
        return room >= UNSENT_BYTES_MAX / 4 ? (int) room : 0;
    }

    void flush() {
        link.flush();
        finishIfSent();
    }

    /** Marks the end of the output. */
    void finish() {
        finishing = true;
    }

    /** Half-closes the link once all data is sent, and starts the timeout for the remote peer to read and close. */
    void finishIfSent() {
        if (!finishing || finished) {
            return;
        }
        finished = unsent <= 0;
        if (finished) {
            link.finish();
        }
        LinkLoop loop = link.loop();
        LinkLoop.Timer timer = closeTimer;
        if (timer == null) {
            timer = loop.timer(link::abort);
            closeTimer = timer;
        }
        timer.at(loop.nowNs() + (finished ? CLOSING_NS : STALL_NS));
    }

    /** Called when the link has closed. */
    void closed() {
        traffic.end();
        LinkLoop.Timer timer = closeTimer;
        if (timer != null) {
            timer.at(Env.NEVER);
        }
    }
}
