package dev.starling.reach;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.nat.holepunch.PathCommand;
import dev.starling.internal.nat.holepunch.PathConfig;
import dev.starling.internal.nat.holepunch.PathEvent;
import dev.starling.internal.nat.holepunch.PathMachine;
import dev.starling.internal.nat.holepunch.PathSignallingStream;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One UDP traversal attempt with one peer. It runs the path machine on its own sockets, exchanges the machine's
 * messages on a relayed stream, and hands the resulting port to QUIC. The machine, the stream and the host each have
 * their own event loop, and the comments state which state they share.
 */
final class UdpTraversalAttempt implements StreamUse.Result<Boolean> {
    private static final Multiaddr ANY_QUIC = Multiaddr.parse("/ip4/192.0.2.1/udp/4001/quic-v1");
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private final UdpTraversalService service;
    private final HostConnection connection;
    private final boolean chooses;
    private final boolean eager;
    private final AtomicBoolean over = new AtomicBoolean();
    /** Guarded by this, as are the commands that are queued until the machine runs. */
    private @Nullable DatagramRun<PathCommand> run;

    private final List<PathCommand> queuedCommands = new ArrayList<>();
    private volatile @Nullable OpenedStream stream;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final AtomicBoolean streamTaken = new AtomicBoolean();
    /** The messages that wait for the stream to open. Accessed on the connection's event loop. */
    private final List<Bytes> queuedMessages = new ArrayList<>();

    /**
     * @param eager whether the attempt starts when its stream opens. Otherwise the controlling side starts at the
     *     peer's first message, and the other side when {@link #begin} is called
     */
    UdpTraversalAttempt(UdpTraversalService service, HostConnection connection, boolean chooses, boolean eager) {
        this.eager = eager;
        this.service = service;
        this.connection = connection;
        this.chooses = chooses;
    }

    HostConnection connection() {
        return connection;
    }

    boolean isControlling() {
        return chooses;
    }

    private ProtocolHost host() {
        return service.host();
    }

    /**
     * Claims this attempt for a stream of the given connection. Only the first claim succeeds. May be called from any
     * thread.
     */
    boolean claimStream(HostConnection of) {
        return of.number() == connection.number() && !over.get() && streamTaken.compareAndSet(false, true);
    }

    /** Starts NAT detection. The later steps need the stream. May be called from any thread. */
    void begin() {
        if (!begun.compareAndSet(false, true)) {
            return;
        }
        service.queryObservedAddress(
                connection, address -> host().eventLoop().execute(() -> onObservedAddress(address)));
        host().spawn("starling-way", this::run);
    }

    // ---- the stream, on the connection's event loop

    @Override
    public void opened(OpenedStream open) {
        stream = open;
        queuedMessages.forEach(message -> open.write(PathSignallingStream.framed(message)));
        queuedMessages.clear();
        if (eager) {
            begin();
        }
    }

    private void onObservedAddress(IpAddress address) {
        if (service.sprayLimit().permits(address, host().eventLoop().nowNs())) {
            command(new PathCommand.AddressConfirmed(address));
        } else {
            host().incrementCounter("way-left-alone");
        }
    }

    @Override
    public void received(ByteBuffer data) {
        if (chooses) {
            begin();
        }
        byte[] message = new byte[data.remaining()];
        data.get(message);
        command(new PathCommand.MessageReceived(Bytes.wrap(message)));
    }

    @Override
    public void ended(String code, String reason) {
        stream = null;
        if (isRunning()) {
            command(new PathCommand.RelayLost());
        } else {
            end("way-not-spoken");
        }
    }

    // ---- the machine

    private void run() {
        PathMachine machine = new PathMachine(chooses, service.reflectors(), PathConfig.DEFAULT);
        IpAddress local =
                InternalHost.of(host()).listenIp().towards(service.reflectors()).orElse(IpAddress.ANY);
        DatagramRun<PathCommand> opened;
        try {
            opened = host().datagrams()
                    .open(new DatagramJob<>(
                            "starling-way",
                            machine,
                            List.of(new Endpoint(local, 0)),
                            PathMachine.DATAGRAM_BYTES_MAX,
                            event -> onEvent(machine, event),
                            defect -> end("way-broken")));
        } catch (PeerException noSocket) {
            end("way-no-socket");
            return;
        }
        synchronized (this) {
            if (!over.get()) {
                run = opened;
                queuedCommands.forEach(opened::command);
            }
        }
        if (over.get()) {
            opened.close();
            return;
        }
        opened.begin();
        // Prepare QUIC now, because doing so for the first connection would take longer than waiting for the peer.
        if (!host().preloadTransport(ANY_QUIC)) {
            end("way-no-quic");
        }
    }

