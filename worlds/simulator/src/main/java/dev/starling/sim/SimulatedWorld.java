package dev.starling.sim;

import dev.starling.identity.Identity;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.serving.Drain;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.internal.simulator.SimHost;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.simulator.concurrent.VirtualExecutor;
import dev.starling.internal.simulator.concurrent.VirtualLock;
import dev.starling.internal.simulator.concurrent.VirtualQueue;
import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.internal.simulator.time.VirtualClock;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.TextServer;
import dev.starling.sim.OpenPeers.OpenPeer;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A {@link World} that runs peers on a deterministic simulated network in virtual time. Create it with {@link #seeded},
 * configure it, and then open peers. The configuration methods return this world. Each peer has its own host and
 * loopback interface, so it must listen on {@code 0.0.0.0} to be reachable.
 *
 * <p>The thread that created the world drives it. Virtual time passes only while that thread is in {@link #run},
 * {@link #runUntil}, {@link #sleep} or another blocking method of Starling.
 *
 * <p>Handlers and {@linkplain #spawn spawned tasks} run one at a time, and must wait only through Starling's methods.
 * If one throws, or blocks elsewhere for about 10 seconds of real time, the call that drives the simulation throws an
 * {@link IllegalStateException}.
 *
 * <p>This class is not thread-safe. Use it only from the driving thread and from its handlers and tasks. While handlers
 * exist, events may run on an internal thread while the driving thread waits.
 */
public final class SimulatedWorld implements World {
    private static final Duration WATCHDOG = Duration.ofSeconds(10);

    private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    static {
        InternalWorld.register(SimulatedWorld.class, world -> world.internalView);
    }

    private final Simulator simulator;
    private final HandlerScheduler handlers;
    /** Whether the driving thread is in {@link #awaitClose}, and whether a handler has since closed the world. */
    private boolean endAwaited;

    private boolean endAsked;
    private final RandomGenerator identities;
    private final RandomGenerator random;

    private final PeerPlacement placement;
    private final OpenPeers peers;
    private final SimulatedDns dns;
    private final SimulatorAccess internalView;

    private SimulatedWorld(long seed) {
        simulator = new Simulator(seed, LinkModel.DEFAULT);
        handlers = new HandlerScheduler(simulator.time(), WATCHDOG);
        identities = simulator.random("identities", 0);
        random = simulator.random("application", 0);
        peers = new OpenPeers(this, simulator, handlers);
        placement = new PeerPlacement(this, simulator, handlers);
        dns = new SimulatedDns(simulator.dns());
        internalView = new SimulatorAccess(
                simulator, this::node, () -> placement.newDriver().node().links());
    }

    /**
     * Creates a world whose randomness is derived entirely from {@code seed}. Initially, paths have a one-way latency
     * of 20 to 120 ms and no loss, and all peers have public addresses.
     */
    public static SimulatedWorld seeded(long seed) {
        return new SimulatedWorld(seed);
    }

    Simulator simulator() {
        return simulator;
    }

    /** Returns the simulated DNS, which resolves the host names in addresses. */
    public SimulatedDns dns() {
        return dns;
    }

    /** Registers a server at a {@code ws://} or {@code wss://} URL, which peers can then reach as if by WebSocket. */
    public SimulatedWorld serve(URI address, TextServer server) {
        simulator.texts().serve(address, server);
        return this;
    }

    /** Sets the latency, loss and bandwidth model for all paths from now on. */
    public SimulatedWorld links(LinkModel model) {
        simulator.links(model);
        return this;
    }

    /** Sets the TCP parameters for all hosts. The default is {@link TcpModel#LINUX}. */
    public SimulatedWorld tcp(TcpModel model) {
        simulator.tcp(model);
        return this;
    }

    /**
     * Gives each peer that is opened from now on three event loops, over which its connections are spread as in the
     * real world. A task that one loop submits to another gets a random delay, which exposes race conditions. Tasks
     * remain in order.
     *
     * @param max the maximum delay; it is multiplied by the eighth power of a uniform draw, so most delays are small
     */
    public SimulatedWorld loopLag(Duration max) {
        simulator.loopLagNs(max.toNanos());
        return this;
    }

    /**
     * Takes the keys of Noise and TLS handshakes from a sequence that is the same for every seed, which makes a test over many
     * seeds faster. Each handshake still has its own keys. The ciphertext changes, and with it the {@link #traceHash}.
     */
    public SimulatedWorld fixedHandshakeKeys() {
        simulator.time().context().handshakeKeys().enable();
        return this;
    }

    /** Returns this world unchanged, because every simulation is strict. docs/reference/simulator-differences.md says what that covers. */
    public SimulatedWorld strict() {
        return this;
    }

    /**
     * Sets the range of the one-way latency, which is drawn uniformly once for each pair of sites.
     *
     * @throws IllegalArgumentException if {@code min} is negative or greater than {@code max}
     */
    public SimulatedWorld latency(Duration min, Duration max) {
        return links(simulator.links().latency(new Latency.Uniform(min, max)));
    }

    /**
     * Sets the fraction of datagrams and TCP segments that are lost.
     *
     * @throws IllegalArgumentException if the fraction is not between 0 and 1
     */
    public SimulatedWorld loss(double fraction) {
        return links(simulator.links().loss(fraction));
    }

    /** Sets the maximum jitter. Each packet gets a uniformly distributed extra delay, which can reorder datagrams. */
    public SimulatedWorld jitter(Duration max) {
        return links(simulator.links().jitter(max));
    }

    /**
     * Sets the bandwidth of each site's uplink and the size of its queue. Datagrams that do not fit into the queue are
     * dropped.
     *
     * @param bitsPerSecond the bandwidth, or 0 for unlimited
     */
    public SimulatedWorld bandwidth(long bitsPerSecond, int queueBytes) {
        return links(simulator.links().bandwidth(bitsPerSecond, queueBytes));
    }

    /**
     * Draws the NAT type of each peer that is opened from now on from a profile.
     * {@linkplain PeerOptions#srpBootstrapNode Bootstrap nodes} get public addresses.
     */
    public SimulatedWorld nat(NatProfile profile) {
        placement.drawNatsFrom(profile);
        return this;
    }

    /**
     * Puts a random fraction of the peers that are opened from now on behind one type of NAT. The others get public
     * addresses.
     *
     * @throws IllegalArgumentException if the fraction is not between 0 and 1
     */
    public SimulatedWorld nat(double fraction, NatKind kind) {
        return nat(NatProfile.withFraction(fraction, kind));
    }

    /**
     * Selects a predefined {@link NatProfile}: {@code none}, {@code wild-2026}, {@code srp-30}, {@code mobile} or
     * {@code paranoid}.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public SimulatedWorld natProfile(String name) {
        return nat(PeerPlacement.profileNamed(name));
    }

    /**
     * Sets a function that chooses the NAT type of each peer that is opened from now on. Its argument is the peer's
     * number, counted from 0 over all peers that are not {@linkplain PeerOptions#srpBootstrapNode bootstrap nodes}.
     */
    public SimulatedWorld natFor(IntFunction<NatKind> kindOfPeer) {
        placement.chooseNatsWith(kindOfPeer);
        return this;
    }

    /** Returns whether {@link #nat(NatProfile)} or {@link #natFor} can place new peers behind NATs. */
    public boolean assignsNats() {
        return placement.assignsNats();
    }

    /**
     * Sets whether NATs created from now on vary as real ones do. Established flows then time out after 30 to 300 s, a
     * third of carrier NATs support hairpinning, and one in twenty expires mappings after a fixed time. The default is
     * false.
     */
    public SimulatedWorld natVariety(boolean on) {
        placement.variety = on;
        return this;
    }

    /**
     * Sets how the home routers of peers that are opened from now on respond to port mapping requests. The default is
     * null, for no support.
     */
    public SimulatedWorld natPortMapping(@Nullable PortMappingSupport value) {
        placement.portMappingSupport = value;
        return this;
    }

    /**
     * Sets the number of home networks and public hosts that share a /24 from now on. The default is 1.
     *
     * @throws IllegalArgumentException if {@code count} is not between 1 and 254
     */
    public SimulatedWorld sitesPerSubnet(int count) {
        simulator.topology().internet().perNetwork(count);
        return this;
    }

    /**
     * Sets the number of peers opened from now on that share each local network, as in an office. They share one
     * router, whose type is chosen for the first of them. Bootstrap nodes, and peers placed with {@link #nextNat} or
     * {@link #nextInSameLan}, do not count. The default is 1.
     *
     * @throws IllegalArgumentException if {@code count} is less than 1
     */
    public SimulatedWorld peersPerHome(int count) {
        placement.peersPerHome(count);
        return this;
    }

    /** Puts the next peer that is opened behind the given type of NAT. Later peers are not affected. */
    public SimulatedWorld nextNat(NatKind kind) {
        placement.next = kind;
        return this;
    }

    /**
     * Restricts the outbound TCP connections of the next peer's network to the given ports, as hotel and office
     * firewalls do. With {@link NatKind#BLOCKED} and the ports 80 and 443, this is the NAT type {@code tcp443}.
     */
    public SimulatedWorld nextAllowedTcpPorts(Set<Integer> ports) {
        placement.nextTcpOut = Set.copyOf(ports);
        return this;
    }

    /**
     * Puts the next peer in the same local network as the given peer, behind the same NAT.
     *
     * @throws PeerException with {@code UNKNOWN_PEER} if the peer is not open in this world
     */
    public SimulatedWorld nextInSameLan(Peer peer) {
        placement.beside = node(peer).host;
        return this;
    }

    @Override
    public Peer peer(Identity identity, Consumer<PeerOptions> options) {
        PeerSettings set = OpenPeers.configure(options);
        return peers.open(identity, set, options, placement.place(set));
    }

    /** Calls a listener, which must not block, with each open peer, and later with each peer that opens or restarts. */
    public void onPeer(Consumer<Peer> listener) {
        peers.addListener(listener);
    }

    /** Opens {@code count} peers with new identities. The callback configures each of them. */
    public List<Peer> peers(int count, Consumer<PeerOptions> options) {
        List<Peer> opened = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            opened.add(peer(options));
        }
        return opened;
    }

    /** Returns a driver for datagram machines on the calling program's host, or else on a new public host. */
    @Override
    public DatagramDriver newDatagramDriver() {
        return placement.newDriver();
    }

    @Override
    public Identity newIdentity() {
        return Identity.generate(identities);
    }

    /** Returns whether a peer was opened in this world and has not left, crashed or been closed. */
    public boolean contains(Peer peer) {
        return peers.contains(peer);
    }

    SimNode<?, ?> node(Peer peer) {
        return peers.get(peer).driver().node();
    }

    /**
     * Returns the machine of a peer, which offers a disk and faults such as outages, suspension and a wrong clock.
     *
     * @throws PeerException with {@code UNKNOWN_PEER} if the peer is not open in this world
     */
    public SimulatedHost host(Peer peer) {
        SimHost host = peers.get(peer).driver().simHost;
        return placement.handle(host, host.toString());
    }

    /** Creates a machine without a peer, placed as the next peer would be. {@link SimulatedHost#spawn} runs programs on it. */
    public SimulatedHost newHost(String name) {
        return placement.handle(placement.placeOnNewHost(new PeerSettings()), name);
    }

    /**
     * Stops a peer immediately, without notifying other peers. Its handlers and callbacks, and the tasks that they have
     * spawned, do not continue: an {@link Error} unwinds them, so only their {@code finally} blocks run. A handler that
     * crashes its own peer continues until it next waits.
     *
     * @return the handle for {@link #restart}
     * @throws PeerException with {@code UNKNOWN_PEER} if the peer is not open in this world
     */
    public StoppedPeer crash(Peer peer) {
        OpenPeer openPeer = peers.get(peer);
        host(peer).stop(openPeer.driver().process, true);
        return openPeer.absent();
    }

    /**
     * Closes a peer gracefully with {@link Peer#close}, during which virtual time may pass, but only logs the messages that
     * it loses. Call this from a handler or from the driving thread.
     *
     * @return the handle for {@link #restart}
     * @throws PeerException with {@code UNKNOWN_PEER} if the peer is not open in this world
     */
    public StoppedPeer leave(Peer peer) {
        OpenPeer openPeer = peers.get(peer);
        Linger.thenClose(InternalPeer.ofAll(List.of(peer)), peer::close);
        return openPeer.absent();
    }

    /**
     * Reopens a peer on its former host with the same identity, and calls its options callback again. The peer recovers
     * its state if that callback sets the same store. The application must register its handlers again.
     */
    public Peer restart(StoppedPeer absent) {
        return peers.reopen(absent, absent.options());
    }

    /** Reopens a peer like {@link #restart}, but with an empty store, so that only its identity survives. */
    public Peer restartWithoutState(StoppedPeer absent) {
        MemoryStore empty = new MemoryStore();
        return peers.reopen(absent, options -> {
            absent.options().accept(options);
            if (PeerSettings.of(options).store() != null) {
                options.store(empty);
            }
        });
    }

    /**
     * Starts a churn process in which the given peers repeatedly leave and rejoin. This method does not block.
     *
     * @param joined called with each restarted peer in its own handler, so it may subscribe and block
     */
    public ChurnRun churn(List<Peer> churning, Churn churn, Consumer<Peer> joined) {
        return new ChurnRun(this, churn, churning, joined);
    }

    /**
     * Partitions the network, replacing any earlier partition. Afterwards, peers can reach only those in the same list.
     * All peers that are not listed form one more group. Peers behind the same NAT cannot be separated, and packets
     * already in flight still arrive.
     *
     * @throws PeerException with {@code UNKNOWN_PEER} if a peer is not open in this world
     */
    public void partition(List<List<Peer>> groups) {
        peers.partition(groups);
    }

    /** Ends the partition. */
    public void heal() {
        simulator.partitioned(false);
    }

    /**
     * Schedules a task on the simulation's event loop. The task must not block; use {@link #spawn} inside it for
     * blocking work.
     *
     * @param moment the virtual time since the start of the simulation
     * @throws IllegalArgumentException if that time is in the past
     */
    public void at(Duration moment, Runnable task) {
        simulator.at(moment.toNanos(), task);
    }

    /**
     * Runs the simulation for the given virtual time. Call this only from the driving thread; handlers use
     * {@link #sleep}.
     *
     * @throws IllegalStateException if the simulation is already running, or a handler fails
     */
    public void run(Duration duration) {
        runUntil(() -> false, duration);
    }

    /**
     * Runs the simulation until a condition is true, for at most the given virtual time. The condition is checked after
     * every event. Call this only from the driving thread.
     *
     * @return the final value of the condition
     * @throws IllegalStateException if the simulation is already running, or a handler fails
     */
    public boolean runUntil(BooleanSupplier done, Duration timeout) {
        handlers.rethrowFailure();
        return handlers.drive(() -> simulator.runUntil(done, timeout));
    }

    /**
     * Returns a hash of all events so far, as 16 hexadecimal digits. The same seed and the same calls give the same
     * hash in every JVM.
     */
    public String traceHash() {
        return simulator.trace().hex();
    }

    /** Returns the number of events in the trace. */
    public long eventCount() {
        return simulator.trace().events();
    }

    @Override
    public Duration elapsed() {
        return Duration.ofNanos(simulator.time().localNs());
    }

    @Override
    public void sleep(Duration duration) {
        handlers.sleep(duration);
    }

    /**
     * Blocks until this world has been closed. If the driving thread calls this, virtual time passes until a handler
     * closes the world or no events are left.
     */
    @Override
    public void awaitClose() {
        if (handlers.inHandler()) {
            handlers.waitPoint().await(() -> false, FOREVER);
            return;
        }
        endAwaited = true;
        if (handlers.waitPoint().await(() -> endAsked, FOREVER)) {
            close();
        }
        endAwaited = false;
    }

    @Override
    public void spawn(String name, Runnable body) {
        handlers.spawn(name, body);
    }

    /**
     * Starts a task that belongs to a peer, and therefore ends when that peer {@linkplain #crash crashes}.
     *
     * @throws PeerException with {@code UNKNOWN_PEER} if the peer is not open in this world
     */
    public void spawn(Peer peer, String name, Runnable body) {
        peers.get(peer).driver().spawn(name, body);
    }

    /**
     * Returns the names of up to 16 threads that have used this world although it does not schedule them, which makes a run
     * unrepeatable. Each is also logged as a warning. Use between two runs is noticed when the second begins.
     */
    public List<String> foreignThreads() {
        return simulator.time().context().foreignThreads();
    }

    @Override
    public <T> Pending<T> pending() {
        return new DefaultPending<>(handlers.waitPoint());
    }

    @Override
    public Clock clock() {
        return new VirtualClock(simulator.time(), ZoneOffset.UTC);
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public ScheduledExecutorService newScheduledExecutor(int threads) {
        return new VirtualExecutor(handlers, threads);
    }

    @Override
    public void faultPoint(String name) {
        handlers.faultPoint(name);
    }

    @Override
    public Lock newLock() {
        return simulator.time().context().simulatesThreads() ? new ReentrantLock() : new VirtualLock(handlers);
    }

    @Override
    public <T> BlockingQueue<T> newQueue(int capacity) {
        return new VirtualQueue<>(handlers, capacity);
    }

    @Override
    public String name() {
        return "simulated";
    }

    @Override
    public DrainReport drain(Duration timeout) {
        return Drain.peers(InternalPeer.ofAll(peers.all()), timeout, this::close);
    }

    @Override
    public void close() {
        if (endAwaited && handlers.inHandler()) {
            endAsked = true;
            return;
        }
        placement.resumeAll();
        peers.closeAll();
    }
}
