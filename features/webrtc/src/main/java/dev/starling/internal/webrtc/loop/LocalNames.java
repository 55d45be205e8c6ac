package dev.starling.internal.webrtc.loop;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.loop.DatagramEventLoop;
import dev.starling.internal.webrtc.ice.MdnsResolver;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.LocalNetwork;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the multicast DNS resolver of an event loop. Its sockets are open only while a lookup is in progress. */
final class LocalNames implements MdnsResolver.Listener {
    private static final Endpoint GROUP_V4 = Endpoint.parse("224.0.0.251:5353");
    private static final Endpoint GROUP_V6 = Endpoint.parse("[ff02::fb]:5353");
    private static final int NETWORKS_MAX = 16;

    private final SocketLoop loop;
    private final MdnsResolver resolver;
    private final LinkLoop.Timer timer;
    /** The multicast groups by socket number. */
    private final Map<Integer, Endpoint> groups = new LinkedHashMap<>();

    private int opening;

    LocalNames(SocketLoop loop) {
        this.loop = loop;
        resolver = new MdnsResolver(this);
        timer = loop.timer(this::advance);
    }

    /** Looks up a name on those of the networks that the loop's sockets serve. */
    void resolve(String name, List<LocalNetwork> networks, Consumer<Optional<MdnsResolver.Answer>> result) {
        if (groups.isEmpty()) {
            networks.stream().filter(this::isServed).limit(NETWORKS_MAX).forEach(this::join);
        }
        resolver.resolve(name, result);
        advance();
    }

    private boolean isServed(LocalNetwork network) {
        IpAddress bound = loop.ip();
        if (bound.isWildcard()) {
            return network.v4() || !bound.v4();
        }
        return network.subnets().stream().anyMatch(subnet -> subnet.address().equals(bound));
    }

    private void join(LocalNetwork network) {
        Endpoint group = network.v4() ? GROUP_V4 : GROUP_V6;
        Link link = new Link(network);
        link.socket = loop.joinGroup(link, network, group);
        groups.put(link.socket, group);
        opening++;
    }

    private final class Link implements DatagramEventLoop.SocketHandler {
        final LocalNetwork network;
        int socket;
        boolean answered;

        Link(LocalNetwork network) {
            this.network = network;
        }

        @Override
        public void opened(Endpoint local) {
            resolver.attach(socket, network.subnets());
            settled();
        }

        @Override
        public void failed(String reason) {
            loop.count("mdns-socket-failed");
            resolver.detach(socket);
            settled();
        }

        private void settled() {
            opening -= answered ? 0 : 1;
            answered = true;
            advance();
        }

        @Override
        public void received(Endpoint from, byte[] datagram) {
            resolver.receive(socket, from.ip(), datagram);
            advance();
        }
    }

    private void advance() {
        if (opening > 0) {
            timer.at(Env.NEVER);
            return;
        }
        resolver.tick(loop.env().nowNs());
        timer.at(resolver.deadlineNs());
        if (resolver.isIdle()) {
            for (int socket : groups.keySet()) {
                resolver.detach(socket);
                loop.closeSocket(socket);
            }
            groups.clear();
        }
    }

    @Override
    public void multicast(int link, byte[] datagram) {
        loop.send(link, Objects.requireNonNull(groups.get(link)), datagram);
    }

    @Override
    public void count(String name) {
        loop.count(name);
    }
}
