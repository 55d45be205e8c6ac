package dev.starling.sim;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.simulator.DnsTable;
import dev.starling.internal.simulator.FaultInjector;
import dev.starling.internal.simulator.NatDevice;
import dev.starling.internal.simulator.NetworkSite;
import dev.starling.internal.simulator.SimHost;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.simulator.disk.Disk;
import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.step.Step;
import dev.starling.internal.simulator.time.SimProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine, with its network interface, clocks, resolver and disk, and the faults that they can have. Get it from
 * {@link SimulatedWorld#host} or {@link SimulatedWorld#newHost}. It outlives the peers that run on it.
 *
 * <p>A fault begins at once and ends after its duration in virtual time. Faults may overlap. No method blocks. A negative duration, or
 * a fraction that is not between 0 and 1, causes an {@link IllegalArgumentException}. This class is not thread-safe; use it only on the
 * threads of its simulation.
 */
public final class SimulatedHost {
    private final Simulator simulator;
    private final HandlerScheduler handlers;
    private final PeerPlacement placement;
    private final SimHost host;
    private final String name;
    private final SortedMap<String, Long> effects = new TreeMap<>();
    private final List<DnsTable> slowResolvers = new ArrayList<>(0);
    private @Nullable Disk disk;
    private int dnsOutages;
    private long suspendedUntilNs;

    SimulatedHost(Simulator simulator, HandlerScheduler handlers, PeerPlacement placement, SimHost host, String name) {
        this.simulator = simulator;
        this.handlers = handlers;
        this.placement = placement;
        this.host = host;
        this.name = name;
        host.packetListener = this::reportPacket;
        host.dnsLatencyNs = this::dnsLatencyNs;
    }

    /** Returns the name that was given to {@link SimulatedWorld#newHost}, or else the local IP address. */
    public String name() {
        return name;
    }

    /**
     * Starts a program on this host, which boots if it has crashed. The peers and drivers that the program and its tasks open are on this
     * host. They all form one process, which a crash ends.
     */
    public void spawn(String taskName, Runnable program) {
        placement.runsOn(process(), host);
        handlers.spawn(process(), taskName, program);
    }

    /**
     * Starts a program like {@link #spawn}, but only when a packet is first sent to this host. The program runs before that packet
     * arrives, so a large network costs little until it is used. This replaces an earlier program that is still waiting.
     *
     * @throws IllegalStateException if the host is behind a NAT or a firewall
     */
    public void spawnOnFirstPacket(String taskName, Runnable program) {
        if (host.site.nat != null || host.site.outer != null) {
            throw new IllegalStateException(
                    name + " is behind a NAT or a firewall; only a public host can start on demand");
        }
        host.onFirstPacket = () -> spawn(taskName, program);
    }

    /** Returns the host's own IP address, which is private behind a NAT. */
    public IpAddress ip() {
        return host.ip;
    }

    /** Returns the number by which a {@link Rule} identifies this host's network. Hosts behind the same NAT have the same number. */
    public int site() {
        return host.site.outermost().number;
    }

    SimProcess process() {
        SimProcess process = host.process;
        if (process == null || process.crashed()) {
            process = new SimProcess(host.clock);
            host.process = process;
        }
        return process;
    }

    /**
     * Returns an initially empty folder on this host's disk, for use with {@code Files} and {@code FileChannel}. A change is durable after
     * {@code FileChannel.force} on the file or, for a rename or a deletion, on its folder, and otherwise after 30 s.
     */
    public Path folder() {
        return disk().home();
    }

    private Disk disk() {
        if (disk == null) {
            disk = new Disk(
                    name,
                    placement.world,
                    simulator.time(),
                    host.clock,
                    simulator.random("disk of " + name, host.site.number),
                    this::count,
                    this::failsDiskStep);
        }
        return disk;
    }

    private boolean failsDiskStep(Step step, Path path) {
        SimProcess process = host.process;
        return process != null
                && process.listener() != null
                && callingTask() != null
                && process.fails(step, String.valueOf(path.getFileName()));
    }

    /** The report waits for the end of the event, because a crash must not interrupt the network's own code. */
    private void reportPacket(Step step, String transport) {
        SimProcess process = host.process;
        if (process != null && process.listener() != null) {
            simulator.soon(() -> process.report(step, transport));
        }
    }

    /**
     * Makes the disk promise only what POSIX does, from now on. A new file is then durable only after a sync of its folder, that sync
     * covers no other folder, and a power cut can undo a change to a folder while it keeps later ones.
     */
    public void reorderDisk() {
        disk().reorder();
    }

    /**
     * Cuts the power. The process ends as in {@link SimulatedWorld#crash}, and other hosts are not notified. Each write that is not yet
     * durable is kept, torn or lost. A task that crashes or kills its own host does not return from the call.
     */
    public void crash() {
        stopAndUnwind(true);
    }

    /** Ends the process as {@code kill -9} does. The kernel resets its TCP connections, and the disk keeps everything that was written. */
    public void kill() {
        host.tcp(simulator.wire()).resetAll();
        stopAndUnwind(false);
    }

    private void stopAndUnwind(boolean powerLoss) {
        SimHandler own = callingTask();
        stop(process(), powerLoss);
        if (own != null) {
            own.pause();
        }
    }

    /** Returns the caller if it is a task of this host's process. */
    private @Nullable SimHandler callingTask() {
        return process().equals(simulator.time().context().process()) ? SimHandler.current(handlers) : null;
    }

    void stop(SimProcess process, boolean powerLoss) {
        simulator.time().context().checkThread();
        handlers.crash(process);
        resume();
        if (disk != null) {
            disk.processEnded(powerLoss);
        }
    }

    /**
     * Cuts the power in the middle of a task's work on the disk. Disk operations take no virtual time, so a {@link #crash} never falls
     * between two of them. Nothing happens if the tasks make too few changes within the given time.
     *
     * @param operations the number of changes and syncs that still complete
     * @param crashed called after the crash; it must not block
     */
    public void crashDuringWrite(int operations, Duration within, Runnable crashed) {
        Runnable powerCut = () -> {
            if (callingTask() != null) {
                simulator.soon(crashed::run);
                crash();
            }
        };
        disk().interruptAfter(operations, endNs(within), powerCut);
    }

    /** Makes each operation that needs more space on the disk fail with "No space left on device". A write may be partial. */
    public void fillDisk(Duration duration) {
        disk().fullUntil(endNs(duration));
    }

    /** Returns human-readable descriptions of what power cuts have lost or torn on the disk, oldest first, such as "the rename of a to b". */
    public List<String> lostChanges() {
        return disk == null ? List.of() : disk.lostChanges();
    }

    /** Makes a fraction of the disk's reads, writes and syncs fail with "Input/output error". */
    public void failDisk(double fraction, Duration duration) {
        if (!(fraction >= 0 && fraction <= 1)) {
            throw new IllegalArgumentException("a fraction must be between 0 and 1, not " + fraction);
        }
        disk().failingUntil(endNs(duration), fraction);
    }

    /** Drops all packets between this host and others, including DNS queries. The host keeps running, and is not notified. */
    public void disconnect(Duration duration) {
        after(duration, () -> host.outages--);
        host.outages++;
    }

    /**
     * Drops the packets from this host's network to another's, but not those in the opposite direction. Hosts behind the same NAT cannot
     * be separated.
     */
    public void blockTo(SimulatedHost other, Duration duration) {
        List<NetworkSite> blocked = host.site.outermost().blocked;
        NetworkSite target = other.host.site.outermost();
        after(duration, () -> blocked.remove(target));
        blocked.add(target);
    }

    /** Applies a rule, such as loss or delay, to the packets that enter or leave this host's network. */
    public void impair(Rule rule, Duration duration) {
        addFor(duration, onOwnPaths(rule));
    }

    /** Like {@link #impair}, but only for UDP, which includes QUIC. Many networks block, throttle or limit UDP while TCP works. */
    public void impairUdp(Rule rule, Duration duration) {
        addFor(duration, new FaultInjector.UdpOnly(onOwnPaths(rule)));
    }

    /**
     * Silently drops the QUIC packets that this host sends as a batch, while single packets pass. Some network drivers and virtual devices
     * have this fault in their segmentation offload.
     */
    public void dropUdpBatches(Duration duration) {
        after(duration, () -> host.batchFaults--);
        host.batchFaults++;
    }

    private Rule onOwnPaths(Rule rule) {
        int site = host.site.outermost().number;
        return packet -> packet.fromSite() == site || packet.toSite() == site ? rule.judge(packet) : Rule.Verdict.PASS;
    }

    private void addFor(Duration duration, Rule rule) {
        after(duration, () -> simulator.remove(rule));
        simulator.add(rule);
    }

    /** Resets this host's TCP connections at both ends, as a middlebox may. */
    public void resetConnections() {
        if (host.tcp(simulator.wire()).resetAll() > 0) {
            count("connection-reset");
        }
    }

    /** Reboots the NATs in front of this host, which forget their mappings. */
    public void rebootNat() {
        rebootNat(false);
    }

    /** Reboots the NATs in front of this host with a new public address. A host that is not behind a NAT keeps its address. */
    public void changePublicAddress() {
        rebootNat(true);
    }

    private void rebootNat(boolean newAddress) {
        simulator.time().context().checkThread();
        simulator.topology().reboot(host, newAddress, simulator.nowNs());
        NatDevice nat = host.site.outermost().nat;
        if (nat != null) {
            count(newAddress && nat.translates() ? "address-change" : "nat-reboot");
        }
    }

    /**
     * Puts this host to sleep, like a laptop with Linux or macOS. No code runs, and packets are lost. The wall clock keeps running, but the
     * monotonic clock stops, so timeouts and this host's {@code World.elapsed()} do not count the time.
     */
    public void suspend(Duration duration) {
        suspend(duration, true);
    }

    private void suspend(Duration duration, boolean stopMonotonicClock) {
        suspendedUntilNs = Math.max(suspendedUntilNs, endNs(duration));
        host.clock.suspend(simulator.nowNs(), stopMonotonicClock);
        after(duration, () -> {
            if (simulator.nowNs() >= suspendedUntilNs) {
                resume();
            }
        });
    }

    /** Like {@link #suspend}, but the monotonic clock keeps running, as in a stalled virtual machine. Overdue timers fire afterwards. */
    public void pause(Duration duration) {
        suspend(duration, false);
    }

    /** Makes this host's tasks slow. Each time that one is ready, it first waits for a random time, so tasks also overtake each other. */
    public void delayTasks(Duration max, Duration duration) {
        long maxNs = requireNotNegative(max).toNanos();
        long endNs = endNs(duration);
        RandomGenerator random = simulator.random("tasks of " + name + " until " + endNs, 0);
        after(duration, host.clock.delayTasks(() -> Math.min(random.nextLong(maxNs + 1), endNs - simulator.nowNs())));
    }

    void resume() {
        suspendedUntilNs = 0;
        host.clock.resume(simulator.time());
    }

    /** Moves this host's wall clock by a positive or negative amount. Its protocols see that, and so does {@code World.clock()} in its tasks. */
    public void shiftClock(Duration amount) {
        simulator.time().context().checkThread();
        host.clock.shiftWallClock(amount.toMillis());
    }

    /** Makes this host's name server respond after the given latency. */
    public void delayDns(Duration latency, Duration duration) {
        DnsTable resolver = new DnsTable();
        resolver.latency(requireNotNegative(latency));
        after(duration, () -> slowResolvers.remove(resolver));
        slowResolvers.add(resolver);
    }

    /** Makes this host's name server ignore queries. */
    public void silenceDns(Duration duration) {
        after(duration, () -> dnsOutages--);
        dnsOutages++;
    }

    /** Returns the time until a query is answered, or {@link Env#NEVER}. */
    private long dnsLatencyNs(DnsaddrOutput.Lookup lookup) {
        if (dnsOutages > 0) {
            count("silent-dns");
            return Env.NEVER;
        }
        if (slowResolvers.isEmpty()) {
            return simulator.dns().latencyNs(lookup, simulator.nowNs());
        }
        count("slow-dns");
        return slowResolvers.getLast().latencyNs(lookup, simulator.nowNs());
    }

    /**
     * Returns how often the faults that may pass unnoticed had an effect. The keys are {@code address-change}, {@code connection-reset},
     * {@code disk-error}, {@code disk-full}, {@code lost-write}, {@code nat-reboot}, {@code silent-dns}, {@code slow-dns} and
     * {@code torn-write}. A key is absent while its count is zero.
     */
    public SortedMap<String, Long> counters() {
        return new TreeMap<>(effects);
    }

    private void count(String effect) {
        effects.merge(effect, 1L, Long::sum);
    }

    private void after(Duration duration, Runnable end) {
        long endNs = endNs(duration);
        if (endNs != Long.MAX_VALUE) {
            simulator.at(endNs, end);
        }
    }

    private long endNs(Duration duration) {
        simulator.time().context().checkThread();
        return simulator.after(requireNotNegative(duration));
    }

    private static Duration requireNotNegative(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("the duration of a fault must not be negative, but is " + duration);
        }
        return duration;
    }

    @Override
    public String toString() {
        return name;
    }
}
