package dev.starling.stun;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Requests under way. Only the answer to one of them is taken: with its id of 96 random bits, once, at the right socket and from the
 * right address.
 *
 * @param <T> what the asker calls its questions
 */
public final class Questions<T> {
    /**
     * Where a request goes and its answer has to come from.
     *
     * @param socket that sends
     * @param answered the socket to which the answer comes; another one with RESPONSE-PORT
     */
    public record Path(int socket, Endpoint to, int answered, Predicate<Endpoint> from) {
        /** There and back. */
        public static Path straight(int socket, Endpoint to) {
            return new Path(socket, to, socket, to::equals);
        }
    }

    /** An answer to the question {@code name}, of type SUCCESS or ERROR. */
    public record Answer<T>(T name, Endpoint from, StunMessage message) {}

    private static final class Question<T> {
        final T name;
        final Path path;
        final int method;
        final byte[] request;
        int sent;
        long nextNs;

        Question(T name, Path path, int method, byte[] request) {
            this.name = name;
            this.path = path;
            this.method = method;
            this.request = request;
        }
    }

    /** The numbers that RFC 3489, 5780, 8489 and 8656 have given out or set aside. */
    private static final Set<Integer> KNOWN =
            IntStream.rangeClosed(1, StunAttribute.RESPONSE_PORT).boxed().collect(Collectors.toUnmodifiableSet());

    private final StunPatience patience;
    private final Map<Bytes, Question<T>> open = new LinkedHashMap<>();
    private final EnumMap<StunRejection, Long> rejected = new EnumMap<>(StunRejection.class);

    /** None is under way. */
    public Questions(StunPatience patience) {
        this.patience = patience;
    }

    <E> void ask(T name, Path path, Env<? super DatagramOutput<E>> env, StunAttribute... attributes) {
        StunMessage request = StunMessage.binding(env.random(), attributes);
        ask(name, path, request, StunCodec.encode(request), env);
    }

    /** Asks anything: a request, and its bytes with what protects them. */
    public <E> void ask(T name, Path path, StunMessage request, byte[] encoded, Env<? super DatagramOutput<E>> env) {
        Question<T> question = new Question<>(name, path, request.method(), encoded);
        open.put(request.transaction(), question);
        send(question, env);
    }

    private <E> void send(Question<T> question, Env<? super DatagramOutput<E>> env) {
        question.sent++;
        question.nextNs = env.nowNs() + patience.afterNs(question.sent);
        env.out(new DatagramOutput.Send<>(question.path.socket(), question.path.to(), question.request.clone()));
    }

    /** The answer that a datagram is; null when it is none, which is counted. */
    @Nullable
    public Answer<T> received(int socket, Endpoint from, byte[] data) {
        return received(socket, from, data, any -> true);
    }

    /** The same where answers have to be signed: one that is not is as if it had never come, and the request is repeated. */
    @Nullable
    public Answer<T> received(int socket, Endpoint from, byte[] data, Predicate<StunMessage> signed) {
        StunMessage message = read(data);
        if (message == null) {
            return null;
        }
        if (message.type() != StunMessage.Type.SUCCESS && message.type() != StunMessage.Type.ERROR) {
            return refuse(StunRejection.UNEXPECTED);
        }
        Question<T> question = open.get(message.transaction());
        if (question == null || message.method() != question.method) {
            return refuse(StunRejection.UNKNOWN_TRANSACTION);
        }
        if (question.path.answered() != socket || !question.path.from().test(from)) {
            return refuse(StunRejection.WRONG_SOURCE);
        }
        if (!signed.test(message)) {
            return refuse(StunRejection.UNSIGNED);
        }
        if (!message.unknown(KNOWN).isEmpty()) {
            return refuse(StunRejection.UNKNOWN_ATTRIBUTE);
        }
        open.remove(message.transaction());
        return new Answer<>(question.name, from, message);
    }

    private @Nullable StunMessage read(byte[] data) {
        if (StunCodec.isStun(data)) {
            try {
                return StunCodec.decode(data);
            } catch (IllegalArgumentException malformed) {
                // Counted below.
            }
        }
        refuse(StunRejection.MALFORMED);
        return null;
    }

    private @Nullable Answer<T> refuse(StunRejection reason) {
        rejected.merge(reason, 1L, Long::sum);
        return null;
    }

    /** Asks again what has not been answered; returns what is given up now. */
    public <E> List<T> again(Env<? super DatagramOutput<E>> env) {
        List<T> silent = new ArrayList<>(0);
        for (Iterator<Question<T>> all = open.values().iterator(); all.hasNext(); ) {
            Question<T> question = all.next();
            if (question.nextNs <= env.nowNs()) {
                if (question.sent < patience.sends()) {
                    send(question, env);
                } else {
                    all.remove();
                    silent.add(question.name);
                }
            }
        }
        return silent;
    }

    /** Whether a question of this kind is open. */
    boolean any(Predicate<? super T> which) {
        return open.values().stream().anyMatch(question -> which.test(question.name));
    }

    int size() {
        return open.size();
    }

    void clear() {
        open.clear();
    }

    /** When {@link #again} next has something to do. */
    public long nextNs() {
        long next = Env.NEVER;
        for (Question<T> question : open.values()) {
            next = Math.min(next, question.nextNs);
        }
        return next;
    }

    /** What was dropped, by reason. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>();
        rejected.forEach((reason, count) -> all.put("rejected." + reason.code(), count));
        return all;
    }
}
