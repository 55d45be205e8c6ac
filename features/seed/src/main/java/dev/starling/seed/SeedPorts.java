package dev.starling.seed;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.bootstrap.ServiceDirectory;
import dev.starling.internal.sockets.socket.FreePort;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.List;

/** Chooses the local endpoints of a seed. The defaults are fixed, so that firewall rules and addresses survive a restart. */
final class SeedPorts {
    static final int MAX = 65_535;
    private static final int DEFAULT = 9001;

    // SRP has the seed's own UDP port, and the next ones are usual for further seeds on one machine.
    private static final int QUIC_OFFSET = 1000;
    private static final int WEBRTC_OFFSET = 2000;

    final Endpoint listen;
    private final SeedOptions options;
    private final boolean ephemeral;

    SeedPorts(SeedOptions options, boolean simulated) {
        this.options = options;
        Endpoint wanted =
                options.listen.orElse(new Endpoint(IpAddress.parse(simulated ? "0.0.0.0" : "127.0.0.1"), DEFAULT));
        ephemeral = wanted.port() == 0 && !simulated;
        int port = wanted.port() == 0 && simulated ? DEFAULT : wanted.port();
        // A bootstrap address has one port number for SRP and for libp2p.
        listen = new Endpoint(
                wanted.ip(), ephemeral && options.runs(SeedService.RELAY) ? FreePort.forTcpAndUdp(wanted.ip()) : port);
    }

    Endpoint of(SeedService service) {
        return new Endpoint(listen.ip(), options.ports.getOrDefault(service, ephemeral ? 0 : defaultPort(service)));
    }

    private int defaultPort(SeedService service) {
        int port = listen.port();
        return switch (service) {
            case RELAY, DHT -> port;
            case QUIC -> port + QUIC_OFFSET <= MAX ? port + QUIC_OFFSET : port - QUIC_OFFSET;
            case WEBRTC -> port + WEBRTC_OFFSET <= MAX ? port + WEBRTC_OFFSET : 0;
            case STUN, TURN -> ServiceDirectory.ASSUMED.stunPort();
            case MAILBOX -> ServiceDirectory.ASSUMED.mailboxPort();
            case TRANSIT -> ServiceDirectory.ASSUMED.transitPort();
        };
    }

    /** Returns the STUN sockets in the server's order. */
    List<Endpoint> stunSockets() {
        int port = of(SeedService.STUN).port();
        List<Endpoint> sockets = new ArrayList<>();
        for (IpAddress ip : options.stunAddresses.isEmpty() ? List.of(listen.ip()) : options.stunAddresses) {
            sockets.add(new Endpoint(ip, port));
            sockets.add(new Endpoint(ip, port == 0 ? 0 : port + 1));
        }
        return sockets;
    }

    /** Returns the STUN ports that the relay advertises, or an empty list if they are not known in advance. */
    List<Integer> advertisedStunPorts() {
        int port = of(SeedService.STUN).port();
        return options.runs(SeedService.STUN) && port != 0 ? List.of(port, port + 1) : List.of();
    }

    PeerException cannotStart(SeedService service, String what, Exception cause) {
        return new PeerException(
                PeerException.Code.CANNOT_BIND,
                "cannot start " + what + ": " + cause.getMessage() + "; choose another port with "
                        + options.portSetting.apply(service),
                cause);
    }
}
