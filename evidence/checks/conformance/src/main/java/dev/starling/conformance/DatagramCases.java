package dev.starling.conformance;

import static dev.starling.conformance.Case.outcome;
import static java.time.Duration.ofSeconds;

import dev.starling.core.Endpoint;
import dev.starling.sim.NatKind;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Plain UDP, on which groups, STUN and hole punching run. An instance is a client behind a NAT and a public server. */
final class DatagramCases {
    private final Network.Host home;
    private final Network.Host outside;
    private final UdpSocket client;
    private final UdpSocket server;
    private final Endpoint serverAt;

    private DatagramCases(Network network, NatKind nat) {
        home = network.add(nat);
        outside = network.add(NatKind.OPEN);
        client = UdpSocket.bind(home, "0.0.0.0:5000");
        server = UdpSocket.bind(outside, "0.0.0.0:5000");
        serverAt = outside.call(
                world -> world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/5000")).addresses().stream()
                        .flatMap(address -> address.endpoint().stream())
                        .filter(at -> !at.ip().isLoopback())
                        .findFirst()
                        .orElseThrow());
    }

    static List<Case> all() {
        return List.of(
                test(
                        "a taken port and a foreign address cannot be bound",
                        "CANNOT_BIND CANNOT_BIND CANNOT_BIND",
                        NatKind.PRC,
                        DatagramCases::binding),
                test(
                        "a socket on loopback exchanges datagrams only with its own host",
                        "lost lost 127.0.0.1:5000 arrives",
                        NatKind.PRC,
                        DatagramCases::loopback),
                test(
                        "a datagram above the receiver's maximum is dropped",
                        "true false",
                        NatKind.PRC,
                        DatagramCases::size),
                test(
                        "a port-restricted NAT filters by port and has one mapping",
                        "arrives lost true",
                        NatKind.PRC,
                        DatagramCases::mappings),
                test(
                        "a symmetric NAT filters by port and has several mappings",
                        "arrives lost false",
                        NatKind.SYM,
                        DatagramCases::mappings),
                test(
                        "an outage loses datagrams and keeps the mapping",
                        "lost arrives",
                        NatKind.PRC,
                        DatagramCases::outage),
                test(
                        "an address change ends the old mapping",
                        "lost arrives",
                        NatKind.PRC,
                        DatagramCases::addressChange));
    }

    private static Case test(String name, String expected, NatKind nat, Function<DatagramCases, String> program) {
        return new Case("udp: " + name, expected, network -> program.apply(new DatagramCases(network, nat)));
    }

    private Endpoint mapping() {
        return client.send(serverAt, 1, server).orElseThrow();
    }

    private String binding() {
        UdpSocket.bind(home, "127.0.0.1:5001");
        return String.join(
                " ",
                outcome(() -> UdpSocket.bind(home, "127.0.0.1:5000")),
                outcome(() -> UdpSocket.bind(home, "0.0.0.0:5001")),
                outcome(() -> UdpSocket.bind(home, "192.0.2.99:0")));
    }

    private String loopback() {
        UdpSocket local = UdpSocket.bind(home, "127.0.0.1:5001");
        return String.join(
                " ",
                local.reaches(serverAt, server),
                client.reaches(new Endpoint(serverAt.ip(), 5001), UdpSocket.bind(outside, "127.0.0.1:5001")),
                client.send(Endpoint.parse("127.0.0.1:5001"), 1, local)
                        .map(Endpoint::toString)
                        .orElse("lost"),
                local.reaches(Endpoint.parse("127.0.0.1:5000"), client));
    }

    private String size() {
        return client.send(serverAt, UdpSocket.BYTES_MAX, server).isPresent() + " "
                + client.send(serverAt, UdpSocket.BYTES_MAX + 1, server).isPresent();
    }

    private String mappings() {
        Endpoint first = mapping();
        String filtering = server.reaches(first, client) + " "
                + UdpSocket.bind(outside, "0.0.0.0:5001").reaches(first, client);
        // Two further destinations make it practically impossible that random ports coincide.
        return filtering + " "
                + IntStream.of(5002, 5003)
                        .allMatch(port -> client.send(
                                        new Endpoint(serverAt.ip(), port),
                                        1,
                                        UdpSocket.bind(outside, "0.0.0.0:" + port))
                                .orElseThrow()
                                .equals(first));
    }

    private String outage() {
        Endpoint mapping = mapping();
        home.disconnect(ofSeconds(3));
        String during = server.reaches(mapping, client);
        home.call(world -> outcome(() -> world.sleep(ofSeconds(4))));
        return during + " " + server.reaches(mapping, client);
    }

    private String addressChange() {
        Endpoint old = mapping();
        home.changePublicAddress();
        return server.reaches(old, client) + " " + server.reaches(mapping(), client);
    }
}
