package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.host.protocol.MappableSocket;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.nat.portmapping.PortMapping;
import dev.starling.internal.nat.portmapping.PortMappingCommand;
import dev.starling.internal.nat.portmapping.PortMappingConfig;
import dev.starling.internal.nat.portmapping.PortMappingEvent;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LocalNetwork;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Requests port mappings for the host's listening ports from the local router, and advertises the mapped addresses. It
 * contacts only the default gateway, and only from a private address in the gateway's subnet. Runs on the host's event
 * loop unless a method states otherwise.
 */
final class PortMapper implements HostProtocol {
    private static final String ROUTER_ADVICE =
            "enable UPnP or NAT-PMP on the router, or forward the port manually and announce it";
    private static final String SECOND_NAT_ADVICE =
            "the router is offline or behind another NAT, such as a second router or the provider's"
                    + " carrier-grade NAT; use a relay, or give this router the public address";

    private static final String ADDRESS_SOURCE = "mapped";

    /** The router to contact and the local address to use. */
    private record Gateway(IpAddress router, IpAddress self) {
        /** Returns the gateway if the router is in one of the local private subnets. */
        static Optional<Gateway> of(IpAddress router, List<LocalNetwork> networks) {
            return networks.stream()
                    .flatMap(network -> network.subnets().stream())
                    .filter(subnet ->
                            subnet.contains(router) && subnet.address().isPrivate() && router.isPrivate())
                    .map(Subnet::address)
                    .filter(own -> !own.equals(router))
                    .findFirst()
                    .map(own -> new Gateway(router, own));
        }
    }

    private Duration lease;
    private final Consumer<? super String> statusListener;
    private Predicate<Multiaddr> unreachable = address -> false;
    private volatile @Nullable ProtocolHost host;
    private DatagramDriver.@Nullable Watch watch;
    /** The result of the last poll. Accessed only by the polling thread. */
    private List<LocalNetwork> networks = List.of();

    private volatile Optional<Gateway> gateway = Optional.empty();
    private volatile @Nullable RouterSession session;
    /** The ports to map, each with its listen addresses. */
    private Map<PortMapping, List<Multiaddr>> wanted = Map.of();

    private final Map<PortMapping, Endpoint> external = new LinkedHashMap<>();
    private List<Multiaddr> advertised = List.of();
    private final Map<MappableSocket, Endpoint> reportedToSockets = new HashMap<>();
    /** The reason of the last failure, so that it is reported only once. */
    private String failure = "";

    private @Nullable Pending<Boolean> released;

    /** @param statusListener receives human-readable status messages */
    PortMapper(Duration lease, Consumer<? super String> statusListener) {
        this.lease = lease;
        this.statusListener = statusListener;
    }

    /**
     * Sets the filter for addresses that must not be advertised.
     *
     * @param isUnreachable tests whether AutoNAT has found an address unreachable despite its mapping
     */
    void excluding(Predicate<Multiaddr> isUnreachable) {
        unreachable = isUnreachable;
    }

