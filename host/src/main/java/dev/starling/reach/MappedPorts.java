package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.doors.Door;
import dev.starling.doors.DoorCommand;
import dev.starling.doors.DoorConfig;
import dev.starling.doors.DoorEvent;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.LocalNetwork;
import dev.starling.peer.protocol.DatagramDoor;
import dev.starling.peer.protocol.HostProtocol;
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
final class MappedPorts implements HostProtocol {
    private static final String WAY = "mapped";

    /** The router to contact and the local address to use. */
    private record Place(IpAddress router, IpAddress self) {
        /** Returns the gateway if the router is in one of the local private subnets. */
        static Optional<Place> of(IpAddress router, List<LocalNetwork> networks) {
            return networks.stream()
                    .flatMap(network -> network.subnets().stream())
                    .filter(subnet -> subnet.contains(router) && subnet.own().isPrivate() && router.isPrivate())
                    .map(Subnet::own)
                    .filter(own -> !own.equals(router))
                    .findFirst()
                    .map(own -> new Place(router, own));
        }
    }

    private final Duration lease;
    private final Consumer<? super String> news;
    private Predicate<Multiaddr> shut = address -> false;
    private volatile @Nullable ProtocolHost host;
    private DatagramDriver.@Nullable Watch watch;
    /** The result of the last poll. Accessed only by the polling thread. */
    private List<LocalNetwork> networks = List.of();

    private volatile Optional<Place> place = Optional.empty();
    private volatile @Nullable RouterTalk talk;
    /** The ports to map, each with its listen addresses. */
    private Map<Door, List<Multiaddr>> wanted = Map.of();

    private final Map<Door, Endpoint> outer = new LinkedHashMap<>();
    private List<Multiaddr> told = List.of();
    private final Map<DatagramDoor, Endpoint> toldBeside = new HashMap<>();
    /** The reason of the last failure, so that it is reported only once. */
    private String failure = "";

    private @Nullable Pending<Boolean> farewell;

    /** @param news receives human-readable status messages */
    MappedPorts(Duration lease, Consumer<? super String> news) {
        this.lease = lease;
        this.news = news;
    }

    /**
     * Sets the filter for addresses that must not be advertised.
     *
     * @param isShut tests whether AutoNAT has found an address unreachable despite its mapping
     */
    void without(Predicate<Multiaddr> isShut) {
        shut = isShut;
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
        watch = given.datagrams().networks(this::look);
    }

    /** Handles a poll of the local networks. Runs on a thread of the world. */
    private void look(List<LocalNetwork> now) {
        if (now.equals(networks) && place.isPresent()) {
            return;
        }
        networks = now;
        Optional<Place> found = host().datagrams().router().flatMap(router -> Place.of(router, now));
        host().home().execute(() -> {
            if (!found.equals(place)) {
                leaveRouter();
                place = found;
                want();
            }
        });
    }

    @Override
    public void hostChanged() {
        if (host != null) {
            want();
        }
    }

    /** Requests and releases mappings to match the current listening ports. */
    private void want() {
        Map<Door, List<Multiaddr>> now = farewell != null
                ? Map.of()
                : place.map(here -> listened(here.self())).orElse(Map.of());
        if (now.keySet().equals(wanted.keySet())) {
            wanted = now;
            return;
        }
        RouterTalk with = talk != null ? talk : begun();
        if (with == null) {
            return;
        }
        now.keySet().stream()
                .filter(door -> !wanted.containsKey(door))
                .forEach(door -> with.tell(new DoorCommand.Open(door)));
        for (Door door : wanted.keySet()) {
            if (!now.containsKey(door)) {
                with.tell(new DoorCommand.Shut(door));
                outer.remove(door);
            }
        }
        wanted = now;
        look();
    }

    private Map<Door, List<Multiaddr>> listened(IpAddress self) {
        Map<Door, List<Multiaddr>> all = new LinkedHashMap<>();
        for (Multiaddr address : host().addresses()) {
            Optional<Endpoint> at =
                    address.endpoint().filter(endpoint -> endpoint.ip().equals(self));
            if (at.isPresent() && !address.has(MultiaddrProtocol.P2P_CIRCUIT)) {
                boolean udp = address.components().get(1).protocol() == MultiaddrProtocol.UDP;
                Door door =
                        new Door(udp ? Door.Kind.UDP : Door.Kind.TCP, at.get().port());
                all.computeIfAbsent(door, none -> new ArrayList<>()).add(address);
            }
        }
        for (DatagramDoor beside : host().doors()) {
            Endpoint at = beside.local();
            if (at.ip().isAny() || at.ip().equals(self)) {
                all.computeIfAbsent(new Door(Door.Kind.UDP, at.port()), none -> new ArrayList<>());
            }
        }
        return all;
    }

