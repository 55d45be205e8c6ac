package dev.starling.conformance;

import static dev.starling.conformance.Case.outcome;
import static dev.starling.conformance.Case.timed;
import static dev.starling.conformance.PeerPair.TIMEOUT;
import static java.time.Duration.ofSeconds;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.util.List;

/** Binding, loopback, and dials that fail. A relayed peer binds nothing of its own. */
final class DialCases {
    private static final int OTHER_PORT = 4002;

    private DialCases() {}

    static List<Case> of(Transport transport) {
        if (transport == Transport.RELAY) {
            return List.of();
        }
        return List.of(
                transport.test(
                        "a taken port and a foreign address cannot be bound, and a released port can",
                        "CANNOT_BIND CANNOT_BIND ok",
                        DialCases::binding),
                transport.test(
                        "only a UDP listener competes with a datagram socket for its port",
                        transport.usesUdp() ? "CANNOT_BIND CANNOT_BIND" : "ok ok",
                        DialCases::sharedPort),
                transport.test(
                        "a listener on loopback is reached only from its own host",
                        "ok UNREACHABLE",
                        DialCases::loopback),
                transport.test(
                        "a closed port is refused by TCP and silent with UDP", "UNREACHABLE", DialCases::closedPort),
                transport.test(
                        "a dial without a response ends at the caller's timeout", "UNREACHABLE", DialCases::silence),
                transport.test("a server with another id is rejected", "UNREACHABLE", DialCases::wrongId));
    }

    private static String binding(PeerPair pair) {
        Peer first = listen(pair, pair.world, "0.0.0.0");
        String refused = outcome(() -> listen(pair, pair.world, "127.0.0.1"));
        first.close();
        return String.join(
                " ",
                refused,
                outcome(() -> listen(pair, pair.world, "192.0.2.99")),
                outcome(() -> listen(pair, pair.world, "0.0.0.0")));
    }

    private static String sharedPort(PeerPair pair) {
        pair.world.peer(options -> options.listen("0.0.0.0:" + OTHER_PORT));
        return outcome(() -> listen(pair, pair.world, "0.0.0.0")) + " "
                + pair.serverHost.call(world ->
                        outcome(() -> world.peer(options -> options.listen("0.0.0.0:" + PeerPair.PORT))));
    }

    private static String loopback(PeerPair pair) {
        Multiaddr local = pair.serverHost.call(
                world -> listen(pair, world, "127.0.0.1").addresses().getFirst());
        Multiaddr outside = replace(
                local, "127.0.0.1", pair.address.endpoint().orElseThrow().ip().toString());
        return pair.serverHost.call(world ->
                        outcome(() -> world.peer(pair.transport::enable).connect(local, TIMEOUT))) + " "
                + outcome(() -> pair.client.connect(outside, ofSeconds(5)));
    }

    private static String closedPort(PeerPair pair) {
        Multiaddr closed = replace(pair.address, "/" + PeerPair.PORT + "/", "/" + OTHER_PORT + "/");
        boolean silent = pair.transport.usesUdp();
        return timed(pair.world, silent ? 12 : 0, silent ? 16 : 5, () -> pair.client.connect(closed, ofSeconds(12)));
    }

    private static String silence(PeerPair pair) {
        pair.clientHost.disconnect(TIMEOUT);
        return timed(pair.world, 2, 6, () -> pair.client.connect(pair.address, ofSeconds(2)));
    }

    private static String wrongId(PeerPair pair) {
        Multiaddr wrong = replace(
                pair.address,
                pair.server.peerId().toString(),
                pair.world.newIdentity().peerId().toString());
        return timed(pair.world, 0, 8, () -> pair.client.connect(wrong, TIMEOUT));
    }

    private static Peer listen(PeerPair pair, World world, String ip) {
        return world.peer(options -> pair.transport.enable(options).listen(pair.transport.at(ip, OTHER_PORT)));
    }

    private static Multiaddr replace(Multiaddr address, String part, String with) {
        return Multiaddr.parse(address.toString().replace(part, with));
    }
}
