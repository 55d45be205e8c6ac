package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.security.NoiseMachine;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.yamux.MultistreamMachine;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The connection upgrade. It negotiates a security protocol, runs its handshake, negotiates a multiplexer, and then
 * carries the multiplexer's bytes.
 *
 * <p>Data that the upper layers send while the secure channel is inside {@code handle} is buffered until that call
 * returns, so that no machine is reentered.
 *
 * <p>A dialer that supports several security protocols proposes the one that the peer used before, together with its first handshake
 * message. To an unknown peer it proposes them in sequence, which costs a round trip but no second connection. A wrong clock can cause a
 * second dial with Noise.
 */
final class ConnectionUpgrade {
    /** The callbacks to the layers above. Buffers are borrowed. */
    interface Listener {
        void ready(Secured channel, String muxer, Env<? super ConnectionOutput> env);

        void up(ByteBuffer data, Env<? super ConnectionOutput> env);

        void end(Env<? super ConnectionOutput> env);

        void fail(String code, String reason, Env<? super ConnectionOutput> env);
    }

    /** The most data that waits in a corked channel. For more, a copy would cost more than the record that it saves. */
    private static final int CORKED_BYTES_MAX = 4000;

    private static final int DEFERRED_BYTES_FIRST = 256;

    private final ConnectionSetup setup;
    private final Listener above;
    /** The negotiation of the security protocol, or null once it is complete. */
    private @Nullable MultistreamMachine securityNegotiation;

    private final ProtocolSniffer sniffer = new ProtocolSniffer();

    private @Nullable Machine<LayerInput, LayerOutput<Secured>> channel;
    private @Nullable MultistreamMachine muxerNegotiation;
    private @Nullable Secured secured;
    private boolean inChannel;
    private boolean corked;
    private boolean muxerReady;
    private boolean failed;
    private @Nullable Runnable closing;
    private @Nullable ByteArrayOutputStream deferred;
    private long deadlineNs = Env.NEVER;

    ConnectionUpgrade(ConnectionSetup setup, Listener above) {
        this.setup = setup;
        this.above = above;
        List<String> ids =
                setup.security().stream().map(ConnectionSetup.Security::id).toList();
        securityNegotiation = newNegotiation(ids);
    }

    private MultistreamMachine newNegotiation(List<String> ids) {
        if (!setup.dialer()) {
            return MultistreamMachine.responder(ids::contains);
        }
        // With a single proposal, the first handshake message is sent along with it (connections, multistream-select),
        // which saves a round trip.
        return ids.size() == 1 ? MultistreamMachine.lazy(ids.getFirst()) : MultistreamMachine.initiator(ids);
    }

    long deadlineNs() {
        return channel == null || failed ? deadlineNs : Math.min(deadlineNs, channel.deadlineNs());
    }

    void begin(Env<? super ConnectionOutput> env) {
        deadlineNs = env.nowNs() + setup.upgradeNs();
        MultistreamMachine negotiation = securityNegotiation;
        if (negotiation != null) {
            negotiateSecurity(negotiation, new LayerInput.Begin(), env);
        }
    }

    void tick(Env<? super ConnectionOutput> env) {
        if (env.nowNs() >= deadlineNs) {
            fail(CloseCode.TIMEOUT.code, "no secure channel within " + setup.upgradeNs() / 1_000_000 + " ms", env);
        } else if (channel != null && env.nowNs() >= channel.deadlineNs()) {
            feedChannel(new LayerInput.Tick(), env);
        }
    }

    void fromBelow(LayerInput input, Env<? super ConnectionOutput> env) {
        if (failed) {
            return;
        }
        MultistreamMachine negotiation = securityNegotiation;
        // A completed negotiation only passes bytes through, so it is removed.
        if (negotiation != null && negotiation.transparent() && channel != null) {
            negotiation = null;
            securityNegotiation = null;
        }
        if (negotiation == null) {
            feedChannel(input, env);
        } else {
            if (input instanceof LayerInput.FromBelow(ByteBuffer data)) {
                sniffer.observe(data);
            }
            negotiateSecurity(negotiation, input, env);
        }
    }

    private void negotiateSecurity(
            MultistreamMachine negotiation, LayerInput input, Env<? super ConnectionOutput> env) {
        negotiation.handle(input, env.as(output -> {
            switch (output) {
                case LayerOutput.Down<String>(ByteBuffer data) -> env.out(new ConnectionOutput.Down(data));
                case LayerOutput.Up<String>(ByteBuffer data) -> feedChannel(new LayerInput.FromBelow(data), env);
                case LayerOutput.Ready<String>(String id) -> secureWith(id, env);
                case LayerOutput.End<String>() -> feedChannel(new LayerInput.EndBelow(), env);
                case LayerOutput.Fail<String>(String code, String reason) ->
                    fail(CloseCode.SECURITY_PREFIX + code, sniffer.explain(reason, setup.dialer()), env);
            }
        }));
    }

    private void secureWith(String id, Env<? super ConnectionOutput> env) {
        for (ConnectionSetup.Security security : setup.security()) {
            if (security.id().equals(id)) {
                channel = security.handshake().get();
                feedChannel(new LayerInput.Begin(), env);
                return;
            }
        }
        throw new IllegalStateException("negotiated " + id + ", which was never offered");
    }

