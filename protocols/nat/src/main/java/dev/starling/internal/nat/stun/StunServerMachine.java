package dev.starling.internal.nat.stun;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.collections.TokenBucket;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A STUN server. It reports the source address of each request (RFC 8489 §6.3), and responds from another address or
 * port on request (RFC 5780 §6). Its sockets are numbered as follows:
 *
 * <pre>
 *                    port   other port
 *   address            0        1
 *   other address      2        3
 * </pre>
 *
 * <p>The server may have one, two or all four sockets. Its only state per client is a rate limit. To limit
 * amplification, a response is at most {@link Config#bytesForOne} times the size of its request; the least important
 * attributes are omitted first.
 */
public final class StunServerMachine implements Machine<DatagramInput<Void>, DatagramOutput<Void>> {
    /**
     * The limits of a STUN server.
     *
     * @param requestsPerSecond the rate limit for each /24 or /64; the burst size is four times as large
     * @param requestsPerSecondInAll the total rate limit; the burst size is twice as large
     * @param networks the maximum number of networks whose rates are tracked
     * @param bytesForOne the maximum ratio of response size to request size, because sources can be spoofed; 3 as in
     *     RFC 9000 §8.1
     */
    public record Config(int requestsPerSecond, int requestsPerSecondInAll, int networks, int bytesForOne) {
        public static final Config DEFAULT = new Config(100, 20_000, 4096, 3);
    }

    private static final int OTHER_PORT = 1;
    private static final int OTHER_ADDRESS = 2;
    private static final int SOCKETS_MAX = 4;
    private static final int CHANGE_FLAGS = 6;
    private static final int FINGERPRINT_BYTES = 8;
    private static final int BAD_REQUEST = 400;
    private static final int UNKNOWN = 420;

    /** The accepted comprehension-required attributes. Credentials and ICE attributes are allowed but ignored. */
    private static final Set<Integer> KNOWN = Set.of(
            StunAttribute.CHANGE_REQUEST,
            StunAttribute.RESPONSE_PORT,
            StunAttribute.PADDING,
            StunAttribute.USERNAME,
            StunAttribute.REALM,
            StunAttribute.NONCE,
            StunAttribute.PASSWORD_ALGORITHM,
            StunAttribute.USERHASH,
            StunAttribute.PRIORITY,
            StunAttribute.USE_CANDIDATE);

    private final Config config;
    private final RateTable<IpAddress> networks;
    private final TokenBucket all;
    private final @Nullable Endpoint[] sockets = new Endpoint[SOCKETS_MAX];
    private final Map<StunRejection, Long> rejected = new EnumMap<>(StunRejection.class);
    private long answered;
    private long refused;

    public StunServerMachine(Config config) {
        this.config = config;
        networks = RateTable.perSecond(config.requestsPerSecond(), 4L * config.requestsPerSecond(), config.networks());
        all = TokenBucket.perSecond(config.requestsPerSecondInAll(), 2L * config.requestsPerSecondInAll());
    }

    @Override
    public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<Void>> env) {
        switch (input) {
            case DatagramInput.Received<Void>(int socket, Endpoint from, byte[] data) ->
                received(socket, from, data, env);
            case DatagramInput.SocketOpened<Void>(int socket, Endpoint local) -> {
                if (socket < SOCKETS_MAX) {
                    sockets[socket] = local;
                }
            }
            case DatagramInput.SocketFailed<Void>(int socket, String reason) -> {
                if (socket < SOCKETS_MAX) {
                    sockets[socket] = null;
                }
            }
            case DatagramInput.Tick<Void>() -> {}
            case DatagramInput.Command<Void> none -> {}
        }
    }

    private void received(int socket, Endpoint from, byte[] data, Env<? super DatagramOutput<Void>> env) {
        StunRejection reason = refusal(from, data, env.nowNs());
        if (reason != null) {
            rejected.merge(reason, 1L, Long::sum);
            return;
        }
        StunMessage request;
        try {
            request = StunCodec.decode(data);
        } catch (IllegalArgumentException malformed) {
            rejected.merge(StunRejection.MALFORMED, 1L, Long::sum);
            return;
        }
        if (request.type() != StunMessage.Type.REQUEST || request.method() != StunMessage.BINDING) {
            rejected.merge(StunRejection.UNEXPECTED, 1L, Long::sum);
            return;
        }
        respond(socket, from, request, data, env);
    }

    private @Nullable StunRejection refusal(Endpoint from, byte[] data, long nowNs) {
        if (!StunCodec.isMessage(data)) {
            return StunRejection.MALFORMED;
        }
        if (from.port() == 0 || from.ip().isWildcard() || from.ip().isMulticastOrReserved()) {
            return StunRejection.BAD_SOURCE;
        }
        boolean withinRate = networks.take(from.ip().prefix(), 1, nowNs) && all.take(1, nowNs);
        return withinRate ? null : StunRejection.RATE;
    }

    private void respond(
            int socket, Endpoint from, StunMessage request, byte[] data, Env<? super DatagramOutput<Void>> env) {
        int change = request.number(StunAttribute.CHANGE_REQUEST).orElse(0) & CHANGE_FLAGS;
        // The flags 2 (change port) and 4 (change address), shifted right by one, are the bits in which the socket
        // numbers differ.
        int sender = socket ^ change >> 1;
        int port = request.port(StunAttribute.RESPONSE_PORT).orElse(from.port());
        List<StunAttribute> errors = errorAttributes(request, sockets[sender] != null, port);
        if (!errors.isEmpty()) {
            refused++;
            send(socket, from, request.answer(StunMessage.Type.ERROR, fitting(data, errors)), data, env);
            return;
        }
        answered++;
        List<StunAttribute> wanted = request.old()
                ? legacyResponseAttributes(socket, sender, from)
                : responseAttributes(socket, sender, from, request.transaction());
        StunMessage response = request.answer(StunMessage.Type.SUCCESS, fitting(data, wanted));
        send(sender, new Endpoint(from.ip(), port), response, data, env);
    }

    /** Returns the error attributes for a request that must be rejected, or an empty list. */
    private static List<StunAttribute> errorAttributes(StunMessage request, boolean hasSender, int port) {
        List<Integer> unknown = new ArrayList<>(request.unknown(KNOWN));
        if (!hasSender) {
            unknown.add(StunAttribute.CHANGE_REQUEST);
        }
        if (!unknown.isEmpty()) {
            return List.of(StunAttribute.error(UNKNOWN, "Unknown Attribute"), StunAttribute.unknown(unknown));
        }
        boolean padded = request.value(StunAttribute.PADDING).isPresent();
        boolean elsewhere = request.value(StunAttribute.RESPONSE_PORT).isPresent();
        // RFC 5780 §6.1 forbids PADDING together with RESPONSE-PORT.
        return port == 0 || (padded && elsewhere)
                ? List.of(StunAttribute.error(BAD_REQUEST, "Bad Request"))
                : List.of();
    }

    /** Returns the attributes of a success response, most important first. */
    private List<StunAttribute> responseAttributes(int socket, int sender, Endpoint observed, Bytes transaction) {
        List<StunAttribute> all = new ArrayList<>(4);
        all.add(StunAttribute.xorAddress(StunAttribute.XOR_MAPPED_ADDRESS, observed, transaction));
        add(all, StunAttribute.OTHER_ADDRESS, sockets[socket ^ (OTHER_ADDRESS | OTHER_PORT)]);
        add(all, StunAttribute.RESPONSE_ORIGIN, sockets[sender]);
        all.add(StunAttribute.address(StunAttribute.MAPPED_ADDRESS, observed));
        return all;
    }

    private List<StunAttribute> legacyResponseAttributes(int socket, int sender, Endpoint observed) {
        List<StunAttribute> all = new ArrayList<>(3);
        all.add(StunAttribute.address(StunAttribute.MAPPED_ADDRESS, observed));
        add(all, StunAttribute.SOURCE_ADDRESS, sockets[sender]);
        add(all, StunAttribute.CHANGED_ADDRESS, sockets[socket ^ (OTHER_ADDRESS | OTHER_PORT)]);
        return all;
    }

    /**
     * Adds a socket's address, unless the socket is missing or is bound to the wildcard address, where its own address
     * is unknown.
     */
    private static void add(List<StunAttribute> all, int type, @Nullable Endpoint own) {
        if (own != null && !own.ip().isWildcard()) {
            all.add(StunAttribute.address(type, own));
        }
    }

    private List<StunAttribute> fitting(byte[] request, List<StunAttribute> wanted) {
        int room = config.bytesForOne() * request.length
                - StunCodec.HEADER_BYTES
                - (StunSeal.hasFingerprint(request) ? FINGERPRINT_BYTES : 0);
        List<StunAttribute> fitting = new ArrayList<>(wanted.size());
        for (StunAttribute attribute : wanted) {
            int bytes = StunCodec.ATTRIBUTE_HEADER_BYTES
                    + StunCodec.padded(attribute.value().length());
            if (bytes > room) {
                break;
            }
            room -= bytes;
            fitting.add(attribute);
        }
        return fitting;
    }

    private static void send(
            int socket, Endpoint to, StunMessage response, byte[] request, Env<? super DatagramOutput<Void>> env) {
        byte[] encoded = StunCodec.encode(response);
        env.out(new DatagramOutput.Send<>(
                socket, to, StunSeal.hasFingerprint(request) ? StunSeal.fingerprint(encoded) : encoded));
    }

    /** Returns the numbers of success responses, error responses, and dropped datagrams by reason. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> counters = new TreeMap<>();
        counters.put("answered", answered);
        counters.put("refused", refused);
        rejected.forEach((reason, count) -> counters.put("rejected." + reason.code(), count));
        return counters;
    }
}
