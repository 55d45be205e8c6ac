package dev.starling.cli.host;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.cli.frame.Console;
import dev.starling.cli.session.HostSession;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.reach.Connectivity;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records when relayed and direct connections to a peer open. A relayed connection is often followed by a direct one.
 */
final class PathWatch {
    private final HostSession session;
    private final Console console;
    private final Duration began;
    private final Map<PeerId, Duration> relayed = new ConcurrentHashMap<>();
    private final Map<PeerId, Duration> direct = new ConcurrentHashMap<>();

    PathWatch(HostSession session, Console console) {
        this.console = console;
        this.session = session;
        began = session.world().elapsed();
        session.peer().onConnection(this::onEvent);
    }

    /** Records the first connection, whose event may arrive later. */
    HostSession.TimedConnection first(HostSession.TimedConnection reached) {
        Connection connection = reached.connection();
        (connection.relayed() ? relayed : direct)
                .merge(
                        connection.remote(),
                        reached.took(),
                        (recorded, took) -> recorded.compareTo(took) < 0 ? recorded : took);
        return reached;
    }

    private void onEvent(ConnectionEvent event) {
        if (event instanceof ConnectionEvent.Opened(Connection connection)) {
            (connection.relayed() ? relayed : direct)
                    .putIfAbsent(connection.remote(), session.world().elapsed().minus(began));
        }
    }

    /** Returns the best open connection to the same peer, preferring a direct one. */
    Connection best(Connection first) {
        if (!first.relayed() && first.isOpen()) {
            return first;
        }
        return session.peer().connections().stream()
                .filter(one -> one.remote().equals(first.remote()) && one.isOpen())
                .min(Comparator.comparing(Connection::relayed))
                .orElse(first);
    }

    PingPath.Fields fields(Connection first) {
        Connection now = best(first);
        return new PingPath.Fields(
                now.relayed() ? "relayed" : "direct",
                Connectivity.pathKind(session.peer(), now).code(),
                Connectivity.whyRelayed(session.peer(), now).map(console::withOptions),
                millis(relayed.get(first.remote())),
                millis(direct.get(first.remote())));
    }

    private static @Nullable Double millis(@Nullable Duration time) {
        return time == null ? null : time.toNanos() / (double) MS;
    }

    /** Describes the path as text. */
    String text(Connection first) {
        Duration since = direct.get(first.remote());
        Connection now = best(first);
        if (!now.relayed() && (!first.relayed() || since == null)) {
            return ", direct (" + Connectivity.pathKind(session.peer(), now).code() + ")";
        }
        if (since != null && now.relayed()) {
            return " through a relay; the direct path was lost";
        }
        return since == null
                ? " through a relay"
                        + Connectivity.whyRelayed(session.peer(), first)
                                .map(why -> "\nno direct path: " + why)
                                .orElse("")
                : String.format(
                        Locale.ROOT,
                        " through a relay, directly after %.1f ms (%s)",
                        since.toNanos() / (double) MS,
                        Connectivity.pathKind(session.peer(), now).code());
    }
}
