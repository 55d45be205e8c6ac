package dev.starling.secure;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;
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
    private final TlsInlet inlet;
    final TlsOutlet outlet;
    private TlsHandshake.@Nullable Side side;
    private @Nullable Secured secured;
    private Stage stage = Stage.NEW;
    private boolean endedAbove;
    private int handshakeBytes;
    private int recordsWithoutData;
    private long usedNs;
    private long restNs = Env.NEVER;

    /** Creates the machine for one connection. */
    public TlsMachine(TlsSetup setup) {
        this.setup = setup;
        inlet = new TlsInlet(setup.limits().handshakeBytesMax());
        outlet = new TlsOutlet(setup.limits().recordsPerKeyMax());
    }

    /** Connects the handshake to the record layer. */
    private final class Wire implements TlsHandshake.Wire {
        @Override
        public void send(byte[] message) {
            outlet.message(message);
        }

        @Override
        public void sealWith(byte[] secret) {
            outlet.sealWith(new TlsKeys(secret));
        }

        @Override
        public void openWith(byte[] secret) throws TlsFailure {
            inlet.openWith(new TlsKeys(secret));
        }

        @Override
        public void complete(Secured result) {
            secured = result;
        }
    }

    @Override
    public long deadlineNs() {
        return restNs;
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
        } catch (ChannelFailure failure) {
            fail(failure, env);
        }
    }

    private void begin(Env<? super LayerOutput<Secured>> env) throws ChannelFailure {
        if (stage != Stage.NEW) {
            throw new ChannelFailure("out-of-order", "the handshake has already begun");
        }
        stage = Stage.HANDSHAKE;
        TlsHandshake common = new TlsHandshake(setup, new Wire());
        side = setup.initiator() ? new TlsClient(common) : new TlsServer(common);
        side.begin(env);
        outlet.flush(env);
    }

    private void fromBelow(ByteBuffer data, Env<? super LayerOutput<Secured>> env) throws ChannelFailure {
        if (stage == Stage.NEW) {
            throw new ChannelFailure("out-of-order", "received data before Begin");
        }
        used(env);
        try {
            while (stage != Stage.FAILED && stage != Stage.ENDED && inlet.next(data)) {
                record(env);
            }
        } finally {
            // Authenticated data is delivered even if a later record fails.
            handUp(env);
        }
        if (stage == Stage.ENDED) {
            data.position(data.limit()); // Data after close_notify is ignored (RFC 8446 §6.1).
        }
    }

    private void record(Env<? super LayerOutput<Secured>> env) throws ChannelFailure {
        if (stage == Stage.HANDSHAKE) {
            handshakeBytes += inlet.recordBytes();
            if (handshakeBytes > setup.limits().handshakeBytesMax()) {
                throw new TlsFailure(
                        TlsAlert.HANDSHAKE_FAILURE,
                        "handshake-too-long",
                        "received more than " + setup.limits().handshakeBytesMax()
                                + " bytes before the handshake was complete");
            }
            if (inlet.isCompatibilityRecord()) {
                return;
            }
        }
        if (!inlet.hasRoom()) {
            handUp(env);
        }
        int type = inlet.open(stage == Stage.HANDSHAKE);
        if (type != TlsOutlet.APPLICATION_DATA) {
            handUp(env);
        }
        if (stage == Stage.FAILED) {
            return;
        }
        switch (type) {
            case TlsOutlet.APPLICATION_DATA -> data(env);
            case TlsOutlet.HANDSHAKE -> messages(env);
            case TlsOutlet.ALERT -> alert(env);
            default -> throw TlsFailure.unexpected("received a record of the unexpected type " + type);
        }
    }

    private void data(Env<? super LayerOutput<Secured>> env) throws TlsFailure {
        if (stage == Stage.HANDSHAKE) {
            throw TlsFailure.unexpected("received application data before the handshake was complete");
        }
        if (!inlet.gather()) {
            withoutData();
            return;
        }
        recordsWithoutData = 0;
        if (inlet.plaintext().remaining() < TlsOutlet.PLAINTEXT_BYTES_MAX) {
            // Only full records are batched, so that a connection with small records needs little memory.
            handUp(env);
        }
    }

    private void handUp(Env<? super LayerOutput<Secured>> env) {
        if (inlet.hasGathered()) {
            env.out(new LayerOutput.Up<>(inlet.takeGathered()));
        }
    }

    private void withoutData() throws TlsFailure {
        recordsWithoutData++;
        if (recordsWithoutData > setup.limits().recordsWithoutDataMax()) {
            throw TlsFailure.unexpected(recordsWithoutData + " consecutive records contained no application data");
        }
    }

    private void messages(Env<? super LayerOutput<Secured>> env) throws TlsFailure {
        if (stage != Stage.HANDSHAKE) {
            withoutData();
        }
        for (byte[] message = inlet.message(); message != null; message = inlet.message()) {
            TlsHandshake.Side present = side;
            if (present == null) {
                laterMessage(message);
            } else {
                present.message(message, env);
                complete(env);
            }
        }
        outlet.flush(env);
    }

    private void complete(Env<? super LayerOutput<Secured>> env) {
        Secured result = secured;
        if (result != null) {
            side = null;
            secured = null;
            stage = Stage.TRANSPORT;
            // The last flight is flushed first, because the handler of Ready may send immediately.
            outlet.flush(env);
            env.out(new LayerOutput.Ready<>(result));
        }
    }

    /** Handles a post-handshake message (RFC 8446 §4.6). */
    private void laterMessage(byte[] message) throws TlsFailure {
        int type = TlsHandshake.type(message);
        if (type == TlsMessages.NEW_SESSION_TICKET && setup.initiator()) {
            return; // Sessions are never resumed.
        }
        if (type != TlsMessages.KEY_UPDATE) {
            throw TlsFailure.unexpected("received message type " + type + " after the handshake");
        }
        TlsReader in = TlsReader.body(message);
        int requested = in.number(1);
        in.finish();
        if (requested > 1) {
            throw TlsFailure.illegal("the KeyUpdate has the invalid request value " + requested);
        }
        inlet.keyUpdated();
        if (requested == 1 && !endedAbove) {
            outlet.updateKey();
        }
    }

    private void alert(Env<? super LayerOutput<Secured>> env) throws ChannelFailure {
        ByteBuffer content = inlet.plaintext();
        if (content.remaining() != 2) {
            throw TlsFailure.malformed("the alert has " + content.remaining() + " bytes instead of 2");
        }
        int number = content.get(content.position() + 1) & 0xff;
        if (number == TlsAlert.USER_CANCELED.number) {
            withoutData();
        } else if (number == TlsAlert.CLOSE_NOTIFY.number && stage == Stage.TRANSPORT) {
            stage = Stage.ENDED;
            env.out(new LayerOutput.End<>());
        } else if (number == TlsAlert.CLOSE_NOTIFY.number) {
            throw new ChannelFailure("ended-early", "the remote peer closed the connection during the TLS handshake");
        } else {
            String code = TlsAlert.code(number);
            // A peer sends a certificate alert if its clock is outside our certificate's validity period.
            String advice = code.contains("certificate") ? "; check that the clocks of both peers are correct" : "";
            throw new ChannelFailure(
                    code, "the remote peer sent a fatal TLS alert: " + code + " (" + number + ")" + advice);
        }
    }

    private void fromAbove(ByteBuffer data, Env<? super LayerOutput<Secured>> env) throws ChannelFailure {
        if ((stage != Stage.TRANSPORT && stage != Stage.ENDED) || endedAbove) {
            throw new ChannelFailure(
                    "out-of-order", "data was written before the handshake was complete or after closing");
        }
        used(env);
        outlet.data(data, env);
    }

    private void endAbove(Env<? super LayerOutput<Secured>> env) throws ChannelFailure {
        if (stage != Stage.TRANSPORT && stage != Stage.ENDED) {
            throw new ChannelFailure("out-of-order", "the channel was closed before the handshake was complete");
        }
        if (!endedAbove) {
            endedAbove = true;
            outlet.alert(TlsAlert.CLOSE_NOTIFY, env);
        }
    }

    private void endBelow() throws ChannelFailure {
        if (stage == Stage.TRANSPORT) {
            throw new ChannelFailure("truncated", "the connection ended without a TLS close_notify");
        }
        if (stage != Stage.ENDED) {
            throw new ChannelFailure("ended-early", "the remote peer closed the connection during the TLS handshake");
        }
    }

    /**
     * Records activity. The idle deadline is set once and rechecked when it expires, so that traffic causes no timer
     * updates.
     */
    private void used(Env<?> env) {
        usedNs = env.nowNs();
        if (restNs == Env.NEVER) {
            restNs = usedNs + setup.limits().idleNs();
        }
    }

    private void tick(Env<?> env) {
        if (env.nowNs() < restNs) {
            return;
        }
        long due = usedNs + setup.limits().idleNs();
        if (env.nowNs() < due) {
            restNs = due;
        } else {
            restNs = Env.NEVER;
            inlet.rest();
            outlet.rest();
        }
    }

    TlsSetup setup() {
        return setup;
    }

    /** Returns the total size of the buffers. */
    int bufferBytes() {
        return inlet.capacity() + outlet.capacity();
    }

    private void fail(ChannelFailure failure, Env<? super LayerOutput<Secured>> env) {
        TlsAlert alert = alertFor(failure);
        boolean heard = stage != Stage.NEW && !endedAbove;
        stage = Stage.FAILED;
        restNs = Env.NEVER;
        side = null;
        if (alert != null && heard) {
            outlet.alert(alert, env);
        }
        inlet.rest();
        outlet.rest();
        env.out(new LayerOutput.Fail<>(failure.code, failure.reason()));
    }

    /** Returns the alert to send for a failure, or null if the remote peer has already closed or failed. */
    private static @Nullable TlsAlert alertFor(ChannelFailure failure) {
        if (failure instanceof TlsFailure tls) {
            return tls.alert;
        }
        return failure.code.equals("frame-too-long") ? TlsAlert.RECORD_OVERFLOW : null;
    }
}
