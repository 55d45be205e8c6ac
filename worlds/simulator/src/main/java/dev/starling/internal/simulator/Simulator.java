package dev.starling.internal.simulator;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.simulator.link.SimTextServers;
import dev.starling.internal.simulator.random.RandomStreams;
import dev.starling.internal.simulator.time.ExecutionContext;
import dev.starling.internal.simulator.time.Origin;
import dev.starling.internal.simulator.time.OutputStack;
import dev.starling.internal.simulator.time.SimEvent;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.internal.simulator.time.VirtualTime;
import dev.starling.sim.LinkModel;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.TcpModel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic discrete-event simulator that runs datagram state machines on a modelled network in virtual time.
 * Events with the same time run in insertion order. The same seed, machines and calls give the same {@link #trace()} in
 * every JVM.
 *
 * <p>To run whole peers, use {@link SimulatedWorld}, whose {@link SimulatedWorld#simulator()} returns this object for
 * fault injection and statistics.
 *
 * <p>This class is not thread-safe. Machines, tasks and listeners run on its event loop and must not block.
 */
public final class Simulator {
    /** The wall-clock time at which every simulation starts, 2026-01-01T00:00:00Z, in milliseconds since 1970. */
    public static final long EPOCH_MS = 1_767_225_600_000L;

    private static final Duration FOREVER = Duration.ofDays(36_500);

    static final int ARRIVAL = 1;
    static final int TICK = 2;
    static final int TASK = 3;
    static final int LINK_CLOSED = 4;
    static final int DROP = 16;
    static final int SEGMENT = 64;
    static final int LOST = 80;

    private final DnsTable names = new DnsTable();
    private final SimTextServers texts = new SimTextServers();
    private final EventQueue queue = new EventQueue();
    private final TraceHash trace = new TraceHash();
    private final RandomStreams streams;
    private final Topology topology;
    private final PacketRouter routes;
    private final DatagramNetwork network;
    private final SegmentNetwork wire;
    private long loopLagNs;

    private final OutputStack outbox = new OutputStack();
    private final ArrayDeque<SimEvent> afterwards = new ArrayDeque<>();
    private boolean happening;
    private boolean quic = true;

    private final ExecutionContext context = new ExecutionContext();
    private long nowNs;
    private int nodes;
    private long steps;
    private boolean running;
    private int sameMoment;
    private int sameMomentMax = 50_000_000;

    /** Creates an empty network at time 0, with the given model for its paths. */
    public Simulator(long seed, LinkModel links) {
        streams = new RandomStreams(seed);
        topology = new Topology(streams);
        routes = new PacketRouter(streams, topology.internet());
        network = new DatagramNetwork(this, streams, routes, links);
        wire = new SegmentNetwork(this, network, routes, streams);
    }

    /** The view of this simulator's clock and queue for the internal packages. */
    private final VirtualTime time = new VirtualTime() {
        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return Simulator.this.epochMs();
        }

        @Override
        public void at(long timeNs, Runnable task) {
            Simulator.this.at(timeNs, task);
        }

        @Override
        public void schedule(long timeNs, SimEvent event) {
            Simulator.this.schedule(timeNs, event);
        }

        @Override
        public void soon(SimEvent event) {
            Simulator.this.soon(event);
        }

        @Override
        public void now(SimEvent event) {
            Simulator.this.now(event);
        }

        @Override
        public ExecutionContext context() {
            return context;
        }

        @Override
        public void noteTask(@Nullable SimProcess process) {
            trace.callbackRuns(nowNs, new Origin(context.hostName(process), null));
        }

        @Override
        public void noteHandler(String name, Origin origin) {
            trace.handlerRuns(nowNs, name, origin);
        }

        @Override
        public boolean inEvent() {
            return happening;
        }

        @Override
        public long after(Duration duration) {
            return Simulator.this.after(duration);
        }

        @Override
        public boolean runUntil(BooleanSupplier done, Duration timeout) {
            return Simulator.this.runUntil(done, timeout);
        }
    };

    public VirtualTime time() {
        return time;
    }

    /** Returns the virtual time in nanoseconds since the start. */
    public long nowNs() {
        return nowNs;
    }

    /** Returns the virtual wall-clock time in milliseconds since 1970. */
    public long epochMs() {
        return EPOCH_MS + nowNs / 1_000_000;
    }

    /** Returns the running hash and the count of all events so far. */
    public TraceHash trace() {
        return trace;
    }

    /** Returns the number of events taken from the queue so far. */
    public long steps() {
        return steps;
    }

    /** Returns the number of queued events. */
    public int queuedEvents() {
        return queue.size();
    }

    /** Sets the number of events in one nanosecond after which the simulation fails. */
    void standstillAfter(int events) {
        sameMomentMax = events;
    }

    public RandomStreams streams() {
        return streams;
    }

    public Topology topology() {
        return topology;
    }

    OutputStack outbox() {
        return outbox;
    }

    DatagramNetwork network() {
        return network;
    }

    long loopLagNs() {
        return loopLagNs;
    }

    public void loopLagNs(long value) {
        loopLagNs = value;
    }

    public SegmentNetwork wire() {
        return wire;
    }

    /**
     * Returns a new random stream that is derived from the seed, the purpose and the number. It is independent of all
     * streams with other arguments.
     */
    public RandomGenerator random(String purpose, long number) {
        return streams.of(purpose, number);
    }

    /** Sets the latency, loss and bandwidth model for all paths from now on. */
    public void links(LinkModel model) {
        network.model(model);
    }

    /** Returns the general model for paths. */
    public LinkModel links() {
        return network.model();
    }

    /** Turns QUIC off for the peers that open from now on, as {@code -Dstarling.quic=false} does. They then traverse NATs only with TCP. */
    public void disableQuic() {
        quic = false;
    }

    public boolean hasQuic() {
        return quic;
    }

    /** Sets the TCP parameters for all hosts from now on. */
    public void tcp(TcpModel model) {
        wire.hosts(model);
    }

    /**
     * Returns the number of TCP segments or flights lost so far for the given reason. All except resets are
     * retransmitted.
     */
    public long segmentsLost(Drop reason) {
        return wire.lost(reason);
    }

    /** Activates a fault injection rule. */
    public void add(Rule rule) {
        network.faults().add(rule);
    }

    /** Deactivates a fault injection rule. */
    public void remove(Rule rule) {
        network.faults().remove(rule);
    }

    /** Sets the listener for lost datagrams, replacing any earlier one. */
    public void onLoss(Drop.Listener listener) {
        network.losses(listener);
    }

    /** Returns the number of datagrams lost so far for the given reason. */
    public long drops(Drop reason) {
        return network.count(reason);
    }

    /** Returns the number of datagrams that all nodes have sent so far. */
    public long sent() {
        return network.sent();
    }

    /** Returns the number of datagram payload bytes that all nodes have sent so far. */
    public long sentBytes() {
        return network.bytes();
    }

    /** Returns the number of datagrams delivered so far. */
    public long delivered() {
        return network.delivered();
    }

    /**
     * Adds a machine on a new host behind the given type of NAT. It has no sockets until {@link SimNode#open(int, int)}
     * is called.
     *
     * @param events receives the machine's events on the event loop
     */
    public <C, E> SimNode<C, E> add(
            Machine<DatagramInput<C>, DatagramOutput<E>> machine, NatKind nat, Consumer<? super E> events) {
        return add(machine, NatConfig.of(nat), events);
    }

    /**
     * Adds a machine without sockets on a new host behind the given NATs, listed innermost first.
     *
     * @param events receives the machine's events on the event loop
     */
    public <C, E> SimNode<C, E> add(
            Machine<DatagramInput<C>, DatagramOutput<E>> machine, List<NatConfig> nats, Consumer<? super E> events) {
        return add(machine, topology.newHost(nats), events);
    }

    /** Creates a carrier-grade NAT that several home networks can share. They can reach each other only through it. */
    public Carrier carrier(NatConfig nat) {
        return new Carrier(topology.carrier(nat));
    }

    /**
     * Adds a machine without sockets on a new host behind its own NATs, listed innermost first, and behind a shared
     * carrier NAT.
     *
     * @param events receives the machine's events on the event loop
     */
    public <C, E> SimNode<C, E> add(
            Machine<DatagramInput<C>, DatagramOutput<E>> machine,
            List<NatConfig> nats,
            Carrier carrier,
            Consumer<? super E> events) {
        return add(machine, topology.behind(carrier.site(), nats), events);
    }

    public <C, E> SimNode<C, E> add(
            Machine<DatagramInput<C>, DatagramOutput<E>> machine, SimHost host, Consumer<? super E> events) {
        int number = nodes++;
        return new SimNode<>(this, number, host, machine, events, streams.of("node", number));
    }

    /**
     * Adds a machine without sockets on a new host in the same local network as another node, behind the same NATs.
     *
     * @param events receives the machine's events on the event loop
     */
    public <C, E> SimNode<C, E> addInSameLan(
            SimNode<?, ?> other, Machine<DatagramInput<C>, DatagramOutput<E>> machine, Consumer<? super E> events) {
        return add(machine, topology.sibling(other.host), events);
    }

    /**
     * Gives a public node's host a second address in another network, and returns it.
     * {@link SimNode#open(int, Endpoint)} can bind datagram sockets to it.
     *
     * @throws IllegalArgumentException if the host has no public address
     */
    public IpAddress secondAddress(SimNode<?, ?> node) {
        return topology.addSecondAddress(node.host);
    }

    /**
     * Assigns a node's outermost site to a partition group. All sites start in group 0. While {@link #partitioned} is
     * on, packets pass only within a group, but those already in flight still arrive.
     */
    public void partitionGroup(SimNode<?, ?> node, int group) {
        node.host.site.outermost().partition = group;
    }

    /** Sets a model for the link of a node's site that overrides {@link #links()}. Null removes the override. */
    public void link(SimNode<?, ?> node, @Nullable LinkModel model) {
        node.host.site.link().own = model;
    }

    /** Turns the partition between the groups of {@link #partitionGroup} on or off. */
    public void partitioned(boolean on) {
        network.partitioned(on);
    }

    /**
     * Reboots all NATs in front of a node. All mappings are lost except those made with {@link #mapPort} and
     * {@link #mapTcpPort}.
     *
     * @param newAddress whether the outermost NAT gets a new public address
     */
    public void rebootNat(SimNode<?, ?> node, boolean newAddress) {
        topology.reboot(node.host, newAddress, nowNs);
    }

    /**
     * Adds a manual UDP port forwarding on a node's home router. A carrier NAT further out is not affected.
     *
     * @param lease the virtual time for which the forwarding lasts
     * @return the external endpoint
     * @throws IllegalArgumentException if the socket is not open or the node is not behind a NAT
     */
    public Endpoint mapPort(SimNode<?, ?> node, int socket, int externalPort, Duration lease) {
        Endpoint inner = node.local(socket);
        NatDevice nat = node.host.site.nat;
        if (inner == null || nat == null) {
            throw new IllegalArgumentException("node " + node.number + " has no socket " + socket
                    + " behind a NAT; choose an open socket of a node that has a NAT");
        }
        return nat.mapPort(inner, externalPort, after(lease));
    }

    /**
     * Adds a manual TCP port forwarding like {@link #mapPort}, to the local port {@code port}.
     *
     * @return the external endpoint
     * @throws IllegalArgumentException if the node is not behind a NAT
     */
    public Endpoint mapTcpPort(SimNode<?, ?> node, int port, int externalPort, Duration lease) {
        NatDevice nat = routes.tcp(node.host.site);
        if (nat == null) {
            throw new IllegalArgumentException(
                    "node " + node.number + " is not behind a NAT; this operation needs a node that has one");
        }
        return nat.mapPort(new Endpoint(node.host.ip, port), externalPort, after(lease));
    }

    /** Returns the simulated text servers. */
    public SimTextServers texts() {
        return texts;
    }

    /** Returns the simulated DNS. */
    public DnsTable dns() {
        return names;
    }

    /**
     * Schedules a task on the event loop. The task must not block.
     *
     * @param timeNs the virtual time in nanoseconds since the start
     * @throws IllegalArgumentException if that time is in the past
     */
    public void at(long timeNs, Runnable task) {
        schedule(timeNs, context.withOrigin(task));
    }

    void schedule(long timeNs, Object event) {
        context.checkThread();
        queue.add(timeNs, event);
    }

    /** Runs the next event. Returns false if no event is queued at or before the virtual time {@code untilNs}. */
    public boolean step(long untilNs) {
        if (queue.size() == 0 || queue.nextTimeNs() > untilNs) {
            return false;
        }
        Object event = queue.poll();
        advanceTo(queue.timeNs());
        steps++;
        runEvent(event);
        return true;
    }

    private void runEvent(@Nullable Object event) {
        happening = true;
        try {
            perform(event);
            finishMoment();
        } finally {
            happening = false;
        }
    }

    private void perform(@Nullable Object event) {
        switch (event) {
            case DatagramNetwork.InFlight flight -> network.arrive(flight);
            case SimNode<?, ?> node -> node.tick();
            case DatagramNetwork.Arrival arrival -> network.arrive(arrival);
            case SimEvent happening -> happening.fire();
            case Origin.Task(Runnable task, Origin origin) -> {
                trace.callbackRuns(nowNs, origin);
                task.run();
            }
            case Runnable task -> {
                trace.callbackRuns(nowNs, Origin.UNKNOWN);
                task.run();
            }
            case null, default -> throw new IllegalStateException("no such event: " + event);
        }
    }

    private void finishMoment() {
        while (true) {
            SimEvent next = afterwards.poll();
            if (next == null) {
                return;
            }
            next.fire();
        }
    }

    /** Runs an event immediately after the current one, before all other events with the same time. */
    public void soon(SimEvent event) {
        context.checkThread();
        if (happening) {
            afterwards.add(event);
        } else {
            schedule(nowNs, event);
        }
    }

    /** Runs an event immediately if no event is running, and otherwise after the current one. */
    void now(SimEvent event) {
        context.checkThread();
        if (happening) {
            afterwards.add(event);
        } else {
            runEvent(event);
        }
    }

    /** Advances the clock, and detects machines that stall it by repeatedly requesting a tick in the past. */
    private void advanceTo(long timeNs) {
        if (timeNs > nowNs) {
            nowNs = timeNs;
            sameMoment = 0;
        } else if (++sameMoment > sameMomentMax) {
            throw new IllegalStateException("virtual time stands still at " + nowNs + " ns: " + sameMomentMax
                    + " events ran at that time; does a machine have a deadline that it never clears?");
        }
    }

    /** Returns the time after the given duration, or {@link Long#MAX_VALUE} if that exceeds a hundred years. */
    public long after(Duration duration) {
        return duration.compareTo(FOREVER) > 0 ? Long.MAX_VALUE : nowNs + duration.toNanos();
    }

    /**
     * Runs the simulation for the given virtual time.
     *
     * @throws IllegalStateException if it is called from inside the simulation
     */
    public void run(Duration duration) {
        runUntil(() -> false, duration);
    }

    /**
     * Runs the simulation until a condition is true, for at most the given virtual time. If that time exceeds a hundred
     * years and the events run out, the clock stays at the last event.
     *
     * @return the final value of the condition
     * @throws IllegalStateException if it is called from inside the simulation
     */
    public boolean runUntil(BooleanSupplier done, Duration timeout) {
        if (running) {
            throw new IllegalStateException("the simulation is already running: events and machines must not block, and"
                    + " handlers must wait with World.sleep or Pending.await");
        }
        context.beginDriving();
        Thread previous = context.switchThread(Thread.currentThread());
        running = true;
        try {
            long untilNs = after(timeout);
            while (!done.getAsBoolean()) {
                if (!step(untilNs)) {
                    nowNs = untilNs == Long.MAX_VALUE ? nowNs : untilNs;
                    return done.getAsBoolean();
                }
            }
            return true;
        } finally {
            running = false;
            context.switchThread(previous);
        }
    }
}
