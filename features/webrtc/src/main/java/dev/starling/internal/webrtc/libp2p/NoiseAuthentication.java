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
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.internal.libp2p.swarm.ConnectionStack;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.loop.SessionRunner;
import dev.starling.internal.webrtc.sctp.Delivery;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The start of a webrtc-direct connection: a Noise handshake on channel 0 that binds both certificates to the peers'
 * identities. The listener initiates it. Afterwards, all inputs go to the connection's streams.
 */
final class NoiseAuthentication implements ConnectionStack {
    private static final int PENDING_BYTES_MAX = 32 << 10;

    private final SessionRunner runner;
    private final Channel channel;
    private final NoiseMachine noise;
    private final Function<Secured, ConnectionStack> streams;
    private final LengthPrefixed frames = new LengthPrefixed(Frame.BYTES_MAX);
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private @Nullable ConnectionStack authenticated;
    private boolean failed;

    NoiseAuthentication(
            SessionRunner runner, NoiseSetup setup, Fingerprint remote, Function<Secured, ConnectionStack> streams) {
        this.runner = runner;
        this.streams = streams;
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
        if (authenticated != null) {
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

    @Override
    public void handle(ConnectionInput input, Env<? super ConnectionOutput> env) {
        if (authenticated != null) {
            authenticated.handle(input, env);
        } else if (input instanceof ConnectionInput.Open open) {
            env.out(new ConnectionOutput.Refused(open.token(), "not-ready", "the connection is not secure yet"));
        } else if (input instanceof ConnectionInput.Ping(long token)) {
            env.out(new ConnectionOutput.Refused(token, "not-ready", "the connection is not secure yet"));
        } else if (input instanceof ConnectionInput.Begin) {
            feed(new LayerInput.Begin(), env);
        } else if (input instanceof ConnectionInput.FromBelow) {
            readFrames(env);
        } else if (input instanceof ConnectionInput.Tick) {
            feed(new LayerInput.Tick(), env);
        } else if (input instanceof ConnectionInput.Close || input instanceof ConnectionInput.Abort) {
            fail("closed-here", "closed before it was secure", env);
        }
    }

    private void readFrames(Env<? super ConnectionOutput> env) {
        ByteBuffer data = ByteBuffer.wrap(pending.toByteArray());
        pending.reset();
        while (data.hasRemaining() && authenticated == null && !failed) {
            Bytes content;
            try {
                Bytes frame = frames.read(data);
                content = frame == null ? Bytes.EMPTY : Frame.decode(frame).data();
            } catch (IllegalArgumentException malformed) {
                fail("bad-frame", "a frame of the Noise handshake is malformed: " + malformed.getMessage(), env);
                return;
            }
            feed(new LayerInput.FromBelow(ByteBuffer.wrap(content.backingArray())), env);
        }
    }

    private void feed(LayerInput input, Env<? super ConnectionOutput> env) {
        noise.handle(input, env.<LayerOutput<Secured>>as(output -> {
            if (output instanceof LayerOutput.Down<Secured>(ByteBuffer data)) {
                while (data.hasRemaining()) {
                    Frame.encode(data).forEach(message -> runner.session().send(channel, message, false, 0));
                }
            } else if (output instanceof LayerOutput.Ready<Secured>(Secured secured)) {
                ConnectionStack stack = streams.apply(secured);
                authenticated = stack;
                stack.handle(new ConnectionInput.Begin(), env);
            } else if (output instanceof LayerOutput.Fail<Secured>(String code, String reason)
                    && authenticated == null) {
                fail(code, reason, env);
            }
        }));
    }

    private void fail(String code, String reason, Env<? super ConnectionOutput> env) {
        if (!failed) {
            failed = true;
            env.out(new ConnectionOutput.Closed(code, reason));
        }
    }

    @Override
    public long deadlineNs() {
        if (authenticated != null) {
            return authenticated.deadlineNs();
        }
        return failed ? Env.NEVER : noise.deadlineNs();
    }

    @Override
    public long unarrivedBytes() {
        return authenticated == null ? 0 : authenticated.unarrivedBytes();
    }

    @Override
    public long waitingBytes() {
        return authenticated == null ? 0 : authenticated.waitingBytes();
    }

    @Override
    public long takenBytes() {
        return authenticated == null ? 0 : authenticated.takenBytes();
    }

    @Override
    public long undeliveredBytes() {
        return authenticated == null ? 0 : authenticated.undeliveredBytes();
    }

    @Override
    public long roomBytes() {
        return 0;
    }
}
