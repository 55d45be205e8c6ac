package dev.starling.cli.dht;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.core.IpAddress;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.libp2p.KadPeer;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** A command's host after it has joined the DHT. */
final class DhtSession implements AutoCloseable {

    private static final Duration REACH_WITHIN = Duration.ofSeconds(5);
    private static final Duration SEARCH_WITHIN = Duration.ofMinutes(1);

    private final HostSession session;
    private final HostSettings settings;
    private final Duration within;
    private final Dht dht;

    private DhtSession(HostSession session, HostSettings settings, Duration within, Dht dht) {
        this.session = session;
        this.settings = settings;
        this.within = within;
        this.dht = dht;
    }

    /** Opens a host and joins the DHT. */
    static DhtSession open(
            CliCommand command,
            Console console,
            HostSettings settings,
            DhtJoinOptions network,
            DhtOptions.Mode mode,
            Consumer<PeerOptions> more) {
        settings.check(command);
        network.check(command, settings);

        HostSession session = HostSession.open(command.shell(), console, settings, options -> {
            network.apply(options);
            more.accept(options);
        });
        try {
            Dht dht = Dht.on(session.peer(), network.network().mode(mode));
            DhtSession joined =
                    new DhtSession(session, settings, settings.explicitTimeout().orElse(SEARCH_WITHIN), dht);
            joined.join(network);
            return joined;
        } catch (RuntimeException | Error e) {
            session.close();
            throw e;
        }
    }

    private void join(DhtJoinOptions network) {
        if (!session.await("join", () -> dht.awaitRoutingTableSize(1, settings.joinTimeout()))) {
            throw new CommandFailed(InternalPeer.of(session.peer())
                    .protocolHost()
                    .bootstrapProblem()
                    .orElseGet(() -> whyNotJoined(network)));
        }
    }

    private String whyNotJoined(DhtJoinOptions network) {
        if (network.bootstrap().isEmpty()) {
            return "none of the stored DHT nodes responds; specify --bootstrap MULTIADDR with the address of a running DHT node";
        }
        Optional<Multiaddr> reserved = ProtocolHost.of(session.peer()).connections().stream()
                .map(HostConnection::remoteAddress)
                .filter(address -> !PeerBook.acceptable(address, Optional.of(IpAddress.LOOPBACK)))
                .findFirst();
        if (reserved.isPresent()) {
            return "the bootstrap peer is at " + reserved.get()
                    + ", in a reserved range that the DHT ignores; give it a public or a private address";
        }
        boolean mayServe = ProtocolHost.of(session.peer()).connections().stream()
                .anyMatch(one -> !one.identified().isDone()
                        || one.supportsProtocol(DhtOptions.PUBLIC)
                        || one.supportsProtocol(DhtOptions.LAN));
        return mayServe
                ? "the bootstrap peer is connected, but has not answered a DHT request within "
                        + Durations.text(settings.joinTimeout())
                        + "; wait longer with --timeout"
                        + (network.allowsPrivateAddresses() ? "" : ", or add --private if it has a private address")
                : "the bootstrap peer responds, but is not a DHT server. A 'starling host' becomes one"
                        + " when it is publicly reachable, and a 'starling host --dht server' at once";
    }

    HostSession host() {
        return session;
    }

    Dht dht() {
        return dht;
    }

    /**
     * Waits for the query's result.
     *
     * @throws CommandFailed if the query times out
     */
    <T> T await(DhtQuery<T> quest) {
        return inTime(quest).orElseThrow(this::tooLate);
    }

    CommandFailed tooLate() {
        return new CommandFailed("nothing was found within " + Durations.text(within) + "; wait longer with --timeout");
    }

    /** Waits for the query's result, and returns empty on a timeout. */
    <T> Optional<T> inTime(DhtQuery<T> quest) {
        try {
            return Optional.of(session.await("search", () -> quest.await(within)));
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.TIMEOUT) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns whether a peer that was found accepts a connection. The DHT's addresses may be half an hour old. */
    boolean reaches(KadPeer found) {
        Duration wait = settings.explicitTimeout().orElse(REACH_WITHIN);
        return session.await("reach", () -> {
            try {
                return dht().connect(found, wait).isOpen();
            } catch (PeerException unreachable) {
                return false;
            }
        });
    }

    @Override
    public void close() {
        session.close();
    }
}
