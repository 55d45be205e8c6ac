package dev.starling.internal.simulator;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.simulator.link.LinkEnvironment;
import dev.starling.internal.simulator.link.SimTextServers;
import dev.starling.internal.simulator.tcp.TcpStack;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.internal.simulator.time.VirtualTime;
import dev.starling.peer.protocol.LinkLoop;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives a node's link driver access to its host and to the simulator. */
record NodeLinkEnvironment(Simulator simulator, SimNode<?, ?> node) implements LinkEnvironment {
    @Override
    public VirtualTime time() {
        return simulator.time();
    }

    @Override
    public int number() {
        return node.number();
    }

    @Override
    public IpAddress ip() {
        return node.host.ip;
    }

    @Override
    public TcpStack tcp() {
        return node.host.tcp(simulator.wire());
    }

    @Override
    public @Nullable Socket bind(Endpoint local, BiConsumer<Endpoint, byte[]> receiver) {
        SimSocket socket = node.host.bind(node, 0, local.ip(), local.port());
        if (socket == null) {
            return null;
        }
        socket.quic = receiver;
        return new BoundSocket(simulator.network(), socket);
    }

    @Override
    public boolean dropsUdpBatches() {
        return node.host.batchFaults > 0;
    }

    private record BoundSocket(DatagramNetwork network, SimSocket socket) implements Socket {
        @Override
        public Endpoint local() {
            return socket.local;
        }

        @Override
        public void send(Endpoint to, byte[] datagram) {
            network.send(socket.node, socket, to, datagram);
        }

        @Override
        public void unbind() {
            socket.node.host.unbind(socket);
        }
    }

    @Override
    public SplittableRandom random(String purpose, long number) {
        return simulator.streams().of(purpose, number);
    }

    @Override
    public long loopLagNs() {
        return simulator.loopLagNs();
    }

    @Override
    public void linkClosed() {
        simulator.trace().on(node.host).event(simulator.nowNs(), Simulator.LINK_CLOSED, node.number());
    }

    @Override
    public Resolving resolve(
            Multiaddr address,
            LinkLoop loop,
            Consumer<List<Multiaddr>> early,
            Consumer<? super DnsaddrOutput.Done> answer) {
        return new SimDnsLookup(simulator.dns(), node.host, loop, early, answer).start(address);
    }

    @Override
    public Resolving resolveTxt(String name, LinkLoop loop, Consumer<TxtRecords> response) {
        return SimDnsLookup.queryTxt(simulator.dns(), node.host, loop, name, response);
    }

    @Override
    public SimTextServers texts() {
        return simulator.texts();
    }

    @Override
    public Datagrams datagrams() {
        return new SimDatagramDriver(simulator, node.host);
    }

    @Override
    public @Nullable SimProcess process() {
        return node.host.process;
    }
}
