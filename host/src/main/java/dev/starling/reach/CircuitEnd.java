package dev.starling.reach;

import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.relay.RelayMessage;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One of the two streams that a relay joins. Each lives on the loop of its own connection; what one side does not take holds the
 * other back, so that a slow reader costs the relay a bounded piece of memory.
 */
abstract class CircuitEnd implements StreamUse.Result<RelayMessage> {
    /** What may be on its way from one end to the other. */
    private static final int UNDER_WAY_MAX = 256 << 10;

    final HostConnection connection;
    private volatile @Nullable OpenedStream stream;
    private volatile @Nullable CircuitEnd other;
    private long bytesMax;
    private long carried;
    private int underWay;
    /** What the relay has said itself, ahead of what it carries. */
    private int saidBytes;

    /** Whether the other end is behind. */
    private boolean held;
    /** Whether this user has sent more than its share. */
    private boolean paced;

    private long freeNs;

    private final @Nullable Pace pace;
    private volatile boolean over;

    /** @param pace of whoever is at this end; null for any */
    CircuitEnd(HostConnection connection, @Nullable Pace pace) {
        this.connection = connection;
        this.pace = pace;
    }

    /** On this end's loop, and at once: what waits is handed on in one go. */
    private void read() {
        OpenedStream open = stream;
        if (open != null) {
            open.reading(!held && !paced);
        }
    }

    /** Runs on the loop of this end, while its stream is there. */
    final void run(Consumer<OpenedStream> action) {
        connection.loop().execute(() -> {
            OpenedStream open = stream;
            if (open != null) {
                action.accept(open);
            }
        });
    }

    private void atOther(Consumer<OpenedStream> action) {
        CircuitEnd end = other;
        if (end != null) {
            end.run(action);
        }
    }

    /**
     * From now on what comes here goes there. From any thread; both ends are told.
     *
     * @param bytes how many at most; 0 for no limit
     */
    final void joins(CircuitEnd end, long bytes) {
        other = end;
        run(open -> {
            bytesMax = bytes;
            open.reading(true);
        });
    }

    /** Says something of the relay's own; on this end's loop. */
    final void say(OpenedStream open, ByteBuffer message) {
        saidBytes += message.remaining();
        open.write(message);
    }

    /** Whether its stream has gone. From any thread. */
    final boolean isOver() {
        return over;
    }

    final void reset() {
        run(OpenedStream::reset);
    }

    /** What follows waits until there is somewhere to send it. */
    @Override
    public final void ready(RelayMessage message) {
        OpenedStream open = stream;
        if (open != null) {
            open.reading(false);
            said(open, message);
        }
    }

    /** The other side of this stream has said its message; on this end's loop. */
    abstract void said(OpenedStream open, RelayMessage message);

    /** This stream is over; on its loop, once. */
    abstract void over(String code);

    @Override
    public final void opened(OpenedStream open) {
        stream = open;
    }

    @Override
    public final int waitingBytesMax() {
        return 2 * UNDER_WAY_MAX;
    }

    @Override
    public final void received(ByteBuffer data) {
        int bytes = data.remaining();
        carried += bytes;
        if (bytesMax > 0 && carried > bytesMax) {
            reset();
            atOther(OpenedStream::reset);
            return;
        }
        byte[] copy = new byte[bytes];
        data.get(copy);
        underWay += bytes;
        if (underWay > UNDER_WAY_MAX && !held) {
            held = true;
            read();
        }
        pay(bytes);
        atOther(open -> open.write(ByteBuffer.wrap(copy)));
    }

    @Override
    public final void sent(int bytes) {
        int own = Math.min(saidBytes, bytes);
        saidBytes -= own;
        CircuitEnd end = other;
        if (end != null && bytes > own) {
            end.run(open -> end.arrived(bytes - own));
        }
    }

    /** So much of what has come here has left at the other end. */
    private void arrived(int bytes) {
        underWay -= bytes;
        if (held && underWay <= UNDER_WAY_MAX / 2) {
            held = false;
            read();
        }
    }

    private void pay(int bytes) {
        Pace rate = pace;
        if (rate != null) {
            freeNs = rate.took(bytes, connection.loop().nowNs());
            if (!paced) {
                rest();
            }
        }
    }

    /** Reads on when what has come is paid for. */
    private void rest() {
        LinkLoop loop = connection.loop();
        boolean early = loop.nowNs() < freeNs;
        if (early) {
            loop.timer(this::rest).at(freeNs);
        }
        if (early != paced) {
            paced = early;
            read();
        }
    }

    @Override
    public final void finished() {
        atOther(OpenedStream::finish);
    }

    @Override
    public final void ended(String code, String reason) {
        stream = null;
        over = true;
        if (!code.equals(StreamUse.DONE)) {
            atOther(OpenedStream::reset);
        }
        over(code);
    }
}
