package dev.starling.cli.session;

import dev.starling.cli.address.PeerAddress;
import dev.starling.cli.address.StreamAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.RelayLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Who can bring this peer together with another that is known by its id alone. */
public final class MeetingOptions {
    private static final Duration DIRECT_WITHIN = Duration.ofSeconds(3);
    private static final Duration LOOK = Duration.ofMillis(10);

    @Option(
            names = "--bootstrap",
            paramLabel = "MULTIADDR",
            converter = StreamAddress.class,
            order = 20,
            description =
                    "A peer that the other one is connected with, too, such as 'starling seed --relay', or a member of the"
                            + " same Kademlia network: with it a peer id is enough, also where both are behind NATs; may be"
                            + " repeated.")
    List<Multiaddr> bootstrap = new ArrayList<>();

    public MeetingOptions() {}

    /** Whom to connect with. */
    public Multiaddr required(@Nullable Multiaddr address, CliCommand command) {
        Multiaddr to = HostSettings.required(address, command);
        if (PeerAddress.isId(to) && bootstrap.isEmpty()) {
            throw command.usage("where is " + to.peerId().orElseThrow()
                    + "? Say its address, or --bootstrap MULTIADDR with a peer that it is connected with");
        }
        return to;
    }

    /** Opens a host that reaches whoever is named by a peer id alone. */
    public HostSession open(Shell shell, Console console, HostSettings settings, Multiaddr to) {
        HostSession session = HostSession.open(shell, console, settings, this::apply);
        if (PeerAddress.isId(to)) {
            // Those to begin with may relay for the other one, or serve a Kademlia network that knows where it is.
            DhtMode.CLIENT.join(session.peer(), isHere());
        }
        return session;
    }

    /** The connection for a stream that may be long: over a relay with a limit a direct one is waited for, for a moment. */
    public static Connection roomy(HostSession session, Console console, Connection first) {
        Optional<RelayLimit> limit = first.limit();
        if (limit.isEmpty()) {
            return first;
        }
        Duration until = session.world().elapsed().plus(DIRECT_WITHIN);
        while (session.world().elapsed().compareTo(until) < 0) {
            for (Connection one : session.peer().connections()) {
                if (one.remote().equals(first.remote()) && !one.relayed() && one.isOpen()) {
                    return one;
                }
            }
            session.stop().check();
            session.world().sleep(LOOK);
        }
        limit.get().nearlyReached().onValue(console::note);
        return first;
    }

    private List<IpAddress> known() {
        return bootstrap.stream()
                .flatMap(address -> address.endpoint().stream())
                .map(endpoint -> endpoint.ip())
                .toList();
    }

    private boolean isHere() {
        List<IpAddress> known = known();
        return known.size() == bootstrap.size() && known.stream().allMatch(IpAddress::isLoopback);
    }

    /** Routers let the other side in at a port on which we listen. */
    private void apply(PeerOptions options) {
        options.listenByDefault(true);
        bootstrap.forEach(address -> options.bootstrap(address.toString()));
    }
}
