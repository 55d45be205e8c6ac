package dev.starling.conformance;

import static dev.starling.conformance.PeerPair.TIMEOUT;

import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.encoding.PeerId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/** The cases for datagrams to a peer id. */
final class PeerDatagramCases {
    private static final String PROTOCOL = "/datagrams/1.0.0";

    /** It allows for a busy machine, and is shorter than the outage. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(3);

    private static final Duration OUTAGE = Duration.ofSeconds(5);

    private PeerDatagramCases() {}

    static List<Case> of(Transport transport) {
        return List.of(
                transport.test(
                        "datagrams need a socket at the other side, and arrive whole up to the maximum size",
                        "PROTOCOL ok 0 1140 1141 65535 TOO_LARGE",
                        PeerDatagramCases::sizes),
                transport.test(
                        "a datagram that is sent during an outage never arrives, and later ones do",
                        "later",
                        PeerDatagramCases::outage));
    }

    private static PeerDatagramSocket bindServer(PeerPair pair) {
        return pair.serverHost.call(there -> PeerDatagramSocket.bind(pair.server, PROTOCOL, MAX_DELAY));
    }

    private static String sizes(PeerPair pair) {
        PeerId server = pair.connect().remote();
        PeerDatagramSocket socket = PeerDatagramSocket.bind(pair.client, PROTOCOL, MAX_DELAY);
        StringJoiner outcome = new StringJoiner(" ").add(Case.outcome(() -> socket.connect(server, TIMEOUT)));
        PeerDatagramSocket echo = bindServer(pair);
        outcome.add(Case.outcome(() -> socket.connect(server, TIMEOUT)));
        for (int size : List.of(0, 1140, 1141, 65_535)) {
            byte[] payload = new byte[size];
            new Random(size).nextBytes(payload);
            socket.send(server, payload);
            Datagram request = echo.receive(TIMEOUT).orElseThrow();
            echo.send(request.sender(), request.payload());
            byte[] response = socket.receive(TIMEOUT).orElseThrow().payload();
            outcome.add(Arrays.equals(response, payload) ? String.valueOf(size) : "changed");
        }
        return outcome.add(Case.outcome(() -> socket.send(server, new byte[65_536])))
                .toString();
    }

    private static String outage(PeerPair pair) {
        PeerDatagramSocket receiver = bindServer(pair);
        PeerId server = pair.connect().remote();
        PeerDatagramSocket socket = PeerDatagramSocket.bind(pair.client, PROTOCOL, MAX_DELAY);
        socket.connect(server, TIMEOUT);
        pair.clientHost.disconnect(OUTAGE);
        socket.send(server, new byte[0]);
        for (long second = 0; second < TIMEOUT.toSeconds(); second++) {
            Datagram first = receiver.receive(Duration.ofSeconds(1)).orElse(null);
            if (first != null) {
                return first.payload().length == 0 ? "the old datagram" : "later";
            }
            socket.send(server, new byte[1]);
        }
        return "nothing";
    }
}
