package dev.starling.internal.host.quic;

import dev.starling.core.Env;
import dev.starling.internal.host.flow.ReceiveWindow;
import dev.starling.internal.libp2p.yamux.MuxOutput;
import dev.starling.internal.quic.QuicConnection;
import dev.starling.internal.quic.stream.QuicStream;
import java.nio.ByteBuffer;

/** Gives a QUIC stream the semantics of libp2p, in which a reset ends both directions. */
final class MuxStream {
    /** The data that is discarded after the application has stopped reading. Beyond this, the stream is reset. */
    private static final int UNWANTED_BYTES_MAX = 1 << 20;

    final QuicStream quic;
    final ReceiveWindow window;

    private final QuicConnection connection;
    private final int bufferBytes;
    private long writtenBytes;
    private long creditedBytes;
    private int unreadBytes;
    private boolean unwanted;
    private long unwantedBytes;

    /** The bytes that had been sent when the remote peer's FIN was emitted, or -1 before that. */
    private long sentBeforeRemoteFin = -1;

    MuxStream(QuicConnection connection, QuicStream quic, ReceiveWindow window, int bufferBytes) {
        this.bufferBytes = bufferBytes;
        this.connection = connection;
        this.quic = quic;
        this.window = window;
    }

    void write(ByteBuffer data) {
        if (!quic.out.isFinished()) {
            writtenBytes += data.remaining();
            quic.out.write(data);
        }
    }

    void consume(int reported, long nowNs) {
        int bytes = Math.min(reported, unreadBytes);
        unreadBytes -= bytes;
        if (window.consume(bytes, nowNs, () -> connection.statistics().rttNs())) {
            quic.in.raiseLimit(window.limit());
        }
    }

    /** Discards further data. STOP_SENDING would make some implementations drop what this side still sends. */
    void stopReading(long nowNs) {
        unwanted = true;
        consume(unreadBytes, nowNs);
    }

    /** Emits the data, the credit and the FIN that are new. */
    void emit(Env<? super MuxOutput> env) {
        long credit = quic.out.sentBytes() + bufferBytes - creditedBytes;
        if (credit > 0 && !quic.out.isFinished()) {
            creditedBytes += credit;
            env.out(new MuxOutput.Writable(quic.id(), (int) credit));
        }
        for (ByteBuffer data = quic.in.read(); data != null; data = quic.in.read()) {
            unreadBytes += data.remaining();
            window.receive(data.remaining());
            if (unwanted) {
                unwantedBytes += unreadBytes;
                consume(unreadBytes, env.nowNs());
            } else {
                env.out(new MuxOutput.Data(quic.id(), data));
            }
        }
        if (quic.in.isFinished() && sentBeforeRemoteFin < 0) {
            sentBeforeRemoteFin = quic.out.sentBytes();
            env.out(new MuxOutput.Finished(quic.id()));
        }
    }

    /** Returns the code with which the stream has failed, or {@link QuicStream#NO_CODE}. */
    long failure() {
        if (quic.in.resetCode() != QuicStream.NO_CODE) {
            return quic.in.resetCode();
        }
        if (unwantedBytes > UNWANTED_BYTES_MAX) {
            return 0;
        }
        // Starling sends STOP_SENDING only for a reset. Others also send it when they have read all that they need.
        boolean cutOff = unsentBytes() > 0 || (connection.isRemoteStarling() && !quic.out.isFinished());
        return cutOff ? quic.out.stopCode() : QuicStream.NO_CODE;
    }

    long unsentBytes() {
        return writtenBytes - quic.out.sentBytes();
    }

    boolean hasSentAll() {
        return quic.out.isFinished() && unsentBytes() == 0;
    }

    boolean isComplete() {
        return hasSentAll() && quic.in.isFinished() && unreadBytes == 0;
    }

    /** Returns whether this side neither writes nor reads any more. */
    boolean isAbandoned() {
        return hasSentAll() && unwanted;
    }

    /** Returns the bytes that the remote application may not have read, since no FIN has followed them. */
    long unansweredBytes() {
        return quic.out.sentBytes() - Math.max(0, sentBeforeRemoteFin);
    }
}
