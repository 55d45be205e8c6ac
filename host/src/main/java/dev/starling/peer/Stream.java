package dev.starling.peer;

import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;

/**
 * A reliable, ordered, bidirectional byte stream to another peer for one protocol. Reads and writes block, in real or
 * virtual time. The stream applies back-pressure: {@link #write} blocks until the remote window and the socket have
 * room, and unread data eventually blocks the remote writer.
 *
 * <p>One thread may read while another writes, and any thread may close or reset the stream. Reads and writes can throw
 * a {@link PeerException} with these codes:
 *
 * <ul>
 *   <li>{@code RESET}: either side has reset the stream.
 *   <li>{@code CLOSED}: that direction of the stream, its connection or the peer is closed.
 *   <li>{@code TIMEOUT}: the {@linkplain #timeout timeout} has elapsed.
 *   <li>{@code PROTOCOL}: the remote peer does not support the protocol.
 *   <li>{@code BUSY}: the stream was reset because there was no memory for unread data.
 * </ul>
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface Stream extends AutoCloseable {
    /** Returns the id of the negotiated protocol. */
    String protocol();

    /** Returns the connection that carries this stream, which identifies the remote peer. */
    Connection connection();

    /**
     * Blocks until data is available and reads up to {@code length} bytes.
     *
     * @return the number of bytes read, which is at least 1 unless {@code length} is 0, or −1 at the end of the stream
     */
    int read(byte[] into, int offset, int length);

    /** Blocks until data is available and returns up to 64 KiB. Returns an empty array at the end of the stream. */
    byte[] read();

    /**
     * Blocks until exactly {@code length} bytes have been read.
     *
     * @throws PeerException with {@code RESET} if the stream ends first
     */
    byte[] readExactly(int length);

    /**
     * Blocks until the remote peer has closed its side for writing, and returns all remaining data.
     *
     * @param max the maximum number of bytes to accept
     * @throws PeerException with {@code TOO_LARGE} if more than {@code max} bytes arrive
     */
    byte[] readAll(int max);

    /**
     * Writes {@code length} bytes, blocking while there is no room for them. No flush is needed.
     *
     * @throws PeerException with {@code LIMITED}, before anything is written, if the data exceeds the relay's
     *     {@link Connection#relayLimit}
     */
    void write(byte[] from, int offset, int length);

    /** Writes the whole array like {@link #write(byte[], int, int)}. */
    default void write(byte[] data) {
        write(data, 0, data.length);
    }

    /**
     * Half-closes the stream without blocking. The remote peer sees the end of the stream after the data written so
     * far, and this side can still read. This method is idempotent.
     */
    void closeWrite();

    /**
     * Stops reading, without blocking. Further inbound data is discarded, so it does not block the remote writer. QUIC and
     * WebRTC discard only a limited amount, and then reset the stream. This method is idempotent.
     */
    void closeRead();

    /**
     * Aborts both directions without blocking and discards buffered data. The remote peer's calls fail with
     * {@code RESET}. This method is idempotent.
     */
    void reset();

    /**
     * Sets the maximum time that a read or write waits for progress before it fails with {@code TIMEOUT}. The stream
     * remains usable afterwards. {@link Duration#ZERO}, the default, means no timeout.
     */
    void timeout(Duration each);

    /**
     * Returns a view for reading. Closing it calls {@link #closeRead}. It throws {@link java.io.IOException} with the
     * {@link PeerException} as its cause.
     */
    InputStream input();

    /**
     * Returns an unbuffered view for writing. Closing it calls {@link #closeWrite}. It throws
     * {@link java.io.IOException} with the {@link PeerException} as its cause.
     */
    OutputStream output();

    /**
     * Calls {@link #closeWrite} and {@link #closeRead}, without blocking. Data that was already written is still
     * delivered.
     */
    @Override
    void close();
}
