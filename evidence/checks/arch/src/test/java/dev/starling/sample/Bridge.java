package dev.starling.sample;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.Transport;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamLink;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Connections over streams of others: who cannot be dialed is reached by way of a peer that both are connected with. A relay without
 * reservations, limits or back-pressure, to show that it can be one package.
 *
 * <pre>
 *   dialer ── /bridge/over ──► the peer between ── /bridge/in ──► the one that is wanted
 * </pre>
 */
final class Bridge implements HostProtocol, Transport {
    private static final String OVER = "/bridge/over/1";
    private static final String IN = "/bridge/in/1";
    private static final Duration SOON = Duration.ofSeconds(10);

    private volatile @Nullable ProtocolHost host;
    private volatile @Nullable LinkAcceptor acceptor;

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("has joined no host");
        }
        return present;
    }

    @Override
    public List<Transport> transports(ProtocolHost given) {
        host = given;
        return List.of(this);
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(OVER, this::between, IN, this::arriving);
    }

    // ---- the peer between

    private StreamUse<?> between(HostConnection from) {
        return new StreamUse<>(new Preamble("ok"), new Half(from) {
            @Override
            public void ready(String wanted) {
                for (HostConnection to : host().connections()) {
                    if (to.remote().toString().equals(wanted)) {
                        Half other = new Half(to);
                        other.joins(this);
                        joins(other);
                        to.loop()
                                .execute(() -> to.open(
                                        List.of(IN),
                                        new StreamUse<>(
                                                new Preamble(from.remote().toString()), other)));
                        return;
                    }
                }
                run(OpenedStream::reset);
            }
        });
    }

    /** One of the two streams that the peer between joins; each lives on the loop of its connection. */
    private static class Half implements StreamUse.Result<String> {
        private final HostConnection connection;
        private volatile @Nullable OpenedStream stream;
        private volatile @Nullable Half other;

        Half(HostConnection connection) {
            this.connection = connection;
        }

        void joins(Half half) {
            other = half;
        }

        void run(java.util.function.Consumer<OpenedStream> action) {
            connection.loop().execute(() -> {
                OpenedStream open = stream;
                if (open != null) {
                    action.accept(open);
                }
            });
        }

        private void atOther(java.util.function.Consumer<OpenedStream> action) {
            Half half = other;
            if (half != null) {
                half.run(action);
            }
        }

        @Override
        public void opened(OpenedStream open) {
            stream = open;
        }

        @Override
        public int waitingBytesMax() {
            return 8 << 20;
        }

        @Override
        public void received(ByteBuffer data) {
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            atOther(open -> open.write(ByteBuffer.wrap(copy)));
        }

        @Override
        public void finished() {
            atOther(OpenedStream::finish);
        }

        @Override
        public void ended(String code, String reason) {
            if (!code.equals(StreamUse.DONE)) {
                atOther(OpenedStream::reset);
            }
        }
    }

    // ---- the two at its ends

    private StreamUse<?> arriving(HostConnection over) {
        LinkAcceptor waiting = acceptor;
        Multiaddr there = Multiaddr.parse(over.remoteAddress() + "/p2p/" + over.remote() + "/p2p-circuit");
        return new StreamUse<>(
                new Preamble("ok"),
                new StreamLink<String>(
                        over.loop(),
                        there,
                        there,
                        waiting == null
                                ? link -> {
                                    throw new IllegalStateException("nobody listens here");
                                }
                                : waiting,
                        (code, reason) -> {}));
    }

    @Override
    public boolean dials(Multiaddr address) {
        return address.has(MultiaddrProtocol.P2P_CIRCUIT);
    }

    /** The peer between has to be connected with already. */
    @Override
    public Listening listen(Multiaddr address, LinkAcceptor given) {
        acceptor = given;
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

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        String[] parts = address.toString().split("/p2p-circuit");
        Multiaddr between = Multiaddr.parse(parts[0]);
        PeerId wanted = address.peerId().orElseThrow();
        boolean[] cancelled = new boolean[1];
        host().connect(between.peerId().orElseThrow(), List.of(between), SOON, new ProtocolHost.Answer() {
            @Override
            public void connected(HostConnection over) {
                over.loop()
                        .execute(() -> over.open(
                                List.of(OVER),
                                new StreamUse<>(
                                        new Preamble(wanted.toString()),
                                        new StreamLink<String>(
                                                over.loop(),
                                                address,
                                                address,
                                                connected,
                                                (code, reason) -> host().eventLoop()
                                                        .execute(() -> {
                                                            if (!cancelled[0]) {
                                                                failure.failed(code, reason);
                                                            }
                                                        })))));
            }

            @Override
            public void failed(PeerException why) {
                failure.failed("no-bridge", String.valueOf(why.getMessage()));
            }
        });
        return () -> cancelled[0] = true;
    }
}
