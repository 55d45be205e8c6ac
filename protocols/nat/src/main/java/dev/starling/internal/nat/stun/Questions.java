package dev.starling.internal.nat.stun;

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

    private static final class Transaction<T> {
        final T name;
        final Path path;
        final int method;
        final byte[] request;
        int sent;
        long nextNs;

        Transaction(T name, Path path, int method, byte[] request) {
            this.name = name;
            this.path = path;
            this.method = method;
            this.request = request;
        }
    }

    /** The attribute types that RFC 3489, 5780, 8489 and 8656 have assigned or reserved. */
    private static final Set<Integer> KNOWN =
            IntStream.rangeClosed(1, StunAttribute.RESPONSE_PORT).boxed().collect(Collectors.toUnmodifiableSet());

    private final StunPatience retransmission;
    private final Map<Bytes, Transaction<T>> inFlight = new LinkedHashMap<>();
    private final EnumMap<StunRejection, Long> rejected = new EnumMap<>(StunRejection.class);

    /** Creates an empty transaction table. */
    public Questions(StunPatience retransmission) {
        this.retransmission = retransmission;
    }

    <E> void ask(T name, Path path, Env<? super DatagramOutput<E>> env, StunAttribute... attributes) {
        StunMessage request = StunMessage.binding(env.random(), attributes);
        ask(name, path, request, StunCodec.encode(request), env);
    }

    /** Starts a transaction for any request. {@code encoded} is its wire format, including any integrity attribute. */
    public <E> void ask(T name, Path path, StunMessage request, byte[] encoded, Env<? super DatagramOutput<E>> env) {
        Transaction<T> transaction = new Transaction<>(name, path, request.method(), encoded);
        inFlight.put(request.transaction(), transaction);
        send(transaction, env);
    }

    private <E> void send(Transaction<T> transaction, Env<? super DatagramOutput<E>> env) {
        transaction.sent++;
        transaction.nextNs = env.nowNs() + retransmission.afterNs(transaction.sent);
        env.out(new DatagramOutput.Send<>(
                transaction.path.socket(), transaction.path.to(), transaction.request.clone()));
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
            return reject(StunRejection.UNEXPECTED);
        }
        Transaction<T> transaction = inFlight.get(message.transaction());
        if (transaction == null || message.method() != transaction.method) {
            return reject(StunRejection.UNKNOWN_TRANSACTION);
        }
        if (transaction.path.answered() != socket || !transaction.path.from().test(from)) {
            return reject(StunRejection.WRONG_SOURCE);
        }
        if (!signed.test(message)) {
            return reject(StunRejection.UNSIGNED);
        }
        if (!message.unknown(KNOWN).isEmpty()) {
            return reject(StunRejection.UNKNOWN_ATTRIBUTE);
        }
        inFlight.remove(message.transaction());
        return new Answer<>(transaction.name, from, message);
    }

    private @Nullable StunMessage read(byte[] data) {
        if (StunCodec.isStun(data)) {
            try {
                return StunCodec.decode(data);
            } catch (IllegalArgumentException malformed) {
                // The datagram is counted below.
            }
        }
        reject(StunRejection.MALFORMED);
        return null;
    }

    private @Nullable Answer<T> reject(StunRejection reason) {
        rejected.merge(reason, 1L, Long::sum);
        return null;
    }

    /** Retransmits the requests that are due, and returns those that have timed out. */
    public <E> List<T> again(Env<? super DatagramOutput<E>> env) {
        List<T> timedOut = new ArrayList<>(0);
        for (Iterator<Transaction<T>> all = inFlight.values().iterator(); all.hasNext(); ) {
            Transaction<T> transaction = all.next();
            if (transaction.nextNs <= env.nowNs()) {
                if (transaction.sent < retransmission.sends()) {
                    send(transaction, env);
                } else {
                    all.remove();
                    timedOut.add(transaction.name);
                }
            }
        }
        return timedOut;
    }

    /** Returns whether a request in flight matches the predicate. */
    boolean any(Predicate<? super T> which) {
        return inFlight.values().stream().anyMatch(transaction -> which.test(transaction.name));
    }

    int size() {
        return inFlight.size();
    }

    /** Returns the time at which {@link #again} next has work to do. */
    public long nextNs() {
        long next = Env.NEVER;
        for (Transaction<T> transaction : inFlight.values()) {
            next = Math.min(next, transaction.nextNs);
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
