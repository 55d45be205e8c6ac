package dev.starling.cli.tunnel;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.DhtMode;
import dev.starling.cli.session.HostSession;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.netcheck.AddressScope;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.SharedIdentity;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.bootstrap.BootstrapStatus;
import dev.starling.reach.Ticket;
import dev.starling.relay.RelayStatus;
import dev.starling.swarm.SwarmConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run of {@code expose}. It reports whether the peer can be reached, and takes over when the primary process ends. */
final class ExposeRun {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration HAND_OVER_WAIT = Duration.ofSeconds(5);
    private static final Duration REACHABLE_WITHIN = Duration.ofSeconds(5);
    private static final Duration REACHABLE_BY_DHT_WITHIN = Duration.ofSeconds(30);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int PEERS = 512;
    private static final int CONNECTIONS_OF_PEER = 64;

    private final HostSession session;
    private final TunnelHostOptions network;
    private final List<TunnelDeclaration> tunnels;
    private final Console console;

    ExposeRun(HostSession session, TunnelHostOptions network, List<TunnelDeclaration> tunnels, Console console) {
        this.session = session;
        this.network = network;
        this.tunnels = tunnels;
        this.console = console;
    }

    /** Each {@code forward --stdio} is a connection of its own, and tools such as Ansible start dozens at once. */
    static void allowManyCallers(PeerOptions options) {
        SwarmConfig many = SwarmConfig.ofMany(PEERS);
        options.swarm(before -> many.connections(many.connections().perPeerMax(CONNECTIONS_OF_PEER)));
    }

    private Optional<SharedIdentity> secondary() {
        return session.share().filter(share -> !share.isPrimary());
    }

    /** Starts the tunnels and prints the {@code listening} event. */
    void start() {
        session.share().ifPresent(this::requireUnusedNames);
        session.services().expose(tunnels);
        List<Multiaddr> addresses = session.peer().addresses();
        Optional<SharedIdentity> share = secondary();
        if (share.isPresent()) {
            Optional<RunningCommand> primary = awaitHandOver(share.get());
            addresses =
                    addresses.isEmpty() && primary.isPresent() ? primary.get().addresses() : addresses;
            console.note(share.get().describePrimary() + " has the same identity and answers for this one; when it"
                    + " ends, open connections break and this process takes over");
        } else {
            joinDht(session.peer());
        }
        print(addresses);
    }

    private void requireUnusedNames(SharedIdentity share) {
        for (RunningCommand other : share.siblings()) {
            for (TunnelDeclaration theirs : other.tunnels()) {
                if (tunnels.stream().anyMatch(own -> own.name().equals(theirs.name()))) {
                    throw new CommandFailed(other.command() + " already exposes a service named " + theirs.name()
                            + "; end it, or choose another --name");
                }
            }
        }
    }

    private Optional<RunningCommand> awaitHandOver(SharedIdentity share) {
        List<String> names = tunnels.stream().map(TunnelDeclaration::name).toList();
        Duration end = session.world().elapsed().plus(HAND_OVER_WAIT);
        while (true) {
            Optional<RunningCommand> primary = share.siblings().stream()
                    .filter(other -> other.primary() && other.serving().containsAll(names))
                    .findFirst();
            if (primary.isPresent() || session.world().elapsed().compareTo(end) >= 0) {
                return primary;
            }
            pause();
        }
    }

    private void pause() {
        session.stop().within(POLL_INTERVAL);
        session.stop().check();
    }

    /** Other peers find this one at the DHT nodes that are closest to its id. */
    private void joinDht(Peer peer) {
        if (!network.bootstrap().isEmpty()) {
            DhtMode.CLIENT.join(peer, network.isPrivate(network.bootstrap()));
        }
    }

