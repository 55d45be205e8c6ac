package dev.starling.internal.host.loop;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.LocalNetwork;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An event loop on top of a datagram machine. Its tasks and timers run inside the machine's {@code handle}, so a
 * session, its sockets and the libp2p connection above it share one thread, and no datagram crosses a queue.
 *
 * <p>Tasks that the loop itself submits run after the current burst of datagrams.
 */
public class DatagramEventLoop implements LinkLoop {
    /** The number of the socket that the loop was opened with. */
    public static final int FIRST_SOCKET = 0;

    private static final int DATAGRAM_BYTES_MAX = 2048;
    private static final int TASKS_PER_TURN_MAX = 1024;

    /** Receives the events of one socket, on the loop. */
    public interface SocketHandler {
        /** Reports the bound address. */
        default void opened(Endpoint local) {}

        /** Reports that the socket cannot be opened or has failed. */
        default void failed(String reason) {}

        /** Delivers a datagram. */
        void received(Endpoint from, byte[] datagram);
    }

    /** The only command, which makes the machine run its tasks. */
    private enum Wake {
        UP
    }

    private final ProtocolHost host;
    private final String protocol;
    private final String name;
    private final IpAddress ip;
    private final DatagramRun<Wake> run;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final TreeSet<LoopTimer> timers = new TreeSet<>(
            Comparator.comparingLong((LoopTimer timer) -> timer.queuedNs).thenComparingLong(timer -> timer.number));
    private final Map<Integer, SocketHandler> sockets = new HashMap<>();
    private final AtomicLong timerNumbers = new AtomicLong();
    private @Nullable Env<? super DatagramOutput<Void>> env;
    private volatile @Nullable Thread handling;
    private volatile boolean closed;
    private boolean tasksDue;
    private int lastSocket = FIRST_SOCKET;

    /**
     * Starts a loop. The sockets that it opens later have the IP address of the first one.
     *
     * @param protocol the protocol's name, for threads, counters and messages
     * @param first the address of the first socket, or empty for IPv4 without such a socket
     * @throws PeerException with {@code CANNOT_BIND} or {@code CLOSED}
     */
    @SuppressWarnings("this-escape") // Until a task is submitted, the loop uses no state of a subclass.
    public DatagramEventLoop(ProtocolHost host, String protocol, Optional<Endpoint> first) {
        this.protocol = protocol;
        name = protocol.toLowerCase(Locale.ROOT);
        this.host = host;
        ip = first.map(Endpoint::ip).orElse(IpAddress.ANY);
        run = host.datagrams()
                .open(new DatagramJob<Wake, Void>(
                        name, new Driver(), first.stream().toList(), DATAGRAM_BYTES_MAX, none -> {}, this::report));
        run.begin();
    }

    private final class Driver implements Machine<DatagramInput<Wake>, DatagramOutput<Void>> {
        @Override
        public void handle(DatagramInput<Wake> input, Env<? super DatagramOutput<Void>> current) {
            env = current;
            handling = Thread.currentThread();
            try {
                dispatch(input, current.nowNs());
            } catch (RuntimeException e) {
                report(e);
            } finally {
                handling = null;
                env = null;
            }
        }

        @Override
        public long deadlineNs() {
            if (tasksDue) {
                return nowNs();
            }
            return timers.isEmpty() ? Env.NEVER : timers.first().queuedNs;
        }
    }

    private void dispatch(DatagramInput<Wake> input, long nowNs) {
        switch (input) {
            case DatagramInput.Received<Wake>(int socket, Endpoint from, byte[] data) -> {
                SocketHandler handler = sockets.get(socket);
                if (handler != null) {
                    handler.received(from, data);
                }
            }
            case DatagramInput.SocketOpened<Wake>(int socket, Endpoint local) ->
                Optional.ofNullable(sockets.get(socket)).ifPresent(handler -> handler.opened(local));
            case DatagramInput.SocketFailed<Wake>(int socket, String reason) ->
                Optional.ofNullable(sockets.get(socket)).ifPresent(handler -> handler.failed(reason));
            case DatagramInput.Command<Wake> wake -> {
                woken.set(false);
                runTasks();
            }
            case DatagramInput.Tick<Wake>() -> {
                runTasks();
                runTimers(nowNs);
                runTasks();
            }
        }
    }

    private void runTasks() {
        // A closing loop has no next turn.
        for (int i = 0; (closed || i < TASKS_PER_TURN_MAX) && !tasks.isEmpty(); i++) {
            guarded(tasks.remove());
        }
        tasksDue = false;
        if (!tasks.isEmpty()) {
            wake();
        }
    }

