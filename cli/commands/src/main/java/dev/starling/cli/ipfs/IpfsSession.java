package dev.starling.cli.ipfs;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Output;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.ReachabilityReport;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.ipfs.BlockStore;
import dev.starling.ipfs.DagLimits;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A command's host with IPFS running on it. */
final class IpfsSession implements AutoCloseable {
    static final long MEMORY_CACHE_BYTES = 16 << 20;

    private static final Duration SEARCH_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration ADDRESS_CHECK_INTERVAL = Duration.ofSeconds(1);
    /** A shorter timeout could end within the backoff after a failed dial, and hide the reason of that failure. */
    private static final Duration RETRY_FROM = Duration.ofSeconds(5);
    /** Without a network, a block that the local files lack will never arrive. */
    private static final Duration OFFLINE_TIMEOUT = Duration.ofMillis(1);

    /** A blocking operation that writes to a stream. */
    interface Writing<T> {
        T run() throws IOException;
    }

    private final HostSession host;
    private final Console console;
    private final NetworkOptions network;
    private @Nullable BlockStore store;
    private @Nullable Ipfs ipfs;
    private boolean offline;
    private boolean hasRouter;

    private IpfsSession(HostSession host, Console console, NetworkOptions network) {
        this.host = host;
        this.console = console;
        this.network = network;
    }

    /** Opens a host that serves content. The options must have been checked. */
    static IpfsSession forServing(CliCommand command, Console console, NetworkOptions network, DagLimits limits) {
        IpfsSession session = open(command, console, network, /* serves= */ true);
        return session.start(
                () -> session.options(DhtOptions.Mode.AUTO)
                        .store(BlockStore.inMemory(0))
                        .limits(limits),
                /* needsPeer= */ false);
    }

    /**
     * Opens a host that fetches content, under a new identity unless the user names one. The options must have been checked.
     *
     * @param lasting whether the command runs until it is stopped, so that it can wait for its peers
     */
    static IpfsSession forFetching(CliCommand command, Console console, FetchOptions fetch, boolean lasting) {
        NetworkOptions network = fetch.network;
        network.settings.as(IdentityUse.NONE);
        IpfsSession session = open(command, console, network, /* serves= */ false);
        session.hasRouter = !fetch.routers.isEmpty();
        boolean searches = fetch.findsProviders() && !command.given().contains("--timeout");
        Supplier<IpfsOptions> options = () -> {
            BlockStore store = fetch.openStore();
            session.store = store;
            IpfsOptions chosen = session.options(DhtOptions.Mode.CLIENT)
                    .store(store)
                    .limits(fetch.limits.chosen())
                    .timeout(searches ? SEARCH_TIMEOUT : network.settings.timeout());
            return fetch.routers.isEmpty() && fetch.gateways.isEmpty()
                    ? chosen
                    : chosen.http(session.host.world(), fetch.routers, fetch.gateways);
        };
        return session.start(options, !lasting && !fetch.findsProviders() && network.settings.state() == null);
    }

    /** Opens a host without any connection, for a command that works on local files. */
    static IpfsSession offline(CliCommand command, Console console, DagLimits limits) {
        NetworkOptions none = new NetworkOptions();
        none.settings.as(IdentityUse.NONE);
        IpfsSession session = open(command, console, none, /* serves= */ false);
        session.offline = true;
        return session.start(
                () -> session.options(DhtOptions.Mode.CLIENT)
                        .store(BlockStore.inMemory(0))
                        .limits(limits)
                        .timeout(OFFLINE_TIMEOUT),
                /* needsPeer= */ false);
    }

    private static IpfsSession open(CliCommand command, Console console, NetworkOptions network, boolean serves) {
        HostSession host = new HostSession.Builder(command.shell(), console, network.settings)
                .server()
                .open(options -> network.apply(options, serves, console));
        return new IpfsSession(host, console, network);
    }

    private IpfsOptions options(DhtOptions.Mode mode) {
        return options(host.peer(), mode);
    }

    private IpfsOptions options(Peer peer, DhtOptions.Mode mode) {
        IpfsOptions options = IpfsOptions.defaults().onWarning(console::note);
        return network.usesDht()
                ? options.dht(Dht.on(peer, network.dht.network().mode(mode)))
                : options.withoutDht();
    }

