import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.host.quic.QuicTransport;
import dev.starling.internal.quic.HandshakeLimits;
import dev.starling.internal.quic.QuicConfig;
import dev.starling.internal.quic.crypto.AeadLimits;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;

/** Runs each scenario in both roles against one implementation. Arguments: its name, and the script or command that starts it. */
final class Scenarios {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int BLOCK_BYTES = 100_000;

    private enum Scenario {
        TRANSFER(100),
        MANY_STREAMS(1),
        CHACHA20(5),
        RETRY(1),
        KEY_UPDATE(30),
        HANDSHAKE_LOSS(1),
        HANDSHAKE_CORRUPTION(1),
        TRANSFER_LOSS(10),
        TRANSFER_CORRUPTION(10),
        REBIND_PORT(5),
        REBIND_ADDRESS(5),
        BLACK_HOLE(5),
        LONG_RTT(0);

        final int blocks;

        Scenario(int blocks) {
            this.blocks = blocks;
        }
    }

    public static void main(String[] arguments) throws Exception {
        World world = RealWorld.open();
        ForeignPeer foreign = switch (arguments[0]) {
            case "quic-go" -> ForeignPeer.kubo();
            case "quinn" -> ForeignPeer.jsLibp2p(arguments[1]);
            case "rust-libp2p" -> ForeignPeer.homestar();
            default -> ForeignPeer.release(Arrays.copyOfRange(arguments, 1, arguments.length));
        };
        // js-libp2p and rust-libp2p turn off migration in quinn.
        boolean allowsMigration = !arguments[0].equals("quinn") && !arguments[0].equals("rust-libp2p");
        if (foreign.dialer().isEmpty()) {
            System.out.println("This peer cannot dial, so Starling runs only as the client.");
        }
        boolean passed = true;
        for (Scenario scenario : Scenario.values()) {
            passed &= foreign.dialer().isEmpty() || report(world, foreign, scenario, false);
            // None of the other servers can be told to send a Retry.
            boolean rebinds = scenario == Scenario.REBIND_PORT || scenario == Scenario.REBIND_ADDRESS;
            boolean serverOnly = scenario == Scenario.RETRY || (rebinds && !allowsMigration);
            passed &= serverOnly || report(world, foreign, scenario, true);
        }
        System.exit(passed ? 0 : 1);
    }

    private static boolean report(World world, ForeignPeer foreign, Scenario scenario, boolean client) {
        String title = scenario + (client ? " as the client" : " as the server");
        Duration start = world.elapsed();
        Identity identity = world.newIdentity();
        ConfiguredQuic quic = new ConfiguredQuic(identity, config(scenario));
        try (Peer peer = world.peer(identity, options -> options.srp(false).protocol(quic));
                FaultyPath path = new FaultyPath(client ? foreign.port() : listen(peer))) {
            path.corrupts = scenario == Scenario.HANDSHAKE_CORRUPTION || scenario == Scenario.TRANSFER_CORRUPTION;
            switch (scenario) {
                case HANDSHAKE_LOSS -> path.faultyIndex = 0;
                case HANDSHAKE_CORRUPTION -> path.faultyIndex = 1;
                case LONG_RTT -> path.delayMs = 750;
                default -> {}
            }
            Connection connection =
                    client ? peer.connect(ForeignPeer.address(path.port()), TIMEOUT) : accept(world, peer, foreign, path);
            long[] echoesMs = transfer(foreign, connection, path, scenario);
            require(!path.isRebindingPending(), "the path was not rebound");
            require(quic.counter("link-bytes-out") > 0, "the configured transport was not used");
            require(scenario != Scenario.RETRY || quic.counter("quic-retries-sent") > 0, "no Retry was sent");
            peer.close(); // The path must still carry CONNECTION_CLOSE.
            System.out.printf("ok      %s (%d ms%s)%n", title, world.elapsed().minus(start).toMillis(), summary(echoesMs));
            return true;
        } catch (Exception failure) {
            System.out.printf("FAILED  %s: %s%n", title, failure);
            return false;
        } finally {
            quic.closeSockets();
        }
    }

    private static String summary(long[] echoesMs) {
        Arrays.sort(echoesMs);
        int count = echoesMs.length;
        return count < 2 ? "" : "; median echo %d ms, slowest %d ms".formatted(echoesMs[count / 2], echoesMs[count - 1]);
    }

    private static QuicConfig config(Scenario scenario) {
        QuicConfig config = QuicTransport.config(256);
        return switch (scenario) {
            case CHACHA20 -> config.suites(CipherSuite.CHACHA20_POLY1305);
            case RETRY -> config.handshakes(new HandshakeLimits(0, 0, 8, 8, TIMEOUT.toNanos()));
            // The transfer needs more packets than one key may protect.
            case KEY_UPDATE -> config.aead(new AeadLimits(500, 2000, 100));
            default -> config;
        };
    }

    private static int listen(Peer peer) {
        return ProtocolHost.of(peer).listen(ForeignPeer.address(0)).addresses().getFirst().endpoint().orElseThrow().port();
    }

    private static Connection accept(World world, Peer peer, ForeignPeer foreign, FaultyPath path) throws Exception {
        Duration deadline = world.elapsed().plus(TIMEOUT);
        foreign.dialer().orElseThrow().dial(ForeignPeer.address(path.port()).withPeerId(peer.peerId()));
        while (peer.connections().isEmpty()) {
            require(world.elapsed().compareTo(deadline) < 0, "no connection arrived");
            world.sleep(Duration.ofMillis(10));
        }
        return peer.connections().getFirst();
    }

    /** Returns the milliseconds that the echo of each block took. */
    private static long[] transfer(ForeignPeer foreign, Connection connection, FaultyPath path, Scenario scenario) throws Exception {
        try (Stream stream = connection.open(TIMEOUT, foreign.protocol())) {
            echo(foreign, stream, 100);
            long[] echoesMs = new long[scenario.blocks];
            for (int block = 0; block < scenario.blocks; block++) {
                long startNs = System.nanoTime();
                byte[] data = write(foreign, stream, BLOCK_BYTES);
                if (block == 1) {
                    disturb(path, scenario);
                }
                expect(stream, data);
                echoesMs[block] = Duration.ofNanos(System.nanoTime() - startNs).toMillis();
            }
            // This exceeds the initial stream limit of each implementation.
            for (int i = 0; scenario == Scenario.MANY_STREAMS && i < 300; i++) {
                try (Stream another = connection.open(stream.protocol())) {
                    echo(foreign, another, 10);
                }
            }
            return echoesMs;
        }
    }

    private static void disturb(FaultyPath path, Scenario scenario) throws Exception {
        switch (scenario) {
            case TRANSFER_LOSS, TRANSFER_CORRUPTION -> path.faultRate = 0.03;
            case REBIND_PORT -> path.rebind("127.0.0.1");
            case REBIND_ADDRESS -> path.rebind("127.0.0.2");
            case BLACK_HOLE -> path.block(2);
            default -> {}
        }
    }

    private static void echo(ForeignPeer foreign, Stream stream, int bytes) {
        expect(stream, write(foreign, stream, bytes));
    }

    private static byte[] write(ForeignPeer foreign, Stream stream, int bytes) {
        byte[] payload = new byte[bytes];
        new Random().nextBytes(payload);
        byte[] data = foreign.framing().apply(payload);
        stream.timeout(TIMEOUT);
        stream.write(data);
        return data;
    }

    private static void expect(Stream stream, byte[] data) {
        require(Arrays.equals(stream.readExactly(data.length), data), "the echo differs");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException(problem);
        }
    }
}
