package dev.starling.cli.host;

import dev.starling.cli.session.HostSession;
import dev.starling.encoding.PeerId;
import java.time.Duration;
import java.util.Locale;

/** A connection of the command's own host. */
record OwnPingPath(HostSession session, PathWatch paths, HostSession.TimedConnection first, Duration timeout)
        implements PingPath {
    @Override
    public PeerId remote() {
        return first.connection().remote();
    }

    @Override
    public Duration connectTime() {
        return first.took();
    }

    @Override
    public Duration ping() {
        return session.await("ping", () -> paths.best(first.connection()).ping(timeout));
    }

    @Override
    public boolean isOpen() {
        return paths.best(first.connection()).isOpen();
    }

    @Override
    public Fields fields() {
        return paths.fields(first.connection());
    }

    @Override
    public String text() {
        return String.format(Locale.ROOT, "connected in %.1f ms", PingCommand.ms(first.took()))
                + paths.text(first.connection());
    }
}
