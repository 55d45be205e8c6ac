package dev.starling.internal.libp2p.kad.wire;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The length-prefixed requests and responses on one Kademlia stream.
 *
 * <p>The client side becomes ready with the response, or with an empty result once the server has accepted a request
 * that has no response. The server side is ready immediately. It passes each complete request up, and passes down the
 * responses that its owner has encoded with {@link #framed}.
 */
public final class KadStream implements Machine<LayerInput, LayerOutput<Optional<KadMessage>>> {
    private static final long RESPONSE_TIMEOUT_NS = 10 * SECOND;
    private static final long IDLE_NS = 60 * SECOND;

    private record Request(KadMessage.Type type, ByteBuffer framed, ResponseReader response) {}

    private final Optional<Request> request;
    private final LengthPrefixed messages = new LengthPrefixed(KadCodec.SENT_BYTES_MAX);
    private boolean finished;
    private long deadlineNs = Env.NEVER;

    private KadStream(Optional<Request> request) {
        this.request = request;
    }

    /**
     * Creates the client side, which sends one request and waits for the response.
     *
     * @param framed the request, as encoded by {@link #framed}
     */
    public static KadStream asking(KadMessage.Type type, ByteBuffer framed) {
        return new KadStream(Optional.of(new Request(type, framed, new ResponseReader())));
    }

    /** Creates the server side, which waits for requests. */
    public static KadStream serving() {
        return new KadStream(Optional.empty());
    }

    /** Encodes a message with its length prefix. */
    public static ByteBuffer framed(KadMessage message) {
        return LengthPrefixed.framed(KadCodec.encode(message));
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Optional<KadMessage>>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + (request.isPresent() ? RESPONSE_TIMEOUT_NS : IDLE_NS);
                request.ifPresentOrElse(
                        outbound -> {
                            env.out(new LayerOutput.Down<>(outbound.framed));
                            env.out(new LayerOutput.End<>());
                        },
                        () -> env.out(new LayerOutput.Ready<>(Optional.empty())));
            }
            case LayerInput.FromBelow(ByteBuffer data) -> onData(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> onEnd(env);
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail(
                            request.isPresent() ? "timeout" : "idle",
                            "the remote peer did not send a DHT message in time",
                            env);
                }
            }
        }
    }

    private void onData(ByteBuffer data, Env<? super LayerOutput<Optional<KadMessage>>> env) {
        try {
            if (!finished && request.isPresent()) {
                KadMessage response = request.get().response.read(data);
                if (response != null) {
                    onResponse(response, env);
                }
            } else {
                for (Bytes next = finished ? null : messages.read(data);
                        next != null;
                        next = finished ? null : messages.read(data)) {
                    deadlineNs = env.nowNs() + IDLE_NS;
                    env.out(new LayerOutput.Up<>(ByteBuffer.wrap(next.backingArray())));
                }
            }
        } catch (IllegalArgumentException e) {
            fail("malformed", String.valueOf(e.getMessage()), env);
        }
        data.position(data.limit());
    }

    private void onResponse(KadMessage response, Env<? super LayerOutput<Optional<KadMessage>>> env) {
        finished = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Ready<>(Optional.of(response)));
    }

    private void onEnd(Env<? super LayerOutput<Optional<KadMessage>>> env) {
        if (request.isEmpty() || finished) {
            return;
        }
        if (request.get().type == KadMessage.Type.ADD_PROVIDER) {
            finished = true;
            deadlineNs = Env.NEVER;
            env.out(new LayerOutput.Ready<>(Optional.empty()));
        } else {
            fail("ended-early", "the remote peer closed the stream without a response", env);
        }
    }

    private void fail(String code, String reason, Env<? super LayerOutput<Optional<KadMessage>>> env) {
        finished = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("kad-" + code, reason));
    }
}
