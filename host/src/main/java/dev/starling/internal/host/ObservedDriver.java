package dev.starling.internal.host;

import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramDriver;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Carries a peer's observers to every part that has its driver, and passes the peer's warnings to them. */
@SuppressWarnings("exports") // Only Starling's own modules use the members that name internal types.
public record ObservedDriver(WorldDriver world, PeerObservers observers) implements WorldDriver {
    @Override
    public DatagramDriver datagrams() {
        return world.datagrams();
    }

    @Override
    public LinkDriver links() {
        return world.links();
    }

    @Override
    public void spawn(String name, Runnable body) {
        world.spawn(name, body);
    }

    @Override
    public Runnable interrupter() {
        return world.interrupter();
    }

    @Override
    public @Nullable Executor computingThreads() {
        return world.computingThreads();
    }

    @Override
    public boolean mayBlock() {
        return world.mayBlock();
    }

    @Override
    public WaitPoint waitPoint() {
        return world.waitPoint();
    }

    @Override
    public SortedMap<String, Long> counters() {
        return world.counters();
    }

    @Override
    public void warn(String what, String why) {
        observers.warning(what, why);
        world.warn(what, why);
    }

    @Override
    public void warn(String what, PeerException cause) {
        observers.warning(what, String.valueOf(cause.getMessage()));
        world.warn(what, cause);
    }

    @Override
    public String agentVersion() {
        return world.agentVersion();
    }

    @Override
    public void logProblem(System.Logger.Level level, String message) {
        world.logProblem(level, message);
    }

    @Override
    public void broken(Throwable cause) {
        observers.warning("an internal consistency check failed", cause.toString());
        world.broken(cause);
    }

    @Override
    public void close() {
        world.close();
    }
}
