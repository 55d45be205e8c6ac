package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.WireReader;

/** Passes the frames of a decrypted packet to the components that read them, without creating objects for them (RFC 9000 §12.4). */
final class FrameReceiver {
    private static final int REASON_BYTES_MAX = 200;

    // The properties of the last packet.
    boolean ackEliciting;
    boolean probing;
    boolean challenged;

    private final QuicConnection connection;
    private final WireReader in;

    FrameReceiver(QuicConnection connection) {
        this.connection = connection;
        in = connection.endpoint.frames;
    }

    void receive(Space space, int length, Path path, Env<?> env) throws TransportException {
        in.reset(connection.endpoint.plaintext, 0, length);
        ackEliciting = false;
        probing = true;
        challenged = false;
        boolean crypto = false;
        while (in.remaining() > 0 && connection.closure() == null) {
            // The shortest encoding of every known type has one byte.
            int type = in.u8();
            if (!FrameType.isKnown(type)) {
                throw TransportError.FRAME_ENCODING_ERROR.exception("a frame has an unknown type");
            }
            boolean serverOnly = type == FrameType.NEW_TOKEN || type == FrameType.HANDSHAKE_DONE;
            if (!FrameType.isAllowed(type, space) || (serverOnly && !connection.client)) {
                throw TransportError.PROTOCOL_VIOLATION.exception(
                        "frame type 0x" + Integer.toHexString(type) + " is not allowed in this packet");
            }
            ackEliciting |= FrameType.isAckEliciting(type);
            probing &= FrameType.isProbing(type);
            challenged |= type == FrameType.PATH_CHALLENGE;
            crypto |= type == FrameType.CRYPTO;
            dispatch(type, space, path, env);
        }
        if (challenged) {
            connection.wake();
        }
        if (crypto && connection.closure() == null) {
            connection.handshake.advance(space, env);
        }
    }

    private void dispatch(int type, Space space, Path path, Env<?> env) throws TransportException {
        switch (type) {
            case FrameType.PADDING -> in.skipZeros();
            case FrameType.PING -> {}
            case FrameType.ACK, FrameType.ACK_ECN -> {
                connection.endpoint.ack.read(type, in);
                connection.recovery.onAck(space, connection.endpoint.ack, env);
            }
            case FrameType.CRYPTO -> connection.handshake.stream(space).onFrame(in);
            case FrameType.NEW_TOKEN -> skipToken();
            case FrameType.NEW_CONNECTION_ID -> {
                connection.remoteIds.onFrame(in);
                connection.paths.onNewId();
            }
            case FrameType.RETIRE_CONNECTION_ID -> connection.localIds.onRetire(in.varint());
            case FrameType.PATH_CHALLENGE -> connection.paths.onChallenge(path, in.number(Long.BYTES), env.nowNs());
            case FrameType.PATH_RESPONSE -> connection.paths.onResponse(in.number(Long.BYTES), env.nowNs());
            case FrameType.TRANSPORT_CLOSE, FrameType.APPLICATION_CLOSE -> onClose(type == FrameType.APPLICATION_CLOSE);
            case FrameType.HANDSHAKE_DONE -> connection.handshake.confirm();
            case FrameType.DATAGRAM, FrameType.DATAGRAM_WITH_LENGTH -> {
                if (!connection.datagrams.onFrame(type, in)) {
                    connection.endpoint.driver.count(QuicCounter.DROPPED_DATAGRAM_FRAME);
                }
            }
            default -> connection.streams.onFrame(type, in);
        }
    }

    private void skipToken() throws TransportException {
        long length = in.varint();
        if (length == 0) {
            throw TransportError.FRAME_ENCODING_ERROR.exception("a NEW_TOKEN frame is empty");
        }
        in.skip(length);
    }

    private void onClose(boolean application) throws TransportException {
        long code = in.varint();
        if (!application) {
            in.varint(); // The type of the frame that caused the error.
        }
        Bytes phrase = in.bytes(in.varint());
        connection.end(new Closure(
                application ? Closure.Cause.REMOTE_APPLICATION : Closure.Cause.REMOTE_ERROR,
                code,
                phrase.slice(0, Math.min(phrase.length(), REASON_BYTES_MAX)).text()));
    }
}
