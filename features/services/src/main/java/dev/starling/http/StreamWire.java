package dev.starling.http;

import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.host.http.Wire;
import dev.starling.internal.host.spi.InternalStream;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** A peer's stream as the carrier of an exchange. Its methods throw the stream's {@link PeerException}. */
final class StreamWire implements Wire {
    /** Longer writes are split, because a relay's limit refuses a write as a whole. */
    private static final int WRITE_BYTES = 64 << 10;

    private final ProtocolHost host;
    private final Stream stream;
    private final Supplier<byte[]> source;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** @param source returns the next bytes of the stream, or none at its end */
    StreamWire(ProtocolHost host, Stream stream, Supplier<byte[]> source) {
        this.host = host;
        this.stream = stream;
        this.source = source;
    }

    /** Translates the engine's exception for a message that is invalid or cut short. */
    static PeerException failure(IOException cause) {
        PeerException.Code code = cause instanceof HttpException invalid
                ? switch (invalid.status) {
                    case 413, 414, 431 -> PeerException.Code.TOO_LARGE;
                    case 501 -> PeerException.Code.UNSUPPORTED;
                    default -> PeerException.Code.PROTOCOL;
                }
                : PeerException.Code.RESET;
        return new PeerException(code, String.valueOf(cause.getMessage()));
    }

    @Override
    public ByteBuffer buffer() {
        if (!buffer.hasRemaining()) {
            buffer = ByteBuffer.wrap(source.get());
        }
        return buffer;
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        for (int done = 0; done < length; ) {
            int count = length - done < 2 * WRITE_BYTES ? length - done : WRITE_BYTES;
            stream.write(from, offset + done, count);
            done += count;
        }
    }

    @Override
    public void setBodyUnfinished(Framing framing, boolean unfinished) {
        InternalStream.of(stream).outgoing().setUnfinished(unfinished);
        if (!unfinished && framing.equals(Framing.END_OF_STREAM)) {
            stream.closeWrite();
        }
    }

    @Override
    public long epochMs() {
        return host.eventLoop().epochMs();
    }
}
