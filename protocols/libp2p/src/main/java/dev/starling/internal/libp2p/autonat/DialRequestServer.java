package dev.starling.internal.libp2p.autonat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The server side of an AutoNAT v2 dial-request stream. It reads one request and becomes ready with the address to
 * dial. The owner then dials and writes {@link DialBackOrder#response} from above.
 */
public final class DialRequestServer implements Machine<LayerInput, LayerOutput<DialBackOrder>> {
    /** The server's decision about an address that it is asked to dial. */
    public enum Decision {
        /** Skip the address, because it cannot or must not be dialed. */
        PASS,
        /** Dial at once. The address has the client's observed IP address, so the dial cannot harm a third party. */
        DIAL,
        /**
         * Request dial data first. The address may belong to a third party, so the client must not gain amplification.
         */
        DIAL_FOR_DATA
    }

    private static final long TIMEOUT_NS = 60_000_000_000L;
    /**
     * The maximum random delay before the dial, as in go-libp2p. Without it, a client could withhold the last bytes of
     * dial data from many servers and then make them all dial at the same moment.
     */
    private static final long JITTER_NS = 3_000_000_000L;

    private static final int DATA_BYTES_MIN = 30_000;
    private static final int DATA_BYTES_SPREAD = 70_000;
    /** The minimum size of a dial data message. Smaller messages would cost the server as much work as the client. */
    private static final int CHUNK_BYTES_MIN = 100;

    private final Function<Multiaddr, Decision> policy;
    private final boolean rejects;
    private final LengthPrefixed messages = new LengthPrefixed(DialMessage.BYTES_MAX);
    private @Nullable DialBackOrder awaitingData;
    private long missingBytes;
    private boolean finished;
    private long dialNs = Env.NEVER;
    private long deadlineNs = Env.NEVER;

    /**
     * Creates the server for one request.
     *
     * @param rejects whether to reject this client's request for lack of resources
     * @param policy decides how to treat each address
     */
    public DialRequestServer(boolean rejects, Function<Multiaddr, Decision> policy) {
        this.rejects = rejects;
        this.policy = policy;
    }

    @Override
    public long deadlineNs() {
        return Math.min(deadlineNs, dialNs);
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<DialBackOrder>> env) {
        switch (input) {
            case LayerInput.Begin() -> deadlineNs = env.nowNs() + TIMEOUT_NS;
            case LayerInput.FromBelow(ByteBuffer data) -> onData(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {
                if (!finished) {
                    fail("ended-early", "the AutoNAT client closed the stream before its request was complete", env);
                }
            }
            case LayerInput.Tick() -> {
                DialBackOrder order = awaitingData;
                if (order != null && env.nowNs() >= dialNs) {
                    dialNs = Env.NEVER;
                    ready(order, env);
                } else if (env.nowNs() >= deadlineNs) {
                    fail("timeout", "the AutoNAT client did not complete its request in time", env);
                }
            }
        }
    }

    private void onData(ByteBuffer data, Env<? super LayerOutput<DialBackOrder>> env) {
        try {
            for (Bytes next = finished ? null : messages.read(data);
                    next != null;
                    next = finished ? null : messages.read(data)) {
                onMessage(DialMessage.of(next), env);
            }
        } catch (IllegalArgumentException e) {
            fail("malformed", String.valueOf(e.getMessage()), env);
        }
        data.position(data.limit());
    }

    private void onMessage(DialMessage message, Env<? super LayerOutput<DialBackOrder>> env) {
        switch (message) {
            case DialMessage.Request request -> {
                if (awaitingData == null) {
                    onRequest(request, env);
                } else {
                    fail("unexpected", "the AutoNAT client sent a second request instead of dial data", env);
                }
            }
            case DialMessage.Data(int bytes) -> onDialData(bytes, env);
            case DialMessage.Response unused -> fail("unexpected", "the AutoNAT client sent a server message", env);
            case DialMessage.DataRequest unused -> fail("unexpected", "the AutoNAT client sent a server message", env);
        }
    }

    private void onDialData(int bytes, Env<? super LayerOutput<DialBackOrder>> env) {
        DialBackOrder order = awaitingData;
        if (order == null || (bytes < CHUNK_BYTES_MIN && bytes < missingBytes)) {
            fail(
                    "unexpected",
                    "the AutoNAT client sent dial data that was not requested, or in too small a message (" + bytes
                            + " bytes)",
                    env);
            return;
        }
        missingBytes -= bytes;
        if (missingBytes <= 0) {
            finished = true;
            dialNs = env.nowNs() + env.random().nextLong(JITTER_NS);
        }
    }

    private void onRequest(DialMessage.Request request, Env<? super LayerOutput<DialBackOrder>> env) {
        if (rejects) {
            refuse(DialMessage.Response.REJECTED, env);
            return;
        }
        for (int i = 0; i < request.addresses().size(); i++) {
            Multiaddr address = request.addresses().get(i);
            Decision decision = policy.apply(address);
            if (decision == Decision.PASS) {
                continue;
            }
            DialBackOrder order = new DialBackOrder(i, address, request.nonce());
            if (decision == Decision.DIAL) {
                ready(order, env);
            } else {
                awaitingData = order;
                missingBytes = (long) DATA_BYTES_MIN + env.random().nextInt(DATA_BYTES_SPREAD);
                send(new DialMessage.DataRequest(i, missingBytes), env);
            }
            return;
        }
        refuse(DialMessage.Response.REFUSED, env);
    }

    private static void send(DialMessage message, Env<? super LayerOutput<DialBackOrder>> env) {
        env.out(new LayerOutput.Down<>(LengthPrefixed.framed(message.encoded())));
    }

    private void refuse(int status, Env<? super LayerOutput<DialBackOrder>> env) {
        finished = true;
        send(new DialMessage.Response(status, 0, 0), env);
        env.out(new LayerOutput.End<>());
    }

    private void ready(DialBackOrder order, Env<? super LayerOutput<DialBackOrder>> env) {
        finished = true;
        env.out(new LayerOutput.Ready<>(order));
    }

    private void fail(String code, String reason, Env<? super LayerOutput<DialBackOrder>> env) {
        finished = true;
        dialNs = Env.NEVER;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("autonat-" + code, reason));
    }
}
