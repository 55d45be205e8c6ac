package dev.starling.internal.libp2p.security;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.security.handshake.SecureChannelException;
import dev.starling.internal.libp2p.security.handshake.TlsAlert;
import dev.starling.internal.libp2p.security.handshake.TlsClient;
import dev.starling.internal.libp2p.security.handshake.TlsException;
import dev.starling.internal.libp2p.security.handshake.TlsHandshake;
import dev.starling.internal.libp2p.security.handshake.TlsHandshakeMessages;
import dev.starling.internal.libp2p.security.handshake.TlsServer;
import dev.starling.internal.libp2p.security.handshake.TlsStructReader;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The libp2p TLS 1.3 secure channel for one connection (libp2p specs, tls, r0; RFC 8446; docs/protocol/tls.md). It runs
 * the handshake, in which each side proves its identity key with a certificate, and then encrypts the data.
 *
 * <p>No input causes an exception. An error sends an alert to the remote peer and produces one {@code Fail}, after
 * which all input is ignored. The codes are listed in docs/protocol/tls.md; those that begin with {@code alert-} are
 * alerts from the remote peer.
 *
 * <p>The client is ready before the server has verified its certificate, so a rejected client receives the alert after
 * {@code Ready}. A close_notify from the remote peer produces {@code End}; an end of the byte stream without one fails
 * with {@code truncated}. {@code EndAbove} sends our close_notify, and data may still arrive afterwards. The two
 * directions share no buffer, so the handler of an {@code Up} may pass in {@code FromAbove} immediately.
 *
 * <p>The owner of the layer stack enforces the handshake timeout. This machine's only deadline releases the buffers of
 * an idle connection.
 */
public final class TlsMachine implements Machine<LayerInput, LayerOutput<Secured>> {
    /** The protocol id. */
    public static final String PROTOCOL = "/tls/1.0.0";

    private enum Stage {
        NEW,
        HANDSHAKE,
        TRANSPORT,
        /** The remote peer has sent close_notify. We may still send. */
        ENDED,
        FAILED
    }

    private final TlsSetup setup;
    private final TlsRecordReader reader;
    final TlsRecordWriter writer;
    private TlsHandshake.@Nullable Role role;
    private @Nullable Secured secured;
    private Stage stage = Stage.NEW;
    private boolean hasSentHello;
    private boolean endedAbove;
    private int handshakeBytes;
    private int recordsWithoutData;
    private long usedNs;
    private long idleDeadlineNs = Env.NEVER;

    /** Creates the machine for one connection. */
    public TlsMachine(TlsSetup setup) {
        this.setup = setup;
        reader = new TlsRecordReader(setup.limits().handshakeBytesMax());
        writer = new TlsRecordWriter(setup.limits().recordsPerKeyMax());
    }

    /** Connects the handshake to the record layer. */
    private final class Wire implements TlsHandshake.Wire {
        @Override
        public void send(byte[] message) {
            hasSentHello = true;
            writer.message(message);
        }

        @Override
        public void setWriteSecret(byte[] secret) {
            writer.setKeys(new TlsTrafficKeys(secret));
        }

        @Override
        public void setReadSecret(byte[] secret) throws TlsException {
            reader.setKeys(new TlsTrafficKeys(secret));
        }

        @Override
        public void complete(PublicKey remoteKey, PeerId remoteId, Optional<String> muxer) {
            Secured result = new Secured(remoteKey, remoteId, muxer, PROTOCOL);
            secured = result;
        }
    }

    @Override
    public long deadlineNs() {
        return idleDeadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Secured>> env) {
        if (stage == Stage.FAILED) {
            return;
        }
        try {
            switch (input) {
                case LayerInput.Begin() -> begin(env);
                case LayerInput.FromBelow(ByteBuffer data) -> fromBelow(data, env);
                case LayerInput.FromAbove(ByteBuffer data) -> fromAbove(data, env);
                case LayerInput.EndBelow() -> endBelow();
                case LayerInput.EndAbove() -> endAbove(env);
                case LayerInput.Tick() -> tick(env);
            }
        } catch (SecureChannelException failure) {
            fail(failure, env);
        }
    }

    private void begin(Env<? super LayerOutput<Secured>> env) throws SecureChannelException {
        if (stage != Stage.NEW) {
            throw new SecureChannelException("out-of-order", "the handshake has already begun");
        }
        stage = Stage.HANDSHAKE;
        TlsHandshake common = new TlsHandshake(setup.handshake(), new Wire());
        role = setup.initiator() ? new TlsClient(common) : new TlsServer(common);
        role.begin(env);
        writer.flush(env);
    }

