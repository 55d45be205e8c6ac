package dev.starling.internal.host.mdns;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.link.LocalDiscovery;
import dev.starling.internal.libp2p.discovery.MdnsCommand;
import dev.starling.internal.libp2p.discovery.MdnsConfig;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.internal.libp2p.discovery.MdnsMachine;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.LocalNetwork;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs multicast DNS for a peer, with one socket for each local network, opened and closed as the networks change. This
 * class is thread-safe.
 */
public final class MdnsDiscovery implements LocalDiscovery {
    private static final IpAddress GROUP_V4 = IpAddress.parse("224.0.0.251");
    private static final IpAddress GROUP_V6 = IpAddress.parse("ff02::fb");
    /** The maximum message size (RFC 6762 §17). */
    private static final int DATAGRAM_BYTES_MAX = 9000;

    private final int port;
    private final MdnsMachine machine;
    private final Consumer<? super String> warnings;
    private final DatagramRun<MdnsCommand> run;
    private final DatagramDriver.Watch watch;
    private final JoinedNetworks networks = new JoinedNetworks();
    private List<Multiaddr> own = List.of();
    private volatile SortedMap<String, Long> counters = new TreeMap<>();
    private volatile List<String> links = List.of();

    private MdnsDiscovery(
            DatagramDriver datagrams,
            PeerId self,
            MdnsConfig config,
            int port,
            Consumer<? super MdnsEvent> events,
            Consumer<? super String> warnings) {
        this.port = port;
        this.warnings = warnings;
        machine = new MdnsMachine(self, config);
        run = datagrams.open(new DatagramJob<>(
                "mdns-" + self,
                new AttachingMachine(),
                List.of(),
                DATAGRAM_BYTES_MAX,
                events,
                broken -> warnings.accept(
                        "multicast DNS has stopped because of a defect in Starling; please report it: " + broken)));
        run.begin();
        watch = datagrams.networks(now -> run.onLoop(() -> onNetworks(now)));
    }

    /**
     * Starts multicast DNS.
     *
     * @param port 5353, or another port for an isolated group
     * @param events receives found and lost peers on the machine's event loop; must not block
     * @param warnings receives a human-readable message if a network cannot be used, on the same loop; must not block
     */
    public static MdnsDiscovery open(
            DatagramDriver datagrams,
            PeerId self,
            MdnsConfig config,
            int port,
            Consumer<? super MdnsEvent> events,
            Consumer<? super String> warnings) {
        return new MdnsDiscovery(datagrams, self, config, port, events, warnings);
    }

    /**
     * Sets the addresses to advertise, with or without {@code /p2p}. {@code 0.0.0.0} and {@code ::} are replaced with
     * the addresses of the networks.
     */
    @Override
    public void addresses(List<Multiaddr> now) {
        run.onLoop(() -> {
            own = List.copyOf(now);
            publishAddresses();
        });
    }

    /** Returns the counters as of the machine's last input. */
    @Override
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>(counters);
        all.putAll(run.counters());
        return all;
    }

    /** Returns the names of the joined networks, such as {@code eth0/ipv4}. */
    public List<String> links() {
        return links;
    }

    @Override
    public void close() {
        watch.close();
        run.command(new MdnsCommand.Stop());
        run.close();
    }

    private void publishAddresses() {
        run.command(new MdnsCommand.Addresses(networks.withoutWildcards(own)));
    }

    private void onNetworks(List<LocalNetwork> now) {
        JoinedNetworks.Changes changes = networks.update(now);
        changes.removedSockets().forEach(socket -> {
            run.leave(socket);
            run.command(new MdnsCommand.Detach(socket));
        });
        changes.added().forEach((socket, network) -> run.join(socket, network, group(network)));
        changes.renumbered().forEach((socket, network) -> run.command(attach(socket, network)));
        if (changes.any()) {
            publishAddresses();
        }
    }

    private Endpoint group(LocalNetwork network) {
        return new Endpoint(network.v4() ? GROUP_V4 : GROUP_V6, port);
    }

    private MdnsCommand.Attach attach(int socket, LocalNetwork network) {
        return new MdnsCommand.Attach(
                socket,
                group(network),
                network.subnets().stream()
                        .map(subnet -> new MdnsCommand.Subnet(subnet.address(), subnet.prefixBits()))
                        .toList());
    }

    /** Wraps the mDNS machine and attaches each network to it once the network's socket is open. */
    private final class AttachingMachine implements Machine<DatagramInput<MdnsCommand>, DatagramOutput<MdnsEvent>> {
        @Override
        public void handle(DatagramInput<MdnsCommand> input, Env<? super DatagramOutput<MdnsEvent>> env) {
            switch (input) {
                case DatagramInput.SocketOpened<MdnsCommand>(int socket, Endpoint local) ->
                    networks.opened(socket)
                            .ifPresent(network ->
                                    machine.handle(new DatagramInput.Command<>(attach(socket, network)), env));
                case DatagramInput.SocketFailed<MdnsCommand>(int socket, String reason) -> {
                    networks.joinFailed(socket)
                            .ifPresent(network -> warnings.accept("cannot use multicast DNS on " + network + ": "
                                    + reason + "; peers there will not be found unless they are dialed"));
                    machine.handle(input, env);
                }
                case DatagramInput.Received<MdnsCommand> received -> machine.handle(received, env);
                case DatagramInput.Command<MdnsCommand> command -> machine.handle(command, env);
                case DatagramInput.Tick<MdnsCommand> tick -> machine.handle(tick, env);
            }
            counters = machine.counters();
            links = networks.names();
        }

        @Override
        public long deadlineNs() {
            return machine.deadlineNs();
        }
    }
}
