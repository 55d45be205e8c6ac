package dev.starling.internal.sockets.udp;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.host.platform.Uninterruptibly;
import dev.starling.internal.sockets.socket.BindErrors;
import dev.starling.internal.sockets.socket.LoopThreads;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one datagram state machine on real UDP sockets, with its own thread, a selector and a bounded command queue.
 *
 * <p>{@link #open} binds the initial sockets and may fail. {@link #start} passes them to the machine and runs it, and
 * {@link #close} stops it. Any thread may queue commands and tasks after {@code open}.
 *
 * <p>If the machine, the event consumer or a task throws, an invariant is broken: the loop closes its sockets, reports
 * the failure once and ends, while the process continues. Deadlines have millisecond resolution and never fire early.
 *
 * @param <C> the machine's commands
 * @param <E> the machine's events
 */
public final class DatagramLoop<C, E> implements AutoCloseable {
    /** The main socket's number. */
    public static final int MAIN = 0;

    private static final Endpoint ANY = new Endpoint(IpAddress.ANY, 0);

    /** The number of iterations' worth of datagrams that are read ahead while the machine is behind. */
    private static final int READ_AHEAD = 8;

    private final String name;
    private final LoopOptions options;
    private final WorldClock clock;
    private final SelectorPorts ports;
    private final UdpCounters counts;
    private final SocketTable sockets;
    private final List<Endpoint> initialSockets = new ArrayList<>();
    private final LoopQueue<C> queue;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicBoolean begun = new AtomicBoolean();
    private final CountDownLatch started = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean closing;
    private volatile @Nullable Thread thread;
    private @Nullable Predicate<byte[]> lowPriority;
    /** The running machine. Confined to the loop. */
    private @Nullable MachineRunner<C, E> running;
    /** The backlog, if the machine prioritizes its datagrams. Confined to the loop. */
    private @Nullable ReceiveBacklog backlog;

    private DatagramLoop(String name, LoopOptions options, WorldClock clock) throws IOException {
        this.name = name;
        this.options = options;
        this.clock = clock;
        queue = new LoopQueue<>(options.commands(), options.tasks());
        ports = new SelectorPorts(options.datagramBytesMax(), options.datagramsPerSocketAndRound());
        counts = ports.counts;
        sockets = new SocketTable(ports, options);
    }

    private void bind(Endpoint listen, boolean server) {
        try {
            int number = initialSockets.size();
            int bufferBytes = number == MAIN ? options.mainBufferBytes() : options.otherBufferBytes();
            initialSockets.add(sockets.open(number, listen, bufferBytes, server));
        } catch (IOException | RuntimeException e) {
            release();
            throw BindErrors.udp(listen, e);
        }
    }

    /** Binds a main socket, and a probe socket on any port of the same address. */
    public static <C, E> DatagramLoop<C, E> open(String name, Endpoint listen, LoopOptions options, WorldClock clock) {
        return open(name, List.of(listen, new Endpoint(listen.ip(), 0)), /* server= */ false, options, clock);
    }

    /**
     * Binds the initial sockets.
     *
     * @param name the thread's name
     * @param listen the local endpoints, with port 0 for any; the first socket gets the largest buffers
     * @param server whether they send to each client from the address that the client has used
     * @throws PeerException with CANNOT_BIND, the reason and advice
     */
    public static <C, E> DatagramLoop<C, E> open(
            String name, List<Endpoint> listen, boolean server, LoopOptions options, WorldClock clock) {
        DatagramLoop<C, E> loop;
        try {
            loop = new DatagramLoop<>(name, options, clock);
        } catch (IOException | RuntimeException e) {
            throw BindErrors.udp(listen.isEmpty() ? ANY : listen.getFirst(), e);
        }
        listen.forEach(local -> loop.bind(local, server));
        return loop;
    }

    /** Sets the test for the datagrams that wait while the machine is behind. Call this before {@link #start}. */
    void setLowPriority(Predicate<byte[]> test) {
        lowPriority = test;
    }

    /**
     * Starts the machine. It returns after {@code onStart} has run, so whatever that queues precedes the caller's next
     * command. It may be called once, and does nothing if the loop is already closed.
     *
     * @param events receives the machine's events on the loop; it must not block
     * @param onStart runs on the loop after the machine has received its sockets
     * @param onFailure called at most once, on the loop's thread, after the sockets are closed
     */
    public void start(
            Machine<DatagramInput<C>, DatagramOutput<E>> machine,
            Consumer<? super E> events,
            Runnable onStart,
            Consumer<? super Throwable> onFailure) {
        if (!begun.compareAndSet(false, true)) {
            if (thread == null && closing) {
                return;
            }
            throw new IllegalStateException("the loop has been started already");
        }
        Thread loop = new Thread(LoopThreads.marking(() -> run(machine, events, onStart, onFailure)), name);
        loop.setDaemon(true);
        thread = loop;
        loop.start();
        Uninterruptibly.await(started::await);
    }

    /** Queues a command. Returns false if the loop is closed or the queue is full; the latter is counted. */
    public boolean command(C command) {
        if (closing) {
            return false;
        }
        if (!queue.offer(command)) {
            counts.add(UdpCounter.COMMAND_QUEUE_FULL);
            return false;
        }
        wake();
        return true;
    }

    /**
     * Runs a task on the loop, after everything that is already queued. If the loop has ended, the task runs on the
     * caller's thread. Blocks while the task queue is full.
     */
    public void onLoop(Runnable task) {
        if (queue.add(task, isLoopThread())) {
            wake();
        }
    }

    /** Tests whether the caller runs on this loop. */
    public boolean isLoopThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Returns the main socket's local endpoint. */
    public Endpoint localEndpoint() {
        return local(MAIN);
    }

    /** Returns the local endpoint of an initial socket. */
    public Endpoint local(int socket) {
        return initialSockets.get(socket);
    }

    /**
     * Opens a socket that joins a multicast group on one interface, and reports the result to the machine. Called on
     * the loop.
     */
    void join(int socket, String interfaceName, Endpoint group) {
        MachineRunner<C, E> run = running;
        if (run != null && !closing) {
            run.join(socket, interfaceName, group);
        }
    }

    /** Closes a socket. Called on the loop. */
    void leave(int socket) {
        sockets.close(socket);
    }

    /** Returns the counts of datagrams, bytes and drops. Thread-safe. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = counts.byName();
        OptionalLong kernel = KernelDrops.of(ports.locals());
        if (kernel.isPresent()) {
            all.put(UdpCounter.KERNEL_DROPS, kernel.getAsLong());
        }
        return all;
    }

    /**
     * Handles queued commands for a few milliseconds, closes the sockets and stops the thread. It waits for that unless
     * it is called on the loop. Idempotent.
     */
    @Override
    public void close() {
        closing = true;
        if (begun.compareAndSet(false, true)) {
            end();
            return;
        }
        ports.wakeup();
        if (!isLoopThread()) {
            Uninterruptibly.await(ended::await);
        }
    }

    private void wake() {
        if (woken.compareAndSet(false, true)) {
            ports.wakeup();
        }
    }

    @SuppressWarnings("CatchAndPrintStackTrace")
    private void run(
            Machine<DatagramInput<C>, DatagramOutput<E>> machine,
            Consumer<? super E> events,
            Runnable onStart,
            Consumer<? super Throwable> onFailure) {
        Throwable failure = null;
        try {
            Endpoint base = initialSockets.isEmpty() ? ANY : localEndpoint();
            MachineRunner<C, E> run = new MachineRunner<>(machine, events, sockets, base, options, counts, clock);
            running = run;
            backlog = lowPriority == null ? null : new ReceiveBacklog(lowPriority, run, counts);
            for (int socket = 0; socket < initialSockets.size(); socket++) {
                run.feed(new DatagramInput.SocketOpened<>(socket, local(socket)));
            }
            onStart.run();
            started.countDown();
            List<NioPort> ready = new ArrayList<>();
            while (!closing) {
                iterate(run, ready);
            }
            drainCommands(run);
        } catch (Throwable broken) {
            // Any failure ends only this peer.
            failure = broken;
        }
        closing = true;
        end();
        started.countDown();
        if (failure != null) {
            onFailure.accept(failure);
        }
    }

    private void iterate(MachineRunner<C, E> run, List<NioPort> ready) throws IOException {
        sockets.flush();
        ports.select(queue.isEmpty() && !isBehind() ? run.idleNs() : 0, ready);
        // Clears any interrupt, which would make every later select return at once.
        Thread.interrupted();
        woken.set(false);
        for (int i = 0; i < options.queuedPerRound() && work(run); i++) {
            // Runs until the queue is empty or the sockets have their turn.
        }
        for (NioPort socket : ready) {
            receive(socket, run);
        }
        if (backlog != null) {
            backlog.drain(options.datagramsPerSocketAndRound());
        }
        run.feedAnswers();
        run.tick();
    }

    private void receive(NioPort socket, MachineRunner<C, E> run) {
        boolean more = isBehind() || sockets.receive(socket, run);
        for (int i = 0; more && backlog != null && i < READ_AHEAD; i++) {
            more = sockets.receive(socket, backlog);
        }
    }

    private boolean isBehind() {
        return backlog != null && !backlog.isEmpty();
    }

    private boolean work(MachineRunner<C, E> run) {
        switch (queue.poll()) {
            case null -> {
                return false;
            }
            case LoopQueue.Work.Command<C>(C command) -> run.feed(new DatagramInput.Command<>(command));
            case LoopQueue.Work.Task<C>(Runnable task) -> task.run();
        }
        return true;
    }

    private void drainCommands(MachineRunner<C, E> run) {
        long until = clock.nowNs() + options.drainTimeoutNs();
        for (int left = options.commands(); left > 0 && clock.nowNs() < until && work(run); left--) {
            // Handles final commands, such as one that announces the departure.
        }
    }

    private void end() {
        release();
        queue.end();
        ended.countDown();
    }

    private void release() {
        sockets.closeAll();
        ports.close();
    }
}
