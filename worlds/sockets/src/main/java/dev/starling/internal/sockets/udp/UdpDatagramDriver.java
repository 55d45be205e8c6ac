package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.LocalNetwork;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The {@link DatagramDriver} of one peer on real UDP sockets. Each machine gets a {@link DatagramLoop}. */
public final class UdpDatagramDriver implements DatagramDriver {
    private final WorldClock clock;
    private final LocalNetworks networks;
    private final List<Run<?, ?>> runs = new CopyOnWriteArrayList<>();
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    /** The counters of the machines that have ended. Guarded by itself. */
    private final SortedMap<String, Long> past = new TreeMap<>();

    private final Consumer<? super UdpDatagramDriver> whenClosed;
    private volatile boolean closed;

    /**
     * Creates the driver.
     *
     * @param networks selects the interfaces that count as local networks
     */
    public UdpDatagramDriver(WorldClock clock, LocalNetworks networks) {
        this(clock, networks, any -> {});
    }

    /**
     * Creates the driver with a callback.
     *
     * @param whenClosed called when the driver has been closed
     */
    public UdpDatagramDriver(WorldClock clock, LocalNetworks networks, Consumer<? super UdpDatagramDriver> whenClosed) {
        this.clock = clock;
        this.networks = networks;
        this.whenClosed = whenClosed;
    }

    @Override
    public <C, E> DatagramRun<C> open(DatagramJob<C, E> job) {
        refuseIfClosed();
        LoopOptions options = LoopOptions.DEFAULT.datagramBytesMax(job.datagramBytesMax());
        if (job.isServer()) {
            options = options.sockets(Integer.MAX_VALUE);
        }
        DatagramLoop<C, E> loop =
                DatagramLoop.open("starling-" + job.name(), job.sockets(), job.isServer(), options, clock);
        job.lowPriority().ifPresent(loop::setLowPriority);
        Run<C, E> run = new Run<>(job, loop);
        runs.add(run);
        if (closed) {
            run.close();
            refuseIfClosed();
        }
        return run;
    }

    private void refuseIfClosed() {
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the local peer is closed, so it can no longer be used; open a new one");
        }
    }

    @Override
    public Watch networks(Consumer<? super List<LocalNetwork>> watcher) {
        refuseIfClosed();
        Watch watch = networks.watch(clock, watcher);
        watches.add(watch);
        return () -> {
            watch.close();
            watches.remove(watch);
        };
    }

    @Override
    public Optional<IpAddress> defaultGateway() {
        return DefaultRoute.now();
    }

    /** Tests whether the caller runs on the loop of one of the machines. */
    public boolean inLoop() {
        for (Run<?, ?> run : runs) {
            if (run.loop.isLoopThread()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all;
        synchronized (past) {
            all = new TreeMap<>(past);
        }
        for (Run<?, ?> run : runs) {
            run.counters().forEach((name, count) -> all.merge(name, count, Long::sum));
        }
        return all;
    }

    private void ended(Run<?, ?> run) {
        synchronized (past) {
            if (runs.remove(run)) {
                run.counters().forEach((name, count) -> past.merge(name, count, Long::sum));
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        watches.forEach(Watch::close);
        runs.forEach(Run::close);
        whenClosed.accept(this);
    }

    private final class Run<C, E> implements DatagramRun<C> {
        private final DatagramJob<C, E> job;
        final DatagramLoop<C, E> loop;

        Run(DatagramJob<C, E> job, DatagramLoop<C, E> loop) {
            this.job = job;
            this.loop = loop;
        }

        @Override
        public void begin() {
            loop.start(job.machine(), job.events(), () -> {}, job.onFailure());
        }

        @Override
        public boolean command(C command) {
            return loop.command(command);
        }

        @Override
        public void onLoop(Runnable task) {
            loop.onLoop(task);
        }

        @Override
        public Endpoint local(int socket) {
            return loop.local(socket);
        }

        @Override
        public void join(int socket, LocalNetwork network, Endpoint group) {
            loop.join(socket, network.name(), group);
        }

        @Override
        public void leave(int socket) {
            loop.leave(socket);
        }

        @Override
        public SortedMap<String, Long> counters() {
            return loop.counters();
        }

        @Override
        public void close() {
            loop.close();
            ended(this);
        }
    }
}
