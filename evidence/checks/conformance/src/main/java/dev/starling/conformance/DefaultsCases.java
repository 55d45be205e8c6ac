package dev.starling.conformance;

import static dev.starling.conformance.PeerPair.TIMEOUT;
import static java.time.Duration.ofSeconds;

import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.sim.NatKind;
import java.util.List;
import java.util.function.Consumer;

/** Peers behind NATs whose only option is the address of a seed. */
final class DefaultsCases {
    private DefaultsCases() {}

    static List<Case> all() {
        return List.of(
                new Case("defaults: a peer listens on TCP and then on QUIC", "[tcp, quic]", DefaultsCases::listeners),
                new Case(
                        "defaults: two port-restricted NATs",
                        "direct",
                        network -> path(network, NatKind.PRC, NatKind.PRC)),
                new Case(
                        "defaults: a port-restricted and a symmetric NAT",
                        "direct",
                        network -> path(network, NatKind.PRC, NatKind.SYM)),
                new Case("defaults: two symmetric NATs", "relayed", network -> path(network, NatKind.SYM, NatKind.SYM)),
                new Case(
                        "defaults: a group's message crosses two NATs",
                        "hello",
                        network -> group(network, options -> {})),
                new Case(
                        "defaults: a group member on loopback reaches no other host",
                        "lost",
                        network -> group(network, options -> options.listen("127.0.0.1:0"))));
    }

    private static Peer reachable(World world, String seed) {
        Peer peer = world.peer(options -> options.bootstrap(seed));
        if (!peer.awaitReachable(TIMEOUT)) {
            throw new IllegalStateException("the peer has no relay reservation");
        }
        return peer;
    }

    private static String listeners(Network network) {
        String seed = PeerPair.startSeed(network);
        return network.add(NatKind.PRC)
                .call(world -> ProtocolHost.of(reachable(world, seed)).boundAddresses().stream()
                        .map(address -> address.has(MultiaddrProtocol.QUIC_V1) ? "quic" : "tcp")
                        .distinct()
                        .toList()
                        .toString());
    }

    private static String path(Network network, NatKind one, NatKind other) {
        String seed = PeerPair.startSeed(network);
        PeerId server = network.add(one).call(world -> reachable(world, seed).peerId());
        return network.add(other).call(world -> {
            Peer client = reachable(world, seed);
            for (int second = 0; second < 30; second++) {
                Connection connection = client.connect(server, TIMEOUT);
                if (!connection.relayed()) {
                    connection.ping(TIMEOUT);
                    return "direct";
                }
                world.sleep(ofSeconds(1));
            }
            return "relayed";
        });
    }

    private static String group(Network network, Consumer<PeerOptions> more) {
        String seed = PeerPair.startSeed(network);
        PeerGroup sender = network.add(NatKind.PRC)
                .call(world -> world.peer(options -> more.accept(options.bootstrap(seed)))
                        .joinGroup("birds", "secret"));
        return network.add(NatKind.PRC).call(world -> {
            Pending<String> received = world.pending();
            world.peer(options -> options.bootstrap(seed))
                    .joinGroup("birds", "secret")
                    .subscribe(message -> received.complete(message.text()));
            world.sleep(ofSeconds(5));
            sender.publish("hello");
            return received.await(ofSeconds(20)).orElse("lost");
        });
    }
}
