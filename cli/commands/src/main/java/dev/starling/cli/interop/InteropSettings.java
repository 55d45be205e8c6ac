package dev.starling.cli.interop;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.internal.core.hostname.HostAndPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The environment variables of libp2p's interoperability tests (libp2p/unified-testing,
 * docs/write-a-transport-test-app.md and docs/write-a-perf-test-app.md). Older test plans use different, lower-case
 * names.
 *
 * @param dialer whether this side connects and measures
 * @param legacy whether the lower-case names were used, in which case the result is one JSON line
 * @param redisHost the host of the Redis server
 * @param redisKey the key of the listener's address
 * @param transport {@code tcp}, {@code ws} or {@code quic-v1}, which needs neither security nor muxer
 * @param security {@code noise} or {@code tls}
 * @param listenIp the listener's IP address
 * @param debug whether to log connection events on stderr
 * @param timeout the time to wait for the other side
 * @param load the workload of the perf test
 */
public record InteropSettings(
        boolean dialer,
        boolean legacy,
        String redisHost,
        int redisPort,
        String redisKey,
        String transport,
        String security,
        String listenIp,
        boolean debug,
        Duration timeout,
        Load load) {
    private static final String QUIC = "quic-v1";
    private static final String LISTENER = "_listener_multiaddr";

    /**
     * The workload of the perf test.
     *
     * @param latencyRuns the number of one-byte round trips
     */
    public record Load(long uploadBytes, long downloadBytes, int uploadRuns, int downloadRuns, int latencyRuns) {}

    /**
     * Reads the environment.
     *
     * @throws CommandFailed naming the variable, its value and what is expected
     */
    public static InteropSettings of(Map<String, String> environment) {
        Variables variables = new Variables(environment);
        boolean legacy = !variables.has("IS_DIALER") && variables.has("is_dialer");
        String redis = variables.text(legacy ? "redis_addr" : "REDIS_ADDR", "redis:6379");
        HostAndPort hostPort;
        try {
            hostPort = HostAndPort.parse(redis);
        } catch (IllegalArgumentException e) {
            throw Variables.wrong(legacy ? "redis_addr" : "REDIS_ADDR", redis, "HOST:PORT");
        }
        String transport = variables.oneOf(legacy ? "transport" : "TRANSPORT", List.of("tcp", "ws", QUIC));
        boolean quic = transport.equals(QUIC);
        if (!quic
                && variables.oneOf(legacy ? "muxer" : "MUXER", List.of("yamux")).isEmpty()) {
            throw new IllegalStateException("the value should have been rejected by oneOf");
        }
        return new InteropSettings(
                variables.flag(legacy ? "is_dialer" : "IS_DIALER"),
                legacy,
                hostPort.host(),
                hostPort.port(),
                legacy ? "listenerAddr" : variables.required("TEST_KEY") + LISTENER,
                transport,
                quic ? "tls" : variables.oneOf(legacy ? "security" : "SECURE_CHANNEL", List.of("noise", "tls")),
                variables.text(legacy ? "ip" : "LISTENER_IP", "0.0.0.0"),
                variables.text("DEBUG", "false").equals("true"),
                Duration.ofSeconds(
                        variables.number(legacy ? "test_timeout_seconds" : "TEST_TIMEOUT_SECS", 180, 24 * 3600)),
                new Load(
                        variables.number("UPLOAD_BYTES", 1L << 30, 1L << 50),
                        variables.number("DOWNLOAD_BYTES", 1L << 30, 1L << 50),
                        (int) variables.number("UPLOAD_ITERATIONS", 10, 1_000_000),
                        (int) variables.number("DOWNLOAD_ITERATIONS", 10, 1_000_000),
                        (int) variables.number("LATENCY_ITERATIONS", 100, 1_000_000)));
    }

    /**
     * Reads the environment of a DHT test, in which every program listens.
     *
     * @throws CommandFailed as {@link #of}
     */
    public static InteropSettings ofDhtNode(Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(environment);
        Map.of("IS_DIALER", "false", "TRANSPORT", "tcp", "SECURE_CHANNEL", "noise", "MUXER", "yamux")
                .forEach(all::putIfAbsent);
        return of(all);
    }

    /** Returns the key prefix that separates this test from others in the same Redis. */
    public String testKey() {
        return redisKey.substring(0, redisKey.length() - LISTENER.length());
    }

    /** Returns the listen address, with port 0. */
    public String listenAddress() {
        return "/" + (listenIp.contains(":") ? "ip6" : "ip4") + "/" + listenIp
                + switch (transport) {
                    case QUIC -> "/udp/0/quic-v1";
                    case "ws" -> "/tcp/0/ws";
                    default -> "/tcp/0";
                };
    }

    private record Variables(Map<String, String> environment) {
        boolean has(String name) {
            return !environment.getOrDefault(name, "").isEmpty();
        }

        /** Returns a variable or its default. The test plans write {@code null} for an unset value. */
        String text(String name, String otherwise) {
            String value = environment.getOrDefault(name, "").strip();
            return value.isEmpty() || value.equals("null") ? otherwise : value;
        }

        String required(String name) {
            String value = text(name, "");
            if (value.isEmpty()) {
                throw new CommandFailed("the environment variable " + name
                        + " is not set; set it as 'starling help interop' describes");
            }
            return value;
        }

        boolean flag(String name) {
            return oneOf(name, List.of("true", "false")).equals("true");
        }

        String oneOf(String name, List<String> known) {
            String value = required(name);
            if (!known.contains(value)) {
                throw wrong(name, value, String.join(" or ", known));
            }
            return value;
        }

        long number(String name, long otherwise, long most) {
            String value = text(name, Long.toString(otherwise));
            try {
                long number = Long.parseLong(value);
                if (number >= 1 && number <= most) {
                    return number;
                }
            } catch (NumberFormatException e) {
                // Reported below, like a value that is out of range.
            }
            throw wrong(name, value, "a number from 1 to " + most);
        }

        static CommandFailed wrong(String name, String value, String expected) {
            return new CommandFailed(name + " is \"" + value + "\"; expected " + expected);
        }
    }
}
