package dev.starling.internal.libp2p.autonat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The client side of an AutoNAT v2 dial-request stream. It asks a server to dial one of our addresses, and sends dial
 * data if the server requests it.
 */
public final class DialRequestClient implements Machine<LayerInput, LayerOutput<DialBackResult>> {
    /** The protocol id. */
    public static final String PROTOCOL = "/libp2p/autonat/2/dial-request";

    private static final long TIMEOUT_NS = 30_000_000_000L;
    /** The most dial data that a server may request. */
    private static final long DATA_BYTES_MAX = 100_000;

    private static final int CHUNK_BYTES = 4000;

    private final List<Multiaddr> addresses;
    private final long nonce;
    private final LengthPrefixed messages = new LengthPrefixed(DialMessage.BYTES_MAX);
    private boolean finished;
    private boolean dialDataSent;
    private long deadlineNs = Env.NEVER;

    /**
     * Creates the client for one request.
     *
     * @param addresses the addresses to test, in descending order of priority
     * @param nonce the value that the server returns on the dial-back connection
     */
    public DialRequestClient(List<Multiaddr> addresses, long nonce) {
        this.addresses = List.copyOf(addresses);
        this.nonce = nonce;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<DialBackResult>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + TIMEOUT_NS;
                send(new DialMessage.Request(addresses, nonce), env);
            }
            case LayerInput.FromBelow(ByteBuffer data) -> onData(data, env);
            case LayerInput.FromAbove from ->
                throw new IllegalArgumentException("an AutoNAT stream does not carry application data: " + from);
            case LayerInput.EndAbove() -> {}
            case LayerInput.EndBelow() -> {
                if (!finished) {
                    fail("ended-early", "the AutoNAT server closed the stream without a response", env);
                }
                deadlineNs = Env.NEVER;
            }
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("timeout", "the AutoNAT server did not respond in time", env);
                }
            }
        }
    }

    private static void send(DialMessage message, Env<? super LayerOutput<DialBackResult>> env) {
        env.out(new LayerOutput.Down<>(LengthPrefixed.framed(message.encoded())));
    }

    private void onData(ByteBuffer data, Env<? super LayerOutput<DialBackResult>> env) {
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

    private void onMessage(DialMessage message, Env<? super LayerOutput<DialBackResult>> env) {
        switch (message) {
            case DialMessage.DataRequest(int index, long bytes) -> {
                if (dialDataSent || bytes > DATA_BYTES_MAX) {
                    fail(
                            "greedy",
                            "the AutoNAT server requested " + bytes + " bytes of dial data"
                                    + (dialDataSent ? " in a second request" : "; the limit is " + DATA_BYTES_MAX),
                            env);
                    return;
                }
                if (index >= addresses.size()) {
                    fail(
                            "unexpected",
                            "the AutoNAT server requested dial data for the unknown address index " + index,
                            env);
                    return;
                }
                dialDataSent = true;
                for (long left = bytes; left > 0; left -= CHUNK_BYTES) {
                    send(new DialMessage.Data((int) Math.min(left, CHUNK_BYTES)), env);
                }
            }
            case DialMessage.Response response -> {
                finished = true;
                env.out(new LayerOutput.Ready<>(verdict(response)));
                env.out(new LayerOutput.End<>());
            }
            case DialMessage.Request unused -> fail("unexpected", "the AutoNAT server sent a client message", env);
            case DialMessage.Data unused -> fail("unexpected", "the AutoNAT server sent a client message", env);
        }
    }

    private DialBackResult verdict(DialMessage.Response response) {
        Optional<Multiaddr> address =
                response.index() < addresses.size() ? Optional.of(addresses.get(response.index())) : Optional.empty();
        boolean tried = response.status() == DialMessage.Response.OK && address.isPresent();
        boolean known = response.dialStatus() == DialMessage.Response.OK
                || response.dialStatus() == DialMessage.Response.DIAL_ERROR;
        DialBackResult.Outcome outcome = !tried || !known
                ? DialBackResult.Outcome.NOT_TRIED
                : response.dialStatus() == DialMessage.Response.OK
                        ? DialBackResult.Outcome.REACHED
                        : DialBackResult.Outcome.UNREACHABLE;
        return new DialBackResult(outcome, outcome == DialBackResult.Outcome.NOT_TRIED ? Optional.empty() : address);
    }

    private void fail(String code, String reason, Env<? super LayerOutput<DialBackResult>> env) {
        finished = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("autonat-" + code, reason));
    }
}
