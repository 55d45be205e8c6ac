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
 * The STUN client transactions in flight, with their retransmissions. A response is accepted only once, and only if it
 * has the random 96-bit transaction id of a request and arrives at the expected socket from the expected address.
 *
 * @param <T> the type by which the caller identifies its requests
 */
public final class Questions<T> {
    /**
     * The destination of a request, and the route that its response must take.
     *
     * @param socket the socket that sends the request
     * @param answered the socket at which the response must arrive; it differs from {@code socket} with RESPONSE-PORT
     */
    public record Path(int socket, Endpoint to, int answered, Predicate<Endpoint> from) {
        /** Returns a path whose response comes from the destination to the sending socket. */
        public static Path straight(int socket, Endpoint to) {
            return new Path(socket, to, socket, to::equals);
        }
    }

    /** A response of type SUCCESS or ERROR to the request {@code name}. */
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

    /** The attribute types that RFC 3489, 5780, 8489 and 8656 have assigned or reserved. */
    private static final Set<Integer> KNOWN =
            IntStream.rangeClosed(1, StunAttribute.RESPONSE_PORT).boxed().collect(Collectors.toUnmodifiableSet());

    private final StunPatience patience;
    private final Map<Bytes, Question<T>> open = new LinkedHashMap<>();
    private final EnumMap<StunRejection, Long> rejected = new EnumMap<>(StunRejection.class);

    /** Creates an empty transaction table. */
    public Questions(StunPatience patience) {
        this.patience = patience;
    }

    <E> void ask(T name, Path path, Env<? super DatagramOutput<E>> env, StunAttribute... attributes) {
        StunMessage request = StunMessage.binding(env.random(), attributes);
        ask(name, path, request, StunCodec.encode(request), env);
    }

    /** Starts a transaction for any request. {@code encoded} is its wire format, including any integrity attribute. */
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

    /**
     * Returns the response in a datagram, or null if the datagram is not a valid response. Dropped datagrams are
     * counted.
     */
    @Nullable
    public Answer<T> received(int socket, Endpoint from, byte[] data) {
        return received(socket, from, data, any -> true);
    }

    /**
     * Returns the response in a datagram if it is also authentic. An unauthenticated response is dropped, and the
     * request continues to be retransmitted.
     */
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
                // The datagram is counted below.
            }
        }
        refuse(StunRejection.MALFORMED);
        return null;
    }

    private @Nullable Answer<T> refuse(StunRejection reason) {
        rejected.merge(reason, 1L, Long::sum);
        return null;
    }

    /** Retransmits the requests that are due, and returns those that have timed out. */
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

    /** Returns whether a request in flight matches the predicate. */
    boolean any(Predicate<? super T> which) {
        return open.values().stream().anyMatch(question -> which.test(question.name));
    }

    int size() {
        return open.size();
    }

    void clear() {
        open.clear();
    }

    /** Returns the time at which {@link #again} next has work to do. */
    public long nextNs() {
        long next = Env.NEVER;
        for (Question<T> question : open.values()) {
            next = Math.min(next, question.nextNs);
        }
        return next;
    }

    /** Returns the number of dropped datagrams, by reason. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>();
        rejected.forEach((reason, count) -> all.put("rejected." + reason.code(), count));
        return all;
    }
}
