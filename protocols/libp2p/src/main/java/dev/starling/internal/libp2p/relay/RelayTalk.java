package dev.starling.internal.libp2p.relay;

import dev.starling.config.CircuitLimit;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * One hop or stop stream of circuit relay v2. Each side sends one length-prefixed message, and all further bytes pass
 * through unchanged. This includes bytes that directly follow the message.
 */
public final class RelayTalk implements Machine<LayerInput, LayerOutput<RelayMessage>> {
    /** The timeout for the remote peer's message. It allows for the time that the relay needs to reach the target. */
    public static final long TIMEOUT_NS = 30_000_000_000L;

    /** The time for which a rejected requester may hold the stream open. */
    private static final long REFUSED_NS = 5_000_000_000L;

    private final RelayCodec codec;
    private final Optional<RelayMessage> request;
    /** The status that is sent immediately in response to a request, or empty if the owner decides. */
    private final Optional<RelayStatus> responseStatus;

    /** Whether data may be sent before the response has arrived. */
    private final boolean optimistic;

    private final LengthPrefixed messages = new LengthPrefixed(RelayCodec.MESSAGE_BYTES_MAX);
    private CircuitLimit limit = CircuitLimit.NONE;
    private boolean established;
    private boolean refused;
    private long deadlineNs = Env.NEVER;

    private RelayTalk(
            RelayCodec codec,
            Optional<RelayMessage> request,
            Optional<RelayStatus> responseStatus,
            boolean optimistic) {
        this.optimistic = optimistic;
        this.codec = codec;
        this.request = request;
        this.responseStatus = responseStatus;
    }

    /**
     * Creates a requester that sends the message and waits for the response. A status other than OK fails the stream
     * with the code {@code relay-} followed by the status code.
     */
    public static RelayTalk asking(RelayCodec codec, RelayMessage request) {
        return new RelayTalk(codec, Optional.of(request), Optional.empty(), /* optimistic= */ false);
    }

    /**
     * Creates a requester like {@link #asking} that is ready immediately, with the request as its result. The circuit's
     * first bytes follow the request without waiting, and the relay forwards them once the target has accepted. This
     * saves a round trip to the target.
     */
    public static RelayTalk calling(RelayCodec codec, RelayMessage request) {
        return new RelayTalk(codec, Optional.of(request), Optional.empty(), /* optimistic= */ true);
    }

    /**
     * Creates a responder that waits for a request. The owner's first write must be the response, encoded by
     * {@link #framed}.
     */
    public static RelayTalk answering(RelayCodec codec) {
        return new RelayTalk(codec, Optional.empty(), Optional.empty(), /* optimistic= */ false);
    }

    /**
     * Creates a responder that replies with a fixed status. OK in response to a CONNECT turns the stream into a
     * circuit.
     */
    public static RelayTalk answering(RelayCodec codec, RelayStatus responseStatus) {
        return new RelayTalk(codec, Optional.empty(), Optional.of(responseStatus), /* optimistic= */ false);
    }

    /** Encodes a message with its length prefix. */
    public static ByteBuffer framed(RelayCodec codec, RelayMessage message) {
        return LengthPrefixed.framed(codec.encode(message));
    }

    /** Returns the limits in the remote peer's message. They are set before any following bytes are passed up. */
    public CircuitLimit limit() {
        return limit;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<RelayMessage>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + TIMEOUT_NS;
                request.ifPresent(outbound -> {
                    env.out(new LayerOutput.Down<>(framed(codec, outbound)));
                    if (optimistic) {
                        env.out(new LayerOutput.Ready<>(outbound));
                    }
                });
            }
            case LayerInput.FromBelow(ByteBuffer data) -> onData(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {
                deadlineNs = Env.NEVER;
                if (!established && !refused) {
                    fail(
                            "relay-ended-early",
                            "the remote peer closed the relay stream before sending its message",
                            env);
                }
            }
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("relay-timeout", "the remote peer did not send its relay message in time", env);
                }
            }
        }
    }

    private void onData(ByteBuffer data, Env<? super LayerOutput<RelayMessage>> env) {
        if (!established && !refused) {
            try {
                Bytes whole = messages.read(data);
                if (whole == null) {
                    return;
                }
                onMessage(codec.decode(whole), env);
            } catch (IllegalArgumentException e) {
                malformed(String.valueOf(e.getMessage()), env);
            }
        }
        if (refused) {
            data.position(data.limit());
        } else if (established && data.hasRemaining()) {
            env.out(new LayerOutput.Up<>(data));
        }
    }

    private void onMessage(RelayMessage received, Env<? super LayerOutput<RelayMessage>> env) {
        if (request.isPresent() && received.status() != RelayStatus.OK) {
            fail("relay-" + received.status().code(), received.status().text(), env);
        } else if (request.isPresent() && received.kind() != RelayMessage.Kind.STATUS) {
            fail("relay-no-answer", "expected a STATUS response but received " + received.kind(), env);
        } else if (responseStatus.isPresent() && received.kind() != RelayMessage.Kind.CONNECT) {
            refuse(RelayStatus.UNEXPECTED_MESSAGE, env);
        } else if (responseStatus.isPresent() && responseStatus.get() != RelayStatus.OK) {
            refuse(responseStatus.get(), env);
        } else {
            responseStatus.ifPresent(ok -> sendStatus(ok, env));
            deadlineNs = Env.NEVER;
            established = true;
            limit = received.limit();
            if (!optimistic) {
                env.out(new LayerOutput.Ready<>(received));
            }
        }
    }

    private void sendStatus(RelayStatus status, Env<? super LayerOutput<RelayMessage>> env) {
        env.out(new LayerOutput.Down<>(framed(codec, RelayMessage.answer(status, CircuitLimit.NONE))));
    }

    /** Sends an error status and half-closes the stream, so that the requester can still read the response. */
    private void refuse(RelayStatus status, Env<? super LayerOutput<RelayMessage>> env) {
        refused = true;
        deadlineNs = env.nowNs() + REFUSED_NS;
        sendStatus(status, env);
        env.out(new LayerOutput.End<>());
    }

    /** Handles a malformed message. A malformed request gets an error status; a malformed response fails the stream. */
    private void malformed(String reason, Env<? super LayerOutput<RelayMessage>> env) {
        if (request.isPresent()) {
            fail("relay-malformed", reason, env);
            return;
        }
        refuse(RelayStatus.MALFORMED_MESSAGE, env);
    }

    private void fail(String code, String reason, Env<? super LayerOutput<RelayMessage>> env) {
        refused = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>(code, reason));
    }
}
