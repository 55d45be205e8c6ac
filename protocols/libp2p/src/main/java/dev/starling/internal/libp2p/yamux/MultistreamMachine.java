package dev.starling.internal.libp2p.yamux;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One side of multistream-select 1.0. Its result is the negotiated protocol. After that, bytes pass through unchanged,
 * and the layer can be removed once it is {@link #transparent()}.
 *
 * <p>The first input is {@link LayerInput.Begin}, followed by bytes from below until the machine emits
 * {@link LayerOutput.Ready} or {@link LayerOutput.Fail}. The failure codes are {@code refused}, {@code bad-line},
 * {@code unexpected-line}, {@code too-many-proposals}, {@code ended-early} and {@code timeout}.
 */
public final class MultistreamMachine implements Machine<LayerInput, LayerOutput<String>> {
    /** The maximum number of proposals that a responder reads. */
    public static final int PROPOSALS_MAX = 16;

    /** The negotiation timeout of ten seconds, as in go-libp2p and js-libp2p. */
    public static final long TIMEOUT_NS = 10_000_000_000L;

    private enum State {
        /** Before {@link LayerInput.Begin}. */
        NEW,
        /** Waiting for the remote peer's header. */
        HEADER,
        /** Waiting for a proposal, or for the response to ours. */
        LINE,
        /** The negotiation is complete. */
        OPEN,
        FAILED
    }

    private final List<String> proposals;
    private final @Nullable Predicate<String> supported;
    private final boolean lazy;
    private final MultistreamCodec lines = new MultistreamCodec();
    private State state = State.NEW;
    private int proposal;
    private boolean headerSent;
    private long deadlineNs = Env.NEVER;

    private MultistreamMachine(List<String> proposals, @Nullable Predicate<String> supported, boolean lazy) {
        this.proposals = List.copyOf(proposals);
        this.supported = supported;
        this.lazy = lazy;
        proposals.forEach(MultistreamCodec::write);
    }

    /**
     * Creates an initiator that proposes the given protocols in order of preference.
     *
     * @throws IllegalArgumentException if the list is empty or contains an invalid protocol id
     */
    public static MultistreamMachine initiator(List<String> protocols) {
        if (protocols.isEmpty()) {
            throw new IllegalArgumentException("an initiator must propose at least one protocol");
        }
        return new MultistreamMachine(protocols, null, false);
    }

    /** Creates an initiator that proposes one protocol and is ready without waiting for the response. */
    public static MultistreamMachine lazy(String protocol) {
        return new MultistreamMachine(List.of(protocol), null, true);
    }

    /** Creates a responder that accepts the first supported proposal. */
    public static MultistreamMachine responder(Predicate<String> supported) {
        return new MultistreamMachine(List.of(), supported, false);
    }

    /** Returns whether the negotiation is complete, so that the layer only passes bytes through. */
    public boolean transparent() {
        return state == State.OPEN;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<String>> env) {
        if (state == State.FAILED) {
            return;
        }
        switch (input) {
            case LayerInput.Begin() -> begin(env);
            case LayerInput.FromBelow(ByteBuffer data) -> fromBelow(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndBelow() -> {
                if (state == State.OPEN) {
                    env.out(new LayerOutput.End<>());
                } else {
                    fail("ended-early", "the remote peer closed the stream before a protocol was negotiated", env);
                }
            }
            case LayerInput.EndAbove() -> {}
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("timeout", "no protocol was negotiated within " + TIMEOUT_NS / 1_000_000_000L + " s", env);
                }
            }
        }
    }

    private void begin(Env<? super LayerOutput<String>> env) {
        state = State.HEADER;
        deadlineNs = env.nowNs() + TIMEOUT_NS;
        if (supported == null) {
            propose(env);
            if (lazy) {
                env.out(new LayerOutput.Ready<>(proposals.getFirst()));
            }
        }
    }

    private void propose(Env<? super LayerOutput<String>> env) {
        send(env, proposals.get(proposal));
    }

    private void send(Env<? super LayerOutput<String>> env, String line) {
        byte[] message = MultistreamCodec.write(line);
        if (headerSent) {
            env.out(new LayerOutput.Down<>(ByteBuffer.wrap(message)));
            return;
        }
        headerSent = true;
        byte[] header = MultistreamCodec.write(MultistreamCodec.HEADER);
        env.out(new LayerOutput.Down<>(ByteBuffer.allocate(header.length + message.length)
                .put(header)
                .put(message)
                .flip()));
    }

    private void fromBelow(ByteBuffer data, Env<? super LayerOutput<String>> env) {
        while (data.hasRemaining() && state != State.FAILED) {
            if (state == State.OPEN) {
                env.out(new LayerOutput.Up<>(data));
                return;
            }
            try {
                String line = lines.read(data);
                if (line != null) {
                    onLine(line, env);
                }
            } catch (MultistreamCodec.MalformedLineException bad) {
                fail("bad-line", String.valueOf(bad.getMessage()), env);
            }
        }
        if (supported != null && state == State.LINE && !headerSent) {
            // A dialer may wait for our header before it sends a proposal (connections, multistream-select).
            headerSent = true;
            env.out(new LayerOutput.Down<>(ByteBuffer.wrap(MultistreamCodec.write(MultistreamCodec.HEADER))));
        }
    }

    private void onLine(String line, Env<? super LayerOutput<String>> env) {
        if (state == State.HEADER) {
            if (line.equals(MultistreamCodec.HEADER)) {
                state = State.LINE;
            } else {
                fail("unexpected-line", "the remote peer did not begin with " + MultistreamCodec.HEADER, env);
            }
        } else if (supported == null) {
            onResponse(line, env);
        } else {
            onProposal(line, supported, env);
        }
    }

    private void onResponse(String line, Env<? super LayerOutput<String>> env) {
        String wanted = proposals.get(proposal);
        if (line.equals(wanted)) {
            complete(wanted, !lazy, env);
        } else if (!line.equals(MultistreamCodec.REFUSAL)) {
            fail("unexpected-line", "the remote peer sent an invalid response to the proposal " + wanted, env);
        } else if (++proposal < proposals.size()) {
            propose(env);
        } else {
            fail("refused", "the remote peer supports none of " + proposals, env);
        }
    }

    private void onProposal(String line, Predicate<String> known, Env<? super LayerOutput<String>> env) {
        if (known.test(line)) {
            send(env, line);
            complete(line, true, env);
        } else if (++proposal < PROPOSALS_MAX) {
            send(env, MultistreamCodec.REFUSAL);
        } else {
            fail(
                    "too-many-proposals",
                    PROPOSALS_MAX + " protocols were proposed, none of which is supported here",
                    env);
        }
    }

    private void complete(String protocol, boolean emitReady, Env<? super LayerOutput<String>> env) {
        state = State.OPEN;
        deadlineNs = Env.NEVER;
        if (emitReady) {
            env.out(new LayerOutput.Ready<>(protocol));
        }
    }

    private void fail(String code, String reason, Env<? super LayerOutput<String>> env) {
        state = State.FAILED;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>(code, reason));
    }
}
