package dev.starling.internal.webrtc.libp2p;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.libp2p.security.NoiseMachine;
import dev.starling.internal.libp2p.security.NoiseSetup;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.loop.SessionRunner;
import dev.starling.internal.webrtc.sctp.Delivery;
import dev.starling.peer.protocol.Dialing;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The start of a webrtc-direct connection: a Noise handshake on channel 0 that binds both certificates to the peers'
 * identities. The listener initiates it.
 */
final class NoiseAuthentication {
    private static final int PENDING_BYTES_MAX = 32 << 10;

    private final SessionRunner runner;
    private final Channel channel;
    private final NoiseMachine noise;
    private final Consumer<Secured> succeeded;
    private final Dialing.Failure failure;
    private final LengthPrefixed frames = new LengthPrefixed(Frame.BYTES_MAX);
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private boolean over;

    NoiseAuthentication(
            SessionRunner runner,
            NoiseSetup setup,
            Fingerprint remote,
            Consumer<Secured> succeeded,
            Dialing.Failure failure) {
        this.runner = runner;
        this.succeeded = succeeded;
        this.failure = failure;
        channel = Objects.requireNonNull(runner.session().negotiate(0, "", "", Delivery.RELIABLE));
        Fingerprint local = runner.fingerprint();
        noise = new NoiseMachine(setup, setup.initiator() ? prologue(remote, local) : prologue(local, remote));
    }

    static Bytes prologue(Fingerprint client, Fingerprint server) {
        return Bytes.concat(
                Bytes.utf8("libp2p-webrtc-noise:"),
                Multihash.sha2_256(client.digest()).bytes(),
                Multihash.sha2_256(server.digest()).bytes());
    }

    boolean owns(Channel other) {
        return channel.equals(other);
    }

    /** Stores a message of channel 0 until the next input. */
    void received(byte[] message) {
        if (over) {
            return;
        }
        pending.writeBytes(message);
        if (pending.size() > PENDING_BYTES_MAX) {
            runner.abort("too-early", "the remote peer sent too much before it was authenticated");
        }
    }

    boolean needsPoll() {
        return pending.size() > 0;
    }

    boolean isOver() {
        return over;
    }

    /** Advances the handshake, and returns false if the input does not concern it. */
    boolean handle(ConnectionInput input, Env<?> env) {
        switch (input) {
            case ConnectionInput.Begin() -> feed(new LayerInput.Begin(), env);
            case ConnectionInput.Poll() -> readFrames(env);
            case ConnectionInput.Tick() -> feed(new LayerInput.Tick(), env);
            case ConnectionInput.OfByteStream unused ->
                throw new IllegalArgumentException("WebRTC has no byte stream for " + input);
            case ConnectionInput.Request unused -> {}
        }
        return !(input instanceof ConnectionInput.Request);
    }

    private void readFrames(Env<?> env) {
        ByteBuffer data = ByteBuffer.wrap(pending.toByteArray());
        pending.reset();
        while (data.hasRemaining() && !over) {
            Bytes content;
            try {
                Bytes frame = frames.read(data);
                content = frame == null ? Bytes.EMPTY : Frame.decode(frame).data();
            } catch (IllegalArgumentException malformed) {
                fail("bad-frame", "a frame of the Noise handshake is malformed: " + malformed.getMessage());
                return;
            }
            feed(new LayerInput.FromBelow(ByteBuffer.wrap(content.backingArray())), env);
        }
    }

    private void feed(LayerInput input, Env<?> env) {
        noise.handle(input, env.<LayerOutput<Secured>>as(output -> {
            if (output instanceof LayerOutput.Down<Secured>(ByteBuffer data)) {
                while (data.hasRemaining()) {
                    Frame.encode(data).forEach(message -> runner.session().send(channel, message, false, 0));
                }
            } else if (output instanceof LayerOutput.Ready<Secured>(Secured secured)) {
                over = true;
                succeeded.accept(secured);
            } else if (output instanceof LayerOutput.Fail<Secured>(String code, String reason)) {
                fail(code, reason);
            }
        }));
    }

    private void fail(String code, String reason) {
        if (!over) {
            over = true;
            failure.failed(code, reason);
        }
    }

    long deadlineNs() {
        return noise.deadlineNs();
    }
}
