package dev.starling.internal.simulator.link;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.simulator.tcp.TcpStack;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.internal.simulator.time.VirtualTime;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.LinkLoop;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The services that a simulated link driver needs from its host and from the simulator. */
public interface LinkEnvironment {
    VirtualTime time();

    /** Returns the process of the peer, or null for a driver without a peer. */
    @Nullable
    SimProcess process();

    /** Returns the number that identifies the peer in the trace and in random streams. */
    int number();

    IpAddress ip();

    TcpStack tcp();

    /** Binds a UDP socket for QUIC, or returns null if the port is taken. */
    @Nullable
    Socket bind(Endpoint local, BiConsumer<Endpoint, byte[]> receiver);

    /** Returns whether the host's network device loses the packets that a socket sends as one batch. */
    boolean dropsUdpBatches();

    /** A UDP socket, which can send even after its port has been freed. */
    interface Socket {
        Endpoint local();

        void send(Endpoint to, byte[] datagram);

        void unbind();
    }

    /** Returns a random stream derived from the simulation's seed. */
    SplittableRandom random(String purpose, long number);

    /**
     * Returns the maximum delay of a task that is submitted to another of the peer's event loops, or 0 if the peer has
     * a single loop.
     */
    long loopLagNs();

    /** Records in the trace that a link has closed. */
    void linkClosed();

    Resolving resolve(
            Multiaddr address,
            LinkLoop loop,
            Consumer<List<Multiaddr>> early,
            Consumer<? super DnsaddrOutput.Done> answer);

    /** See {@link dev.starling.internal.host.link.LinkDriver#resolveTxt}. */
    Resolving resolveTxt(String name, LinkLoop loop, Consumer<TxtRecords> response);

    /** Returns the simulated text servers. */
    SimTextServers texts();

    /** Returns an additional datagram driver on this host. */
    Datagrams datagrams();

    /** A datagram driver that can crash. */
    interface Datagrams extends DatagramDriver {
        /** Stops all machines without any goodbye, as when the host goes down. */
        void kill();
    }
}
