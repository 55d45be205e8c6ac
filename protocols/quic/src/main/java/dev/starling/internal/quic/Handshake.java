package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.internal.libp2p.security.handshake.QuicExtension;
import dev.starling.internal.libp2p.security.handshake.TlsClient;
import dev.starling.internal.libp2p.security.handshake.TlsException;
import dev.starling.internal.libp2p.security.handshake.TlsHandshake;
import dev.starling.internal.libp2p.security.handshake.TlsHandshakeMessages;
import dev.starling.internal.libp2p.security.handshake.TlsServer;
import dev.starling.internal.quic.crypto.PacketKeys;
import dev.starling.internal.quic.recovery.FrameOwner;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.stream.CryptoStream;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.TransportParameters.Numeric;
import dev.starling.internal.quic.wire.TransportParameters.Opaque;
import dev.starling.internal.quic.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs TLS over CRYPTO frames, and installs and discards the keys of each encryption level (RFC 9001 §4). */
public final class Handshake implements FrameOwner {
    /** The random of a ClientHello follows the type, the length and the version (RFC 8446 §4.1.2). */
    private static final int RANDOM_OFFSET = 6;

    private static final int RANDOM_BYTES = 32;

    private final QuicConnection connection;
    private final Map<Space, CryptoStream> streams = new EnumMap<>(Space.class);
    private final TlsHandshakeMessages messages = new TlsHandshakeMessages(CryptoStream.WINDOW_BYTES);

    /** The state of TLS, which is dropped when the handshake is complete. */
    private @Nullable Tls tls;

    private Space readLevel = Space.INITIAL;
    private Space writeLevel = Space.INITIAL;
    private boolean confirmed;
    private boolean donePending;

    Handshake(QuicConnection connection, HandshakeSetup setup, Env<?> env) {
        this.connection = connection;
        tls = new Tls(setup, new QuicExtension(localParameters().encode(), connection.endpoint.config.suites));
        tls.role.begin(env);
    }

    private TransportParameters localParameters() {
        QuicConfig config = connection.endpoint.config;
        TransportParameters local = new TransportParameters()
                .set(Numeric.MAX_IDLE_TIMEOUT, config.idleTimeoutNs / MS)
                .set(Numeric.MAX_UDP_PAYLOAD_SIZE, QuicConfig.RECEIVE_BYTES_MAX)
                .set(Numeric.INITIAL_MAX_DATA, config.streams.connectionBytes())
                .set(Numeric.INITIAL_MAX_STREAM_DATA_BIDI_LOCAL, config.streams.streamBytes())
                .set(Numeric.INITIAL_MAX_STREAM_DATA_BIDI_REMOTE, config.streams.streamBytes())
                .set(Numeric.INITIAL_MAX_STREAMS_BIDI, config.streams.inboundStreams())
                .set(Numeric.ACTIVE_CONNECTION_ID_LIMIT, RemoteIds.ACTIVE_MAX)
                .set(Numeric.MAX_DATAGRAM_FRAME_SIZE, Datagrams.ANY_FRAME_BYTES)
                .set(Numeric.STARLING, config.identifiesAsStarling ? 1 : 0)
                .set(Opaque.INITIAL_SOURCE_CONNECTION_ID, connection.localIds.first);
        if (!connection.client) {
            connection.ids.addServerParameters(local);
            local.set(Opaque.STATELESS_RESET_TOKEN, connection.localIds.firstResetToken());
        }
        return local;
    }

    public boolean isConfirmed() {
        return confirmed;
    }

    /** Returns whether the keys of a space are yet to come. */
    boolean awaitsKeys(Space space) {
        return space.compareTo(readLevel) > 0;
    }

    CryptoStream stream(Space space) {

        return streams.computeIfAbsent(space, absent -> new CryptoStream(connection.sendMemory));
    }

    /** Passes the data from the CRYPTO frames of a packet to TLS. */
    void advance(Space space, Env<?> env) throws TransportException {
        CryptoStream stream = stream(space);
        try {
            ByteBuffer data;
            while (space == readLevel && (data = stream.read()) != null) {
                messages.add(data.array(), data.arrayOffset() + data.position(), data.remaining());
                byte[] message;
                while (space == readLevel && (message = messages.next()) != null) {
                    onMessage(message, env);
                }
                requireConsumed(space, messages.midMessage());
            }
        } catch (TlsException failure) {
            throw new TransportException(TransportError.CRYPTO_ERROR + failure.alert.number, failure.reason(), failure);
        }
        requireConsumed(space, stream.hasUnread());
    }

    private void requireConsumed(Space space, boolean remaining) throws TransportException {
        if (remaining && space != readLevel) {
            throw TransportError.PROTOCOL_VIOLATION.exception(
                    "CRYPTO data follows the last message of its encryption level");
        }
    }

