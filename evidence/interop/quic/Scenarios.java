import dev.starling.identity.packet.CipherSuite;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.quic.QuicProtocol;
import dev.starling.quic.HandshakeLimits;
import dev.starling.quic.QuicConfig;
import dev.starling.quic.crypto.AeadLimits;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;

/** Runs each scenario in both roles against one implementation. Arguments: its name, and the script of the js-libp2p host. */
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
            default -> ForeignPeer.starling(world);
        };
        boolean passed = true;
        for (Scenario scenario : Scenario.values()) {
            passed &= report(world, foreign, scenario, false);
            // None of the other servers can be told to send a Retry, and js-libp2p turns off migration in quinn.
            boolean rebinds = scenario == Scenario.REBIND_PORT || scenario == Scenario.REBIND_ADDRESS;
            boolean serverOnly = scenario == Scenario.RETRY || (rebinds && arguments[0].equals("quinn"));
            passed &= serverOnly || report(world, foreign, scenario, true);
        }
        System.exit(passed ? 0 : 1);
    }

    private static boolean report(World world, ForeignPeer foreign, Scenario scenario, boolean client) {
        String title = scenario + (client ? " as the client" : " as the server");
        Duration start = world.elapsed();
        try (Peer peer = world.peer(options -> options.srp(false).protocol(new QuicProtocol(config(scenario))));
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
            transfer(connection, path, scenario);
            require(scenario != Scenario.RETRY || peer.status().counters().containsKey("host.quic-retries-sent"), "no Retry was sent");
            peer.close(); // The path must still carry CONNECTION_CLOSE.
            System.out.printf("ok      %s (%d ms)%n", title, world.elapsed().minus(start).toMillis());
            return true;
        } catch (Exception failure) {
            System.out.printf("FAILED  %s: %s%n", title, failure);
            return false;
        }
    }

    private static QuicConfig config(Scenario scenario) {
        QuicConfig config = new QuicConfig();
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
        foreign.dialer().dial(ForeignPeer.address(path.port()).withPeerId(peer.peerId()));
        while (peer.connections().isEmpty()) {
            require(world.elapsed().compareTo(deadline) < 0, "no connection arrived");
            world.sleep(Duration.ofMillis(10));
        }
        return peer.connections().getFirst();
    }

    private static void transfer(Connection connection, FaultyPath path, Scenario scenario) throws Exception {
        try (Stream stream = connection.open(TIMEOUT, ForeignPeer.ECHO)) {
            echo(stream, 100);
            for (int block = 0; block < scenario.blocks; block++) {
                byte[] data = write(stream, BLOCK_BYTES);
                if (block == 1) {
                    disturb(path, scenario);
                }
                expect(stream, data);
            }
            // This exceeds the initial stream limit of each implementation.
            for (int i = 0; scenario == Scenario.MANY_STREAMS && i < 300; i++) {
                try (Stream another = connection.open(stream.protocol())) {
                    echo(another, 10);
                }
            }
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

    private static void echo(Stream stream, int bytes) {
        expect(stream, write(stream, bytes));
    }

    private static byte[] write(Stream stream, int bytes) {
        byte[] data = new byte[bytes];
        new Random().nextBytes(data);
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