    /** Replaces the mappings with ones that have this lease, or with none if it is zero. */
    void setLease(Duration value) {
        lease = value;
        if (host != null) {
            leaveRouter();
            syncMappings();
        }
    }

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("this protocol has not been added to a host yet");
        }
        return present;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        watch = given.datagrams().networks(this::refresh);
    }

    /** Handles a poll of the local networks. Runs on a thread of the world. */
    private void refresh(List<LocalNetwork> now) {
        if (now.equals(networks) && gateway.isPresent()) {
            return;
        }
        networks = now;
        Optional<Gateway> found = host().datagrams().defaultGateway().flatMap(router -> Gateway.of(router, now));
        host().eventLoop().execute(() -> {
            if (!found.equals(gateway)) {
                leaveRouter();
                gateway = found;
                syncMappings();
            }
        });
    }

    @Override
    public void hostChanged() {
        if (host != null) {
            syncMappings();
        }
    }

    /** Requests and releases mappings to match the current listening ports. */
    private void syncMappings() {
        Map<PortMapping, List<Multiaddr>> now = released != null || lease.isZero()
                ? Map.of()
                : gateway.map(here -> listened(here.self())).orElse(Map.of());
        if (now.keySet().equals(wanted.keySet())) {
            wanted = now;
            return;
        }
        RouterSession with = session != null ? session : startSession();
        if (with == null) {
            return;
        }
        now.keySet().stream()
                .filter(mapping -> !wanted.containsKey(mapping))
                .forEach(mapping -> with.submit(new PortMappingCommand.Open(mapping)));
        for (PortMapping mapping : wanted.keySet()) {
            if (!now.containsKey(mapping)) {
                with.submit(new PortMappingCommand.Shut(mapping));
                external.remove(mapping);
            }
        }
        wanted = now;
        refresh();
    }

    private Map<PortMapping, List<Multiaddr>> listened(IpAddress self) {
        Map<PortMapping, List<Multiaddr>> all = new LinkedHashMap<>();
        for (Multiaddr address : host().addresses()) {
            Optional<Endpoint> at =
                    address.endpoint().filter(endpoint -> endpoint.ip().equals(self));
            if (at.isPresent() && !address.has(MultiaddrProtocol.P2P_CIRCUIT)) {
                boolean udp = address.components().get(1).protocol() == MultiaddrProtocol.UDP;
                PortMapping mapping = new PortMapping(
                        udp ? PortMapping.Kind.UDP : PortMapping.Kind.TCP,
                        at.get().port());
                all.computeIfAbsent(mapping, none -> new ArrayList<>()).add(address);
            }
        }
        for (MappableSocket socket : InternalHost.of(host()).mappableUdpSockets()) {
            Endpoint at = socket.local();
            if (at.ip().isWildcard() || at.ip().equals(self)) {
                all.computeIfAbsent(new PortMapping(PortMapping.Kind.UDP, at.port()), none -> new ArrayList<>());
            }
        }
        return all;
    }

    private @Nullable RouterSession startSession() {
        Gateway here = gateway.orElseThrow();
        PortMappingConfig config = PortMappingConfig.of(here.router(), here.self())
                .lease((int) Math.min(lease.toSeconds(), Integer.MAX_VALUE));
        try {
            // The callback identifies its session, so that events of an earlier session are ignored.
            RouterSession[] made = new RouterSession[1];
            made[0] = new RouterSession(
                    host(), config, event -> onEvent(made[0], event), reason -> failed(reason, ROUTER_ADVICE));
            session = made[0];
            return made[0];
        } catch (PeerException noSocket) {
            failed(String.valueOf(noSocket.getMessage()), ROUTER_ADVICE);
            return null;
        }
    }

    private void onEvent(RouterSession from, PortMappingEvent event) {
        if (from != session) {
            return;
        }
        switch (event) {
            case PortMappingEvent.Opened(PortMapping mapping, Endpoint at, String protocol, int leaseSeconds) -> {
                if (!wanted.containsKey(mapping)) {
                    return;
                }
                Endpoint before = external.put(mapping, at);
                if (before != null && !before.ip().equals(at.ip())) {
                    host().findProtocol(Liveness.class).ifPresent(Liveness::onLocalPathChanged);
                }
                if (at.equals(before)) {
                    host().incrementCounter("mapping-renewed");
                } else {
                    host().incrementCounter("mapped-by-" + protocol);
                    statusListener.accept("the router has mapped " + mapping + " to " + at + " (" + protocol + ")"
                            + (at.ip().isPrivate() ? ", a private address: the router is behind another NAT" : ""));
                }
                failure = "";
                refresh();
            }
            case PortMappingEvent.Failed refusal -> {
                external.remove(refusal.mapping());
                refresh();
                failed(refusal.reason(), refusal.lacksPublicAddress() ? SECOND_NAT_ADVICE : ROUTER_ADVICE);
            }
            case PortMappingEvent.Ignored(String code) -> host().incrementCounter("mapping-ignored-" + code);
            case PortMappingEvent.Left() -> {
                session = null;
                Pending<Boolean> waited = released;
                if (waited != null) {
                    waited.complete(true);
                }
            }
            case PortMappingEvent.Call call ->
                throw new IllegalStateException("the router session should have handled this call: " + call);
        }
    }

    private void failed(String reason, String advice) {
        host().incrementCounter("mapping-failed");
        if (!reason.equals(failure)) {
            failure = reason;
            statusListener.accept("port mapping failed: " + reason + "; " + advice);
        }
    }

    /** Returns the mapped public addresses, whether or not they have been found reachable. */
    List<Multiaddr> addresses() {
        List<Multiaddr> all = new ArrayList<>();
        external.forEach(
                (mapping, at) -> wanted.getOrDefault(mapping, List.of()).forEach(inner -> all.add(moved(inner, at))));
        return all.stream().filter(ObservedAddresses::isPublic).toList();
    }

    private static Multiaddr moved(Multiaddr inner, Endpoint at) {
        boolean udp = inner.components().get(1).protocol() == MultiaddrProtocol.UDP;
        List<Multiaddr.Component> components =
                new ArrayList<>(Multiaddr.of(at, udp ? "udp" : "tcp").components());
        components.addAll(inner.components().subList(2, inner.components().size()));
        return Multiaddr.of(components);
    }

    /**
     * Advertises the changed addresses. A mapping with a private external address is retained but not advertised,
     * because the router is behind another NAT.
     */
    void refresh() {
        List<Multiaddr> now = addresses().stream()
                .filter(address -> !unreachable.test(address))
                .toList();
        if (!now.equals(advertised)) {
            advertised = now;
            host().setExternalAddresses(ADDRESS_SOURCE, now);
        }
        ProtocolHost present = host;
        for (MappableSocket socket : present == null
                ? List.<MappableSocket>of()
                : InternalHost.of(present).mappableUdpSockets()) {
            Optional<Endpoint> at = Optional.ofNullable(external.get(
                            new PortMapping(PortMapping.Kind.UDP, socket.local().port())))
                    .filter(endpoint -> ObservedAddresses.isPublic(Multiaddr.of(endpoint, "udp")));
            if (!at.equals(Optional.ofNullable(reportedToSockets.get(socket)))) {
                at.ifPresentOrElse(
                        endpoint -> reportedToSockets.put(socket, endpoint), () -> reportedToSockets.remove(socket));
                socket.mapped(at);
            }
        }
    }

    private void leaveRouter() {
        RouterSession with = session;
        if (with != null) {
            with.submit(new PortMappingCommand.Leave());
        }
        session = null;
        wanted = Map.of();
        external.clear();
        refresh();
    }

    @Override
    public Optional<Pending<Boolean>> leave() {
        if (session == null) {
            return Optional.empty();
        }
        Pending<Boolean> done = host().pending();
        host().eventLoop().execute(() -> {
            released = done;
            RouterSession with = session;
            if (with == null) {
                done.complete(true);
            } else {
                with.submit(new PortMappingCommand.Leave());
            }
        });
        return Optional.of(done);
    }

    @Override
    public void end() {
        DatagramDriver.Watch looking = watch;
        if (looking != null) {
            looking.close();
        }
        if (released == null) {
            leaveRouter();
        }
    }
}
