package dev.starling.internal.libp2p.security;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.X25519;
import dev.starling.internal.core.crypto.simulation.HandshakeSecrets;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.security.handshake.SecureChannelException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The libp2p Noise secure channel for one connection (libp2p specs, noise, r5; docs/protocol/noise.md). It runs the XX
 * handshake, which authenticates both identity keys, and then encrypts the data.
 *
 * <p>No input causes an exception. An error produces one {@code Fail}, after which all input is ignored. The codes are
 * {@code bad-mac}, {@code bad-signature}, {@code wrong-peer}, {@code zero-dh}, {@code bad-payload},
 * {@code frame-too-long}, {@code frame-too-short}, {@code nonces-exhausted}, {@code ended-early}, {@code timeout} and,
 * for an input that the driver passes at the wrong time, {@code out-of-order}.
 *
 * <p>Noise has no close notification. An end of the byte stream at a frame boundary produces {@code End}, and only the
 * layer above can detect truncation. Sending is still possible afterwards. The two directions share no buffer, so the
 * handler of an {@code Up} may pass in {@code FromAbove} immediately.
 *
 * <ul>
 *   <li>As the initiator, Starling sends only the muxer that it selected, so that an implementation that chooses from the remote list
 *       (js-libp2p, in both roles) chooses the same one. If there is no common muxer, it sends no list.
 *   <li>As the responder, Starling lists its muxers in order of preference. A js-libp2p initiator with several muxers in a different order
 *       may still choose another one than the specification prescribes. A single muxer, or the same order on both sides, avoids this.
 * </ul>
 */
public final class NoiseMachine implements Machine<LayerInput, LayerOutput<Secured>> {
    /** The protocol id. */
    public static final String PROTOCOL = "/noise";

    private enum Stage {
        NEW,
        /** The responder awaits {@code e}. */
        MESSAGE_1,
        /** The initiator awaits {@code e, ee, s, es}. */
        MESSAGE_2,
        /** The responder awaits {@code s, se}. */
        MESSAGE_3,
        TRANSPORT,
        FAILED
    }

    private static final byte[] NO_PAYLOAD = {};
    private static final int MESSAGE_1_BYTES = X25519.KEY_BYTES;
    private static final int STATIC_BYTES = X25519.KEY_BYTES + CipherState.TAG_BYTES;
    private static final int MESSAGE_2_BYTES_MIN = X25519.KEY_BYTES + STATIC_BYTES + CipherState.TAG_BYTES;
    private static final int MESSAGE_3_BYTES_MIN = STATIC_BYTES + CipherState.TAG_BYTES;
    private static final int HEADER_BYTES = 2;
    private static final int FRAME_BYTES_MAX = 0xffff;

    private final NoiseSetup setup;
    private final Bytes prologue;
    private final FrameReader frames = FrameReader.atArrayStart(HEADER_BYTES);
    private Stage stage = Stage.NEW;
    private boolean ended;
    private boolean remoteAcceptsEarlyFin;
    private long deadlineNs = Env.NEVER;
    private @Nullable NoiseStaticKey staticKey;
    private @Nullable HandshakeState handshake;
    private @Nullable NoiseTransport transport;

    /** Creates the machine for one connection. */
    public NoiseMachine(NoiseSetup setup) {
        this(setup, Bytes.EMPTY);
    }

    /** Creates the machine with a prologue. The handshake fails unless both sides have the same one. */
    public NoiseMachine(NoiseSetup setup, Bytes prologue) {
        this.setup = setup;
        this.prologue = prologue;
    }

