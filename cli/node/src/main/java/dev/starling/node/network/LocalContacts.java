package dev.starling.node.network;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.mdns.JoinedNetworks;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LocalNetwork;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Connects a host to its contacts in the same local network. It runs a {@link BeaconMachine} in each IPv4 network in which the host listens on
 * TCP, so a host on loopback sends nothing. It ends with its peer. This class is not thread-safe.
 */
public final class LocalContacts {
    private final ProtocolHost host;
    private final Identity identity;
    private final boolean queries;
    private final BiConsumer<PeerId, Multiaddr> sighted;
    private final Consumer<String> notes;
    private final Map<PeerId, Optional<Beacon.Keys>> keys = new TreeMap<>();
    private volatile List<Beacon.Keys> usable = List.of();
    private @Nullable DatagramRun<BeaconMachine.Situation> run;

    // Only the machine's event loop uses these two fields.
    private final JoinedNetworks joined = new JoinedNetworks();
    private final Map<Integer, LocalNetwork> bySocket = new TreeMap<>();

    private volatile List<LocalNetwork> networks = List.of();

    /** @param notes receives the reason why a network cannot be used, and must not block */
    public LocalContacts(Peer peer, Consumer<String> notes) {
        this(peer, peer.identity(), /* queries= */ false, (_, _) -> {}, notes);
    }

    /**
     * @param queries whether the beacons only ask for those of the contacts
     * @param sighted receives the sender and the address of each beacon, and must not block
     */
    LocalContacts(
            Peer peer,
            Identity identity,
            boolean queries,
            BiConsumer<PeerId, Multiaddr> sighted,
            Consumer<String> notes) {
        host = ProtocolHost.of(peer);
        this.identity = identity;
        this.queries = queries;
        this.sighted = sighted;
        this.notes = notes;
    }

    /** Opens the sockets, which {@link #update} otherwise does when it gets the first contact. */
    void open() {
        if (run == null) {
            run = start();
        }
    }

    /** Sets the peers to look for. */
    public void update(Set<PeerId> contacts) {
        keys.keySet().retainAll(contacts);
        contacts.forEach(id -> keys.computeIfAbsent(id, _ -> Beacon.Keys.of(identity, id)));
        usable = keys.values().stream().flatMap(Optional::stream).toList();
        if (!usable.isEmpty()) {
            open();
        }
        Optional.ofNullable(run).ifPresent(machine -> machine.onLoop(() -> refresh(machine)));
    }

    private DatagramRun<BeaconMachine.Situation> start() {
        DatagramRun<BeaconMachine.Situation> machine = host.datagrams()
                .open(new DatagramJob<>(
                        "beacons",
                        new BeaconMachine(),
                        List.of(),
                        Beacon.BYTES,
                        this::onEvent,
                        defect -> notes.accept(
                                "the search in local networks has stopped because of a defect in Starling; please report it: "
                                        + defect)));
        machine.begin();
        host.add(new HostProtocol() {
            @Override
            public void identified(HostConnection connection, Connection.Identified identified) {
                refreshFor(connection.remote());
            }

            @Override
            public void disconnected(PeerId remote) {
                refreshFor(remote);
            }

            private void refreshFor(PeerId remote) {
                if (usable.stream().anyMatch(one -> one.contact().equals(remote))) {
                    machine.onLoop(() -> refresh(machine));
                }
            }
        });
        var _ = host.datagrams().networks(now -> {
            networks = now;
            machine.onLoop(() -> refresh(machine));
        });
        return machine;
    }

    private void refresh(DatagramRun<BeaconMachine.Situation> machine) {
        JoinedNetworks.Changes changes = joined.update(
                networks.stream().filter(network -> linkIn(network).isPresent()).toList());
        changes.removedSockets().forEach(machine::leave);
        changes.removedSockets().forEach(bySocket::remove);
        bySocket.putAll(changes.added());
        changes.added().forEach((socket, network) -> machine.join(socket, network, BeaconMachine.GROUP));
        SortedMap<Integer, BeaconMachine.Link> links = new TreeMap<>();
        // A network may have new addresses since it was joined.
        bySocket.forEach((socket, network) -> networks.stream()
                .filter(now -> now.name().equals(network.name()))
                .flatMap(now -> linkIn(now).stream())
                .forEach(link -> links.put(socket, link)));
        Set<PeerId> absent = usable.stream().map(Beacon.Keys::contact).collect(Collectors.toCollection(HashSet::new));
        host.connections().stream().filter(one -> !one.relayed()).forEach(one -> absent.remove(one.remote()));
        machine.command(new BeaconMachine.Situation(usable, absent, links));
    }

    private Optional<BeaconMachine.Link> linkIn(LocalNetwork network) {
        return host.boundAddresses().stream()
                .filter(address -> network.v4()
                        && address.has(MultiaddrProtocol.TCP)
                        && address.components().size() == 2)
                .flatMap(address -> address.endpoint().filter(at -> !at.ip().isLoopback()).stream())
                .flatMap(at -> network.subnets().stream()
                        .filter(subnet -> subnet.address().equals(at.ip()))
                        .map(subnet -> new BeaconMachine.Link(subnet, queries ? BeaconMachine.QUERY_PORT : at.port())))
                .findFirst();
    }

    private void onEvent(BeaconMachine.Event event) {
        switch (event) {
            case BeaconMachine.Sighting(PeerId contact, Endpoint listener) -> dial(contact, listener);
            case BeaconMachine.Dropped() -> host.incrementCounter("beacon-dropped");
            case BeaconMachine.SocketFailed(int socket, String reason) -> {
                bySocket.remove(socket);
                joined.joinFailed(socket)
                        .ifPresent(network ->
                                notes.accept("contacts on " + network + " cannot be found without a seed: " + reason));
            }
        }
    }

    private void dial(PeerId contact, Endpoint listener) {
        Multiaddr address = Multiaddr.of(listener, "tcp");
        sighted.accept(contact, address);
        if (host.connections().stream()
                .noneMatch(one -> one.remote().equals(contact)
                        && !one.relayed()
                        && one.remoteAddress().endpoint().map(Endpoint::ip).equals(Optional.of(listener.ip())))) {
            host.connectDirectly(
                    contact,
                    List.of(address),
                    /* holePunch= */ false,
                    BackgroundDial.TIMEOUT,
                    new BackgroundDial(host));
        }
    }
}
