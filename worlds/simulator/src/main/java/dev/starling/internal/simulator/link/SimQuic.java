package dev.starling.internal.simulator.link;

import dev.starling.identity.Identity;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.host.quic.QuicAddress;
import dev.starling.internal.host.quic.QuicEnvironment;
import dev.starling.internal.host.quic.QuicTransport;
import dev.starling.peer.protocol.LinkLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Runs the QUIC transport for a simulated peer. */
final class SimQuic implements QuicEnvironment {
    final QuicTransport transport;

    private final LinkEnvironment environment;
    private final SimLinkLoop hostLoop;
    private final SimLinkLoop loop;
    private final List<SimUdpPort> ports = new ArrayList<>();

    SimQuic(
            LinkEnvironment environment,
            SimLinkLoop hostLoop,
            SimLinkLoop loop,
            Identity identity,
            int inboundStreams) {
        this.environment = environment;
        this.hostLoop = hostLoop;
        this.loop = loop;
        transport = new QuicTransport(
                this,
                identity,
                QuicTransport.config(inboundStreams)
                        .handshakes(QuicTransport.handshakeLimits(HeapBudgets.SIMULATED_HEAP_BYTES)),
                new HeapBudgets(HeapBudgets.SIMULATED_HEAP_BYTES));
    }

    @Override
    public LinkLoop loop() {
        return loop;
    }

    @Override
    public LinkLoop hostLoop() {
        return hostLoop;
    }

    /** The simulation runs one thread at a time, so the caller may use the loop's state. */
    @Override
    public <T> T call(Supplier<T> task) {
        return task.get();
    }

    @Override
    public UdpPort bind(QuicAddress local, UdpPort.Receiver receiver) {
        ports.removeIf(port -> !port.isBound());
        ports.add(new SimUdpPort(environment, loop, local.endpoint(), receiver));
        return ports.getLast();
    }

    /** A bug fails the simulation. */
    @Override
    public void failed(String text, Throwable cause) {
        throw cause instanceof RuntimeException bug ? bug : new IllegalStateException(text, cause);
    }

    void close(boolean crashed) {
        ports.forEach(port -> port.release(crashed));
        environment
                .time()
                .now(() -> loop.run(() -> transport.close(
                        crashed ? "crashed" : "aborted", crashed ? "the host is down" : "the peer is closed")));
    }
}