    /** Returns whether the remote peer has announced that it accepts a stream's FIN before it has confirmed the stream's protocol. */
    public boolean remoteAcceptsEarlyFin() {
        return remoteAcceptsEarlyFin;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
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
                case LayerInput.EndBelow() -> endBelow(env);
                case LayerInput.EndAbove() -> {} // Noise has no close notification.
                case LayerInput.Tick() -> tick(env);
            }
        } catch (SecureChannelException failure) {
            fail(failure, env);
        }
    }

    private void begin(Env<? super LayerOutput<Secured>> env) throws NoiseException {
        if (stage != Stage.NEW) {
            throw new NoiseException("out-of-order", "the handshake has already begun");
        }
        deadlineNs = env.nowNs() + setup.limits().handshakeNs();
        NoiseStaticKey key = setup.staticKey().orElseGet(() -> NoiseStaticKey.make(setup.identity(), env.random()));
        HandshakeState state = new HandshakeState(
                setup.initiator(),
                prologue.backingArray(),
                key.secret(),
                key.publicKey(),
                HandshakeSecrets.draw(env.random()));
        staticKey = key;
        handshake = state;
        stage = setup.initiator() ? Stage.MESSAGE_2 : Stage.MESSAGE_1;
        if (setup.initiator()) {
            down(state.writeMessage(NO_PAYLOAD), env);
        }
    }

    private void fromBelow(ByteBuffer data, Env<? super LayerOutput<Secured>> env) throws SecureChannelException {
        if (stage == Stage.NEW || ended) {
            throw new NoiseException(
                    "out-of-order",
                    "the Noise channel received data before its handshake was started, or after the end of"
                            + " the stream");
        }
        while (stage != Stage.FAILED && frames.next(data, lengthMin(), lengthMax())) {
            if (transport != null) {
                transport.receive(frames, env);
            } else {
                onHandshakeMessage(
                        Arrays.copyOfRange(frames.array(), frames.from(), frames.from() + frames.length()), env);
            }
        }
    }

    private int lengthMin() {
        return switch (stage) {
            case MESSAGE_1 -> MESSAGE_1_BYTES;
            case MESSAGE_2 -> MESSAGE_2_BYTES_MIN;
            case MESSAGE_3 -> MESSAGE_3_BYTES_MIN;
            case NEW, TRANSPORT, FAILED -> CipherState.TAG_BYTES;
        };
    }

    private int lengthMax() {
        return switch (stage) {
            case MESSAGE_1 -> MESSAGE_1_BYTES;
            case MESSAGE_2 -> MESSAGE_2_BYTES_MIN + setup.limits().payloadBytesMax();
            case MESSAGE_3 -> MESSAGE_3_BYTES_MIN + setup.limits().payloadBytesMax();
            case NEW, TRANSPORT, FAILED -> FRAME_BYTES_MAX;
        };
    }

    /** Handles one handshake message. */
    private void onHandshakeMessage(byte[] message, Env<? super LayerOutput<Secured>> env) throws NoiseException {
        HandshakeState state = requireHandshake();
        byte[] payload = state.readMessage(message);
        if (stage == Stage.MESSAGE_1) {
            byte[] second = state.writeMessage(ourPayload(setup.muxers()));
            // The stage changes before the message is sent, because the response may arrive synchronously.
            stage = Stage.MESSAGE_3;
            down(second, env);
            return;
        }
        NoiseHandshakePayload remotePayload =
                NoiseHandshakePayload.decode(payload, setup.limits().muxersMax());
        PublicKey remoteKey = remotePayload.verified(state.remoteStatic(), setup.verifier());
        PeerId remoteId = remoteKey.peerId();
        if (setup.expected().isPresent() && !setup.expected().get().equals(remoteId)) {
            throw new NoiseException(
                    CloseCode.WRONG_PEER.code,
                    "expected " + setup.expected().get() + " but the remote peer is " + remoteId);
        }
        remoteAcceptsEarlyFin = remotePayload.earlyFin();
        Optional<String> muxer;
        if (setup.initiator()) {
            muxer = firstOf(setup.muxers(), remotePayload.muxers());
            // Send only the selected multiplexer, because implementations disagree about whose order of preference
            // decides.
            down(state.writeMessage(ourPayload(muxer.stream().toList())), env);
        } else {
            muxer = firstOf(remotePayload.muxers(), setup.muxers());
        }
        ready(state, new Secured(remoteKey, remoteId, muxer, PROTOCOL), env);
    }

    private HandshakeState requireHandshake() {
        if (handshake == null) {
            throw new IllegalStateException("the handshake state is missing in stage " + stage);
        }
        return handshake;
    }

    private byte[] ourPayload(List<String> muxers) {
        if (staticKey == null) {
            throw new IllegalStateException("the static key is missing in stage " + stage);
        }
        return staticKey.payload(muxers).encoded();
    }

    /**
     * Returns the first entry of the initiator's list that the responder also supports (libp2p specs,
     * inlined-muxer-negotiation).
     */
    private static Optional<String> firstOf(List<String> initiators, List<String> responders) {
        return initiators.stream().filter(responders::contains).findFirst();
    }

    private void ready(HandshakeState state, Secured secured, Env<? super LayerOutput<Secured>> env) {
        CipherState[] keys = state.split(setup.limits().framesMax());
        int sending = setup.initiator() ? 0 : 1;
        transport = new NoiseTransport(keys[sending], keys[1 - sending]);
        handshake = null;
        staticKey = null;
        frames.releaseBuffer();
        deadlineNs = Env.NEVER;
        stage = Stage.TRANSPORT;
        env.out(new LayerOutput.Ready<>(secured));
    }

    private static void down(byte[] message, Env<? super LayerOutput<Secured>> env) {
        ByteBuffer frame = ByteBuffer.allocate(2 + message.length);
        env.out(new LayerOutput.Down<>(
                frame.putShort((short) message.length).put(message).flip()));
    }

    private void fromAbove(ByteBuffer data, Env<? super LayerOutput<Secured>> env) throws NoiseException {
        if (transport == null) {
            throw new NoiseException("out-of-order", "data was written before the handshake was complete");
        }
        transport.send(data, env);
    }

    private void endBelow(Env<? super LayerOutput<Secured>> env) throws NoiseException {
        if (ended) {
            return;
        }
        if (transport == null || frames.midFrame()) {
            throw new NoiseException(
                    "ended-early", "the remote peer closed the connection unexpectedly in Noise stage " + stage);
        }
        ended = true;
        env.out(new LayerOutput.End<>());
    }

    private void tick(Env<? super LayerOutput<Secured>> env) throws NoiseException {
        if (env.nowNs() >= deadlineNs) {
            throw new NoiseException(CloseCode.TIMEOUT.code, "the Noise handshake timed out in stage " + stage);
        }
    }

    private void fail(SecureChannelException failure, Env<? super LayerOutput<Secured>> env) {
        stage = Stage.FAILED;
        deadlineNs = Env.NEVER;
        handshake = null;
        staticKey = null;
        transport = null;
        env.out(new LayerOutput.Fail<>(failure.code, failure.reason()));
    }
}
