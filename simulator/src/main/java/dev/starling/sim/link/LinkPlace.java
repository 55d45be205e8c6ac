package dev.starling.sim.link;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.discovery.DnsaddrOutput;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.Resolving;
import dev.starling.sim.tcp.TcpHost;
import dev.starling.sim.time.VirtualTime;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Where the byte streams of one peer begin and end: its host in the simulated network. */
public interface LinkPlace {
    VirtualTime time();

    /** Names the peer in the trace and among random streams. */
    int number();

    IpAddress ip();

    TcpHost tcp();

    /** The same over UDP, as QUIC has it; null in a world without. */
    @Nullable
    TcpHost quic();

    /** Sends a datagram without meaning, by which routers let in answers. */
    void noise(int port, Endpoint to);

    /** A random stream of the simulation's seed. */
    SplittableRandom random(String purpose, long number);

    /** How late a task may be that is handed to another of a peer's loops; 0 for peers with a single loop. */
    long loopLagNs();

    /** A link is over: the trace says so. */
    void linkClosed();

    Resolving resolve(Multiaddr address, LinkLoop loop, Consumer<? super DnsaddrOutput.Done> answer);

    /** Servers that are talked to in texts. */
    SimTexts texts();

    /** Datagrams of this host beside those of the peer. */
    Datagrams datagrams();

    /** Datagrams that can end without farewell. */
    interface Datagrams extends DatagramDriver {
        /** As when the host goes down. */
        void kill();
    }
}
