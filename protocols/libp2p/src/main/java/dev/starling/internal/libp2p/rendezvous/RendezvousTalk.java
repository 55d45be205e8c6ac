package dev.starling.internal.libp2p.rendezvous;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One rendezvous stream, which carries length-prefixed messages. Each {@code Up} output is one complete message, and
 * each {@code FromAbove} input is a response encoded by {@link #framed}.
 */
public final class RendezvousTalk implements Machine<LayerInput, LayerOutput<Boolean>> {
    private static final long IDLE_NS = 30_000_000_000L;

    /** The client's requests. The server has no requests. */
    private final List<RendezvousMessage> requests;

    private final LengthPrefixed messages = new LengthPrefixed(RendezvousCodec.MESSAGE_BYTES_MAX);
    private long deadlineNs = Env.NEVER;

    private long missingResponses;

    private RendezvousTalk(List<RendezvousMessage> requests) {
        this.requests = requests;
        missingResponses = requests.stream()
                .filter(request -> !(request instanceof RendezvousMessage.Unregister))
                .count();
    }

    /**
     * Creates a client side that sends one or more requests at once, passes their responses up in the same order, and closes the stream.
     * rust-libp2p reads only the first request of a stream.
     */
    public static RendezvousTalk pipelining(List<RendezvousMessage> requests) {
        if (requests.isEmpty()) {
            throw new IllegalArgumentException("a rendezvous stream needs at least one request");
        }
        return new RendezvousTalk(List.copyOf(requests));
    }

    /** Creates the server side, which passes up any number of requests. */
    public static RendezvousTalk answering() {
        return new RendezvousTalk(List.of());
    }

    /** Encodes a message with its length prefix. */
    public static ByteBuffer framed(RendezvousMessage message) {
        return LengthPrefixed.framed(RendezvousCodec.encode(message));
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Boolean>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + IDLE_NS;
                requests.forEach(outbound -> env.out(new LayerOutput.Down<>(framed(outbound))));
                env.out(new LayerOutput.Ready<>(true));
                if (!requests.isEmpty() && missingResponses == 0) {
                    env.out(new LayerOutput.End<>());
                }
            }
            case LayerInput.FromBelow(ByteBuffer data) -> onData(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> {
                deadlineNs = env.nowNs() + IDLE_NS;
                env.out(new LayerOutput.Down<>(data));
            }
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            // The stream stays open, because the response may not have been written yet.
            case LayerInput.EndBelow() -> {}
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    env.out(new LayerOutput.Fail<>("rendezvous-timeout", "the rendezvous stream was idle for 30 s"));
                }
            }
        }
    }

    private void onData(ByteBuffer data, Env<? super LayerOutput<Boolean>> env) {
        deadlineNs = env.nowNs() + IDLE_NS;
        try {
            for (Bytes whole = messages.read(data); whole != null; whole = messages.read(data)) {
                env.out(new LayerOutput.Up<>(ByteBuffer.wrap(whole.backingArray())));
                if (!requests.isEmpty() && --missingResponses == 0) {
                    env.out(new LayerOutput.End<>());
                }
            }
        } catch (IllegalArgumentException malformed) {
            data.position(data.limit());
            env.out(new LayerOutput.Fail<>("rendezvous-malformed", String.valueOf(malformed.getMessage())));
        }
    }
}
