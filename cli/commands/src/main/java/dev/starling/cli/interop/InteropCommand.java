package dev.starling.cli.interop;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonWriter;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.host.Perf;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code starling interop}. */
@Command(
        header = "Take part in libp2p's interoperability tests.",
        description = {
            "A test program for libp2p/unified-testing. It is configured by environment variables, finds the other side through"
                    + " Redis, and prints its measurements as YAML on stdout. A dialer exits with 0 on success and with 1 on failure."
                    + " A listener runs until it is stopped, or in older test plans until their timeout.",
            "",
            "Variables: IS_DIALER (true, false), TRANSPORT (tcp, ws, quic-v1), SECURE_CHANNEL (noise, tls), MUXER (yamux; neither for quic-v1), TEST_KEY,"
                    + " REDIS_ADDR (default redis:6379), LISTENER_IP (default 0.0.0.0), DEBUG, TEST_TIMEOUT_SECS (default"
                    + " 180); for perf UPLOAD_BYTES, DOWNLOAD_BYTES (default 1 GiB), UPLOAD_ITERATIONS, DOWNLOAD_ITERATIONS"
                    + " (default 10), LATENCY_ITERATIONS (default 100). Older test plans use is_dialer, transport, security,"
                    + " muxer, redis_addr, ip and test_timeout_seconds; transport answers them with one line of JSON.",
            "",
            "kad-dht takes ROLE (bootstrap, provider, querier), TEST_KEY, REDIS_ADDR and LISTENER_IP; a querier prints"
                    + " status: pass or fail."
        },
        footer = {
            "  IS_DIALER=false TRANSPORT=tcp SECURE_CHANNEL=noise MUXER=yamux TEST_KEY=a5 starling interop transport",
            "  IS_DIALER=true TRANSPORT=ws SECURE_CHANNEL=tls MUXER=yamux TEST_KEY=a5 starling interop perf"
        })
public final class InteropCommand extends CliCommand {
    private static final double BITS_PER_BYTE = 8;

    /** The available tests. */
    enum Test {
        TRANSPORT,
        PERF,
        KAD_DHT;

        @Override
        public String toString() {
            return name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
        }
    }

    @Parameters(
            arity = "0..1",
            paramLabel = "TEST",
            description =
                    "The test to run: transport (connect and ping), perf (throughput and latency) or kad-dht (announce and find content in the Kademlia DHT). Default: transport.")
    private Test test = Test.TRANSPORT;

