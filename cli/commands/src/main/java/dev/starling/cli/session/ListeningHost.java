package dev.starling.cli.session;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.config.SwarmConfig;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.host.Withdrawal;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.World;
import dev.starling.reach.Ticket;
import java.util.List;
import java.util.function.Function;

/** A host in this process that serves tunnels under the command's lasting identity. */
public final class ListeningHost implements AutoCloseable {
    private static final int PEERS = 512;
    private static final int CONNECTIONS_OF_PEER = 64;

    /** The ways in which other peers reach the host. */
    enum Reach {
        /** At the addresses of {@code --listen} or at free ports, and through the bootstrap peers. */
        EVERYWHERE,
        /** At free ports and through the bootstrap peers, because another host of this process has the addresses of {@code --listen}. */
        THROUGH_NETWORK,
        /** Only at the addresses of {@code --listen}, because another process is reachable through the bootstrap peers. */
        AT_LISTEN_ADDRESSES
    }

    private final TunnelHostOptions network;
    private final boolean hasChosenAddresses;
    private final Withdrawal withdrawal = new Withdrawal();
    private final HostSession session;
    private final ProfileHost host;
    private volatile boolean reachable;

    ListeningHost(
            Shell shell,
            Console console,
            HostSettings settings,
            TunnelHostOptions network,
            StopSignal stop,
            Reach reach,
            Function<Peer, ProfileHost> keeper) {
        this.network = network;
        hasChosenAddresses = network.hasListenAddress() && reach != Reach.THROUGH_NETWORK;
        reachable = reach != Reach.AT_LISTEN_ADDRESSES;
        session = new HostSession.Builder(shell, console, settings)
                .server()
                .stoppedBy(stop)
                .open(options -> configure(options, console));
        // Other peers find this one at the DHT nodes that are closest to its id.
        if (reachable && !network.bootstrap().isEmpty()) {
            DhtMode.CLIENT.join(session.peer(), network.isPrivate(network.bootstrap()));
        }
        host = keeper.apply(session.peer());
    }

    private void configure(PeerOptions options, Console console) {
        // Each 'forward --stdio' without 'up' is a connection of its own, and tools such as Ansible start dozens at
        // once.
        SwarmConfig many = SwarmConfig.ofMany(
                Math.max(PEERS, PeerSettings.of(options).swarm().connections().inMax()));
        options.swarm(before -> many.connections(many.connections().perPeerMax(CONNECTIONS_OF_PEER)));
        options.reservesRelays(reachable);
        withdrawal.install(options);
        if (hasChosenAddresses) {
            network.applyListeners(options);
        } else {
            network.applyFreePorts(options, network.bootstrap(), console);
        }
        if (reachable) {
            network.applyNetwork(options, network.bootstrap(), console);
        }
    }

    public Peer peer() {
        return session.peer();
    }

    public World world() {
        return session.world();
    }

    public ProfileHost tunnels() {
        return host;
    }

    /** Returns whether this is the host that other peers reach through the bootstrap peers. */
    public boolean isReachable() {
        return reachable;
    }

    /** Returns the ticket. With a seed, it has only addresses that will be valid again. */
    public Ticket ticket() {
        List<Multiaddr> hints =
                network.bootstrap().isEmpty() || network.hasLastingAddresses() ? peer().addresses() : List.of();
        return Ticket.of(peer().peerId(), hints, network.bootstrap());
    }

    /** Gives way to another process. Open connections continue. */
    void withdraw() {
        reachable = false;
        withdrawal.fromAll(host, hasChosenAddresses);
    }

    /** Continues a withdrawal, and returns whether the host has nothing left to do. */
    boolean drain() {
        if (reachable || hasChosenAddresses) {
            return false;
        }
        Withdrawal.closeUnused(host);
        return peer().connections().isEmpty();
    }

    HostSession session() {
        return session;
    }

    @Override
    public void close() {
        reachable = false;
        session.close();
    }
}
