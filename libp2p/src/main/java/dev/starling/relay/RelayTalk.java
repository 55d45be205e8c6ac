package dev.starling.relay;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.LengthPrefixed;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * One stream of a relay: each side says one message, with its length before it, and from then on the bytes pass as they are. What
 * follows the message at once belongs to them already.
 */
public final class RelayTalk implements Machine<LayerInput, LayerOutput<RelayMessage>> {
    /** How long the other side may take for its message: a relay has to reach somebody first. */
    public static final long TIMEOUT_NS = 30_000_000_000L;

    /** How long whoever was refused may hold the stream. */
    private static final long REFUSED_NS = 5_000_000_000L;

    private final RelayCodec codec;
    private final Optional<RelayMessage> question;
    /** What whoever asks is answered at once; empty where somebody else has to decide. */
    private final Optional<RelayStatus> answer;

    /** Whether bytes leave before the answer is there. */
    private final boolean early;

    private final LengthPrefixed messages = new LengthPrefixed(RelayCodec.MESSAGE_BYTES_MAX);
    private CircuitLimit limit = CircuitLimit.NONE;
    private boolean agreed;
    private boolean refused;
    private long deadlineNs = Env.NEVER;

    private RelayTalk(RelayCodec codec, Optional<RelayMessage> question, Optional<RelayStatus> answer, boolean early) {
        this.early = early;
        this.codec = codec;
        this.question = question;
        this.answer = answer;
    }

    /** Says this and waits for the answer; one that is not OK fails with {@code relay-} and its code. */
    public static RelayTalk asking(RelayCodec codec, RelayMessage question) {
        return new RelayTalk(codec, Optional.of(question), Optional.empty(), /* early= */ false);
    }

    /**
     * As {@link #asking}, but ready at once, with the question: what is said on the connection to come follows it without waiting, and
     * the relay passes it on when somebody is there. Saves a round trip to the other end.
     */
    public static RelayTalk calling(RelayCodec codec, RelayMessage question) {
        return new RelayTalk(codec, Optional.of(question), Optional.empty(), /* early= */ true);
    }

    /** Waits to be asked; the answer, made by {@link #framed}, is the first that comes from above. */
    public static RelayTalk answering(RelayCodec codec) {
        return new RelayTalk(codec, Optional.empty(), Optional.empty(), /* early= */ false);
    }

    /** Waits to be asked and answers this; OK to a CONNECT makes the stream a connection. */
    public static RelayTalk answering(RelayCodec codec, RelayStatus answer) {
        return new RelayTalk(codec, Optional.empty(), Optional.of(answer), /* early= */ false);
    }

    /** A message as it stands on the wire. */
    public static ByteBuffer framed(RelayCodec codec, RelayMessage message) {
        return LengthPrefixed.framed(codec.encode(message));
    }

    /** What the other side has named as the limit, before anything that follows its message goes up. */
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
                question.ifPresent(asked -> {
                    env.out(new LayerOutput.Down<>(framed(codec, asked)));
                    if (early) {
                        env.out(new LayerOutput.Ready<>(asked));
                    }
                });
            }
            case LayerInput.FromBelow(ByteBuffer data) -> below(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {
                deadlineNs = Env.NEVER;
                if (!agreed && !refused) {
                    fail("relay-ended-early", "the other side ended the stream before it had answered", env);
                }
            }
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("relay-timeout", "the other side did not answer in time", env);
                }
            }
        }
    }

    private void below(ByteBuffer data, Env<? super LayerOutput<RelayMessage>> env) {
        if (!agreed && !refused) {
            try {
                Bytes whole = messages.read(data);
                if (whole == null) {
                    return;
                }
                said(codec.decode(whole), env);
            } catch (IllegalArgumentException e) {
                malformed(String.valueOf(e.getMessage()), env);
            }
        }
        if (refused) {
            data.position(data.limit());
        } else if (agreed && data.hasRemaining()) {
            env.out(new LayerOutput.Up<>(data));
        }
    }

    private void said(RelayMessage said, Env<? super LayerOutput<RelayMessage>> env) {
        if (question.isPresent() && said.status() != RelayStatus.OK) {
            fail("relay-" + said.status().code(), said.status().text(), env);
        } else if (question.isPresent() && said.kind() != RelayMessage.Kind.STATUS) {
            fail("relay-no-answer", "the answer was no answer but " + said.kind(), env);
        } else if (answer.isPresent() && said.kind() != RelayMessage.Kind.CONNECT) {
            refuse(RelayStatus.UNEXPECTED_MESSAGE, env);
        } else if (answer.isPresent() && answer.get() != RelayStatus.OK) {
            refuse(answer.get(), env);
        } else {
            answer.ifPresent(ok -> say(ok, env));
            deadlineNs = Env.NEVER;
            agreed = true;
            limit = said.limit();
            if (!early) {
                env.out(new LayerOutput.Ready<>(said));
            }
        }
    }

    private void say(RelayStatus status, Env<? super LayerOutput<RelayMessage>> env) {
        env.out(new LayerOutput.Down<>(framed(codec, RelayMessage.answer(status, CircuitLimit.NONE))));
    }

    /** The stream ends once whoever asked has read the answer. */
    private void refuse(RelayStatus status, Env<? super LayerOutput<RelayMessage>> env) {
        refused = true;
        deadlineNs = env.nowNs() + REFUSED_NS;
        say(status, env);
        env.out(new LayerOutput.End<>());
    }

    /** Whoever asks is told what was wrong; whoever answers so is not worth a word. */
    private void malformed(String reason, Env<? super LayerOutput<RelayMessage>> env) {
        if (question.isPresent()) {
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
