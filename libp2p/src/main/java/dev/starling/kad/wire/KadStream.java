package dev.starling.kad.wire;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.LengthPrefixed;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Questions and answers on a stream, each with its length before it. Who asks is ready with the answer, or without one when the other side
 * has taken what it does not answer. Who serves is ready at once, passes each question up whole, and down what is made of it by {@link
 * #framed}.
 */
public final class KadStream implements Machine<LayerInput, LayerOutput<Optional<KadMessage>>> {
    private static final long SECOND = 1_000_000_000L;
    private static final long ANSWER_NS = 10 * SECOND;
    private static final long IDLE_NS = 60 * SECOND;

    private record Question(KadMessage.Type type, ByteBuffer framed, AnswerReader answer) {}

    private final Optional<Question> question;
    private final LengthPrefixed messages = new LengthPrefixed(KadCodec.SENT_BYTES_MAX);
    private boolean over;
    private long deadlineNs = Env.NEVER;

    private KadStream(Optional<Question> question) {
        this.question = question;
    }

    /**
     * Asks something and waits for the answer.
     *
     * @param framed the question, as {@link #framed} writes it
     */
    public static KadStream asking(KadMessage.Type type, ByteBuffer framed) {
        return new KadStream(Optional.of(new Question(type, framed, new AnswerReader())));
    }

    /** Waits for questions. */
    public static KadStream serving() {
        return new KadStream(Optional.empty());
    }

    /** A message as it stands on the wire. */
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
                deadlineNs = env.nowNs() + (question.isPresent() ? ANSWER_NS : IDLE_NS);
                question.ifPresentOrElse(
                        asked -> {
                            env.out(new LayerOutput.Down<>(asked.framed));
                            env.out(new LayerOutput.End<>());
                        },
                        () -> env.out(new LayerOutput.Ready<>(Optional.empty())));
            }
            case LayerInput.FromBelow(ByteBuffer data) -> below(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> ended(env);
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail(question.isPresent() ? "timeout" : "idle", "nothing came in time", env);
                }
            }
        }
    }

    private void below(ByteBuffer data, Env<? super LayerOutput<Optional<KadMessage>>> env) {
        try {
            if (!over && question.isPresent()) {
                KadMessage answer = question.get().answer.read(data);
                if (answer != null) {
                    answered(answer, env);
                }
            } else {
                for (Bytes next = over ? null : messages.read(data);
                        next != null;
                        next = over ? null : messages.read(data)) {
                    deadlineNs = env.nowNs() + IDLE_NS;
                    env.out(new LayerOutput.Up<>(ByteBuffer.wrap(next.shared())));
                }
            }
        } catch (IllegalArgumentException e) {
            fail("malformed", String.valueOf(e.getMessage()), env);
        }
        data.position(data.limit());
    }

    private void answered(KadMessage answer, Env<? super LayerOutput<Optional<KadMessage>>> env) {
        over = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Ready<>(Optional.of(answer)));
    }

    private void ended(Env<? super LayerOutput<Optional<KadMessage>>> env) {
        if (question.isEmpty() || over) {
            return;
        }
        if (question.get().type == KadMessage.Type.ADD_PROVIDER) {
            over = true;
            deadlineNs = Env.NEVER;
            env.out(new LayerOutput.Ready<>(Optional.empty()));
        } else {
            fail("ended-early", "the other side ended the stream without an answer", env);
        }
    }

    private void fail(String code, String reason, Env<? super LayerOutput<Optional<KadMessage>>> env) {
        over = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("kad-" + code, reason));
    }
}