    private void fromBelow(ByteBuffer data, Env<? super LayerOutput<Secured>> env) throws SecureChannelException {
        if (stage == Stage.NEW) {
            throw new SecureChannelException(
                    "out-of-order", "the TLS channel received data before its handshake was started");
        }
        markActive(env);
        try {
            while (stage != Stage.FAILED && stage != Stage.ENDED && reader.next(data)) {
                onRecord(env);
            }
        } finally {
            // Authenticated data is delivered even if a later record fails.
            deliver(env);
        }
        if (stage == Stage.ENDED) {
            data.position(data.limit()); // Data after close_notify is ignored (RFC 8446 §6.1).
        }
    }

    private void onRecord(Env<? super LayerOutput<Secured>> env) throws SecureChannelException {
        if (stage == Stage.HANDSHAKE) {
            handshakeBytes += reader.recordBytes();
            if (handshakeBytes > setup.limits().handshakeBytesMax()) {
                throw new TlsException(
                        TlsAlert.HANDSHAKE_FAILURE,
                        "handshake-too-long",
                        "received more than " + setup.limits().handshakeBytesMax()
                                + " bytes before the handshake was complete");
            }
            // The record is tolerated only after the first ClientHello, which a server answers at once (RFC 8446 §5).
            if (hasSentHello && reader.isCompatibilityRecord()) {
                return;
            }
        }
        if (!reader.hasRoom()) {
            deliver(env);
        }
        int type = reader.open(stage == Stage.HANDSHAKE);
        if (type != TlsRecordWriter.APPLICATION_DATA) {
            deliver(env);
        }
        if (stage == Stage.FAILED) {
            return;
        }
        switch (type) {
            case TlsRecordWriter.APPLICATION_DATA -> onApplicationData(env);
            case TlsRecordWriter.HANDSHAKE -> onHandshakeRecord(env);
            case TlsRecordWriter.ALERT -> onAlert(env);
            default -> throw TlsException.unexpected("received a TLS record of the unexpected type " + type);
        }
    }

    private void onApplicationData(Env<? super LayerOutput<Secured>> env) throws TlsException {
        if (stage == Stage.HANDSHAKE) {
            throw TlsException.unexpected("received application data before the handshake was complete");
        }
        if (!reader.gather()) {
            countRecordWithoutData();
            return;
        }
        recordsWithoutData = 0;
        if (reader.plaintext().remaining() < TlsRecordWriter.PLAINTEXT_BYTES_MAX) {
            // Only full records are batched, so that a connection with small records needs little memory.
            deliver(env);
        }
    }

    private void deliver(Env<? super LayerOutput<Secured>> env) {
        if (reader.hasGathered()) {
            env.out(new LayerOutput.Up<>(reader.takeGathered()));
        }
    }

    private void countRecordWithoutData() throws TlsException {
        recordsWithoutData++;
        if (recordsWithoutData > setup.limits().recordsWithoutDataMax()) {
            throw TlsException.unexpected(recordsWithoutData + " consecutive records contained no application data");
        }
    }

    private void onHandshakeRecord(Env<? super LayerOutput<Secured>> env) throws TlsException {
        if (stage != Stage.HANDSHAKE) {
            countRecordWithoutData();
        }
        for (byte[] message = reader.message(); message != null; message = reader.message()) {
            TlsHandshake.Role current = role;
            if (current == null) {
                onPostHandshakeMessage(message);
            } else {
                current.message(message, env);
                complete(env);
            }
        }
        writer.flush(env);
    }

    private void complete(Env<? super LayerOutput<Secured>> env) {
        Secured result = secured;
        if (result != null) {
            role = null;
            secured = null;
            stage = Stage.TRANSPORT;
            // The last flight is flushed first, because the handler of Ready may send immediately.
            writer.flush(env);
            env.out(new LayerOutput.Ready<>(result));
        }
    }

    /** Handles a post-handshake message (RFC 8446 §4.6). */
    private void onPostHandshakeMessage(byte[] message) throws TlsException {
        int type = TlsHandshake.type(message);
        if (type == TlsHandshakeMessages.NEW_SESSION_TICKET && setup.initiator()) {
            return; // Sessions are never resumed.
        }
        if (type != TlsHandshakeMessages.KEY_UPDATE) {
            throw TlsException.unexpected("received message type " + type + " after the handshake");
        }
        TlsStructReader in = TlsStructReader.body(message);
        int requested = in.number(1);
        in.finish();
        if (requested > 1) {
            throw TlsException.illegal("the KeyUpdate has the invalid request value " + requested);
        }
        reader.keyUpdated();
        if (requested == 1 && !endedAbove) {
            writer.updateKey();
        }
    }

