package dev.starling.autonat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.LengthPrefixed;
import dev.starling.encoding.Multiaddr;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The server side of an AutoNAT v2 dial-request stream. It reads one request and becomes ready with the address to
 * dial. The owner then dials and writes {@link DialOrder#answer} from above.
 */
public final class DialServer implements Machine<LayerInput, LayerOutput<DialOrder>> {
    /** The server's decision about an address that it is asked to dial. */
    public enum Opinion {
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
    private static final long SPREAD_NS = 3_000_000_000L;

    private static final int DATA_BYTES_MIN = 30_000;
    private static final int DATA_BYTES_SPREAD = 70_000;
    /** The minimum size of a dial data message. Smaller messages would cost the server as much work as the client. */
    private static final int PIECE_BYTES_MIN = 100;

    private final Function<Multiaddr, Opinion> opinion;
    private final boolean refuses;
    private final LengthPrefixed messages = new LengthPrefixed(DialMessage.BYTES_MAX);
    private @Nullable DialOrder unpaid;
    private long owedBytes;
    private boolean over;
    private long dialNs = Env.NEVER;
    private long deadlineNs = Env.NEVER;

    /**
     * Creates the server for one request.
     *
     * @param refuses whether to reject this client's request for lack of resources
     * @param opinion decides how to treat each address
     */
    public DialServer(boolean refuses, Function<Multiaddr, Opinion> opinion) {
        this.refuses = refuses;
        this.opinion = opinion;
    }

    @Override
    public long deadlineNs() {
        return Math.min(deadlineNs, dialNs);
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<DialOrder>> env) {
        switch (input) {
            case LayerInput.Begin() -> deadlineNs = env.nowNs() + TIMEOUT_NS;
            case LayerInput.FromBelow(ByteBuffer data) -> below(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {
                if (!over) {
                    fail("ended-early", "the AutoNAT client closed the stream before its request was complete", env);
                }
            }
            case LayerInput.Tick() -> {
                DialOrder paid = unpaid;
                if (paid != null && env.nowNs() >= dialNs) {
                    dialNs = Env.NEVER;
                    ready(paid, env);
                } else if (env.nowNs() >= deadlineNs) {
                    fail("timeout", "the AutoNAT client did not complete its request in time", env);
                }
            }
        }
    }

    private void below(ByteBuffer data, Env<? super LayerOutput<DialOrder>> env) {
        try {
            for (Bytes next = over ? null : messages.read(data);
                    next != null;
                    next = over ? null : messages.read(data)) {
                said(DialMessage.of(next), env);
            }
        } catch (IllegalArgumentException e) {
            fail("malformed", String.valueOf(e.getMessage()), env);
        }
        data.position(data.limit());
    }

    private void said(DialMessage message, Env<? super LayerOutput<DialOrder>> env) {
        switch (message) {
            case DialMessage.Request request -> {
                if (unpaid == null) {
                    asked(request, env);
                } else {
                    fail("unexpected", "the AutoNAT client sent a second request instead of dial data", env);
                }
            }
            case DialMessage.Data(int bytes) -> paid(bytes, env);
            case DialMessage.Response unused -> fail("unexpected", "the AutoNAT client sent a server message", env);
            case DialMessage.DataRequest unused -> fail("unexpected", "the AutoNAT client sent a server message", env);
        }
    }

    private void paid(int bytes, Env<? super LayerOutput<DialOrder>> env) {
        DialOrder waits = unpaid;
        if (waits == null || (bytes < PIECE_BYTES_MIN && bytes < owedBytes)) {
            fail(
                    "unexpected",
                    "the AutoNAT client sent dial data that was not requested, or in too small a message (" + bytes
                            + " bytes)",
                    env);
            return;
        }
        owedBytes -= bytes;
        if (owedBytes <= 0) {
            over = true;
            dialNs = env.nowNs() + env.random().nextLong(SPREAD_NS);
        }
    }

    private void asked(DialMessage.Request request, Env<? super LayerOutput<DialOrder>> env) {
        if (refuses) {
            refuse(DialMessage.Response.REJECTED, env);
            return;
        }
        for (int i = 0; i < request.addresses().size(); i++) {
            Multiaddr address = request.addresses().get(i);
            Opinion of = opinion.apply(address);
            if (of == Opinion.PASS) {
                continue;
            }
            DialOrder order = new DialOrder(i, address, request.nonce());
            if (of == Opinion.DIAL) {
                ready(order, env);
            } else {
                unpaid = order;
                owedBytes = (long) DATA_BYTES_MIN + env.random().nextInt(DATA_BYTES_SPREAD);
                say(new DialMessage.DataRequest(i, owedBytes), env);
            }
            return;
        }
        refuse(DialMessage.Response.REFUSED, env);
    }

    private static void say(DialMessage message, Env<? super LayerOutput<DialOrder>> env) {
        env.out(new LayerOutput.Down<>(LengthPrefixed.framed(message.encoded())));
    }

    private void refuse(int status, Env<? super LayerOutput<DialOrder>> env) {
        over = true;
        say(new DialMessage.Response(status, 0, 0), env);
        env.out(new LayerOutput.End<>());
    }

    private void ready(DialOrder order, Env<? super LayerOutput<DialOrder>> env) {
        over = true;
        env.out(new LayerOutput.Ready<>(order));
    }

    private void fail(String code, String reason, Env<? super LayerOutput<DialOrder>> env) {
        over = true;
        dialNs = Env.NEVER;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("autonat-" + code, reason));
    }
}
