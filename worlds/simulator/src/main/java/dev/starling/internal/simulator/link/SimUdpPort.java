package dev.starling.internal.simulator.link;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.host.quic.QuicAddress;
import dev.starling.internal.simulator.time.SimEvent;
import dev.starling.peer.PeerException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A QUIC port of a simulated peer. The datagrams that arrive at the same time form a burst. */
final class SimUdpPort implements UdpPort {
    private final LinkEnvironment environment;
    private final SimLinkLoop loop;
    private final Receiver receiver;
    private final LinkEnvironment.Socket socket;
    private final boolean wildcard;
    private boolean inBurst;
    private boolean bound = true;
    private boolean sending = true;

    SimUdpPort(LinkEnvironment environment, SimLinkLoop loop, Endpoint local, Receiver receiver) {
        this.environment = environment;
        this.loop = loop;
        this.receiver = receiver;
        IpAddress ip = local.ip();
        if (!ip.isWildcard() && !ip.isLoopback() && !ip.equals(environment.ip())) {
            throw cannotBind(
                    local, "the host's address is " + environment.ip() + "; listen on that address or on 0.0.0.0");
        }
        LinkEnvironment.Socket opened = environment.bind(local, this::receive);
        if (opened == null) {
            throw cannotBind(local, "the port is taken; use another port, or 0 for any free port");
        }
        socket = opened;
        wildcard = ip.isWildcard();
    }

    private static PeerException cannotBind(Endpoint local, String reason) {
        return new PeerException(
                PeerException.Code.CANNOT_BIND, "cannot listen on " + QuicAddress.multiaddr(local) + ": " + reason);
    }

    private void receive(Endpoint from, byte[] datagram) {
        // A fault rule may have kept the array, which the receiver overwrites.
        loop.run(() -> receiver.received(from, null, datagram.clone(), datagram.length));
        if (!inBurst) {
            inBurst = true;
            environment.time().schedule(environment.time().nowNs(), (SimEvent) () -> {
                inBurst = false;
                loop.run(receiver::burstEnded);
            });
        }
    }

    @Override
    public Endpoint local() {
        return socket.local();
    }

    @Override
    public List<IpAddress> addresses() {
        return List.of(socket.local().ip());
    }

    @Override
    public IpAddress sourceFor(Endpoint to) {
        return wildcard && to.ip().isLoopback() ? to.ip() : socket.local().ip();
    }

    @Override
    public boolean routeTo(Endpoint to, String zone) {
        boolean onLoopback = socket.local().ip().isLoopback();
        return to.ip().isLoopback() ? wildcard || onLoopback : to.ip().v4() && !onLoopback;
    }

    @Override
    public boolean forbidsFragmentation() {
        return true;
    }

    @Override
    public void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
        if (length > segmentBytes && environment.dropsUdpBatches()) {
            return;
        }
        for (int at = 0; at < length && sending; at += segmentBytes) {
            socket.send(to, Arrays.copyOfRange(batch, at, Math.min(length, at + segmentBytes)));
        }
    }

    boolean isBound() {
        return bound;
    }

    /** Frees the port at once, because its process ends. Unless that is a crash, the port still sends until it is closed. */
    void release(boolean crashed) {
        sending &= !crashed;
        if (bound) {
            bound = false;
            socket.unbind();
        }
    }

    @Override
    public void close() {
        release(true);
    }
}
