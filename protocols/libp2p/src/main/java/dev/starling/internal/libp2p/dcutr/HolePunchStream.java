package dev.starling.internal.libp2p.dcutr;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;
import java.util.List;

/** One DCUtR stream, on either side. It becomes ready with the plan, and the plan's delay counts from that moment. */
public final class HolePunchStream implements Machine<LayerInput, LayerOutput<HolePunchPlan>> {
    /** The protocol id. */
    public static final String PROTOCOL = "/libp2p/dcutr";

    /** The timeout of the whole exchange. */
    public static final long TIMEOUT_NS = 15_000_000_000L;

    private final boolean isInitiator;
    private final List<Multiaddr> localAddresses;
    private final LengthPrefixed messages = new LengthPrefixed(HolePunchMessage.BYTES_MAX);
    private List<Multiaddr> remoteAddresses = List.of();
    private long connectSentNs;
    private boolean connectReceived;
    private boolean finished;
    private long deadlineNs = Env.NEVER;

    private HolePunchStream(boolean isInitiator, List<Multiaddr> localAddresses) {
        this.isInitiator = isInitiator;
        this.localAddresses = List.copyOf(localAddresses);
    }

    /** Creates the side that was dialed through the relay. It opens the stream and measures the RTT. */
    public static HolePunchStream initiator(List<Multiaddr> localAddresses) {
        return new HolePunchStream(true, localAddresses);
    }

    /** Creates the side that dialed through the relay. */
    public static HolePunchStream responder(List<Multiaddr> localAddresses) {
        return new HolePunchStream(false, localAddresses);
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<HolePunchPlan>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + TIMEOUT_NS;
                if (isInitiator) {
                    connectSentNs = env.nowNs();
                    send(new HolePunchMessage(false, localAddresses), env);
                }
            }
            case LayerInput.FromBelow(ByteBuffer data) -> onData(data, env);
            case LayerInput.FromAbove from ->
                throw new IllegalArgumentException("a DCUtR stream does not carry application data: " + from);
            case LayerInput.EndAbove() -> {}
            case LayerInput.EndBelow() -> {
                if (!finished) {
                    fail(
                            "ended-early",
                            "the remote peer closed the DCUtR stream before the exchange was complete",
                            env);
                }
                deadlineNs = Env.NEVER;
            }
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("timeout", "the remote peer did not complete the DCUtR exchange in time", env);
                }
            }
        }
    }

    private void send(HolePunchMessage message, Env<? super LayerOutput<HolePunchPlan>> env) {
        env.out(new LayerOutput.Down<>(LengthPrefixed.framed(message.encoded())));
    }

    private void onData(ByteBuffer data, Env<? super LayerOutput<HolePunchPlan>> env) {
        try {
            for (Bytes next = finished ? null : messages.read(data);
                    next != null;
                    next = finished ? null : messages.read(data)) {
                onMessage(HolePunchMessage.of(next), env);
            }
        } catch (IllegalArgumentException e) {
            fail("malformed", String.valueOf(e.getMessage()), env);
        }
        data.position(data.limit());
    }

    private void onMessage(HolePunchMessage message, Env<? super LayerOutput<HolePunchPlan>> env) {
        if (message.sync() == (isInitiator || !connectReceived)) {
            fail(
                    "unexpected",
                    message.sync()
                            ? "the remote peer sent an unexpected SYNC"
                            : "the remote peer sent a second CONNECT",
                    env);
        } else if (isInitiator) {
            send(new HolePunchMessage(true, List.of()), env);
            complete(message.addresses(), (env.nowNs() - connectSentNs) / 2, env);
        } else if (message.sync()) {
            complete(remoteAddresses, 0, env);
        } else {
            connectReceived = true;
            remoteAddresses = message.addresses();
            send(new HolePunchMessage(false, localAddresses), env);
        }
    }

    private void complete(List<Multiaddr> targets, long waitNs, Env<? super LayerOutput<HolePunchPlan>> env) {
        finished = true;
        env.out(new LayerOutput.Ready<>(new HolePunchPlan(targets, waitNs)));
        env.out(new LayerOutput.End<>());
    }

    private void fail(String code, String reason, Env<? super LayerOutput<HolePunchPlan>> env) {
        finished = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("punch-" + code, reason));
    }
}