    private @Nullable RouterTalk begun() {
        Place here = place.orElseThrow();
        DoorConfig config =
                DoorConfig.of(here.router(), here.self()).lease((int) Math.min(lease.toSeconds(), Integer.MAX_VALUE));
        try {
            // The callback identifies its session, so that events of an earlier session are ignored.
            RouterTalk[] made = new RouterTalk[1];
            made[0] = new RouterTalk(host(), config, event -> heard(made[0], event), this::failed);
            talk = made[0];
            return made[0];
        } catch (PeerException noSocket) {
            failed(String.valueOf(noSocket.getMessage()));
            return null;
        }
    }

    private void heard(RouterTalk from, DoorEvent event) {
        if (from != talk) {
            return;
        }
        switch (event) {
            case DoorEvent.Opened(Door door, Endpoint at, String way, int leaseSeconds) -> {
                if (!wanted.containsKey(door)) {
                    return;
                }
                Endpoint before = outer.put(door, at);
                if (before != null && !before.ip().equals(at.ip())) {
                    host().joined(LostWays.class).ifPresent(LostWays::moved);
                }
                if (at.equals(before)) {
                    host().count("mapping-renewed");
                } else {
                    host().count("mapped-by-" + way);
                    news.accept("the router has mapped " + door + " to " + at + " (" + way + ")"
                            + (at.ip().isPrivate() ? ", a private address: the router is behind another NAT" : ""));
                }
                failure = "";
                look();
            }
            case DoorEvent.Failed(Door door, String reason) -> {
                outer.remove(door);
                look();
                failed(reason);
            }
            case DoorEvent.Ignored(String code) -> host().count("mapping-ignored-" + code);
            case DoorEvent.Left() -> {
                talk = null;
                Pending<Boolean> waited = farewell;
                if (waited != null) {
                    waited.complete(true);
                }
            }
            case DoorEvent.Call call ->
                throw new IllegalStateException("the router session should have handled this call: " + call);
        }
    }

    private void failed(String reason) {
        host().count("mapping-failed");
        if (!reason.equals(failure)) {
            failure = reason;
            news.accept("port mapping failed: " + reason
                    + "; enable UPnP or NAT-PMP on the router, or forward the port manually and announce it");
        }
    }

    /** Returns the mapped public addresses, whether or not they have been found reachable. */
    List<Multiaddr> addresses() {
        List<Multiaddr> all = new ArrayList<>();
        outer.forEach((door, at) -> wanted.getOrDefault(door, List.of()).forEach(inner -> all.add(moved(inner, at))));
        return all.stream().filter(SeenAddresses::isPublic).toList();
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
    void look() {
        List<Multiaddr> now =
                addresses().stream().filter(address -> !shut.test(address)).toList();
        if (!now.equals(told)) {
            told = now;
            host().reachedAt(WAY, now);
        }
        ProtocolHost present = host;
        for (DatagramDoor beside : present == null ? List.<DatagramDoor>of() : present.doors()) {
            Optional<Endpoint> at = Optional.ofNullable(
                            outer.get(new Door(Door.Kind.UDP, beside.local().port())))
                    .filter(endpoint -> SeenAddresses.isPublic(Multiaddr.of(endpoint, "udp")));
            if (!at.equals(Optional.ofNullable(toldBeside.get(beside)))) {
                at.ifPresentOrElse(endpoint -> toldBeside.put(beside, endpoint), () -> toldBeside.remove(beside));
                beside.mapped(at);
            }
        }
    }

    private void leaveRouter() {
        RouterTalk with = talk;
        if (with != null) {
            with.tell(new DoorCommand.Leave());
        }
        talk = null;
        wanted = Map.of();
        outer.clear();
        look();
    }

    @Override
    public Optional<Pending<Boolean>> leave() {
        if (talk == null) {
            return Optional.empty();
        }
        Pending<Boolean> said = host().pending();
        host().home().execute(() -> {
            farewell = said;
            RouterTalk with = talk;
            if (with == null) {
                said.complete(true);
            } else {
                with.tell(new DoorCommand.Leave());
            }
        });
        return Optional.of(said);
    }

    @Override
    public void end() {
        DatagramDriver.Watch looking = watch;
        if (looking != null) {
            looking.close();
        }
        if (farewell == null) {
            leaveRouter();
        }
    }
}
