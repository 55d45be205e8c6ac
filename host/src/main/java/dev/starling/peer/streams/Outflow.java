package dev.starling.peer.streams;

import dev.starling.core.Env;
import dev.starling.peer.link.Link;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.Traffic;
import dev.starling.swarm.ConnectionInput;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** What leaves through a link, and the end of it. On the link's loop. */
final class Outflow {
    /** What the link may hold of ours that has not left. */
    static final int UNSENT_BYTES_MAX = 512 << 10;
    /** Beyond this a peer that makes us answer without reading is not listened to. */
    private static final int UNSENT_BYTES_DEAF = 2 * UNSENT_BYTES_MAX;
    /** How long the other side may take to end its half after we have. */
    private static final long CLOSING_NS = 2_000_000_000L;
    /** How long the last bytes may wait for a side that takes nothing. */
    private static final long STANDSTILL_NS = 10_000_000_000L;

    /** Of both directions. */
    final Traffic traffic;

    private final Link link;
    /** Runs while we are ending and the other side has not ended. */
    private LinkLoop.@Nullable Timer farewell;

    private int unsent;
    private boolean deaf;
    private boolean finishing;
    private boolean finished;

    Outflow(Link link) {
        this.link = link;
        traffic = new Traffic(link.loop());
    }

    /** The connection's machine is about to get this. */
    void given(ConnectionInput input) {
        if (input instanceof ConnectionInput.Write(long stream, ByteBuffer data, int headroomBytes)) {
            traffic.wrote(data.remaining());
        } else if (input instanceof ConnectionInput.Open) {
            traffic.wrote(0);
        }
    }

    void write(ByteBuffer data) {
        unsent += data.remaining();
        link.write(data);
        if (unsent > UNSENT_BYTES_DEAF && !deaf) {
            deaf = true;
            link.reading(false);
        }
    }

    /** So many bytes have left. */
    void sent(int bytes) {
        unsent -= bytes;
        if (deaf && unsent < UNSENT_BYTES_MAX) {
            deaf = false;
            link.reading(true);
        }
    }

    /**
     * How much more room there is than was given, where it is worth telling; otherwise 0.
     *
     * @param given what the machine has been told of and not used
     */
    int moreRoom(long given) {
        long room = UNSENT_BYTES_MAX - unsent - given;
        return room >= UNSENT_BYTES_MAX / 4 ? (int) room : 0;
    }

    void flush() {
        link.flush();
        finishIfSent();
    }

    /** Nothing more will be written. */
    void finish() {
        finishing = true;
    }

    /** Once all that was written has left, our half ends; the other side gets a while to take it, and to end its own. */
    void finishIfSent() {
        if (!finishing || finished) {
            return;
        }
        finished = unsent <= 0;
        if (finished) {
            link.finish();
        }
        LinkLoop loop = link.loop();
        LinkLoop.Timer timer = farewell;
        if (timer == null) {
            timer = loop.timer(link::abort);
            farewell = timer;
        }
        timer.at(loop.nowNs() + (finished ? CLOSING_NS : STANDSTILL_NS));
    }

    /** The link is closed. */
    void closed() {
        traffic.end();
        LinkLoop.Timer timer = farewell;
        if (timer != null) {
            timer.at(Env.NEVER);
        }
    }
}
