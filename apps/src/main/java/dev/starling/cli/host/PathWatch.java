package dev.starling.cli.host;

import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.session.HostSession;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.reach.Paths;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** By which ways a peer was reached, and when: a connection over a relay is often followed by a direct one. */
final class PathWatch {
    private static final double NS_PER_MS = 1e6;

    private final HostSession session;
    private final Duration began;
    private final Map<PeerId, Duration> relayed = new ConcurrentHashMap<>();
    private final Map<PeerId, Duration> direct = new ConcurrentHashMap<>();

    PathWatch(HostSession session) {
        this.session = session;
        began = session.world().elapsed();
        session.peer().onConnection(this::onEvent);
    }

    /** The first connection is there; its event may come later. */
    HostSession.Reached first(HostSession.Reached reached) {
        Connection connection = reached.connection();
        (connection.relayed() ? relayed : direct)
                .merge(connection.remote(), reached.took(), (told, took) -> told.compareTo(took) < 0 ? told : took);
        return reached;
    }

    private void onEvent(ConnectionEvent event) {
        if (event instanceof ConnectionEvent.Opened(Connection connection)) {
            (connection.relayed() ? relayed : direct)
                    .putIfAbsent(connection.remote(), session.world().elapsed().minus(began));
        }
    }

    /** The best connection that there is now with whom this one is. */
    Connection best(Connection first) {
        if (!first.relayed() && first.isOpen()) {
            return first;
        }
        return session.peer().connections().stream()
                .filter(one -> one.remote().equals(first.remote()) && one.isOpen())
                .min(Comparator.comparing(Connection::relayed))
                .orElse(first);
    }

    /** The present way, and the time to each. */
    JsonLine fields(JsonLine line, Connection first) {
        Connection now = best(first);
        line.with("path", now.relayed() ? "relayed" : "direct");
        line.with("method", Paths.of(session.peer(), now).code());
        Paths.whyRelayed(session.peer(), now).ifPresent(why -> line.with("whyRelayed", why));
        time(line, "relayedMs", Optional.ofNullable(relayed.get(first.remote())));
        time(line, "directMs", Optional.ofNullable(direct.get(first.remote())));
        return line;
    }

    private static void time(JsonLine line, String name, Optional<Duration> after) {
        after.ifPresentOrElse(time -> line.with(name, time.toNanos() / NS_PER_MS), () -> line.withNull(name));
    }

    /** The same for people; nothing where there is nothing to tell. */
    String text(Connection first) {
        Duration since = direct.get(first.remote());
        if (!relayed.containsKey(first.remote())) {
            return "";
        }
        if (since != null && best(first).relayed()) {
            return " by way of a relay; the direct way that was found has gone";
        }
        return since == null
                ? " by way of a relay"
                        + Paths.whyRelayed(session.peer(), first)
                                .map(why -> "\nno direct way: " + why)
                                .orElse("")
                : String.format(
                        Locale.ROOT,
                        " by way of a relay, directly after %.1f ms (%s)",
                        since.toNanos() / NS_PER_MS,
                        Paths.of(session.peer(), best(first)).code());
    }
}
