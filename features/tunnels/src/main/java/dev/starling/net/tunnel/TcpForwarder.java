package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.serving.Drain;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.DrainReport;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** The forwarding end of a tunnel for a TCP port or a Unix socket. This class is thread-safe. */
final class TcpForwarder implements Forwarder {
    /** The pause after a failed accept, which usually means that the process has no file descriptor left. */
    private static final Duration ACCEPT_PAUSE = Duration.ofSeconds(1);

    private final RemoteService service;
    private final ServerSocketChannel server;
    private final TunnelAddress localAddress;
    private final Consumer<TunnelEvent> events;
    private final ProtocolHost host;
    private final Splices splices;
    private final ConnectionSlots slots;
    private final InFlight inFlight;

    TcpForwarder(
            Peer peer,
            RemoteService service,
            TunnelAddress local,
            ConnectionSlots slots,
            Consumer<TunnelEvent> events) {
        this.slots = slots;
        this.service = service;
        this.events = events;
        host = ProtocolHost.of(peer);
        inFlight = InternalHost.of(host).inFlight().newPart();
        server = LocalSockets.listen(local);
        try {
            localAddress = TunnelAddress.of(server.getLocalAddress());
            splices = new Splices(peer, events, this::close);
        } catch (IOException | PeerException e) {
            LocalSockets.close(server);
            throw new PeerException(PeerException.Code.CLOSED, "cannot forward " + local + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void start() {
        host.spawn("forward " + service.name(), this::accept);
    }

    private void accept() {
        while (server.isOpen()) {
            try {
                SocketChannel socket = server.accept();
                host.spawn("forward " + service.name(), () -> serve(socket));
            } catch (IOException e) {
                if (server.isOpen()) {
                    fail("cannot accept a connection at " + localAddress + ": " + e.getMessage());
                    pause();
                }
            }
        }
    }

    private void pause() {
        try {
            Thread.sleep(ACCEPT_PAUSE);
        } catch (InterruptedException e) {
            close();
        }
    }

    @SuppressWarnings("try") // The work only has to be closed.
    private void serve(SocketChannel socket) {
        PeerId remote = service.peerId();
        CutOff description = new CutOff(Tunnels.protocol(service.name()), Optional.of(remote), true);
        // Closing this forwarding aborts the connection.
        try (InFlight.Work work = inFlight.admit(description, () -> {});
                socket) {
            LocalSockets.prepare(socket);
            if (work == null || InternalHost.of(host).inFlight().isDraining()) {
                host.incrementCounter("drain-refused");
                fail("the tunnel is shutting down");
                return;
            }
            takeSlot(remote);
            try (InFlight.Work unused = InternalHost.of(host).inFlight().hold()) {
                Stream stream = service.open();
                splices.watch(service.dialer());
                splices.run(
                        new Splice(service.name(), service.peerId(), socket, stream),
                        new TunnelEvent(TunnelEvent.Kind.OPENED, service.name(), service.peerId(), ""),
                        any -> true);
            } finally {
                slots.release(remote);
            }
        } catch (IOException | PeerException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    private void takeSlot(PeerId remote) {
        try {
            slots.acquire(remote);
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.BUSY) {
                InternalHost.of(host).reached(slots.limit());
            }
            throw e;
        }
    }

    private void fail(String reason) {
        events.accept(new TunnelEvent(TunnelEvent.Kind.FAILED, service.name(), service.peerId(), reason));
    }

    @Override
    public TunnelAddress localAddress() {
        return localAddress;
    }

    @Override
    public int connections() {
        return splices.size();
    }

    @Override
    public DrainReport drain(Duration timeout) {
        return Drain.part(inFlight, timeout, this::close);
    }

    @Override
    public void close() {
        LocalSockets.close(server);
        if (splices.close()) {
            localAddress.path().ifPresent(TcpForwarder::remove);
        }
    }

    private static void remove(Path socketFile) {
        try {
            Files.deleteIfExists(socketFile);
        } catch (IOException e) {
            // The next listener at this path replaces the abandoned socket.
        }
    }
}
