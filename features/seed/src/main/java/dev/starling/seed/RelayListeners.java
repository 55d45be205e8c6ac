package dev.starling.seed;

import dev.starling.config.SwarmConfig;
import dev.starling.config.YamuxConfig;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.internal.host.listen.OptionalListeners;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import dev.starling.topics.RendezvousPoint;
import dev.starling.webrtc.WebRtc;
import java.util.ArrayList;
import java.util.List;

/** Opens and advertises the listeners of a seed's circuit relay. */
final class RelayListeners {
    private final SeedOptions options;
    private final SeedPorts ports;

    RelayListeners(SeedOptions options, SeedPorts ports) {
        this.options = options;
        this.ports = ports;
    }

    /** Adds the relay and the rendezvous point to a peer. A large relay gets capacity for as many callers as reservations. */
    RelayService install(PeerOptions peer) {
        RelayService relay = new RelayService(options.relayLimits, ports.advertisedStunPorts());
        relay.configure(options.relayLimits, options.relayPolicy);
        relay.onRefusal(options.refusals);
        if (options.runs(SeedService.WEBRTC)) {
            peer.protocol(WebRtc.transports(settings -> settings.forwardOffers(true)));
        }
        List<Multiaddr> optional = options.runs(SeedService.QUIC)
                ? OptionalListeners.beside(
                        ports.listen, ports.of(SeedService.QUIC).port())
                : OptionalListeners.ipv6Beside(ports.listen);
        int usual = SeedOptions.RELAY_LIMITS.reservations();
        int reservations = options.relayLimits.reservations();
        // A higher limit on a peer's circuits needs as many more streams on its connection.
        int streams = YamuxConfig.DEFAULT.streams().outboundMax()
                + Math.max(0, options.relayLimits.circuitsPerPeer() - SeedOptions.RELAY_LIMITS.circuitsPerPeer());
        PeerSettings.of(peer)
                .listen(Multiaddr.of(ports.listen, "tcp").toString())
                .listenIfPossible(optional, options.warnings)
                .swarm(before -> SwarmConfig.ofMany(reservations > usual ? 2 * reservations : usual))
                .yamux(before ->
                        before.streams(before.streams().inboundMax(streams).outboundMax(streams)))
                .protocol(relay)
                .protocol(new RendezvousPoint());
        return relay;
    }

    /**
     * Starts the listener for browsers, and returns all addresses of the relay with its peer id.
     *
     * @param own the machine's addresses
     */
    List<Multiaddr> start(ProtocolHost host, List<IpAddress> own) {
        List<Multiaddr> all = new ArrayList<>(advertised(host.boundAddresses()));
        if (options.announced.isPresent()) {
            host.setExternalAddresses("announced", List.copyOf(all));
        }
        if (options.runs(SeedService.WEBRTC)) {
            all.addAll(listenForBrowsers(host, own));
        }
        return all.stream()
                .map(address -> address.withPeerId(host.identity().peerId()))
                .toList();
    }

    /** If the default port is in use, the seed runs without this listener. */
    private List<Multiaddr> listenForBrowsers(ProtocolHost host, List<IpAddress> own) {
        Endpoint socket = ports.of(SeedService.WEBRTC);
        if (socket.ip().equals(IpAddress.ANY) && DualStack.hasIpv6Network(own)) {
            socket = new Endpoint(DualStack.ANY_IPV6, socket.port());
        }
        try {
            Multiaddr local = Multiaddr.parse(Multiaddr.of(socket, "udp") + "/webrtc-direct");
            List<Multiaddr> addresses = advertised(host.listen(local).addresses());
            host.setExternalAddresses("webrtc-direct", addresses);
            return addresses;
        } catch (PeerException e) {
            if (options.ports.containsKey(SeedService.WEBRTC)) {
                throw e;
            }
            options.warnings.accept("browsers cannot connect: " + e.getMessage() + "; choose a port with "
                    + options.portSetting.apply(SeedService.WEBRTC));
            return List.of();
        }
    }

    /** Moves the listeners of the seed's own IP family to the announced address, if there is one. */
    private List<Multiaddr> advertised(List<Multiaddr> bound) {
        return options.announced
                .map(ip -> bound.stream()
                        .filter(address -> address.has(MultiaddrProtocol.IP4)
                                == ports.listen.ip().v4())
                        .map(address -> withIp(address, ip))
                        .distinct()
                        .toList())
                .orElse(bound);
    }

    private static Multiaddr withIp(Multiaddr address, IpAddress ip) {
        List<Multiaddr.Component> parts = address.components();
        return Multiaddr.parse((ip.v4() ? "/ip4/" : "/ip6/") + ip)
                .encapsulate(Multiaddr.of(parts.subList(1, parts.size())));
    }
}
