package dev.starling.conformance;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.identity.Identity;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.World;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.function.Consumer;

/** A client behind a NAT and a server, which have the default options apart from their transport. */
final class PeerPair {
    /** The limit for steps that are expected to end by themselves. */
    static final Duration TIMEOUT = Duration.ofSeconds(100);

    static final int PORT = 4001;
    private static final String ECHO = "/echo/1.0.0";

    final Transport transport;
    final World world;
    final Network.Host clientHost;
    final Network.Host serverHost;
    final Peer client;
    final Peer server;
    final Multiaddr address;
    private final Consumer<PeerOptions> serverOptions;
    private int protocols;

    PeerPair(Transport transport, Network network, Network.Host clientHost, World world) {
        this.transport = transport;
        this.clientHost = clientHost;
        this.world = world;
        boolean relayed = transport == Transport.RELAY;
        serverHost = network.add(relayed ? NatKind.SYM : NatKind.OPEN);
        String seed = relayed ? startSeed(network) : "";
        serverOptions = relayed
                ? options -> options.bootstrap(seed)
                : options -> transport.enable(options).listen(transport.at("0.0.0.0", PORT));
        server = startServer(world.newIdentity());
        address = server.addresses().stream()
                .filter(one -> one.has(MultiaddrProtocol.P2P_CIRCUIT) == relayed
                        && one.has(MultiaddrProtocol.TCP) != transport.usesUdp())
                .filter(one -> !one.toString().startsWith("/ip4/127."))
                .findFirst()
                .orElseThrow();
        client = world.peer(transport::enable);
    }

    static String startSeed(Network network) {
        return network.add(NatKind.OPEN)
                .call(world -> Seed.start(world, options -> options.listen("0.0.0.0:9001"))
                        .address());
    }

    Peer startServer(Identity identity) {
        return serverHost.call(there -> {
            Peer peer = there.peer(identity, serverOptions);
            peer.handle(ECHO, PeerPair::serveEcho);
            if (transport == Transport.RELAY && !peer.awaitReachable(TIMEOUT)) {
                throw new IllegalStateException("the server has no relay reservation");
            }
            return peer;
        });
    }

    void closeServer() {
        serverHost.call(there -> Case.outcome(server::close));
    }

    Connection connect() {
        return client.connect(address, TIMEOUT);
    }

    /** Opens a stream that the server passes to this handler. */
    Stream open(StreamHandler handler) {
        String protocol = "/case/" + protocols++;
        serverHost.call(there -> server.handle(protocol, handler));
        return open(protocol);
    }

    Stream open(String protocol) {
        Stream stream = connect().open(TIMEOUT, protocol);
        stream.timeout(TIMEOUT);
        return stream;
    }

    /** Opens a stream to the echo service, and uses it once. */
    Stream openEcho() {
        Stream stream = open(ECHO);
        echo(stream);
        return stream;
    }

    static void serveEcho(Stream stream) {
        for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
            stream.write(part);
        }
    }

    static void echo(Stream stream) {
        stream.write(new byte[1]);
        stream.readExactly(1);
    }
}
