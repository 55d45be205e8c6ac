package dev.starling.cli.session;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.address.PeerAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** The options for reaching a peer that is known only by its id. */
public final class PeerLookupOptions {
    private static final Duration DIRECT_WITHIN = Duration.ofSeconds(3);

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            20,
            "Server ('starling seed' or a DHT node) through which to find PEER by its peer id, even behind a NAT, as HOST:PORT or multiaddr; may be repeated.");

    private Optional<NamedPeer> named = Optional.empty();

    public PeerLookupOptions() {}

    /**
     * Returns the address to connect to. The peer is required here, because picocli would report only a missing
     * argument and hide other errors.
     */
    public Multiaddr required(@Nullable NamedPeer peer, CliCommand command) {
        if (peer == null) {
            throw command.usage("missing argument PEER: specify a contact, a ticket, or the host's multiaddr, such as"
                    + " /ip4/192.0.2.7/tcp/4001");
        }
        if (peer.needsLookup() && bootstrap.addresses().isEmpty() && !peer.hasHints()) {
            throw command.usage("cannot locate " + peer.label()
                    + ": specify its address, or --bootstrap MULTIADDR with a peer that it is connected with");
        }
        named = Optional.of(peer);
        // A peer with a known address is no reason to contact the configured network.
        boolean unneeded = !peer.needsLookup() && command.configuration().providesForAllCommands("--bootstrap");
        bootstrap.replace(
                Stream.concat(unneeded ? Stream.empty() : bootstrap.addresses().stream(), peer.bootstrap().stream())
                        .distinct()
                        .toList());
        return peer.address();
    }

    /** Opens a host that can locate {@code to}, also if it is only a peer id. */
    public HostSession open(Shell shell, Console console, HostSettings settings, Multiaddr to) {
        settings.dials(bootstrap.addresses(), List.of(to));
        HostSession session = HostSession.open(shell, console, settings, this::apply);
        named.ifPresent(session::hint);
        if (PeerAddressConverter.isId(to) && !bootstrap.addresses().isEmpty()) {
            // The bootstrap peers may relay for the target, or belong to a DHT that knows its addresses.
            DhtMode.CLIENT.join(session.peer(), allLoopback());
        }
        return session;
    }

    /**
     * Returns the connection for a long stream. If the first one is a limited relay circuit, waits briefly for a direct
     * one.
     */
    public static Connection preferUnlimited(HostSession session, Console console, Connection first) {
        if (first.relayLimit().isEmpty()) {
            return first;
        }
        Connection best = session.await("connect", () -> DirectConnections.await(session.peer(), first, DIRECT_WITHIN));
        best.relayLimit().ifPresent(limit -> limit.nearlyReached().onValue(console::note));
        return best;
    }

    private List<IpAddress> known() {
        return bootstrap.addresses().stream()
                .flatMap(address -> address.endpoint().stream())
                .map(endpoint -> endpoint.ip())
                .toList();
    }

    private boolean allLoopback() {
        List<IpAddress> known = known();
        return known.size() == bootstrap.addresses().size() && known.stream().allMatch(IpAddress::isLoopback);
    }

    /** Hole punching needs a listening port, so listen by default. */
    private void apply(PeerOptions options) {
        options.listenByDefault(true);
        bootstrap.addresses().forEach(address -> options.bootstrap(address.toString()));
    }
}
