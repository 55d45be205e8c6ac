package dev.starling.cli.seed;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.session.WebRtcSupport;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The seed's webrtc-direct listener, at which browsers reach the relay without a certificate or a DNS name. */
final class BrowserListener {
    /** SRP has the UDP port of {@code --listen}, and the next ones are usual for further seeds on one machine. */
    private static final int PORT_OFFSET = 2000;

    private static final int PORT_MAX = 65_535;
    private static final String OFF = "off";
    private static final String SOURCE = "webrtc-direct";

    @Option(
            names = "--relay-webrtc",
            paramLabel = "PORT",
            order = 21,
            description = "UDP port on which the relay accepts WebRTC connections from browsers (webrtc-direct),"
                    + " or off. Default: the port of --listen plus " + PORT_OFFSET + " with --all, otherwise off.")
    private @Nullable String port;

    BrowserListener() {}

    void check(CliCommand command, boolean relays) {
        if (port == null || port.equals(OFF)) {
            return;
        }
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > PORT_MAX) {
            throw command.usage("--relay-webrtc takes a port from 0 to 65535, or off, not \"" + port + "\"");
        }
        if (!relays) {
            throw command.usage("--relay-webrtc requires --relay or --all");
        }
    }

    private boolean isWanted(boolean all) {
        return port == null ? all : !port.equals(OFF);
    }

    void enable(PeerOptions options, boolean all) {
        if (isWanted(all)) {
            WebRtcSupport.enableForSeed(options);
        }
    }

    /**
     * Starts to listen and advertises the addresses. If the default port is in use, the seed runs without it.
     *
     * @param notes receives the reason in that case
     */
    void start(Peer peer, Endpoint seed, Optional<IpAddress> announced, boolean all, Consumer<String> notes) {
        if (!isWanted(all)) {
            return;
        }
        int byDefault = seed.port() == 0 || seed.port() + PORT_OFFSET > PORT_MAX ? 0 : seed.port() + PORT_OFFSET;
        Endpoint local = new Endpoint(seed.ip(), port == null ? byDefault : Integer.parseInt(port));
        ProtocolHost host = ProtocolHost.of(peer);
        try {
            List<Multiaddr> bound = host.listen(Multiaddr.parse(Multiaddr.of(local, "udp") + "/webrtc-direct"))
                    .addresses();
            host.setExternalAddresses(
                    SOURCE,
                    announced.map(ip -> List.of(at(ip, bound.getFirst()))).orElse(bound));
            // The banner reads the addresses, which change on the host's event loop.
            Pending<Boolean> advertised = host.pending();
            host.eventLoop().execute(() -> advertised.complete(true));
            advertised.await(Duration.ofSeconds(5));
        } catch (PeerException e) {
            if (port != null) {
                throw e;
            }
            notes.accept("browsers cannot connect: " + e.getMessage() + "; choose a port with --relay-webrtc");
        }
    }

    private static Multiaddr at(IpAddress ip, Multiaddr bound) {
        List<Multiaddr.Component> parts = bound.components();
        return Multiaddr.of(new Endpoint(ip, bound.endpoint().orElseThrow().port()), "udp")
                .encapsulate(Multiaddr.of(parts.subList(2, parts.size())));
    }

    static boolean isDirect(Multiaddr address) {
        return address.has(MultiaddrProtocol.WEBRTC_DIRECT);
    }

    /** Returns the addresses for browsers, with the peer id. */
    static List<String> addresses(Peer peer) {
        return peer.addresses().stream()
                .filter(address -> isDirect(address) && !address.has(MultiaddrProtocol.P2P_CIRCUIT))
                .map(Multiaddr::toString)
                .toList();
    }
}