    private void runTimers(long nowNs) {
        while (!timers.isEmpty() && timers.first().queuedNs <= nowNs) {
            LoopTimer timer = timers.removeFirst();
            long deadlineNs = timer.deadlineNs;
            timer.queuedNs = Env.NEVER;
            timer.at(deadlineNs > nowNs ? deadlineNs : Env.NEVER);
            if (deadlineNs <= nowNs) {
                guarded(timer.task);
            }
        }
    }

    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            report(e);
        }
    }

    /** Passes a bug to the world, which logs it or fails the simulation, while the other sessions continue. */
    public void report(Throwable failure) {
        count("internal-error");
        host.eventLoop().execute(() -> {
            throw new IllegalStateException("a task on the " + protocol + " event loop threw an exception", failure);
        });
    }

    private final class LoopTimer implements Timer {
        final long number = timerNumbers.incrementAndGet();
        final Runnable task;
        long deadlineNs = Env.NEVER;
        /** The position in the queue. A postponed timer keeps it, because most are postponed with each datagram. */
        long queuedNs = Env.NEVER;

        LoopTimer(Runnable task) {
            this.task = task;
        }

        @Override
        public void at(long ns) {
            // A deadline that has passed fires in the next turn, so that it cannot starve the sockets.
            deadlineNs = Math.max(ns, env().nowNs() + 1);
            if (deadlineNs < queuedNs || deadlineNs == Env.NEVER) {
                timers.remove(this);
                queuedNs = deadlineNs;
                if (deadlineNs != Env.NEVER) {
                    timers.add(this);
                }
            }
        }
    }

    // ---- on the loop

    /** Returns the environment of the current input. */
    public Env<?> env() {
        return outputs();
    }

    private Env<? super DatagramOutput<Void>> outputs() {
        return Objects.requireNonNull(env, "this method must be called on the event loop");
    }

    /** Sets the handler of the first socket. */
    public void handleFirstSocket(SocketHandler handler) {
        sockets.put(FIRST_SOCKET, handler);
    }

    /** Opens a socket on a free port, and returns its number. */
    public int openSocket(SocketHandler handler) {
        int socket = register(handler);
        outputs().out(new DatagramOutput.OpenSocket<>(socket));
        return socket;
    }

    /** Opens a socket that joins a multicast group on one network, and returns its number. */
    public int joinGroup(SocketHandler handler, LocalNetwork network, Endpoint group) {
        int socket = register(handler);
        run.join(socket, network, group);
        return socket;
    }

    private int register(SocketHandler handler) {
        do {
            lastSocket = lastSocket == Integer.MAX_VALUE ? FIRST_SOCKET + 1 : lastSocket + 1;
        } while (sockets.putIfAbsent(lastSocket, handler) != null);
        return lastSocket;
    }

    /** Closes a socket after the datagrams that were sent from it. */
    public void closeSocket(int socket) {
        if (sockets.remove(socket) != null) {
            outputs().out(new DatagramOutput.CloseSocket<>(socket));
        }
    }

    /** Sends a datagram, whose array the loop then owns. */
    public void send(int socket, Endpoint to, byte[] datagram) {
        outputs().out(new DatagramOutput.Send<>(socket, to, datagram));
    }

    @Override
    public RandomGenerator random() {
        return env().random();
    }

    // ---- any thread

    /** Returns the IP address of this loop's sockets. */
    public IpAddress ip() {
        return ip;
    }

    /** Returns the bound address of the first socket. */
    public Endpoint firstAddress() {
        return run.local(FIRST_SOCKET);
    }

    /** Increments the host's counter {@code PROTOCOL-EVENT}. */
    public void count(String event) {
        host.incrementCounter(name + "-" + event);
    }

    @Override
    public void execute(Runnable task) {
        if (inLoop()) {
            tasks.add(task);
            tasksDue = true;
        } else if (!closed) {
            tasks.add(task);
            wake();
        }
    }

    private void wake() {
        if (woken.compareAndSet(false, true) && !run.command(Wake.UP)) {
            woken.set(false);
        }
    }

    @Override
    public boolean inLoop() {
        return Thread.currentThread().equals(handling);
    }

    @Override
    public long nowNs() {
        return host.eventLoop().nowNs();
    }

    @Override
    public long epochMs() {
        return host.eventLoop().epochMs();
    }

    @Override
    public Timer timer(Runnable task) {
        return new LoopTimer(task);
    }

    /** Runs the remaining tasks and stops the loop. */
    public void close() {

        closed = true;
        run.close();
    }
}
