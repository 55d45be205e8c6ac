package dev.starling.cli.session;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.StopSignal;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.identity.Identity;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The host with which a command dials services while {@code starling up} does not run. Several run at once for one user, and NAT traversal
 * works for only one host of each peer id. So one that needs other peers to reach its target has a temporary identity, and acts for the
 * user's.
 */
final class DialingHost implements AutoCloseable {
    private final Console console;
    private final TunnelHostOptions network;
    private final List<NamedPeer> targets;
    private final List<Multiaddr> bootstrap;
    private final Optional<Identity> principal;
    private final HostSession session;
    private @Nullable Peer underOwnIdentity;

    DialingHost(
            CliCommand command,
            Console console,
            HostSettings given,
            TunnelHostOptions network,
            List<NamedPeer> targets,
            StopSignal stop) {
        this.console = console;
        this.network = network;
        this.targets = targets;
        boolean indirect = isIndirect(targets);
        bootstrap = bootstrapFor(command, network, targets);
        HostSettings settings = given.copy().as(IdentityUse.AUTHENTICATED_CLIENT);
        settings.dials(bootstrap, targets.stream().map(NamedPeer::address).toList());
        // A state folder serves one process, so its identity needs no delegation.
        principal = indirect && settings.state() == null
                ? settings.takeKey().or(() -> ProfileIdentity.stored(command.shell()))
                : Optional.empty();
        if (principal.isPresent()) {
            settings.as(IdentityUse.NONE);
        }
        session = new HostSession.Builder(command.shell(), console, settings)
                .server()
                .stoppedBy(stop)
                .open(options -> {
                    network.applyListeners(options);
                    apply(options, indirect && !network.hasListenAddress());
                });
        joinDht(session.peer());
    }

    private static boolean isIndirect(List<NamedPeer> targets) {
        return targets.stream()
                .anyMatch(peer -> peer.needsLookup() || peer.address().has(MultiaddrProtocol.P2P_CIRCUIT));
    }

    /** Returns the bootstrap peers that are needed to reach the targets. */
    static List<Multiaddr> bootstrapFor(CliCommand command, TunnelHostOptions network, List<NamedPeer> targets) {
        List<Multiaddr> nodes = new ArrayList<>();
        if (isIndirect(targets) || !command.configuration().provides("--bootstrap")) {
            nodes.addAll(network.bootstrap());
        }
        targets.forEach(target -> nodes.addAll(target.bootstrap()));
        return nodes.stream().distinct().toList();
    }

    private void apply(PeerOptions options, boolean atFreePorts) {
        options.outboundOnly(true);
        if (atFreePorts) {
            List<Multiaddr> contacted = new ArrayList<>(bootstrap);
            for (NamedPeer target : targets) {
                target.ticket().ifPresent(ticket -> contacted.addAll(ticket.addresses()));
                if (!target.needsLookup()) {
                    contacted.add(target.address());
                }
            }
            network.applyFreePorts(options, contacted, console);
        }
        network.applyNetwork(options, bootstrap, console);
    }

    private void joinDht(Peer peer) {
        if (!bootstrap.isEmpty()) {
            DhtMode.CLIENT.join(peer, network.isPrivate(bootstrap));
        }
    }

    Peer peer() {
        return session.peer();
    }

    /** Returns the identity for which this host acts. */
    Identity principal() {
        return principal.orElseGet(peer()::identity);
    }

    /** Gives a service the user's permissions. */
    void delegate(RemoteService service) {
        principal.ifPresent(identity -> service.onBehalfOf(identity, () -> peerOf(identity)));
    }

    private synchronized Peer peerOf(Identity identity) {
        Peer peer = underOwnIdentity;
        if (peer == null) {
            peer = session.addPeer(identity, options -> apply(options, /* atFreePorts= */ true));
            joinDht(peer);
            underOwnIdentity = peer;
        }
        return peer;
    }

    HostSession session() {
        return session;
    }

    @Override
    public void close() {
        session.close();
    }
}