    public InteropCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        if (test == Test.KAD_DHT) {
            return runKadNode(console);
        }
        InteropSettings settings = InteropSettings.of(shell().environment());
        HostSettings host = new HostSettings().as(IdentityUse.NONE);
        host.security = List.of(settings.security());
        host.timeout = settings.timeout();
        try (HostSession session = HostSession.open(shell(), console, host, options -> {
            if (!settings.dialer()) {
                options.listen(settings.listenAddress());
            }
        })) {
            if (settings.debug()) {
                session.peer().onConnection(event -> console.note(text(event)));
            }
            InteropRedis redis = new InteropRedis(settings);
            if (!settings.dialer()) {
                listen(session, settings, redis, console);
                if (settings.legacy() && !session.stop().within(settings.timeout())) {
                    throw new CommandFailed("the test was not stopped within " + Durations.text(settings.timeout())
                            + "; raise TEST_TIMEOUT_SECS to allow more time");
                }
                session.stop().await();
                return ExitCode.DONE;
            }
            String found = session.await("redis", () -> test == Test.PERF ? redis.get() : redis.pop());
            console.note("dialing " + found);
            dial(session, host, address(found), settings, console);
            return ExitCode.DONE;
        }
    }

    private int runKadNode(Console console) {
        InteropKad.Role role = InteropKad.Role.of(shell().environment());
        InteropSettings settings = InteropSettings.ofDhtNode(shell().environment());
        HostSettings host = new HostSettings().as(IdentityUse.NONE);
        host.timeout = settings.timeout();
        try (HostSession session =
                HostSession.open(shell(), console, host, options -> options.listen(settings.listenAddress()))) {
            return new InteropKad(role, settings, session, host, console).run();
        }
    }

    private static String text(ConnectionEvent event) {
        return event.toString();
    }

    static Multiaddr address(String found) {
        try {
            return Addresses.parseLibp2p(found);
        } catch (PeerException e) {
            throw new CommandFailed("the listener's address in Redis is invalid: " + e.getMessage()
                    + "; check what the listener stores under this TEST_KEY");
        }
    }

    private void listen(HostSession session, InteropSettings settings, InteropRedis redis, Console console) {
        Peer peer = session.peer();
        if (test == Test.PERF) {
            peer.handle(Perf.PROTOCOL, Perf.server());
        }
        String address = published(peer.addresses()).toString();
        console.note("listens at " + address);
        session.await("redis", () -> {
            if (test == Test.PERF) {
                redis.set(address);
            } else {
                redis.push(address, !settings.legacy());
            }
            return true;
        });
    }

    /** Returns the address to publish, preferring one that is not loopback. */
    static Multiaddr published(List<Multiaddr> addresses) {
        return addresses.stream()
                .filter(address -> !address.endpoint()
                        .map(endpoint -> endpoint.ip().isLoopback())
                        .orElse(false))
                .findFirst()
                .orElseGet(addresses::getFirst);
    }

    private void dial(
            HostSession session, HostSettings host, Multiaddr address, InteropSettings settings, Console console) {
        Duration began = session.world().elapsed();
        Connection connection = session.connect(address, host).connection();
        if (test == Test.TRANSPORT) {
            Duration rtt = session.await("ping", () -> connection.ping(settings.timeout()));
            Duration whole = session.world().elapsed().minus(began);
            console.out().lineNow(latency(ms(whole), ms(rtt), settings.legacy(), console.json()));
        } else {
            perf(session, connection, settings.load(), console);
        }
    }

    private static String latency(double handshakePlusOneRttMs, double pingRttMs, boolean legacy, boolean json) {
        if (json) {
            return new LatencyEvent(handshakePlusOneRttMs, pingRttMs).toJson();
        }
        if (legacy) {
            return JsonWriter.line(new LegacyLatency(handshakePlusOneRttMs, pingRttMs));
        }
        return "latency:\n  handshake_plus_one_rtt: " + Samples.number(handshakePlusOneRttMs)
                + "\n  ping_rtt: " + Samples.number(pingRttMs)
                + "\n  unit: ms";
    }

    private static void perf(HostSession session, Connection connection, InteropSettings.Load load, Console console) {
        Runs runs = new Runs(session, connection, console);
        Samples upload = runs.run(
                "upload", load.uploadRuns(), load.uploadBytes(), 0, "Gbps", took -> gigabits(load.uploadBytes(), took));
        Samples download = runs.run(
                "download",
                load.downloadRuns(),
                0,
                load.downloadBytes(),
                "Gbps",
                took -> gigabits(load.downloadBytes(), took));
        Samples latency = runs.run("latency", load.latencyRuns(), 1, 1, "ms", InteropCommand::ms);
        console.result(() -> upload.json("upload"), () -> upload.yaml("upload"));
        console.result(() -> download.json("download"), () -> download.yaml("download"));
        console.result(() -> latency.json("latency"), () -> latency.yaml("latency"));
    }

    /** Repeats perf measurements over one connection. */
    private record Runs(HostSession session, Connection connection, Console console) {
        Samples run(String name, int times, long upload, long download, String unit, ToDoubleFunction<Duration> value) {
            console.note(name + ": " + times + " times");
            List<Double> values = new ArrayList<>();
            for (int i = 0; i < times; i++) {
                values.add(value.applyAsDouble(session.await(
                        name,
                        () -> Perf.run(session.world(), connection, upload, download, bytes -> {})
                                .total())));
            }
            return new Samples(values, unit);
        }
    }

    private static double gigabits(long bytes, Duration took) {
        return (double) bytes * BITS_PER_BYTE / Math.max(1, took.toNanos());
    }

    private static double ms(Duration time) {
        return time.toNanos() / (double) MS;
    }

    record LatencyEvent(double handshakePlusOneRttMs, double pingRttMs) implements JsonEvent {}

    /** The test plans spell the second key with three l's. */
    record LegacyLatency(double handshakePlusOneRTTMillis, double pingRTTMilllis) {}
}
