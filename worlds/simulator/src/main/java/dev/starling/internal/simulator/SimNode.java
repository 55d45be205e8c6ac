package dev.starling.internal.simulator;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.core.Span;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.simulator.link.SimLinkDriver;
import dev.starling.internal.simulator.time.OutputStack;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A datagram state machine in a {@link Simulator}, with its sockets, its random stream and its timer. It also
 * identifies a peer's host and site in the simulator's methods; see {@link SimulatedWorld#node}. This class is not
 * thread-safe; use it only on the threads of its simulation.
 *
 * @param <C> the machine's command type
 * @param <E> the machine's event type
 */
public final class SimNode<C, E> implements Env<DatagramOutput<E>> {
    private static final int[] NO_DROPS = {};
    /** The latency of a multicast datagram in a local network. */
    private static final long MULTICAST_NS = 1_000_000;

    private final Simulator simulator;
    final int number;
    public final SimHost host;
    /**
     * Null once the node is dead. Queued ticks and datagrams retain the node for a long time, but should not retain
     * these objects.
     */
    private @Nullable Machine<DatagramInput<C>, DatagramOutput<E>> machine;

    private @Nullable Consumer<? super E> events;
    private final SplittableRandom random;
    private @Nullable SimSocket[] sockets = new SimSocket[1];
    /** The time of the pending tick, or {@link Env#NEVER}. Queued ticks with another time are stale. */
    private long tickNs = NEVER;

    private @Nullable DatagramCounters traffic;
    /** The address of the sockets that the machine opens itself. */
    private IpAddress baseIp;
    /** The size above which a received datagram is dropped. */
    int datagramBytesMax = Integer.MAX_VALUE;

    private boolean handling;
    private boolean dead;
    private int[] drops = NO_DROPS;
    private @Nullable SimLinkDriver links;

    SimNode(
            Simulator simulator,
            int number,
            SimHost host,
            Machine<DatagramInput<C>, DatagramOutput<E>> machine,
            Consumer<? super E> events,
            SplittableRandom random) {
        this.simulator = simulator;
        this.number = number;
        this.host = host;
        baseIp = host.ip;
        this.machine = machine;
        this.events = events;
        this.random = random;
        host.nodeStarted();
    }

    /** Returns the number of this node. Nodes are numbered from 0 in order of creation. */
    public int number() {
        return number;
    }

    /** Returns the local address of a socket behind its NAT, or null if the socket is not open. */
    public @Nullable Endpoint local(int socket) {
        SimSocket open = at(socket);
        return open == null ? null : open.local;
    }

    private @Nullable SimSocket at(int socket) {
        return socket < sockets.length ? sockets[socket] : null;
    }

    /**
     * One flow in a NAT's table. Instances are immutable and thread-safe.
     *
     * @param internal the endpoint of the host behind the NAT
     * @param external the endpoint to which the NAT translates it
     * @param remoteAddress the address from which the entry admits packets, or null for any
     * @param remotePort the port from which the entry admits packets, or 0 for any
     * @param expiresNs the virtual time at which the entry expires unless it is used
     */
    public record NatEntry(
            Endpoint internal, Endpoint external, @Nullable IpAddress remoteAddress, int remotePort, long expiresNs) {}

    /** Returns the UDP flows of the NAT nearest to this node, or an empty list if the node has no NAT. */
    public List<NatEntry> natTable() {
        NatDevice nat = host.site.nat;
        return nat == null ? List.of() : nat.entries(nowNs());
    }

    /**
     * Returns the number of this node's outermost site, which is the carrier's site if it has a carrier NAT.
     * {@link Rule}s identify paths by these numbers.
     */
    public int site() {
        return host.site.outermost().number;
    }

    /** Returns the number of datagrams from this node that were lost for the given reason. */
    public long drops(Drop reason) {
        return drops.length == 0 ? 0 : drops[reason.ordinal()];
    }

    void dropped(Drop reason) {
        if (drops.length == 0) {
            drops = new int[Drop.values().length];
        }
        drops[reason.ordinal()]++;
    }

    /**
     * Opens a socket and notifies the machine.
     *
     * @param socket the number by which the machine refers to the socket
     * @param port the port, or 0 for any free port
     * @throws IllegalArgumentException if the port is in use or the socket is already open
     */
    public void open(int socket, int port) {
        feed(new DatagramInput.SocketOpened<>(socket, bind(socket, new Endpoint(baseIp, port))));
    }

    /**
     * Opens a socket like {@link #open(int, int)}, on a specific address of the host. See
     * {@link Simulator#secondAddress}.
     *
     * @throws IllegalArgumentException if the host does not have the address, the port is in use or the socket is
     *     already open
     */
    public void open(int socket, Endpoint at) {
        if (!host.has(at.ip())) {
            throw new IllegalArgumentException("node " + number + " does not have the address " + at.ip());
        }
        feed(new DatagramInput.SocketOpened<>(socket, bind(socket, at)));
    }

    /** Binds a socket without notifying the machine. */
    Endpoint bind(int socket, Endpoint wanted) {
        IpAddress ip = wanted.ip();
        if (!host.has(ip) && !ip.isWildcard() && !ip.isLoopback()) {
            throw new IllegalArgumentException("cannot listen on " + wanted + ": the host's address is " + host.ip
                    + "; listen on that address or on 0.0.0.0");
        }
        if (socket == 0) {
            baseIp = ip;
        }
        int port = wanted.port();
        SimSocket open = host.bind(this, socket, ip, port);
        if (open == null) {
            throw new IllegalArgumentException(
                    port == 0
                            ? "no port of " + ip + " is free; close unused sockets"
                            : "port " + port + " of " + ip + " is taken; use another port, or 0 for any free port");
        }
        put(socket, open);
        return open.local;
    }

    /** Opens a socket in a multicast group of this node's network, and notifies the machine in a separate event. */
    void join(int socket, Endpoint group) {
        simulator.schedule(simulator.nowNs(), (Runnable) () -> {
            if (!dead) {
                SimSocket open = new SimSocket(this, socket, new Endpoint(host.ip, group.port()), group);
                put(socket, open);
                host.site.listeners().add(open);
                feed(new DatagramInput.SocketOpened<>(socket, open.local));
            }
        });
    }

    private void put(int socket, SimSocket open) {
        if (socket >= sockets.length) {
            sockets = Arrays.copyOf(sockets, Math.max(socket + 1, sockets.length * 2));
        }
        if (sockets[socket] != null) {
            free(open);
            throw new IllegalArgumentException("socket " + socket + " of node " + number + " is open already");
        }
        sockets[socket] = open;
    }

    private void free(SimSocket socket) {
        if (socket.group == null) {
            host.unbind(socket);
        } else {
            host.site.listeners().remove(socket);
        }
    }

    /** Passes a command to the machine, which handles it before this method returns. */
    public void command(C command) {
        feed(new DatagramInput.Command<>(command));
    }

    /** Crashes the node. Its sockets close without notice, and packets for it are lost. */
    public void kill() {
        if (dead) {
            return;
        }
        dead = true;
        SimLinkDriver driver = links;
        if (driver != null) {
            driver.crash();
        }
        host.nodeStopped();
        for (SimSocket socket : sockets) {
            if (socket != null) {
                free(socket);
            }
        }
        sockets = new SimSocket[0];
        machine = null;
        events = null;
        tickNs = NEVER;
    }

    /** Returns whether this node has been killed or closed. */
    public boolean dead() {
        return dead;
    }

    @SuppressWarnings("unchecked") // The stack holds only the outputs of this node's machine at these positions.
    void feed(DatagramInput<C> input) {
        // Hold on to the listener, so that all outputs are delivered even if one of them kills the node.
        Consumer<? super E> listener = events;
        if (dead || machine == null || listener == null) {
            return;
        }
        if (host.clock.suspended()) {
            host.clock.whenAwake(() -> feed(input));
            return;
        }
        OutputStack outbox = simulator.outbox();
        int from = outbox.size();
        SimProcess caller = simulator.time().context().switchProcess(host.process);
        try {
            handling = true;
            machine.handle(input, this);
            handling = false;
            int until = outbox.size();
            for (int i = from; i < until; i++) {
                perform((DatagramOutput<E>) Objects.requireNonNull(outbox.get(i)), listener);
            }
        } finally {
            handling = false;
            outbox.truncate(from);
            simulator.time().context().switchProcess(caller);
        }
        arm();
    }

    /**
     * Returns the driver for byte streams from and to this node's host, which is created on the first call.
     *
     * @throws IllegalStateException if the node is dead
     */
    public LinkDriver links() {
        if (dead) {
            throw new IllegalStateException(
                    "node " + number + " is dead (it was stopped in the simulation), so it cannot be used");
        }
        SimLinkDriver driver = links;
        if (driver == null) {
            driver = new SimLinkDriver(new NodeLinkEnvironment(simulator, this));
            links = driver;
        }
        return driver;
    }

    /** Closes the node's byte streams as an exiting process does, so that the remote sides are notified. */
    public void leave() {
        SimLinkDriver driver = links;
        if (driver != null) {
            driver.close();
        }
    }

    /** Starts counting this node's datagrams. */
    void traffic(DatagramCounters counts) {
        traffic = counts;
    }

    void receive(int socket, Endpoint from, byte[] data) {
        if (traffic != null) {
            traffic.received(data.length);
        }
        feed(new DatagramInput.Received<>(socket, from, data));
    }

    private long deadlineNs() {
        return machine == null ? NEVER : machine.deadlineNs();
    }

    private void arm() {
        long deadline = deadlineNs();
        if (deadline == NEVER || dead) {
            return;
        }
        long due = host.clock.dueNs(deadline, simulator.nowNs());
        if (due < tickNs) {
            tickNs = due;
            simulator.schedule(due, this);
        }
    }

    /** Handles a tick event from the queue. */
    void tick() {
        if (dead || tickNs != simulator.nowNs()) {
            return;
        }
        tickNs = NEVER;
        if (!host.clock.suspended() && deadlineNs() <= nowNs()) {
            simulator.trace().on(host).event(simulator.nowNs(), Simulator.TICK, number);
            feed(new DatagramInput.Tick<>());
        } else {
            host.clock.whenAwake(this::arm);
        }
    }

    @Override
    public long nowNs() {
        return host.clock.monotonicNs(simulator.nowNs());
    }

    @Override
    public long epochMs() {
        return host.clock.epochMs(simulator.epochMs());
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Span span() {
        return Span.NONE;
    }

    @Override
    public void out(DatagramOutput<E> output) {
        if (!handling) {
            throw new IllegalStateException(
                    "an environment is valid only during handle; do not keep it after the machine's handle"
                            + " method returns");
        }
        simulator.outbox().add(output);
    }

    private void perform(DatagramOutput<E> output, Consumer<? super E> listener) {
        switch (output) {
            case DatagramOutput.Send<E>(int socket, Endpoint to, byte[] data) -> {
                SimSocket from = at(socket);
                if (from == null) {
                    simulator.network().drop(this, Drop.NO_SOCKET);
                } else {
                    if (traffic != null) {
                        traffic.sent(data.length);
                    }
                    if (to.equals(from.group)) {
                        multicast(from, data);
                    } else {
                        simulator.network().send(this, from, to, data);
                    }
                }
            }
            case DatagramOutput.OpenSocket<E>(int socket, int port) ->
                simulator.schedule(simulator.nowNs(), (Runnable) () -> opened(socket, port));
            case DatagramOutput.CloseSocket<E>(int socket) -> close(socket);
            case DatagramOutput.Notify<E>(E event) -> listener.accept(event);
        }
    }

    /** Delivers a datagram to the other group members behind the same NAT. It never leaves their network. */
    private void multicast(SimSocket from, byte[] data) {
        for (SimSocket other : host.site.listeners()) {
            if (other != from && !host.cutOffFrom(other.node.host) && from.local.port() == other.local.port()) {
                Runnable arrival = () -> other.node.receive(other.number, from.local, data.clone());
                simulator.schedule(simulator.nowNs() + MULTICAST_NS, arrival);
            }
        }
    }

    private void opened(int socket, int port) {
        if (dead) {
            return;
        }
        close(socket);
        try {
            open(socket, port);
        } catch (IllegalArgumentException noPort) {
            feed(new DatagramInput.SocketFailed<>(socket, String.valueOf(noPort.getMessage())));
        }
    }

    void close(int socket) {
        SimSocket open = at(socket);
        if (open != null) {
            free(open);
            sockets[socket] = null;
        }
    }
}