    private void print(List<Multiaddr> addresses) {
        String id = session.peer().peerId().toString();
        List<Multiaddr> hints = network.bootstrap().isEmpty() || network.hasListenAddress() ? addresses : List.of();
        String ticket =
                Ticket.of(session.peer().peerId(), hints, network.bootstrap()).toString();
        String first = tunnels.getFirst().name();
        console.result(
                () -> JsonLine.event("listening")
                        .with("peerId", id)
                        .with("addrs", texts(addresses))
                        .with("ticket", ticket)
                        .with(
                                "services",
                                tunnels.stream().map(TunnelDeclaration::name).toList()),
                () -> tunnels.stream().map(this::describe).collect(Collectors.joining("\n"))
                        + "\non the other machine, with a contact's name or with this ticket:\n  starling forward "
                        + ticket + " " + TerminalText.word(first) + " --local 127.0.0.1:0\n"
                        + console.paint().faint("(press Ctrl-C to stop)"));
        if (network.bootstrap().isEmpty()
                && addresses.stream().allMatch(address -> AddressScope.of(address) == AddressScope.THIS_MACHINE)) {
            console.note(
                    "only this machine can connect; for others, run 'starling init', or add --bootstrap or --listen");
        }
    }

    private String describe(TunnelDeclaration tunnel) {
        return console.paint().strong(TerminalText.inline(tunnel.target() + " is exposed as " + tunnel.name())) + " to "
                + (tunnel.everyone() ? "every peer" : String.join(", ", tunnel.allowed()));
    }

    private static List<String> texts(List<Multiaddr> addresses) {
        return addresses.stream().map(Multiaddr::toString).toList();
    }

    /**
     * Blocks until the command is stopped.
     *
     * @param showStatus lets {@code starling status} describe a peer until the result is closed
     */
    void await(Function<Peer, CommandEnvironment.StatusRegistration> showStatus) {
        Optional<SharedIdentity> share = secondary();
        while (share.isPresent() && !share.get().claimPrimary()) {
            pause();
        }
        Peer peer = share.isPresent() ? takeOver() : session.peer();
        CommandEnvironment.StatusRegistration status = showStatus.apply(peer);
        try (status) {
            if (!network.bootstrap().isEmpty()) {
                reportReachability(peer);
            }
            session.stop().await();
        }
    }

    private Peer takeOver() {
        Peer peer = session.addPeer(session.peer().identity(), options -> {
            allowManyCallers(options);
            network.applyFreePorts(options, network.bootstrap(), console);
            network.applyNetwork(options, network.bootstrap(), console);
        });
        session.services().serveOn(peer);
        joinDht(peer);
        console.note("the other process has ended, so this one now answers for this identity");
        return peer;
    }

    /** Reports each time that other networks gain or lose the means to reach this peer, until the command is stopped. */
    private void reportReachability(Peer peer) {
        boolean lookup = network.bootstrap().stream().anyMatch(address -> address.has(MultiaddrProtocol.DNSADDR));
        long refusalsBefore = 0;
        while (true) {
            Duration quietUntil = session.world().elapsed().plus(lookup ? REACHABLE_BY_DHT_WITHIN : REACHABLE_WITHIN);
            boolean reported = false;
            while (!session.await("reachability", () -> peer.awaitReachable(CHECK_INTERVAL))) {
                if (!reported && session.world().elapsed().compareTo(quietUntil) >= 0) {
                    console.note("other networks cannot reach this peer, because "
                            + obstacle(peer, refusals(peer) > refusalsBefore) + "; retrying periodically");
                    reported = true;
                }
            }
            console.result(
                    () -> JsonLine.event("reached").with("addrs", texts(peer.addresses())),
                    () -> "other peers can now reach this one");
            refusalsBefore = refusals(peer);
            while (session.await("reachability", () -> peer.awaitReachable(CHECK_INTERVAL))) {
                session.stop().within(CHECK_INTERVAL);
                session.stop().check();
            }
        }
    }

    private static long refusals(Peer peer) {
        Map<String, Long> counters = peer.status().counters();
        return Stream.of(RelayStatus.PERMISSION_DENIED, RelayStatus.RESERVATION_REFUSED)
                .mapToLong(status -> counters.getOrDefault("host.relay-" + status.code(), 0L))
                .sum();
    }

    private String obstacle(Peer peer, boolean refused) {
        String nodes = String.join(", ", texts(network.bootstrap()));
        if (refused) {
            return "the relay at " + nodes + " refuses it (ask its operator to allow " + peer.peerId() + ")";
        }
        return BootstrapStatus.problemOf(peer).orElse("no relay was found through " + nodes);
    }
}