    private void onAlert(Env<? super LayerOutput<Secured>> env) throws SecureChannelException {
        ByteBuffer content = reader.plaintext();
        if (content.remaining() != 2) {
            throw TlsException.malformed("the TLS alert has " + content.remaining() + " bytes instead of 2");
        }
        int number = content.get(content.position() + 1) & 0xff;
        if (number == TlsAlert.USER_CANCELED.number) {
            countRecordWithoutData();
        } else if (number == TlsAlert.CLOSE_NOTIFY.number && stage == Stage.TRANSPORT) {
            stage = Stage.ENDED;
            env.out(new LayerOutput.End<>());
        } else if (number == TlsAlert.CLOSE_NOTIFY.number) {
            throw new SecureChannelException(
                    "ended-early", "the remote peer closed the connection during the TLS handshake");
        } else {
            String code = TlsAlert.code(number);
            // A peer sends a certificate alert if its clock is outside our certificate's validity period.
            String advice =
                    TlsAlert.concernsCertificate(number) ? "; check that the clocks of both peers are correct" : "";
            throw new SecureChannelException(
                    code, "the remote peer sent a fatal TLS alert: " + code + " (" + number + ")" + advice);
        }
    }

    private void fromAbove(ByteBuffer data, Env<? super LayerOutput<Secured>> env) throws SecureChannelException {
        if ((stage != Stage.TRANSPORT && stage != Stage.ENDED) || endedAbove) {
            throw new SecureChannelException(
                    "out-of-order", "data was written before the handshake was complete or after closing");
        }
        markActive(env);
        writer.data(data, env);
    }

    private void endAbove(Env<? super LayerOutput<Secured>> env) throws SecureChannelException {
        if (stage != Stage.TRANSPORT && stage != Stage.ENDED) {
            throw new SecureChannelException(
                    "out-of-order", "the channel was closed before the handshake was complete");
        }
        if (!endedAbove) {
            endedAbove = true;
            writer.alert(TlsAlert.CLOSE_NOTIFY, env);
        }
    }

    private void endBelow() throws SecureChannelException {
        if (stage == Stage.TRANSPORT) {
            throw new SecureChannelException("truncated", "the connection ended without a TLS close_notify");
        }
        if (stage != Stage.ENDED) {
            throw new SecureChannelException(
                    "ended-early", "the remote peer closed the connection during the TLS handshake");
        }
    }

    /**
     * Records activity. The idle deadline is set once and rechecked when it expires, so that traffic causes no timer
     * updates.
     */
    private void markActive(Env<?> env) {
        usedNs = env.nowNs();
        if (idleDeadlineNs == Env.NEVER) {
            idleDeadlineNs = usedNs + setup.limits().idleNs();
        }
    }

    private void tick(Env<?> env) {
        if (env.nowNs() < idleDeadlineNs) {
            return;
        }
        long due = usedNs + setup.limits().idleNs();
        if (env.nowNs() < due) {
            idleDeadlineNs = due;
        } else {
            idleDeadlineNs = Env.NEVER;
            reader.releaseBuffers();
            writer.releaseBuffers();
        }
    }

    /** Returns the total size of the buffers. */
    public int bufferBytes() {
        return reader.capacity() + writer.capacity();
    }

    private void fail(SecureChannelException failure, Env<? super LayerOutput<Secured>> env) {
        TlsAlert alert = alertFor(failure);
        boolean canSendAlert = stage != Stage.NEW && !endedAbove;
        stage = Stage.FAILED;
        idleDeadlineNs = Env.NEVER;
        role = null;
        if (alert != null && canSendAlert) {
            writer.alert(alert, env);
        }
        reader.releaseBuffers();
        writer.releaseBuffers();
        env.out(new LayerOutput.Fail<>(failure.code, failure.reason()));
    }

    /** Returns the alert to send for a failure, or null if the remote peer has already closed or failed. */
    private static @Nullable TlsAlert alertFor(SecureChannelException failure) {
        if (failure instanceof TlsException tls) {
            return tls.alert;
        }
        return CloseCode.FRAME_TOO_LONG.is(failure.code) ? TlsAlert.RECORD_OVERFLOW : null;
    }
}
