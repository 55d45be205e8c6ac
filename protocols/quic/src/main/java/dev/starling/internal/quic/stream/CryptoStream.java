package dev.starling.internal.quic.stream;

import dev.starling.internal.quic.recovery.FrameOwner;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.WireReader;
import dev.starling.internal.quic.wire.WireWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The TLS messages of one encryption level, in CRYPTO frames (RFC 9000 §7.5 and §19.6). */
public final class CryptoStream implements FrameOwner {
    /** The limit for buffered data, which has no flow control. */
    public static final int WINDOW_BYTES = 16 << 10;

    private static final int GAPS_MAX = 128;
    private static final int HEADER_BYTES_MAX = 1 + WireWriter.VARINT_BYTES_MAX + 2;

    private final SendBuffer outgoing;
    private final ReceiveBuffer incoming;

    public CryptoStream(ChunkPool.Account pool) {
        outgoing = new SendBuffer(pool);
        incoming = new ReceiveBuffer(pool);
    }

    public void send(byte[] message) {
        outgoing.write(ByteBuffer.wrap(message));
    }

    public void write(WireWriter out, SentPacket packet) {
        while (outgoing.nextLength() > 0 && out.remaining() > HEADER_BYTES_MAX) {
            long offset = outgoing.nextOffset();
            int length = (int) Math.min(outgoing.nextLength(), out.remaining() - HEADER_BYTES_MAX);
            outgoing.send(out.u8(FrameType.CRYPTO).varint(offset).varint(length), length);
            packet.add(this, FrameType.CRYPTO, offset, length);
        }
    }

    /** Reads the fields of a CRYPTO frame after its type. */
    public void onFrame(WireReader in) throws TransportException {
        long offset = in.varint();
        long length = in.varint();
        int from = in.skip(length);
        if (offset + length > incoming.position + WINDOW_BYTES || incoming.gaps() > GAPS_MAX) {
            throw TransportError.CRYPTO_BUFFER_EXCEEDED.exception("too much CRYPTO data is out of order");
        }
        incoming.put(offset, in.array(), from, (int) length);
    }

    /** Returns the next bytes, which the caller must copy at once, or null if they are missing. */
    public @Nullable ByteBuffer read() {
        return incoming.read();
    }

    public boolean hasUnread() {
        return incoming.end() > incoming.position;
    }

    public void discard() {
        outgoing.discard();
        incoming.skipTo(incoming.end());
    }

    @Override
    public void onAcked(int type, long offset, int length) {
        outgoing.onAcked(offset, length);
    }

    @Override
    public void onLost(int type, long offset, int length) {
        outgoing.onLost(offset, length);
    }
}
