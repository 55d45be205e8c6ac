package dev.starling.resumable;

import dev.starling.internal.host.libp2p.stream.ChunkPool;
import dev.starling.internal.host.spi.InternalOpenedStream;
import dev.starling.internal.libp2p.resume.CarrierLayer;
import dev.starling.internal.libp2p.resume.CloseReason;
import dev.starling.internal.libp2p.resume.ResumeCodec;
import dev.starling.internal.libp2p.resume.ResumeDecoder;
import dev.starling.internal.libp2p.resume.ResumeFrame;
import dev.starling.internal.libp2p.yamux.MuxInput;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One libp2p stream that carries the frames of a resumable stream. It runs on its connection's event loop, except for {@link #open},
 * {@link #wake} and {@link #drop}, which may be called from any thread.
 */
final class Carrier implements StreamUse.Result<Boolean> {
    private static final int HEADROOM_BYTES = MuxInput.Write.HEADROOM_BYTES;

    /** With the multiplexer's header and a 16-byte tag, a full chunk is one Noise message of 65,535 bytes. */
    private static final int PAYLOAD_BYTES_MAX = ChunkPool.BYTES - 17 - HEADROOM_BYTES;

    /** Receives the events of a carrier, on its event loop. */
    interface Owner {
        /** Called when the multiplexer has opened the carrier. */
        default void opened(Carrier carrier) {}

        /** Called for each frame. The data of a DATA frame begins at the buffer's position. */
        void received(Carrier carrier, ResumeFrame frame, ByteBuffer data);

        /** Appends the frames that are due, as far as they fit. */
        void poll(Carrier carrier, ByteBuffer into);

        /** Called once when the carrier has ended, unless it was dropped. */
        void lost(Carrier carrier, String code, String reason);
    }

    /** The code for {@link Owner#lost} if the other side has sent a malformed frame. */
    static final String MALFORMED = "malformed";

    final long id;
    final HostConnection connection;

    private final ResumeDecoder decoder = new ResumeDecoder();
    private final AtomicBoolean pumpScheduled = new AtomicBoolean();
    private @Nullable Owner owner;
    private @Nullable InternalOpenedStream stream;
    private @Nullable OpenedStream requested;
    private boolean lacksCredit;
    private volatile long number;

    Carrier(long id, HostConnection connection, Owner owner) {
        this.id = id;
        this.connection = connection;
        this.owner = owner;
    }

    StreamUse<Boolean> use() {
        return new StreamUse<>(new CarrierLayer(), this);
    }

    /** Returns the multiplexer's number for the carrier, or 0 until it is open. */
    long number() {
        return number;
    }

    /** Passes the following events to another owner. */
    void handOver(Owner next) {
        owner = next;
    }

    /** Returns whether the carrier has neither ended nor been handed over to another owner. */
    boolean belongsTo(Owner candidate) {
        return candidate.equals(owner);
    }

    void open(String protocol) {
        connection.loop().execute(() -> {
            if (owner != null) {
                requested = connection.open(List.of(protocol), use());
            }
        });
    }

    /** Schedules {@link Owner#poll}. */
    void wake() {
        if (pumpScheduled.compareAndSet(false, true)) {
            connection.loop().execute(this::pump);
        }
    }

    /** Ends the carrier, with a reset unless the frames that were sent must still arrive. */
    void drop(boolean graceful) {
        connection.loop().execute(() -> {
            owner = null;
            OpenedStream open = stream == null ? requested : stream;
            if (open != null && graceful) {
                open.finish();
            } else if (open != null) {
                open.reset();
            }
        });
    }

    /** Responds to an OPEN or RESUME frame that leads to no stream. */
    void refuse(CloseReason reason) {
        owner = new Owner() {
            private boolean sent;

            @Override
            public void received(Carrier carrier, ResumeFrame frame, ByteBuffer data) {}

            @Override
            public void poll(Carrier carrier, ByteBuffer into) {
                if (!sent) {
                    sent = true;
                    ResumeCodec.encode(new ResumeFrame.Close(reason), into);
                    drop(/* graceful= */ true);
                }
            }

            @Override
            public void lost(Carrier carrier, String code, String why) {}
        };
        wake();
    }

    private void pump() {
        pumpScheduled.set(false);
        InternalOpenedStream out = stream;
        if (out == null) {
            return;
        }
        byte[] chunk = ChunkPool.take();
        for (Owner source = owner; source != null; source = owner) {
            int room = Math.min(out.credit(), PAYLOAD_BYTES_MAX);
            lacksCredit = room < ResumeCodec.FRAME_BYTES_MAX;
            ByteBuffer frames = ByteBuffer.wrap(chunk, HEADROOM_BYTES, room);
            if (!lacksCredit) {
                source.poll(this, frames);
            }
            if (frames.position() == HEADROOM_BYTES) {
                break;
            }
            out.writeInPlace(frames.flip().position(HEADROOM_BYTES));
        }
        ChunkPool.release(chunk);
    }

    @Override
    public void opened(OpenedStream open) {
        InternalOpenedStream out = InternalOpenedStream.of(open);
        stream = out;
        number = out.number();
        out.onCredit(() -> {
            if (lacksCredit) {
                wake();
            }
        });
        if (owner != null) {
            owner.opened(this);
            wake();
        }
    }

    @Override
    public void received(ByteBuffer data) {
        for (Owner target = owner; target != null; target = owner) {
            ResumeFrame frame;
            try {
                frame = decoder.next(data);
            } catch (IllegalArgumentException e) {
                ended(MALFORMED, String.valueOf(e.getMessage()));
                drop(/* graceful= */ false);
                return;
            }
            if (frame == null) {
                return;
            }
            int next = data.position() + (frame instanceof ResumeFrame.Data part ? part.length() : 0);
            target.received(this, frame, data);
            data.position(next);
        }
    }

    /** A side finishes a carrier only when it has forgotten the stream. */
    @Override
    public void finished() {
        if (owner != null) {
            owner.received(this, new ResumeFrame.Close(CloseReason.UNKNOWN), ByteBuffer.allocate(0));
        }
    }

    @Override
    public void ended(String code, String reason) {
        Owner last = owner;
        owner = null;
        if (last != null) {
            last.lost(this, code, reason);
        }
    }
}