    private synchronized boolean isRunning() {
        return run != null;
    }

    private synchronized void command(PathCommand command) {
        DatagramRun<PathCommand> present = run;
        if (present == null) {
            queuedCommands.add(command);
        } else {
            present.command(command);
        }
    }

    /** Handles an event of the machine. Runs on the machine's event loop. */
    private void onEvent(PathMachine machine, PathEvent event) {
        if (event instanceof PathEvent.Found || event instanceof PathEvent.Failed) {
            service.diagnostics().found(machine.ownSide(), connection.remote(), machine.otherSide());
        }
        switch (event) {
            case PathEvent.SendMessage(Bytes message) -> sendMessage(message);
            case PathEvent.SprayStarted(IpAddress to) ->
                host().eventLoop()
                        .execute(() -> service.sprayLimit()
                                .recordSpray(to, host().eventLoop().nowNs()));
            case PathEvent.Failed(String code) -> {
                machine.diagnosis().ifPresent(why -> service.paths().obstructed(connection.remote(), why));
                end("way-" + code);
            }
            case PathEvent.Found found -> {
                host().eventLoop()
                        .execute(() ->
                                service.sprayLimit().answered(found.remote().ip()));
                host().spawn("starling-way", () -> usePath(found));
            }
        }
    }

    private void sendMessage(Bytes message) {
        connection.loop().execute(() -> {
            OpenedStream open = stream;
            if (open != null) {
                open.write(PathSignallingStream.framed(message));
            } else if (queuedMessages.isEmpty()) {
                queuedMessages.add(message);
            }
        });
    }

    // ---- QUIC

    private void usePath(PathEvent.Found found) {
        closeSockets();
        if (service.isDirect(connection.remote())) {
            end("way-not-needed");
        } else if (chooses) {
            listen(found);
        } else {
            Multiaddr to = Multiaddr.of(found.remote(), "udp").encapsulate(Multiaddr.parse("/quic-v1"));
            host().connectFromPort(
                            found.port(), connection.remote(), to, CONNECT_TIMEOUT, new ProtocolHost.ConnectCallback() {
                                @Override
                                public void connected(HostConnection direct) {
                                    service.paths().punched(direct, found.sprayed());
                                    end("way-taken");
                                }

                                @Override
                                public void failed(PeerException why) {
                                    end("way-not-taken");
                                }
                            });
        }
    }

    /** Listens for QUIC on the traversed port for a limited time. Accepted connections outlive the listener. */
    private void listen(PathEvent.Found found) {
        Listening listening;
        try {
            listening = host().listen(Multiaddr.parse("/ip4/0.0.0.0/udp/" + found.port() + "/quic-v1"));
        } catch (PeerException taken) {
            end("way-port-taken");
            return;
        }
        LinkLoop home = host().eventLoop();
        home.execute(() -> {
            service.paths().punchStarted(connection.remote(), found.sprayed());
            home.timer(() -> {
                        host().spawn("starling-way", listening::close);
                        service.paths().punchEnded(connection.remote());
                        end(service.isDirect(connection.remote()) ? "way-taken" : "way-not-taken");
                    })
                    .at(home.nowNs() + CONNECT_TIMEOUT.toNanos());
        });
        sendMessage(found.selection());
    }

    // ---- shutdown

    private void closeSockets() {
        DatagramRun<PathCommand> present;
        synchronized (this) {
            present = run;
        }
        if (present != null) {
            present.close();
        }
    }

    /** Resets the stream so that the remote peer does not wait, and ends the attempt. */
    void refuse() {
        connection.loop().execute(() -> {
            OpenedStream open = stream;
            if (open != null) {
                open.reset();
            }
        });
        end("way-unwanted");
    }

    /** Ends the attempt. Only the first call has an effect. May be called from any thread. */
    void end(String code) {
        if (over.compareAndSet(false, true)) {
            host().incrementCounter(code);
            host().spawn("starling-way", this::closeSockets);
            connection.loop().execute(() -> {
                OpenedStream open = stream;
                // The machine runs until its sockets are closed and may still emit messages.
                stream = null;
                if (open != null) {
                    open.finish();
                }
            });
            host().eventLoop().execute(() -> service.attemptEnded(this));
        }
    }
}
