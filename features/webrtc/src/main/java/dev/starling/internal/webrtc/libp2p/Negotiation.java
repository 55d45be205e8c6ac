package dev.starling.internal.webrtc.libp2p;

import dev.starling.core.Bytes;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.webrtc.ice.IceConfig;
import dev.starling.internal.webrtc.ice.IceCredentials;
import dev.starling.internal.webrtc.loop.IceSession;
import dev.starling.internal.webrtc.loop.SocketLoop;
import dev.starling.internal.webrtc.loop.Sockets;
import dev.starling.internal.webrtc.sdp.SessionDescription;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One exchange of offer, answer and candidates for {@code /webrtc}. The stream runs on the loop of its connection and
 * the session on the WebRTC loop, and each side passes its work to the other as tasks.
 */
final class Negotiation implements StreamUse.Result<Boolean> {
    static final String PROTOCOL = "/webrtc-signaling/0.0.1";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

    private final ProtocolHost host;
    private final HostConnection connection;
    private final Sockets sockets;
    private final SocketLoop loop;
    private final boolean offerer;
    private final Runnable done;

    // On the connection's loop.
    private final LengthPrefixed messages = new LengthPrefixed(SignallingMessage.BYTES_MAX);
    private @Nullable OpenedStream stream;

    // On the WebRTC loop.
    private final List<Runnable> beforeStart = new ArrayList<>();
    private @Nullable IceSession session;
    private boolean described;
    private boolean hasRemote;
    private boolean over;

    /** @param done runs once, when the session has connected or failed */
    Negotiation(
            ProtocolHost host,
            HostConnection connection,
            Sockets sockets,
            SocketLoop loop,
            boolean offerer,
            Runnable done) {
        this.host = host;
        this.connection = connection;
        this.sockets = sockets;
        this.loop = loop;
        this.offerer = offerer;
        this.done = done;
    }

    /** Starts the session once the remote peer's public key is known, and returns the use of the stream. */
    StreamUse<Boolean> begin(IceConfig config) {
        Optional<Bytes> inline = connection.remote().inlineKey();
        if (inline.isPresent()) {
            loop.execute(() -> start(config, PublicKey.of(inline.get())));
        } else {
            connection
                    .identified()
                    .onValue(identified -> identified
                            .message()
                            .key()
                            .filter(key -> key.peerId().equals(connection.remote()))
                            .ifPresent(key -> loop.execute(() -> start(config, key))));
        }
        return new StreamUse<>(new SignallingStream(CONNECT_TIMEOUT.multipliedBy(2)), this);
    }

    // ---- on the connection's loop

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
        if (offerer) {
            withSession(this::describe);
        }
    }

    @Override
    public void received(ByteBuffer data) {
        try {
            for (Bytes next = messages.read(data); next != null; next = messages.read(data)) {
                SignallingMessage message = SignallingMessage.decode(next);
                withSession(started -> handle(message, started));
            }
        } catch (IllegalArgumentException malformed) {
            loop.execute(() -> fail("bad-signal", String.valueOf(malformed.getMessage())));
        }
    }

    @Override
    public void ended(String code, String reason) {
        stream = null;
        // With both descriptions, ICE can still succeed. The remote peer may even have connected first.
        loop.execute(() -> {
            if (!hasRemote) {
                fail("signalling-failed", "the signalling stream ended: " + reason);
            }
        });
    }

    private void withStream(Consumer<OpenedStream> action) {
        connection.loop().execute(() -> {
            if (stream != null) {
                action.accept(stream);
            }
        });
    }

    // ---- on the WebRTC loop

    private void withSession(Consumer<IceSession> action) {
        loop.execute(() -> {
            if (session == null) {
                beforeStart.add(() -> action.accept(Objects.requireNonNull(session)));
            } else {
                action.accept(session);
            }
        });
    }

    private void start(IceConfig config, PublicKey remoteKey) {
        if (over) {
            return;
        }
        IceSession started =
                new IceSession(loop, config, IceCredentials.generate(loop.random()), offerer, CONNECT_TIMEOUT);
        session = started;
        ConnectionAcceptor connected = direct -> {
            finish(OpenedStream::finish);
            loop.count(started.isRelayed() ? "signalled-by-turn" : "signalled-direct");
            return InternalHost.of(host).connectionAcceptor().accepted(direct);
        };
        started.start(
                new SessionConnection(
                        started,
                        new SessionConnection.Authentication.BySignalling(remoteKey),
                        connected,
                        (code, reason) -> finish(OpenedStream::reset)),
                sockets,
                candidate -> {
                    // Earlier candidates are part of the description.
                    if (described && !over) {
                        send(SignallingMessage.of(
                                candidate, started.description().mid()));
                    }
                });
        beforeStart.forEach(Runnable::run);
        beforeStart.clear();
    }

    private void describe(IceSession started) {
        described = true;
        send(new SignallingMessage(
                offerer ? SignallingMessage.OFFER : SignallingMessage.ANSWER,
                started.description().text()));
    }

    private void send(SignallingMessage message) {
        withStream(opened -> opened.write(message.framed()));
    }

    private void handle(SignallingMessage message, IceSession started) {
        try {
            if (message.type() == SignallingMessage.CANDIDATE) {
                message.candidate()
                        .ifPresent(line ->
                                started.addCandidate(line, message.data().length()));
            } else if (message.type() == (offerer ? SignallingMessage.ANSWER : SignallingMessage.OFFER)) {
                started.setRemote(
                        SessionDescription.parse(message.data()), message.data().length());
                hasRemote = true;
                if (!offerer) {
                    describe(started);
                }
            } else {
                fail("bad-signal", "unexpected signalling message of type " + message.type());
            }
        } catch (IllegalArgumentException malformed) {
            fail("bad-signal", String.valueOf(malformed.getMessage()));
        }
    }

    private void fail(String code, String reason) {
        if (session != null && !over) {
            session.abort(code, reason);
        }
        finish(OpenedStream::reset);
    }

    private void finish(Consumer<OpenedStream> ending) {
        if (!over) {
            over = true;
            withStream(ending);
            done.run();
        }
    }
}
