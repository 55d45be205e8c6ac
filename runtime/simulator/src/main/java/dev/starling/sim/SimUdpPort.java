package dev.starling.sim;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.peer.PeerException;
import dev.starling.peer.quic.QuicAddress;
import dev.starling.peer.quic.UdpPort;
import dev.starling.sim.link.SimLinkLoop;
import dev.starling.sim.time.SimEvent;
import java.util.Arrays;
import java.util.List;

/** A QUIC port of a simulated peer. The datagrams that arrive at the same time form a burst. */
final class SimUdpPort implements UdpPort {
    private final Simulator simulator;
    private final SimNode<?, ?> node;
    private final SimLinkLoop loop;
    private final Receiver receiver;
    private final SimSocket socket;
    private boolean inBurst;
    private boolean bound = true;
    private boolean sending = true;

    SimUdpPort(Simulator simulator, SimNode<?, ?> node, SimLinkLoop loop, Endpoint local, Receiver receiver) {
        this.simulator = simulator;
        this.node = node;
        this.loop = loop;
        this.receiver = receiver;
        IpAddress ip = local.ip();
        if (!ip.isWildcard() && !ip.isLoopback() && !ip.equals(node.host.ip)) {
            throw cannotBind(local, "the host's address is " + node.host.ip + "; listen on that address or on 0.0.0.0");
        }
        SimSocket opened = node.host.bind(node, 0, ip, local.port());
        if (opened == null) {
            throw cannotBind(local, "the port is taken; use another port, or 0 for any free port");
        }
        socket = opened;
        socket.quic = this;
    }

    private static PeerException cannotBind(Endpoint local, String reason) {
        return new PeerException(
                PeerException.Code.CANNOT_BIND, "cannot listen on " + QuicAddress.multiaddr(local) + ": " + reason);
    }

    void receive(Endpoint from, byte[] datagram) {
        // A fault rule may have kept the array, which the receiver overwrites.
        loop.run(() -> receiver.received(from, datagram.clone(), datagram.length));
        if (!inBurst) {
            inBurst = true;
            simulator.time().schedule(simulator.nowNs(), (SimEvent) () -> {
                inBurst = false;
                loop.run(receiver::burstEnded);
            });
        }
    }

    @Override
    public Endpoint local() {
        return socket.local;
    }

    @Override
    public List<IpAddress> addresses() {
        return List.of(socket.local.ip());
    }

    @Override
    public IpAddress sourceFor(Endpoint to) {
        return socket.wildcard && to.ip().isLoopback() ? to.ip() : socket.local.ip();
    }

    @Override
    public boolean routeTo(QuicAddress to) {
        boolean onLoopback = socket.local.ip().isLoopback();
        return to.ip().isLoopback() ? socket.wildcard || onLoopback : to.ip().v4() && !onLoopback;
    }

    @Override
    public boolean forbidsFragmentation() {
        return true;
    }

    @Override
    public void send(Endpoint to, byte[] batch, int length, int segmentBytes) {
        for (int at = 0; at < length && sending; at += segmentBytes) {
            simulator
                    .network()
                    .send(node, socket, to, Arrays.copyOfRange(batch, at, Math.min(length, at + segmentBytes)));
        }
    }

    /** Frees the port at once, because its process ends. Unless that is a crash, the port still sends until it is closed. */
    void release(boolean crashed) {
        sending &= !crashed;
        if (bound) {
            bound = false;
            node.host.unbind(socket);
        }
    }

    @Override
    public void close() {
        release(true);
    }
}
