package dev.starling.lab.crowd;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.Span;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated network of many overlay machines. Create it, {@link #kill} the peers that should be dead, start the
 * protocol with {@link #command}, and call {@link #run}. This class is not thread-safe.
 *
 * @param <M> the protocol's message type
 * @param <C> its command type
 * @param <E> its event type
 */
public final class Crowd<M, C, E> {
    /** The length of a tick in nanoseconds of virtual time. */
    public static final long TICK_NS = 1_000_000;

    private static final int NEVER = Integer.MAX_VALUE;
    /** The number of entries to prefetch, which matches the memory reads that a processor can have in flight. */
    private static final int PREFETCH_COUNT = 32;
    /** A marker message that reports its sender as unreachable. */
    private record Unreachable() {}

    private static final Unreachable UNREACHABLE = new Unreachable();

    private final @Nullable Machine<OverlayInput<M, C>, OverlayOutput<M, E>>[] machines;
    /** The tick at which each machine's timer is due. A wheel entry for another tick is stale. */
    private final int[] timers;

    private final TickWheel wheel;
    private final Links links;
    private final CrowdWatch<? super M, ? super E> watch;
    private final PeerRandoms randoms;
    private final SplittableRandom lossDraws;
    private final SplittableRandom latencyDraws;
    private final SharedEnv env = new SharedEnv();
    private final OverlayInput<M, C> tick = new OverlayInput.Tick<>();
    /** Receives the prefetched values so that the JIT compiler does not remove the reads. */
    @SuppressWarnings("UnusedVariable")
    private int read;

    /** Whether an undeliverable message is reported to its sender as a broken link. */
    private boolean reportsLinkDown;
    /** The partition group of each peer, or null without a partition. */
    private int @Nullable [] islands;
    /**
     * The tick until which each peer's messages are delayed in both directions, or null if no peer was ever delayed.
     */
    private int @Nullable [] heldUntil;

    private int alive;
    private long sent;
    private long lost;
    private long toDead;

    /**
     * Creates a network at tick 0.
     *
     * @param make creates the machine for a peer number
     */
    @SuppressWarnings({"unchecked", "rawtypes"})
    public Crowd(
            RunSeeds seeds,
            int peers,
            Links links,
            IntFunction<? extends Machine<OverlayInput<M, C>, OverlayOutput<M, E>>> make,
            CrowdWatch<? super M, ? super E> watch) {
        machines = new Machine[peers];
        timers = new int[peers];
        wheel = new TickWheel(peers);
        Arrays.fill(timers, NEVER);
        this.links = links;
        this.watch = watch;
        randoms = new PeerRandoms(seeds, peers);
        lossDraws = seeds.loss();
        latencyDraws = seeds.latency();
        for (int i = 0; i < peers; i++) {
            Machine<OverlayInput<M, C>, OverlayOutput<M, E>> machine = make.apply(i);
            machines[i] = machine;
            arm(i, machine);
        }
        alive = peers;
    }

    /** Crashes a peer without notifying the others. */
    public void kill(int peer) {
        if (machines[peer] != null) {
            machines[peer] = null;
            timers[peer] = NEVER;
            alive--;
        }
    }

    /**
     * Sets whether a message to a dead or partitioned peer causes an {@link OverlayInput.LinkDown} at its sender, as
     * with a connection. Otherwise it is lost silently, like a datagram.
     */
    public void linksTell(boolean enabled) {
        reportsLinkDown = enabled;
    }

    /**
     * Partitions the network, so that messages pass only within a group.
     *
     * @param islandOf the group of each peer, or null to end the partition
     */
    public void partition(int @Nullable [] islandOf) {
        islands = islandOf;
    }

    /** Delays the messages that a peer sends and receives until the given tick. Its timers continue to fire. */
    public void hold(int peer, int untilTick) {
        if (heldUntil == null) {
            heldUntil = new int[machines.length];
        }
        heldUntil[peer] = untilTick;
    }

    /** Returns whether a peer is alive. */
    public boolean alive(int peer) {
        return machines[peer] != null;
    }

    /** Returns the number of live peers. */
    public int alive() {
        return alive;
    }

    /** Returns the number of peers, dead or alive. */
    public int size() {
        return machines.length;
    }

    /** Passes a command to a peer's machine immediately. A dead peer ignores it. */
    public void command(int peer, C command) {
        feed(peer, new OverlayInput.Command<>(command));
    }

    /** Passes any input to a peer's machine immediately. */
    public void feed(int peer, OverlayInput<M, C> input) {
        Machine<OverlayInput<M, C>, OverlayOutput<M, E>> machine = machines[peer];
        if (machine != null) {
            env.peer = peer;
            machine.handle(input, env);
            arm(peer, machine);
        }
    }

    /**
     * Runs until nothing is pending or the given tick has been processed.
     *
     * @return whether anything was pending up to that tick
     */
    public boolean run(int untilTick) {
        boolean happened = false;
        for (TickWheel.Slot slot = wheel.next(untilTick); slot != null; slot = wheel.next(untilTick)) {
            drain(slot);
            happened = true;
        }
        return happened;
    }

    /** Runs through the given tick and advances the clock to it, even if nothing is pending. */
    public void runTo(int tick) {
        run(tick);
        wheel.skip(tick);
    }

    private void drain(TickWheel.Slot slot) {
        for (int i = 0; i < slot.parts(); i++) {
            drain(slot.part(i));
        }
        wheel.drained(slot);
    }

    private void drain(TickWheel.Entries entries) {
        // The count can grow during the loop, because a timer may be due immediately.
        for (int i = 0; i < entries.count(); i++) {
            if (i % PREFETCH_COUNT == 0) {
                prefetch(entries, i);
            }
            int to = entries.to(i);
            Machine<OverlayInput<M, C>, OverlayOutput<M, E>> machine = machines[to];
            Object message = entries.message(i);
            if (message == null) {
                if (timers[to] != wheel.now() || machine == null) {
                    continue;
                }
                timers[to] = NEVER;
                env.peer = to;
                machine.handle(tick, env);
            } else if (machine == null) {
                if (!(message instanceof Unreachable)) {
                    toDead++;
                    bounce(entries.from(i), to);
                }
                continue;
            } else if (heldUntil != null && heldUntil[to] > wheel.now()) {
                wheel.add(heldUntil[to], to, entries.from(i), message);
                continue;
            } else {
                env.peer = to;
                machine.handle(arrived(entries.from(i), message), env);
            }
            arm(to, machine);
        }
    }

    @SuppressWarnings("unchecked")
    private OverlayInput<M, C> arrived(int from, Object message) {
        return message instanceof Unreachable
                ? new OverlayInput.LinkDown<>(from)
                : new OverlayInput.Received<>(from, (M) message);
    }

    /**
     * Prefetches the state for the next entries. These reads can overlap, unlike reads made just before each machine
     * runs. With a million machines scattered in memory, cache misses dominate the run time.
     */
    private void prefetch(TickWheel.Entries entries, int first) {
        int end = Math.min(entries.count(), first + PREFETCH_COUNT);
        int seen = 0;
        for (int i = first; i < end; i++) {
            int to = entries.to(i);
            Object message = entries.message(i);
            Machine<OverlayInput<M, C>, OverlayOutput<M, E>> machine = machines[to];
            if (message != null && message.getClass() == Unreachable.class) {
                seen++;
            }
            if (machine != null) {
                seen += (int) machine.deadlineNs();
            }
            seen += timers[to];
        }
        read = seen;
    }

    /** Schedules the machine's next tick. */
    private void arm(int peer, Machine<OverlayInput<M, C>, OverlayOutput<M, E>> machine) {
        long deadlineNs = machine.deadlineNs();
        if (deadlineNs == Env.NEVER) {
            if (timers[peer] != NEVER) {
                timers[peer] = NEVER;
            }
            return;
        }
        long due = Math.max(wheel.now(), Math.ceilDiv(deadlineNs, TICK_NS));
        if (due >= NEVER) {
            throw new IllegalStateException(
                    "a deadline of " + deadlineNs + " ns exceeds the range of the tick counter");
        }
        if (timers[peer] != (int) due) {
            timers[peer] = (int) due;
            wheel.add((int) due, peer, -1, null);
        }
    }

    private void send(int from, int to, M message) {
        sent++;
        watch.sent(from, to, message);
        if (links.loss() > 0 && lossDraws.nextDouble() < links.loss()) {
            lost++;
            return;
        }
        if (islands != null && islands[from] != islands[to]) {
            lost++;
            bounce(from, to);
            return;
        }
        int latency = links.latencyTicksMin();
        if (latency < links.latencyTicksMax()) {
            latency = latencyDraws.nextInt(latency, links.latencyTicksMax() + 1);
        }
        int leaves = heldUntil == null ? wheel.now() : Math.max(wheel.now(), heldUntil[from]);
        wheel.add(leaves + latency, to, from, message);
    }

    /** Notifies the sender that a peer is unreachable, if that is enabled. */
    private void bounce(int sender, int peer) {
        if (reportsLinkDown) {
            wheel.add(wheel.now() + links.latencyTicksMin(), sender, peer, UNREACHABLE);
        }
    }

    /** Returns the current tick. */
    public int tick() {
        return wheel.now();
    }

    /** Returns the number of messages sent, including lost ones. */
    public long sent() {
        return sent;
    }

    /** Returns the number of messages lost to random loss or a partition. */
    public long lost() {
        return lost;
    }

    /** Returns the number of messages that arrived at dead peers. */
    public long toDead() {
        return toDead;
    }

    /** The single environment that all machines use in turn. */
    private final class SharedEnv implements Env<OverlayOutput<M, E>> {
        private int peer;

        @Override
        public long nowNs() {
            return wheel.now() * TICK_NS;
        }

        @Override
        public long epochMs() {
            return wheel.now();
        }

        @Override
        public RandomGenerator random() {
            return randoms.select(peer);
        }

        @Override
        public Span span() {
            return Span.NONE;
        }

        @Override
        public void out(OverlayOutput<M, E> output) {
            switch (output) {
                case OverlayOutput.Send<M, E> out -> send(peer, out.to(), out.message());
                case OverlayOutput.Notify<M, E> out -> watch.event(peer, wheel.now(), out.event());
            }
        }
    }
}
