package dev.starling.internal.host.peer;

import dev.starling.internal.host.flow.OutgoingMessage;
import dev.starling.internal.host.flow.StreamUsage;
import dev.starling.internal.host.spi.InternalStream;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stream decorator that reports the application's protocol id, even if the stream is wrapped, and ends a span when it
 * is closed.
 */
final class TracedStream implements InternalStream {
    private final Stream stream;
    private final Connection connection;
    private final String protocol;
    private final @Nullable Traced span;

    /** @param span the span to end when the stream is closed, or null if the caller ends it */
    TracedStream(Stream stream, Connection connection, String protocol, @Nullable Traced span) {
        this.stream = stream;
        this.connection = connection;
        this.protocol = protocol;
        this.span = span;
    }

    private <T> T recordingFailure(Supplier<T> use) {
        try {
            return use.get();
        } catch (PeerException e) {
            if (span != null) {
                span.fail(String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    @Override
    public String protocol() {
        return protocol;
    }

    @Override
    public Connection connection() {
        return connection;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        return recordingFailure(() -> stream.read(into, offset, length));
    }

    @Override
    public byte[] read() {
        return recordingFailure(stream::read);
    }

    @Override
    public byte[] readExactly(int length) {
        return recordingFailure(() -> stream.readExactly(length));
    }

    @Override
    public byte[] readAll(int max) {
        return recordingFailure(() -> stream.readAll(max));
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        recordingFailure(() -> {
            stream.write(from, offset, length);
            return true;
        });
    }

    @Override
    public void closeWrite() {
        stream.closeWrite();
    }

    @Override
    public void closeRead() {
        stream.closeRead();
    }

    @Override
    public void reset() {
        stream.reset();
        if (span != null) {
            span.fail("reset");
            span.end();
        }
    }

    @Override
    public void timeout(Duration each) {
        stream.timeout(each);
    }

    @Override
    public InputStream input() {
        return stream.input();
    }

    @Override
    public OutputStream output() {
        return stream.output();
    }

    @Override
    public void close() {
        stream.close();
        if (span != null) {
            span.end();
        }
    }

    @Override
    public OutgoingMessage outgoing() {
        return InternalStream.of(stream).outgoing();
    }

    @Override
    public StreamUsage usage() {
        return InternalStream.of(stream).usage();
    }
}
