package dev.starling.http;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.http.Head;
import dev.starling.peer.PeerException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A response whose head has arrived. It holds a stream until it is closed, which {@link #bytes} and {@link #text} also do.
 * One thread may read the body at a time, and any thread may close the response. Only reading the body blocks.
 */
public final class PeerHttpResponse implements AutoCloseable {
    private final PeerId server;
    private final int status;
    private final Head head;
    private final ReceivedBody body;

    PeerHttpResponse(PeerId server, int status, Head head, ReceivedBody body) {
        this.server = server;
        this.status = status;
        this.head = head;
        this.body = body;
    }

    /** Returns the server's peer id, which the connection's handshake has authenticated. */
    public PeerId server() {
        return server;
    }

    /** Returns the status code, which is at least 200. */
    public int status() {
        return status;
    }

    /** Returns the value of a header, ignoring the case of its name. Repeated headers are joined with commas. */
    public Optional<String> header(String name) {
        return head.value(name);
    }

    /** Returns all headers as an unmodifiable map with case-insensitive keys. */
    public Map<String, List<String>> headers() {
        return head.toMap();
    }

    /**
     * Returns the body as it arrives. Reads block, and throw {@link java.io.IOException} with the {@link PeerException}
     * of {@link #bytes} as its cause. Closing it closes this response.
     */
    public InputStream body() {
        return body;
    }

    /**
     * Blocks until the rest of the body has arrived, returns it, and closes this response.
     *
     * @throws PeerException with {@code TOO_LARGE} beyond {@link HttpLimits#bodyBytesMax()}, {@code RESET} if the body is
     *     incomplete, {@code PROTOCOL} if its chunks are malformed, {@code TIMEOUT} or {@code CLOSED}
     */
    public byte[] bytes() {
        try {
            return body.readRest();
        } finally {
            close();
        }
    }

    /** Returns {@link #bytes} decoded as UTF-8, regardless of {@code Content-Type}. Invalid bytes become U+FFFD. */
    public String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    /**
     * Releases the stream. If the request's or the response's body is incomplete, this resets the stream, which tells the
     * server to stop. This method is idempotent.
     */
    @Override
    public void close() {
        body.close();
    }
}
