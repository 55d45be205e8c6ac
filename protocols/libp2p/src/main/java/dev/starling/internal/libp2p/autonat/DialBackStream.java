package dev.starling.internal.libp2p.autonat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * The AutoNAT v2 dial-back stream, which runs on the connection that the server has dialed. The server sends {@code {1
 * nonce}} and the client responds with {@code {1 status}}. Both sides become ready with the nonce, the server only
 * after the response has arrived.
 */
public final class DialBackStream implements Machine<LayerInput, LayerOutput<Long>> {
    /** The protocol id. */
    public static final String PROTOCOL = "/libp2p/autonat/2/dial-back";

    private static final long TIMEOUT_NS = 5_000_000_000L;
    private static final int BYTES_MAX = 1024;

    private final OptionalLong nonceToSend;
    private final LengthPrefixed messages = new LengthPrefixed(BYTES_MAX);
    private boolean finished;
    private long deadlineNs = Env.NEVER;

    private DialBackStream(OptionalLong nonceToSend) {
        this.nonceToSend = nonceToSend;
    }

    /** Creates the server side, which sends the nonce. */
    public static DialBackStream server(long nonce) {
        return new DialBackStream(OptionalLong.of(nonce));
    }

    /** Creates the client side, which receives the nonce. */
    public static DialBackStream client() {
        return new DialBackStream(OptionalLong.empty());
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Long>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + TIMEOUT_NS;
                nonceToSend.ifPresent(nonce -> send(new ProtoWriter().fixed64(1, nonce), env));
            }
            case LayerInput.FromBelow(ByteBuffer data) -> {
                try {
                    Bytes whole = finished ? null : messages.read(data);
                    if (whole != null) {
                        onMessage(ProtoReader.of(whole), env);
                    }
                } catch (IllegalArgumentException e) {
                    fail("malformed", String.valueOf(e.getMessage()), env);
                }
                data.position(data.limit());
            }
            case LayerInput.FromAbove from ->
                throw new IllegalArgumentException(
                        "an AutoNAT dial-back stream does not carry application data: " + from);
            case LayerInput.EndAbove() -> {}
            case LayerInput.EndBelow() -> deadlineNs = Env.NEVER;
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("timeout", "the remote peer did not complete the dial-back in time", env);
                }
            }
        }
    }

    private static void send(ProtoWriter message, Env<? super LayerOutput<Long>> env) {
        env.out(new LayerOutput.Down<>(LengthPrefixed.framed(message.toBytes())));
    }

    private void onMessage(ProtoReader in, Env<? super LayerOutput<Long>> env) {
        finished = true;
        long nonce = 0;
        while (in.next()) {
            if (in.field() == 1 && nonceToSend.isEmpty()) {
                nonce = in.fixed64();
            } else {
                in.skip();
            }
        }
        if (nonceToSend.isEmpty()) {
            // Status 0 means OK.
            send(new ProtoWriter().varint(1, 0), env);
        }
        env.out(new LayerOutput.Ready<>(nonceToSend.orElse(nonce)));
        env.out(new LayerOutput.End<>());
    }

    private void fail(String code, String reason, Env<? super LayerOutput<Long>> env) {
        finished = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("autonat-back-" + code, reason));
    }
}
