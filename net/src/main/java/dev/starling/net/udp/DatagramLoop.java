package dev.starling.net.udp;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.core.Triage;
import dev.starling.net.socket.BindErrors;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one datagram machine on real sockets: a thread, a selector, numbered UDP sockets, a bounded queue of commands.
 *
 * <p>Order of calls: {@link #open} binds the first sockets and may refuse;
 * {@link #start} hands them to the machine and runs it; {@link #close} ends it. Commands and tasks may be queued from
 * {@code open} on, by any thread.
 *
 * <p>A machine, event consumer or task that throws has broken an invariant: the loop closes its sockets, says so once,
 * and is over; the process lives on. Deadlines are kept to the millisecond, late and never early.
 *
 * @param <C> the machine's commands
 * @param <E> the machine's events
 */
public final class DatagramLoop<C, E> implements AutoCloseable {
    /** The main socket's number. */
    public static final int MAIN = 0;

    private static final Endpoint ANY = new Endpoint(IpAddress.ANY, 0);

    /** A machine that is behind has so many times a round's datagrams read ahead of it. */
    private static final int READ_AHEAD = 8;

    private final String name;
    private final LoopOptions options;
    private final WorldClock clock;
    private final Counts counts = new Counts();
    private final Selector selector;
    private final SocketTable sockets;
    private final List<UdpSocket> first = new ArrayList<>();
    private final LoopQueue<C> queue;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicBoolean begun = new AtomicBoolean();
    private final CountDownLatch started = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean closing;
    private volatile @Nullable Thread thread;
    /** While the machine runs; on the loop only. */
    private @Nullable MachineRun<C, E> running;
    /** The same, of a machine that tells what can wait. */
    private @Nullable Backlog backlog;

    private DatagramLoop(String name, LoopOptions options, WorldClock clock) throws IOException {
        this.name = name;
        this.options = options;
        this.clock = clock;
        queue = new LoopQueue<>(options.commands(), options.tasks());
        selector = Selector.open();
        sockets = new SocketTable(selector, options, counts);
    }

    private void bind(Endpoint listen) {
        try {
            int number = first.size();
            int bufferBytes = number == MAIN ? options.mainBufferBytes() : options.otherBufferBytes();
            first.add(sockets.open(number, listen, bufferBytes));
        } catch (IOException | RuntimeException e) {
            release();
            throw BindErrors.udp(listen, e);
        }
    }

    /** A main socket and a probe on any port of the same address. */
    public static <C, E> DatagramLoop<C, E> open(String name, Endpoint listen, LoopOptions options, WorldClock clock) {
        return open(name, List.of(listen, new Endpoint(listen.ip(), 0)), options, clock);
    }

    /**
     * Binds the first sockets.
     *
     * @param name of the thread, for people
     * @param listen where each is bound; port 0 for any. The first one has the largest buffers
     * @throws PeerException with CANNOT_BIND, saying why and what to do
     */
    public static <C, E> DatagramLoop<C, E> open(
            String name, List<Endpoint> listen, LoopOptions options, WorldClock clock) {
        DatagramLoop<C, E> loop;
        try {
            loop = new DatagramLoop<>(name, options, clock);
        } catch (IOException | RuntimeException e) {
            throw BindErrors.udp(listen.isEmpty() ? ANY : listen.getFirst(), e);
        }
        listen.forEach(loop::bind);
        return loop;
    }

    /**
     * Begins to run the machine; once. Returns when {@code onStart} has run, so that what it queued comes before
     * whatever the caller does next. One that somebody has closed in the meantime begins nothing.
     *
     * @param events takes what the machine tells, on the loop; must not block
     * @param onStart runs on the loop after the machine has learned of its sockets
     * @param onFailure called at most once, on the loop's thread, with what was thrown, after the sockets are closed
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
        Thread loop = new Thread(() -> run(machine, events, onStart, onFailure), name);
        loop.setDaemon(true);
        thread = loop;
        loop.start();
        await(started);
    }

    /** Queues a command; false, and counted, when the queue is full; false when the loop is closed. */
    public boolean command(C command) {
        if (closing) {
            return false;
        }
        if (!queue.offer(command)) {
            counts.add(Count.COMMAND_QUEUE_FULL);
            return false;
        }
        wake();
        return true;
    }

    /**
     * Runs {@code task} on the loop between two inputs, after everything that was queued before, or, once the loop has ended, on the caller's thread before this
     * returns. Waits while too many tasks wait.
     */
    public void onLoop(Runnable task) {
        if (queue.add(task, isLoopThread())) {
            wake();
        }
    }

    /** Whether the caller runs on this loop. */
    public boolean isLoopThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Where the main socket is bound. */
    public Endpoint localEndpoint() {
        return local(MAIN);
    }

    /** Where one of the first sockets is bound. */
    public Endpoint local(int socket) {
        return first.get(socket).local();
    }

    /** Opens a socket in a multicast group on one interface; on the loop. The machine gets the answer. */
    void join(int socket, String interfaceName, Endpoint group) {
        MachineRun<C, E> run = running;
        if (run != null && !closing) {
            run.join(socket, interfaceName, group);
        }
    }

    /** Closes a socket; on the loop. */
    void leave(int socket) {
        sockets.close(socket);
    }

    /** Datagrams, bytes and drops by reason; from any thread. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = counts.byName();
        OptionalLong kernel = KernelDrops.of(sockets.locals());
        if (kernel.isPresent()) {
            all.put(Count.KERNEL_DROPS, kernel.getAsLong());
        }
        return all;
    }

    /**
     * Handles the commands that wait already, as far as a few milliseconds go, closes the sockets and ends the thread;
     * returns when that is done, or at once on the loop itself. Idempotent.
     */
    @Override
    public void close() {
        closing = true;
        if (begun.compareAndSet(false, true)) {
            end();
            return;
        }
        selector.wakeup();
        if (!isLoopThread()) {
            await(ended);
        }
    }

    private static void await(CountDownLatch latch) {
        boolean interrupted = false;
        while (true) {
            try {
                latch.await();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void wake() {
        if (woken.compareAndSet(false, true)) {
            selector.wakeup();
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
            Endpoint base = first.isEmpty() ? ANY : localEndpoint();
            MachineRun<C, E> run = new MachineRun<>(machine, events, sockets, base, options, counts, clock);
            running = run;
            backlog = machine instanceof Triage triage ? new Backlog(triage, run, counts) : null;
            for (UdpSocket socket : first) {
                run.feed(new DatagramInput.SocketOpened<>(socket.number(), socket.local()));
            }
            onStart.run();
            started.countDown();
            List<UdpSocket> ready = new ArrayList<>();
            while (!closing) {
                round(run, ready);
            }
            farewell(run);
        } catch (Throwable broken) {
            // Whatever it is, it ends this peer and no other.
            failure = broken;
        }
        closing = true;
        end();
        started.countDown();
        if (failure != null) {
            onFailure.accept(failure);
        }
    }

    private void round(MachineRun<C, E> run, List<UdpSocket> ready) throws IOException {
        sockets.flush();
        select(run, ready);
        woken.set(false);
        for (int i = 0; i < options.queuedPerRound() && work(run); i++) {
            // Until the queue is empty or the sockets are due.
        }
        for (UdpSocket socket : ready) {
            receive(socket, run);
        }
        ready.clear();
        if (backlog != null) {
            backlog.work(options.datagramsPerSocketAndRound());
        }
        run.feedAnswers();
        run.tick();
    }

    private void receive(UdpSocket socket, MachineRun<C, E> run) {
        boolean more = isBehind() || sockets.receive(socket, run);
        for (int i = 0; more && backlog != null && i < READ_AHEAD; i++) {
            more = sockets.receive(socket, backlog);
        }
    }

    private boolean isBehind() {
        return backlog != null && !backlog.isEmpty();
    }

    private boolean work(MachineRun<C, E> run) {
        switch (queue.poll()) {
            case null -> {
                return false;
            }
            case LoopQueue.Work.Command<C>(C command) -> run.feed(new DatagramInput.Command<>(command));
            case LoopQueue.Work.Task<C>(Runnable task) -> task.run();
        }
        return true;
    }

    private void select(MachineRun<C, E> run, List<UdpSocket> ready) throws IOException {
        long idleNs = queue.isEmpty() && !isBehind() ? run.idleNs() : 0;
        Consumer<SelectionKey> collect = key -> ready.add((UdpSocket) key.attachment());
        if (idleNs == 0) {
            selector.selectNow(collect);
        } else if (idleNs == Env.NEVER) {
            selector.select(collect);
        } else {
            // Rounded up: a selector counts milliseconds, and a tick must not come before its time.
            selector.select(collect, (idleNs + 999_999) / 1_000_000);
        }
        // An interrupt is nobody's business here; kept, it would make every later select return at once.
        Thread.interrupted();
    }

    private void farewell(MachineRun<C, E> run) {
        long until = clock.nowNs() + options.farewellNs();
        for (int left = options.commands(); left > 0 && clock.nowNs() < until && work(run); left--) {
            // Such as the command that says good-bye.
        }
    }

    private void end() {
        release();
        queue.end();
        ended.countDown();
    }

    private void release() {
        sockets.closeAll();
        try {
            selector.close();
        } catch (IOException nothingLeftToClose) {
            // The descriptors are gone either way.
        }
    }
}
