package dev.starling.net;

import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.sockets.socket.LoopThreads;
import dev.starling.internal.sockets.udp.LocalNetworks;
import dev.starling.internal.sockets.udp.UdpDatagramDriver;
import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.internal.sockets.version.BuildVersion;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramDriver;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives one real peer. Its datagram machines have their own event loops, and its byte streams share those of the
 * world.
 */
final class RealPeerDriver implements WorldDriver {
    /**
     * The world's callbacks for a peer's failures.
     *
     * @param threw called when application code throws
     * @param warnings called with another problem and its reason
     * @param broken called when a state machine violates an invariant
     * @param ended called after the loops have stopped and before waiting threads resume, so that they can learn the
     *     reason
     */
    record Listeners(
            BiConsumer<? super String, ? super Throwable> threw,
            BiConsumer<? super String, ? super PeerException> warnings,
            Consumer<Throwable> broken,
            Runnable ended) {}

    private final UdpDatagramDriver datagrams;
    private final Listeners listeners;
    private final HandlerThreads handlers;
    private final Executor computingThreads;
    private final WaitPoints waits;
    private final Supplier<? extends LinkDriver> newLinks;
    private volatile BiConsumer<? super System.Logger.Level, ? super String> problems = (level, message) -> {};
    private @Nullable LinkDriver links;
    private boolean closed;

    /**
     * Creates a driver.
     *
     * @param newLinks creates the peer's transports on first use
     */
    RealPeerDriver(
            WorldClock clock, Executor computingThreads, Supplier<? extends LinkDriver> newLinks, Listeners listeners) {
        datagrams = new UdpDatagramDriver(clock, LocalNetworks.DEFAULT);
        this.computingThreads = computingThreads;
        this.newLinks = newLinks;
        this.listeners = listeners;
        handlers = new HandlerThreads(listeners.threw());
        waits = new WaitPoints(this::inLoop);
    }

    /** Returns whether the calling thread is one of the peer's event loops, on which waiting would deadlock. */
    private boolean inLoop() {
        LinkDriver made = madeLinks();
        return datagrams.inLoop() || (made != null && made.hostLoop().inLoop());
    }

    @Override
    public String agentVersion() {
        return BuildVersion.CURRENT.agentVersion();
    }

    @Override
    public DatagramDriver datagrams() {
        return datagrams;
    }

    @Override
    public void spawn(String name, Runnable body) {
        handlers.spawn(name, body);
    }

    @Override
    public void warn(String what, String why) {
        warn(what, new PeerException(PeerException.Code.TIMEOUT, why));
    }

    @Override
    public void warn(String what, PeerException cause) {
        listeners.warnings().accept(what, cause);
    }

    /** Sets the destination of {@link #logProblem}, before the peer starts. */
    void logProblemsTo(BiConsumer<? super System.Logger.Level, ? super String> listener) {
        problems = listener;
    }

    @Override
    public void logProblem(System.Logger.Level level, String message) {
        try {
            problems.accept(level, message);
        } catch (RuntimeException e) {
            listeners.threw().accept("the listener for problems", e);
        }
    }

    @Override
    public void broken(Throwable cause) {
        listeners.broken().accept(cause);
    }

    @Override
    public Executor computingThreads() {
        return computingThreads;
    }

    @Override
    public boolean mayBlock() {
        return !LoopThreads.isCurrent();
    }

    @Override
    public WaitPoint waitPoint() {
        return waits.point();
    }

    @Override
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>(datagrams.counters());
        LinkDriver made = madeLinks();
        if (made != null) {
            all.putAll(made.counters());
        }
        return all;
    }

    @Override
    public synchronized LinkDriver links() {
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the local peer is closed, so it can no longer be used; open a new one");
        }
        LinkDriver made = links;
        if (made == null) {
            made = newLinks.get();
            links = made;
        }
        return made;
    }

    private synchronized @Nullable LinkDriver madeLinks() {
        return links;
    }

    private synchronized @Nullable LinkDriver lastLinks() {
        closed = true;
        return links;
    }

    @Override
    public void close() {
        LinkDriver made = lastLinks();
        if (made != null) {
            made.close();
        }
        datagrams.close();
        listeners.ended().run();
        waits.close();
        handlers.close();
    }
}