    private void feedChannel(LayerInput input, Env<? super ConnectionOutput> env) {
        Machine<LayerInput, LayerOutput<Secured>> machine = channel;
        if (failed || machine == null) {
            return;
        }
        inChannel = true;
        machine.handle(input, env.as(output -> {
            switch (output) {
                case LayerOutput.Down<Secured>(ByteBuffer data) -> env.out(new ConnectionOutput.Down(data));
                case LayerOutput.Up<Secured>(ByteBuffer data) -> up(data, env);
                case LayerOutput.Ready<Secured>(Secured result) -> established(result, env);
                case LayerOutput.End<Secured>() -> end(env);
                case LayerOutput.Fail<Secured>(String code, String reason) -> fail(code, reason, env);
            }
        }));
        inChannel = false;
        if (!mayHold(0)) {
            flushDeferred(env);
        }
        finish(env);
    }

    private boolean mayHold(int moreBytes) {
        return corked && (deferred == null ? 0 : deferred.size()) + moreBytes <= CORKED_BYTES_MAX;
    }

    void cork() {
        corked = true;
    }

    void uncork(Env<? super ConnectionOutput> env) {
        corked = false;
        flushDeferred(env);
    }

    /** Returns whether the handshake has shown that {@link MultiplexedStreams#allowEarlyFin} is safe. */
    boolean remoteAcceptsEarlyFin() {
        return channel instanceof NoiseMachine noise && noise.remoteAcceptsEarlyFin();
    }

    private void flushDeferred(Env<? super ConnectionOutput> env) {
        ByteArrayOutputStream buffered = deferred;
        while (buffered != null && !failed) {
            deferred = null;
            feedChannel(new LayerInput.FromAbove(ByteBuffer.wrap(buffered.toByteArray())), env);
            buffered = deferred;
        }
    }

    private void finish(Env<? super ConnectionOutput> env) {
        Runnable last = closing;
        if (last == null) {
            return;
        }
        closing = null;
        flushDeferred(env);
        if (secured != null && !failed) {
            feedChannel(new LayerInput.EndAbove(), env);
        }
        failed = true;
        deadlineNs = Env.NEVER;
        last.run();
    }

    /** Sends bytes from the multiplexer, or from its negotiation, to the remote peer. */
    void down(ByteBuffer data, Env<? super ConnectionOutput> env) {
        if (inChannel || mayHold(data.remaining())) {
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            ByteArrayOutputStream buffered = deferred;
            if (buffered == null) {
                buffered = new ByteArrayOutputStream(DEFERRED_BYTES_FIRST);
                deferred = buffered;
            }
            buffered.writeBytes(copy);
        } else {
            flushDeferred(env);
            feedChannel(new LayerInput.FromAbove(data), env);
        }
    }

    private void established(Secured result, Env<? super ConnectionOutput> env) {
        secured = result;
        Optional<String> agreed = result.muxer();
        if (agreed.isPresent()) {
            onMuxerSelected(agreed.get(), env);
            return;
        }
        muxerNegotiation = newNegotiation(List.of(ConnectionSetup.YAMUX));
        negotiateMuxer(new LayerInput.Begin(), env);
    }

    private void negotiateMuxer(LayerInput input, Env<? super ConnectionOutput> env) {
        MultistreamMachine negotiation = muxerNegotiation;
        if (negotiation == null) {
            return;
        }
        negotiation.handle(input, env.as(output -> {
            switch (output) {
                case LayerOutput.Down<String>(ByteBuffer data) -> down(data, env);
                case LayerOutput.Up<String>(ByteBuffer data) -> above.up(data, env);
                case LayerOutput.Ready<String>(String id) -> onMuxerSelected(id, env);
                case LayerOutput.End<String>() -> above.end(env);
                case LayerOutput.Fail<String>(String code, String reason) -> fail("muxer-" + code, reason, env);
            }
        }));
    }

    private void onMuxerSelected(String id, Env<? super ConnectionOutput> env) {
        Secured result = secured;
        if (result == null) {
            throw new IllegalStateException("a multiplexer was selected before the handshake was complete");
        }
        muxerReady = true;
        deadlineNs = Env.NEVER;
        above.ready(result, id, env);
    }

    private void up(ByteBuffer data, Env<? super ConnectionOutput> env) {
        if (muxerNegotiation != null && muxerNegotiation.transparent()) {
            muxerNegotiation = null;
        }
        if (muxerNegotiation != null) {
            negotiateMuxer(new LayerInput.FromBelow(data), env);
        } else {
            above.up(data, env);
        }
    }

    private void end(Env<? super ConnectionOutput> env) {
        if (muxerReady) {
            above.end(env);
        } else {
            fail("ended-early", "the remote peer closed the connection before a multiplexer was negotiated", env);
        }
    }

    private void fail(String code, String reason, Env<? super ConnectionOutput> env) {
        failed = true;
        deadlineNs = Env.NEVER;
        above.fail(code, reason, env);
    }

    /**
     * Flushes the last data from above, sends a close notification if the protocol has one, and then runs {@code last}.
     * This happens immediately, or after the current input has been handled. No data passes afterwards.
     */
    void close(Env<? super ConnectionOutput> env, Runnable last) {
        closing = last;
        if (!inChannel || failed) {
            finish(env);
        }
    }
}
