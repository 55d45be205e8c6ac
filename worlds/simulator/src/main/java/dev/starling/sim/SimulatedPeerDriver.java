package dev.starling.sim;

import dev.starling.identity.Identity;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.peer.PeerHost;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.simulator.SimDatagramDriver;
import dev.starling.internal.simulator.SimHost;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.handler.VirtualWaitPoint;
import dev.starling.internal.simulator.handler.WaitScope;
import dev.starling.internal.simulator.link.SimLinkDriver;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramDriver;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The simulated world's driver for one peer. The simulation runs one thread at a time, which stands in for all of the
 * peer's event loops.
 */
final class SimulatedPeerDriver implements WorldDriver {
    private final HandlerScheduler handlers;
    private final Runnable onClose;
    private final SimDatagramDriver datagrams;
    private final WaitScope waits = new WaitScope();
    final SimHost simHost;
    final SimProcess process;
    private @Nullable PeerHost host;
    private Consumer<SimLinkDriver> setup = links -> {};
    private boolean closed;
    private long warnings;

    SimulatedPeerDriver(Simulator simulator, SimHost simHost, HandlerScheduler handlers, Runnable onClose) {
        this.handlers = handlers;
        this.onClose = onClose;
        this.simHost = simHost;
        process = simHost.handle == null ? new SimProcess(simHost.clock) : simHost.handle.process();
        simHost.process = process;
        process.onCrash(this::crashed);
        datagrams = new SimDatagramDriver(simulator, simHost);
    }

    void enableQuic(Identity identity, PeerSettings options) {
        setup = links -> links.enableQuic(identity, options.yamux().streams().inboundMax());
    }

    void attach(PeerHost peer) {
        host = peer;
    }

    SimNode<?, ?> node() {
        return datagrams.node();
    }

    @Override
    public DatagramDriver datagrams() {
        return datagrams;
    }

    @Override
    public void spawn(String name, Runnable body) {
        handlers.spawn(process, name, body);
    }

    @Override
    public Runnable interrupter() {
        return Objects.requireNonNull(SimHandler.current(handlers), "only a handler can be interrupted")::interrupt;
    }

    @Override
    public boolean mayBlock() {
        return handlers.inHandler() || !handlers.time().inEvent();
    }

    @Override
    public WaitPoint waitPoint() {
        return new VirtualWaitPoint(handlers.time(), handlers, waits);
    }

    @Override
    public LinkDriver links() {
        SimLinkDriver links = (SimLinkDriver) node().links();
        setup.accept(links);
        return links;
    }

    @Override
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>(datagrams.counters());
        if (warnings > 0) {
            all.put("warnings", warnings);
        }
        return all;
    }

    /** Counts the warning and logs it. The level is low because simulations provoke faults in many peers on purpose. */
    @Override
    public void warn(String what, String why) {
        warnings++;
        System.getLogger("dev.starling.sim").log(System.Logger.Level.DEBUG, what + ": " + why);
    }

    /** A wrong address is a mistake in the program, not a simulated fault, so its author has to see it. */
    @Override
    public void warn(String what, PeerException cause) {
        warnings++;
        boolean mistake = cause.code() == PeerException.Code.BAD_ADDRESS;
        System.getLogger("dev.starling.sim")
                .log(
                        mistake ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
                        what + ": " + cause.getMessage());
    }

    /** The level is low because simulations provoke faults in many peers on purpose. */
    @Override
    public void logProblem(System.Logger.Level level, String message) {
        System.getLogger("dev.starling.sim").log(System.Logger.Level.DEBUG, message);
    }

    /** Closes the peer after its queued commands, so that its goodbye messages are sent. */
    @Override
    public void close() {
        if (!closed) {
            datagrams.finish();
            end(false);
            waits.close();
        }
    }

    private void end(boolean crashed) {
        if (!closed) {
            closed = true;
            if (!crashed) {
                node().leave();
            }
            datagrams.kill();
            onClose.run();
        }
    }

    /** Stops the peer without notifying other peers. */
    private void crashed() {
        if (closed) {
            return;
        }
        end(true);
        PeerHost crashed = host;
        if (crashed != null) {
            crashed.closed("crashed");
        }
    }
}
