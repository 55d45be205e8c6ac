package dev.starling.internal.host.protocol;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.link.TextLink;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.TextServer;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Carries text messages over a libp2p stream instead of a WebSocket, so that a {@link TextServer} such as a mailbox server can be reached
 * wherever its peer can. The server's URL is {@code libp2p://PEER-ID/PROTOCOL-ID}, and {@code InternalHost.openWebSocket} accepts it.
 */
public final class TextStreams {
    private static final String SCHEME = "libp2p";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);

    private TextStreams() {}

    /** Returns the URL of the server that a peer runs under this protocol id. */
    public static URI url(PeerId peer, String protocol) {
        return URI.create(SCHEME + "://" + peer + protocol);
    }

    /** Returns whether the URL has the scheme of {@link #url}. */
    public static boolean isUrl(URI server) {
        return SCHEME.equals(server.getScheme());
    }

    /**
     * Lets other peers use a server under this protocol id until the subscription is closed. The server is called on
     * the event loop of each client's connection.
     */
    public static Subscription serve(ProtocolHost host, String protocol, TextServer server) {
        StreamService service = connection -> new StreamUse<>(new TextFrames(), new ServerEnd(connection, server));
        return host.add(new HostProtocol() {
            @Override
            public Map<String, StreamService> serves() {
                return Map.of(protocol, service);
            }
        });
    }

    /**
     * Connects to the server at a {@link #url}. The handler runs on the connection's event loop, or on the host's event
     * loop if the dial fails.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the URL contains no peer id
     */
    public static TextLink connect(ProtocolHost host, URI server, TextLink.Handler handler) {
        PeerId peer;
        try {
            peer = PeerId.parse(String.valueOf(server.getAuthority()));
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    server
                            + " does not contain a peer id; expected libp2p://PEER-ID/PROTOCOL-ID with the id of the server's peer",
                    e);
        }
        Client client = new Client(host.eventLoop(), server.getPath(), handler);
        host.connect(peer, List.of(), CONNECT_TIMEOUT, client);
        return client;
    }

    /** One end of a stream. Its methods run on the connection's loop. */
    private abstract static class StreamEnd implements StreamUse.Result<Boolean> {
        private @Nullable OpenedStream stream;

        abstract void received(String text);

        @Override
        public void received(ByteBuffer message) {
            received(StandardCharsets.UTF_8.decode(message).toString());
        }

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public int waitingBytesMax() {
            return 4 * TextFrames.MESSAGE_BYTES_MAX;
        }

        @Override
        public void finished() {
            finish();
        }

        void write(String text) {
            if (stream != null) {
                stream.write(TextFrames.framed(text));
            }
        }

        void reading(boolean wanted) {
            if (stream != null) {
                stream.reading(wanted);
            }
        }

        void finish() {
            OpenedStream open = stream;
            stream = null;
            if (open != null) {
                open.finish();
            }
        }
    }

    private static final class ServerEnd extends StreamEnd implements TextServer.ClientConnection {
        private final LinkLoop loop;
        private final Optional<IpAddress> address;
        private final TextServer server;
        private TextServer.@Nullable ClientSession visit;

        ServerEnd(HostConnection connection, TextServer server) {
            loop = connection.loop();
            address = connection.relayed()
                    ? Optional.empty()
                    : connection.remoteAddress().endpoint().map(Endpoint::ip);
            this.server = server;
        }

        @Override
        public void ready(Boolean value) {
            visit = address.map(ip -> server.accept(this, ip)).orElseGet(() -> server.accept(this));
        }

        @Override
        public void received(ByteBuffer message) {
            Duration delay = visit == null ? Duration.ZERO : visit.throttleDelay(message.remaining());
            super.received(message);
            if (delay.isPositive()) {
                reading(false);
                loop.timer(() -> reading(true)).at(loop.nowNs() + delay.toNanos());
            }
        }

        @Override
        void received(String text) {
            if (visit != null) {
                visit.received(text);
            }
        }

        @Override
        public void ended(String code, String reason) {
            if (visit != null) {
                visit.disconnected();
            }
        }

        @Override
        public void send(String text) {
            loop.execute(() -> write(text));
        }

        @Override
        public void disconnect(String reason) {
            loop.execute(this::finish);
        }
    }

    private static final class Client extends StreamEnd implements TextLink, ProtocolHost.ConnectCallback {
        private final String protocol;
        private final TextLink.Handler handler;
        /** The host's event loop until there is a connection, and then the connection's event loop. */
        private volatile LinkLoop loop;

        private volatile boolean closed;

        Client(LinkLoop home, String protocol, TextLink.Handler handler) {
            loop = home;
            this.protocol = protocol;
            this.handler = handler;
        }

        @Override
        public void connected(HostConnection connection) {
            loop = connection.loop();
            loop.execute(() -> connection.open(List.of(protocol), new StreamUse<>(new TextFrames(), this)));
        }

        @Override
        public void failed(PeerException why) {
            ended("unreachable", String.valueOf(why.getMessage()));
        }

        @Override
        public void ready(Boolean value) {
            if (closed) {
                loop.execute(this::finish);
            } else {
                handler.opened();
            }
        }

        @Override
        void received(String text) {
            if (!closed) {
                handler.received(text);
            }
        }

        @Override
        public void ended(String code, String reason) {
            if (!closed) {
                handler.closed(reason);
            }
        }

        @Override
        public void send(String text) {
            loop.execute(() -> write(text));
        }

        @Override
        public void close() {
            closed = true;
            loop.execute(this::finish);
        }
    }
}
