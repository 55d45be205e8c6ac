package dev.starling.internal.libp2p.swarm;

import dev.starling.internal.libp2p.yamux.MuxInput;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An input of a connection. Buffers are borrowed: their bytes have been consumed or copied when {@code handle} returns.
 * No input may be passed from inside {@code Env.out}. Inputs for a stream that no longer exists are ignored.
 */
public sealed interface ConnectionInput {
    /** The transport is connected. This input comes once, before all others. */
    record Begin() implements ConnectionInput {}

    /** The inputs that only a connection on a byte stream receives. */
    sealed interface OfByteStream extends ConnectionInput {}

    /** Bytes from the remote peer, in order and split at arbitrary positions. */
    record FromBelow(ByteBuffer data) implements OfByteStream {}

    /** The remote peer sends nothing more. */
    record EndBelow() implements OfByteStream {}

    /**
     * Grants credit for sending additional bytes on the byte stream. Stream data stays within the credit; handshakes
     * and the encryption overhead (18 bytes in 65,537) are not counted.
     */
    record Room(int bytes) implements OfByteStream {}

    /** A transport with its own streams, such as QUIC, has events for them. */
    record Poll() implements ConnectionInput {}

    /** What the users of a connection ask for, as opposed to the events of its transport. */
    sealed interface Request extends ConnectionInput {}

    /**
     * Opens a stream for the first of the protocols that the remote peer supports. The result is
     * {@link ConnectionOutput.Opened} or {@link ConnectionOutput.Refused}. With a single protocol, the stream opens
     * without waiting for the remote peer, and is reset if that peer rejects the protocol.
     *
     * @param token an arbitrary value that identifies the result
     */
    record Open(long token, List<String> protocols) implements Request {
        public Open {
            protocols = List.copyOf(protocols);
        }
    }

    /**
     * Writes bytes to a stream, within the credit from {@link ConnectionOutput.Writable}.
     *
     * @param headroomBytes see {@link MuxInput.Write}
     */
    record Write(long stream, ByteBuffer data, int headroomBytes) implements Request {
        /** Creates a write without headroom, whose bytes are copied. */
        public Write(long stream, ByteBuffer data) {
            this(stream, data, 0);
        }
    }

    /** Half-closes a stream, so that nothing more is written to it. */
    record Finish(long stream) implements Request {}

    /** Resets a stream, which ends both directions immediately. */
    record Reset(long stream) implements Request {}

    /** Stops reading a stream. */
    record StopReading(long stream) implements Request {}

    /** Reports that the application has read this many bytes of a stream. */
    record Consumed(long stream, int bytes) implements Request {}

    /**
     * Measures the connection's RTT. The result is {@link ConnectionOutput.Pong} or {@link ConnectionOutput.Refused},
     * unless the connection ends first.
     *
     * @param token an arbitrary value that identifies the result
     */
    record Ping(long token) implements Request {}

    /** Closes the connection gracefully. No new streams are allowed, and the connection ends after the last one. */
    record Close() implements Request {}

    /** Closes the connection immediately. */
    record Abort() implements Request {}

    /** The machine's deadline has been reached. */
    record Tick() implements ConnectionInput {}
}