    private void onMessage(byte[] message, Env<?> env) throws TlsException, TransportException {
        Tls running = tls;
        if (running == null) {
            onLateMessage(message);
            return;
        }
        if (!connection.client && hasSessionId(message)) {
            throw TransportError.PROTOCOL_VIOLATION.exception("the ClientHello has a session ID");
        }
        running.notice(message);
        running.role.message(message, env);
        byte[] parameters = running.common.takeTransportParameters();
        if (parameters != null) {
            connection.onParameters(TransportParameters.decode(parameters, connection.client));
        }
    }

    /** Returns whether a ClientHello requests middlebox compatibility, which QUIC forbids (RFC 9001 §8.4). */
    private static boolean hasSessionId(byte[] message) {
        int lengthOffset = RANDOM_OFFSET + RANDOM_BYTES;
        return TlsHandshake.type(message) == TlsHandshakeMessages.CLIENT_HELLO
                && message.length > lengthOffset
                && message[lengthOffset] != 0;
    }

    /** Ignores session tickets, which are the only messages that may follow the handshake (RFC 9001 §4.4, §4.6.1 and §6). */
    private void onLateMessage(byte[] message) throws TlsException, TransportException {
        int type = TlsHandshake.type(message);
        boolean ticket = connection.client && type == TlsHandshakeMessages.NEW_SESSION_TICKET;
        if (type == TlsHandshakeMessages.CERTIFICATE_REQUEST || (ticket && !QuicExtension.isValidTicket(message))) {
            throw TransportError.PROTOCOL_VIOLATION.exception("QUIC forbids this TLS message of type " + type);
        }
        if (!ticket) {
            throw TlsException.unexpected("received a message of type " + type + " after the handshake");
        }
    }

    /** Advances a server after a Handshake packet, which proves that the client has received its Initial packet. */
    void onClientPacket() {
        connection.paths.active.validated = true;
        discard(Space.INITIAL);
        if (tls == null) {
            donePending = true;
            confirm();
        }
    }

    void confirm() {
        confirmed = true;
        discard(Space.INITIAL);
        discard(Space.HANDSHAKE);
        connection.recovery.onHandshakeConfirmed();
    }

    void discard(Space space) {
        if (connection.keys.has(space)) {
            connection.keys.discard(space);
            connection.recovery.discard(space);
        }
        CryptoStream stream = streams.remove(space);
        if (stream != null) {
            stream.discard();
        }
    }

    void discardData() {
        streams.values().forEach(CryptoStream::discard);
        streams.clear();
    }

    public void write(Space space, WireWriter out, SentPacket packet) {
        if (space != Space.APPLICATION) {
            stream(space).write(out, packet);
        } else if (donePending && out.remaining() > 0) {
            out.u8(FrameType.HANDSHAKE_DONE);
            packet.add(this, FrameType.HANDSHAKE_DONE, 0, 0);
            donePending = false;
        }
    }

    @Override
    public void onLost(int type, long value, int length) {
        donePending = true;
    }

    private final class Tls implements TlsHandshake.Wire {
        final TlsHandshake common;
        final TlsHandshake.Role role;

        private final @Nullable Consumer<String> keyLog = connection.endpoint.driver.keyLog();
        private @Nullable Bytes clientRandom;

        Tls(HandshakeSetup setup, QuicExtension extension) {
            common = new TlsHandshake(setup, this, extension);
            role = setup.initiator() ? new TlsClient(common) : new TlsServer(common);
        }

        /** Keeps the random of the first message in either direction, the ClientHello, by which a key log names the connection. */
        void notice(byte[] message) {
            if (keyLog != null && clientRandom == null && message.length >= RANDOM_OFFSET + RANDOM_BYTES) {
                clientRandom = Bytes.of(message, RANDOM_OFFSET, RANDOM_BYTES);
            }
        }

        private void log(boolean ofClient, Space level, byte[] secret) {
            if (keyLog != null && clientRandom != null) {
                keyLog.accept((ofClient ? "CLIENT_" : "SERVER_")
                        + (level == Space.HANDSHAKE ? "HANDSHAKE_TRAFFIC_SECRET " : "TRAFFIC_SECRET_0 ")
                        + clientRandom.hex() + " " + HexFormat.of().formatHex(secret));
            }
        }

        @Override
        public void send(byte[] message) {
            notice(message);
            stream(writeLevel).send(message);
        }

        @Override
        public void setWriteSecret(byte[] secret) {
            writeLevel = Space.ALL.get(writeLevel.ordinal() + 1);
            log(connection.client, writeLevel, secret);
            connection.keys.installWrite(writeLevel, new PacketKeys(common.suite(), secret));
        }

        @Override
        public void setReadSecret(byte[] secret) {
            readLevel = Space.ALL.get(readLevel.ordinal() + 1);
            log(!connection.client, readLevel, secret);
            connection.keys.installRead(readLevel, new PacketKeys(common.suite(), secret));
        }

        @Override
        public void complete(PublicKey remoteKey, PeerId remoteId, Optional<String> muxer) {
            tls = null;
            connection.onHandshakeComplete(remoteKey);
        }
    }
}