    private IpfsSession start(Supplier<IpfsOptions> options, boolean needsPeer) {
        try {
            ipfs = Ipfs.on(host.peer(), options.get());
            connect(needsPeer);
            return this;
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Dials all named peers at once. If they are the only source, the command fails as soon as all dials have failed. */
    private void connect(boolean needsPeer) {
        Pending<Boolean> reached = host.world().pending();
        AtomicInteger open = new AtomicInteger(network.peers.size());
        for (Multiaddr address : network.peers) {
            Pending<Connection> dial = ipfs().addProvider(address);
            host.world().spawn("dial", () -> {
                try {
                    awaitProvider(address, dial);
                    reached.complete(true);
                } catch (PeerException e) {
                    if (open.decrementAndGet() == 0 && needsPeer) {
                        reached.fail(e);
                    } else if (e.code() != PeerException.Code.INTERRUPTED && e.code() != PeerException.Code.CLOSED) {
                        console.note(String.valueOf(e.getMessage()));
                    }
                }
            });
        }
        Duration timeout = network.settings.timeout();
        if (needsPeer
                && !network.peers.isEmpty()
                && host.await("connect", () -> reached.await(timeout)).isEmpty()) {
            throw new CommandFailed(
                    "no connection to "
                            + network.peers.stream().map(Multiaddr::toString).collect(Collectors.joining(" or "))
                            + " within "
                            + Durations.text(timeout)
                            + "; check the address and that no firewall blocks its TCP or UDP port, or wait longer with --timeout");
        }
    }

    /** Waits for the exchange's own dial, and continues for the user's timeout if that fails. */
    private void awaitProvider(Multiaddr address, Pending<Connection> dial) {
        try {
            dial.await(Duration.ofMinutes(1));
        } catch (PeerException failure) {
            host.peer()
                    .connect(
                            address,
                            network.settings
                                    .explicitTimeout()
                                    .filter(timeout -> timeout.compareTo(RETRY_FROM) >= 0)
                                    .orElseThrow(() -> failure));
        }
    }

    HostSession host() {
        return host;
    }

    Ipfs ipfs() {
        return Objects.requireNonNull(ipfs);
    }

    /** Runs an operation so that Ctrl-C ends the wait, and adds the option that helps to its errors. */
    <T> T await(Writing<T> operation) {
        try {
            return host.await("ipfs", () -> {
                try {
                    return operation.run();
                } catch (IOException e) {
                    throw Output.failure(e);
                }
            });
        } catch (PeerException e) {
            if (offline && e.code() == PeerException.Code.TIMEOUT) {
                throw new CommandFailed(
                        "one of the added files has changed or become unreadable since it was hashed; run the command again");
            }
            throw new CommandFailed(e.getMessage() + advice(e));
        }
    }

    private String advice(PeerException failure) {
        if (Subcode.DNS_TIMEOUT.is(failure)) {
            return "; check this machine's DNS settings, or wait longer with --timeout";
        }
        if (Subcode.NO_PROVIDER.is(failure) && network.usesDht() && !hasRouter) {
            return console.advice(
                    ". Much content is known only to indexers, so try ",
                    "--delegated-router",
                    " " + Configuration.PUBLIC_ROUTER
                            + ", which learns the CID and your IP address. Otherwise check that a provider is online, or wait longer with --timeout");
        }
        if (Subcode.INSIDE_BLOCK.is(failure)) {
            return "; 'starling ipfs cat --codec dag-json' prints it";
        }
        if (failure.code() == PeerException.Code.TIMEOUT) {
            return network.usesDht()
                    ? ". Check that a provider is online, or wait longer with --timeout"
                    : ". Name a provider with --peer, search the DHT with --bootstrap, or wait longer with --timeout";
        }
        if (Subcode.NO_DHT.is(failure)) {
            return "; give --bootstrap with a DHT node, and omit --no-dht";
        }
        if (Subcode.TOO_MANY_ENTRIES.is(failure)) {
            return console.advice("; ", "--max-entries", " raises the limit");
        }
        return Subcode.TOO_MANY_BYTES.is(failure) ? console.advice("; ", "--max-size", " raises the limit") : "";
    }

    /** Prints the host's addresses and the announcements of its content, and blocks until the command is stopped. */
    void serve(List<Cid> roots) {
        Peer peer = host.peer();
        List<String> addresses =
                peer.addresses().stream().map(Multiaddr::toString).toList();
        console.result(
                () -> new ListeningEvent(peer.peerId().toString(), addresses),
                () -> "serving at\n  " + String.join("\n  ", addresses) + "\n"
                        + console.paint().faint("(press Ctrl-C to stop)"));
        host.world().spawn("relay addresses", () -> reportRelayAddresses(peer, Set.copyOf(addresses), roots));
        host.continueAfterTakeover(successor -> {
            Ipfs.on(successor, options(successor, DhtOptions.Mode.CLIENT).store(ipfs().store()));
            host.world().spawn("relay addresses", () -> reportRelayAddresses(successor, Set.of(), roots));
        });
        if (network.usesDht()) {
            roots.forEach(this::reportAnnouncement);
        } else if (!network.noDht) {
            console.note(
                    "the content is not announced, so others need one of these addresses for --peer; to announce it, add"
                            + " --bootstrap with a DHT node, such as /dnsaddr/bootstrap.libp2p.io");
        }
        host.serve(new DrainOptions());
    }

    /**
     * Prints the addresses at relays, which a peer behind a NAT gets only later, until the world closes. They can fill a screen, so the
     * roots follow them.
     */
    private void reportRelayAddresses(Peer peer, Set<String> initial, List<Cid> roots) {
        Set<String> printed = initial;
        while (true) {
            List<String> relayed = peer.addresses().stream()
                    .filter(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT))
                    .map(Multiaddr::toString)
                    .toList();
            if (!printed.containsAll(relayed)) {
                printed = Set.copyOf(relayed);
                console.result(
                        () -> new ReachabilityReport.ReachedEvent(relayed),
                        () -> "other networks reach this peer at\n  " + String.join("\n  ", relayed)
                                + roots.stream()
                                        .map(root -> "\nserving " + root)
                                        .collect(Collectors.joining()));
            }
            host.world().sleep(ADDRESS_CHECK_INTERVAL);
        }
    }

    private void reportAnnouncement(Cid root) {
        Pending<Integer> announced = ipfs().providerRecordCount(root);
        Optional<Integer> holders = Optional.empty();
        while (holders.isEmpty()) {
            holders = host.await("announce", () -> announced.await(Duration.ofHours(1)));
        }
        int nodes = holders.get();
        console.result(
                () -> new ProvidedEvent(root.toString(), nodes),
                () -> "announced " + root + " to " + nodes + (nodes == 1 ? " DHT node" : " DHT nodes"));
    }

    @Override
    public void close() {
        try (BlockStore _ = store) {
            host.close();
        }
    }

    record ListeningEvent(String peerId, List<String> addrs) implements JsonEvent {}

    record ProvidedEvent(String cid, int holders) implements JsonEvent {}
}
