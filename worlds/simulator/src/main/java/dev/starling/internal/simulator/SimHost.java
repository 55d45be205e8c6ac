package dev.starling.internal.simulator;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.simulator.step.Step;
import dev.starling.internal.simulator.tcp.TcpNode;
import dev.starling.internal.simulator.tcp.TcpStack;
import dev.starling.internal.simulator.time.HostClock;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.sim.SimulatedHost;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A simulated host with an IP address and its open ports. Most hosts have one or two sockets, so the table is a small
 * array.
 */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public final class SimHost implements AddressOwner, TcpNode {
    private static final int FIRST_EPHEMERAL = 32_768;
    private static final int EPHEMERAL = 28_232;

    public final NetworkSite site;
    public final IpAddress ip;
    private @Nullable SimSocket[] sockets = new SimSocket[1];
    private int count;
    private int next;
    /** The number of running nodes on this host. */
    private int nodes;

    private @Nullable TcpStack tcp;
    /** An optional second address, used only for datagrams. */
    private @Nullable IpAddress second;

    /** The process of the peer that was last opened on this host. */
    public @Nullable SimProcess process;

    public final HostClock clock = new HostClock();

    /** The number of outages that are in effect. */
    public int outages;

    /** The number of faults in effect that drop batches of UDP packets. */
    public int batchFaults;

    /** The public handle, with the disk and the state of faults. It is created on first use. */
    public @Nullable SimulatedHost handle;

    /** Receives each packet's step and transport once the host has a handle. */
    public @Nullable BiConsumer<Step, String> packetListener;

    /** Returns the time until a DNS response under the handle's faults, once the host has a handle. */
    public @Nullable ToLongFunction<DnsaddrOutput.Lookup> dnsLatencyNs;

    /** See {@link SimulatedHost#spawnOnFirstPacket}. */
    public @Nullable Runnable onFirstPacket;

    SimHost(NetworkSite site, IpAddress ip) {
        this.site = site;
        this.ip = ip;
    }

    @Override
    public IpAddress ip() {
        return ip;
    }

    /** Registers a node that has started on this host. */
    void nodeStarted() {
        nodes++;
    }

    /** Unregisters a node. After the last one, the host is down and its connections are dropped silently. */
    void nodeStopped() {
        nodes--;
        if (nodes == 0 && tcp != null) {
            tcp.crash();
        }
    }

    /** Returns whether a node is running on this host. A host that is down does not respond. */
    boolean isUp() {
        return nodes > 0;
    }

    /** Returns whether this host neither sends packets to other hosts nor receives any. */
    boolean offline() {
        return outages > 0 || clock.suspended();
    }

    /** Returns whether a packet from a host, which may be this one, is lost on arrival. */
    boolean misses(SimHost sender) {
        return sender == this ? clock.suspended() : offline();
    }

    boolean cutOffFrom(SimHost other) {
        return misses(other) || other.misses(this);
    }

    /** Reports that this host is sending or receiving a packet. */
    void report(Step step, String transport) {
        if (packetListener != null) {
            packetListener.accept(step, transport);
        }
    }

    @Override
    public String toString() {
        return handle == null ? ip.toString() : handle.name();
    }

    /** Returns this host's TCP stack, which is created on first use. */
    public TcpStack tcp(SegmentNetwork wire) {
        TcpStack made = tcp;
        if (made == null) {
            made = new TcpStack(this, wire);
            tcp = made;
        }
        return made;
    }

    private int find(IpAddress at, int port) {
        for (int i = 0; i < count; i++) {
            SimSocket socket = sockets[i];
            if (socket != null
                    && socket.local.port() == port
                    && (socket.local.ip().equals(at) || (socket.wildcard && at.isLoopback()) || at.isWildcard())) {
                return i;
            }
        }
        return -1;
    }

    @Nullable
    SimSocket at(Endpoint local) {
        int index = find(local.ip(), local.port());
        return index < 0 ? null : sockets[index];
    }

    /** Returns whether this host has the given address. */
    boolean has(IpAddress address) {
        return address.equals(ip) || address.equals(second);
    }

    /** Gives this host a second address. */
    void second(IpAddress address) {
        second = address;
    }

    /** Binds a socket to a port, or to any free port for 0. Returns null if the port is in use or no port is free. */
    @Nullable
    SimSocket bind(SimNode<?, ?> node, int number, IpAddress at, int wanted) {
        int port = wanted == 0 ? ephemeral(at) : isTaken(at, wanted) ? -1 : wanted;
        if (port < 0) {
            return null;
        }
        if (count == sockets.length) {
            sockets = Arrays.copyOf(sockets, 2 * count);
        }
        SimSocket socket = new SimSocket(node, number, new Endpoint(at.isWildcard() ? ip : at, port), null);
        socket.wildcard = at.isWildcard();
        sockets[count++] = socket;
        return socket;
    }

    private boolean isTaken(IpAddress at, int port) {
        return find(at, port) >= 0;
    }

    private int ephemeral(IpAddress at) {
        for (int i = 0; i < EPHEMERAL; i++) {
            int port = FIRST_EPHEMERAL + next++ % EPHEMERAL;
            if (!isTaken(at, port)) {
                return port;
            }
        }
        return -1;
    }

    void unbind(SimSocket socket) {
        int index = find(socket.local.ip(), socket.local.port());
        if (index >= 0) {
            count--;
            sockets[index] = sockets[count];
            sockets[count] = null;
            // Shrink the array, because a peer behind a symmetric NAT briefly opens hundreds of sockets.
            if (count < sockets.length / 4) {
                sockets = Arrays.copyOf(sockets, sockets.length / 2);
            }
        }
    }
}
