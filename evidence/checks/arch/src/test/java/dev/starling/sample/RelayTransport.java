package dev.starling.sample;

import dev.starling.core.LayerOutput;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamLink;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A minimal circuit relay, which reaches a peer behind a NAT through a third peer. Unlike libp2p's, it has no
 * reservations, quotas or back-pressure. Each peer needs its own instance, which can play all three roles.
 *
 * <pre>
 *   dialer ── HOP stream ──► relay ── STOP stream ──► target
 * </pre>
 */
final class RelayTransport implements HostProtocol, Transport {
    private static final String HOP = "/example/relay/hop/1.0.0";
    private static final String STOP = "/example/relay/stop/1.0.0";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final int BUFFER_BYTES_MAX = 8 << 20;

    private volatile @Nullable ProtocolHost host;
    private volatile @Nullable LinkAcceptor acceptor;

    private ProtocolHost host() {
        return Objects.requireNonNull(host, "the transport has not been added to a peer");
    }

    @Override
    public List<Transport> transports(ProtocolHost host) {
        this.host = host;
        return List.of(this);
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(HOP, this::serveHop, STOP, this::serveStop);
    }

    // The dialer

    @Override
    public boolean dials(Multiaddr address) {
        return address.has(MultiaddrProtocol.P2P_CIRCUIT);
    }

    /** Dials {@code RELAY/p2p-circuit/p2p/TARGET}. */
    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        Multiaddr relay = Multiaddr.parse(address.toString().split("/p2p-circuit", 2)[0]);
        LineHandshake request = new LineHandshake(address.peerId().orElseThrow().toString());
        AtomicBoolean cancelled = new AtomicBoolean();
        StreamLink.Failure report = (code, reason) -> host().eventLoop().execute(() -> {
            if (!cancelled.get()) {
                failure.failed(code, reason);
            }
        });
        host().connect(
                        relay.peerId().orElseThrow(),
                        List.of(relay),
                        CONNECT_TIMEOUT,
                        new ProtocolHost.ConnectCallback() {
                            @Override
                            public void connected(HostConnection toRelay) {
                                StreamLink<String> link =
                                        new StreamLink<>(toRelay.loop(), address, address, connected, report);
                                toRelay.loop()
                                        .execute(() -> toRelay.open(List.of(HOP), new StreamUse<>(request, link)));
                            }

                            @Override
                            public void failed(PeerException cause) {
                                report.failed("relay-unreachable", String.valueOf(cause.getMessage()));
                            }
                        });
        return () -> cancelled.set(true);
    }

    // The target

    /** Accepts relayed connections. The peer must itself connect to the relay. */
    @Override
    public Listening listen(Multiaddr address, LinkAcceptor listener) {
        acceptor = listener;
        return new Listening() {
            @Override
            public List<Multiaddr> addresses() {
                return List.of(address);
            }

            @Override
            public void close() {
                acceptor = null;
            }
        };
    }

    private StreamUse<String> serveStop(HostConnection toRelay) {
        LinkAcceptor listener = acceptor;
        if (listener == null) {
            return StreamUse.of(
                    (input, env) -> env.out(new LayerOutput.Fail<>("refused", "this peer does not listen")));
        }
        Multiaddr address = Multiaddr.parse(toRelay.remoteAddress() + "/p2p/" + toRelay.remote() + "/p2p-circuit");
        return new StreamUse<>(
                new LineHandshake("ok"),
                new StreamLink<>(toRelay.loop(), address, address, listener, (code, reason) -> {}));
    }

    // The relay

    private StreamUse<String> serveHop(HostConnection toDialer) {
        return new StreamUse<>(new LineHandshake("ok"), new CircuitEnd(toDialer) {
            @Override
            public void ready(String target) {
                host().connections().stream()
                        .filter(connection -> connection.remote().toString().equals(target))
                        .findFirst()
                        .ifPresentOrElse(this::extendTo, () -> execute(OpenedStream::reset));
            }
        });
    }

    /** One of the two streams of a circuit, which forwards to the other. Each runs on its own connection's event loop. */
    private static class CircuitEnd implements StreamUse.Result<String> {
        private final HostConnection connection;
        private @Nullable OpenedStream stream;
        private @Nullable CircuitEnd opposite;

        CircuitEnd(HostConnection connection) {
            this.connection = connection;
        }

        /** Opens the circuit's second stream. */
        void extendTo(HostConnection toTarget) {
            CircuitEnd end = new CircuitEnd(toTarget);
            end.opposite = this;
            opposite = end;
            LineHandshake request = new LineHandshake(connection.remote().toString());
            toTarget.loop().execute(() -> toTarget.open(List.of(STOP), new StreamUse<>(request, end)));
        }

        /** Uses this end's stream on its event loop. */
        void execute(Consumer<OpenedStream> action) {
            connection.loop().execute(() -> {
                if (stream != null) {
                    action.accept(stream);
                }
            });
        }

        private void forward(Consumer<OpenedStream> action) {
            if (opposite != null) {
                opposite.execute(action);
            }
        }

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public int waitingBytesMax() {
            return BUFFER_BYTES_MAX;
        }

        @Override
        public void received(ByteBuffer data) {
            // The buffer is valid only during this call.
            ByteBuffer copy = ByteBuffer.allocate(data.remaining()).put(data).flip();
            forward(other -> other.write(copy));
        }

        @Override
        public void finished() {
            forward(OpenedStream::finish);
        }

        @Override
        public void ended(String code, String reason) {
            if (!code.equals(StreamUse.DONE)) {
                forward(OpenedStream::reset);
            }
        }
    }
}
