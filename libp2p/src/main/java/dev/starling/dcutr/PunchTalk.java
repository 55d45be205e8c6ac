package dev.starling.dcutr;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.LengthPrefixed;
import dev.starling.encoding.Multiaddr;
import java.nio.ByteBuffer;
import java.util.List;

/** One DCUtR stream, on either side. It becomes ready with the plan, and the plan's delay counts from that moment. */
public final class PunchTalk implements Machine<LayerInput, LayerOutput<PunchPlan>> {
    /** The protocol id. */
    public static final String PROTOCOL = "/libp2p/dcutr";

    /** The timeout of the whole exchange. */
    public static final long TIMEOUT_NS = 15_000_000_000L;

    private final boolean starts;
    private final List<Multiaddr> own;
    private final LengthPrefixed messages = new LengthPrefixed(PunchMessage.BYTES_MAX);
    private List<Multiaddr> theirs = List.of();
    private long askedNs;
    private boolean heard;
    private boolean over;
    private long deadlineNs = Env.NEVER;

    private PunchTalk(boolean starts, List<Multiaddr> own) {
        this.starts = starts;
        this.own = List.copyOf(own);
    }

    /** Creates the side that was dialed through the relay. It opens the stream and measures the RTT. */
    public static PunchTalk starting(List<Multiaddr> own) {
        return new PunchTalk(true, own);
    }

    /** Creates the side that dialed through the relay. */
    public static PunchTalk answering(List<Multiaddr> own) {
        return new PunchTalk(false, own);
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<PunchPlan>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + TIMEOUT_NS;
                if (starts) {
                    askedNs = env.nowNs();
                    say(new PunchMessage(false, own), env);
                }
            }
            case LayerInput.FromBelow(ByteBuffer data) -> below(data, env);
            case LayerInput.FromAbove from ->
                throw new IllegalArgumentException("a DCUtR stream does not carry application data: " + from);
            case LayerInput.EndAbove() -> {}
            case LayerInput.EndBelow() -> {
                if (!over) {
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

    private void say(PunchMessage message, Env<? super LayerOutput<PunchPlan>> env) {
        env.out(new LayerOutput.Down<>(LengthPrefixed.framed(message.encoded())));
    }

    private void below(ByteBuffer data, Env<? super LayerOutput<PunchPlan>> env) {
        try {
            for (Bytes next = over ? null : messages.read(data);
                    next != null;
                    next = over ? null : messages.read(data)) {
                said(PunchMessage.of(next), env);
            }
        } catch (IllegalArgumentException e) {
            fail("malformed", String.valueOf(e.getMessage()), env);
        }
        data.position(data.limit());
    }

    private void said(PunchMessage message, Env<? super LayerOutput<PunchPlan>> env) {
        if (message.sync() == (starts || !heard)) {
            fail(
                    "unexpected",
                    message.sync()
                            ? "the remote peer sent an unexpected SYNC"
                            : "the remote peer sent a second CONNECT",
                    env);
        } else if (starts) {
            say(new PunchMessage(true, List.of()), env);
            agreed(message.addresses(), (env.nowNs() - askedNs) / 2, env);
        } else if (message.sync()) {
            agreed(theirs, 0, env);
        } else {
            heard = true;
            theirs = message.addresses();
            say(new PunchMessage(false, own), env);
        }
    }

    private void agreed(List<Multiaddr> with, long waitNs, Env<? super LayerOutput<PunchPlan>> env) {
        over = true;
        env.out(new LayerOutput.Ready<>(new PunchPlan(with, waitNs)));
        env.out(new LayerOutput.End<>());
    }

    private void fail(String code, String reason, Env<? super LayerOutput<PunchPlan>> env) {
        over = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("punch-" + code, reason));
    }
}
