package dev.starling.webrtc;

import dev.starling.core.Endpoint;
import dev.starling.internal.host.Uninterrupted;
import dev.starling.internal.webrtc.datachannel.Session;
import dev.starling.internal.webrtc.ice.Candidate;
import dev.starling.internal.webrtc.ice.CandidateLine;
import dev.starling.internal.webrtc.loop.IceSession;
import dev.starling.internal.webrtc.loop.SocketLoop;
import dev.starling.internal.webrtc.loop.Sockets;
import dev.starling.internal.webrtc.sdp.SessionDescription;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A WebRTC connection that carries data channels, like the browser's {@code RTCPeerConnection}.
 *
 * <p>The application passes the descriptions between the two sides. They contain the fingerprints of the certificates,
 * so the connection is as authentic as that signalling. A connection is negotiated once; after a failure, create a
 * new one.
 */
public final class PeerConnection implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LOOP_TIMEOUT = Duration.ofSeconds(30);

    private final ProtocolHost host;
    private final IceSession session;
    private final ChannelTable table;
    private volatile boolean gathered;
    private Consumer<? super String> candidateListener = candidate -> {};

    /** Called on the event loop. */
    PeerConnection(ProtocolHost host, IceSession session) {
        this.host = host;
        this.session = session;
        table = new ChannelTable(host, session);
    }

    /** Called on the event loop. */
    void start(Sockets sockets) {
        session.start(table, sockets, new IceSession.Signals() {
            @Override
            public void gathered(Candidate candidate) {
                candidateListener.accept(candidate.toString());
            }

            @Override
            public void gatheringComplete() {
                gathered = true;
                table.changed.signal();
            }
        });
    }

    /** Called on the event loop. */
    void setRemote(SessionDescription description, int signalledBytes) {
        session.setRemote(description, signalledBytes);
        table.remoteAccepts(description.messageBytesMax());
    }

    /** Runs a function on an event loop and waits for it. Invalid input becomes a {@code PROTOCOL} error. */
    static <T> T call(ProtocolHost host, SocketLoop loop, Supplier<T> function) {
        Pending<T> result = host.pending();
        loop.execute(() -> {
            try {
                result.complete(function.get());
            } catch (IllegalArgumentException invalid) {
                result.fail(rejected(invalid));
            }
        });
        return result.await(LOOP_TIMEOUT)
                .orElseThrow(() -> new PeerException(PeerException.Code.CLOSED, "WebRTC has been closed on this peer"));
    }

    static PeerException rejected(IllegalArgumentException cause) {
        return new PeerException(PeerException.Code.PROTOCOL, String.valueOf(cause.getMessage()), cause);
    }

    private <T> T call(Supplier<T> function) {
        throwIfEnded();
        return call(host, session.loop(), function);
    }

    private void throwIfEnded() {
        ChannelTable.End end = table.end;
        if (end != null) {
            PeerException.Code failed = table.path == null ? PeerException.Code.UNREACHABLE : PeerException.Code.RESET;
            throw new PeerException(end.isFailure() ? failed : PeerException.Code.CLOSED, end.reason());
        }
    }

    /**
     * Returns this side's offer or answer as SDP, with all candidates. Blocks until the STUN and TURN servers have
     * responded, for at most three seconds.
     *
     * @throws PeerException like {@link #awaitConnected()} if the connection has ended
     */
    public String localDescription() {
        table.changed.await(() -> gathered || table.end != null, Condition.FOREVER);
        return call(() -> session.description().text());
    }

    /**
     * Returns this side's offer or answer without waiting for the servers (trickle ICE).
     *
     * @param candidates receives each later candidate in the form {@code candidate:…}, possibly before this method has
     *     returned. It runs on the event loop and must not block
     * @throws PeerException like {@link #awaitConnected()} if the connection has ended
     */
    public String localDescription(Consumer<? super String> candidates) {
        return call(() -> {
            candidateListener = candidates;
            return session.description().text();
        });
    }

    /**
     * Sets the answer to this side's offer.
     *
     * @throws PeerException with {@code PROTOCOL} if the text is not a usable answer or one has been set, or like
     *     {@link #awaitConnected()} if the connection has ended
     */
    public void acceptAnswer(String sdp) {
        call(() -> {
            setRemote(SessionDescription.parse(sdp), sdp.length());
            return true;
        });
    }

    /**
     * Adds a remote candidate in the form {@code candidate:…}, without blocking.
     *
     * @return false if the text is empty or the candidate cannot be used, as with TCP or a DNS name. The
     *     {@code .local} names of browsers are resolved by multicast DNS
     * @throws PeerException with {@code PROTOCOL} if the text is not a candidate
     */
    public boolean addCandidate(String candidate) {
        if (candidate.isBlank()) {
            return false;
        }
        try {
            CandidateLine line = CandidateLine.parse(candidate);
            session.loop().execute(() -> session.addCandidate(line, candidate.length()));
            return !(line instanceof CandidateLine.Unsupported);
        } catch (IllegalArgumentException invalid) {
            throw rejected(invalid);
        }
    }

    /**
     * Blocks until the connection is established, or until {@link WebRtcOptions#connectTimeout} has elapsed.
     *
     * @throws PeerException with {@code UNREACHABLE} and a diagnosis if it cannot be established, {@code RESET} if it
     *     has failed since, or {@code CLOSED}
     */
    public void awaitConnected() {
        table.changed.await(() -> table.path != null || table.end != null, Condition.FOREVER);
        throwIfEnded();
    }

    /**
     * Opens a channel without blocking. This is possible before the connection is established.
     *
     * @param label a name of at most 1,024 bytes for the remote application
     */
    public DataChannel open(String label, ChannelOptions options) {
        return table.open(ChannelOptions.checkedText("label", label), options);
    }

    /**
     * Blocks until the remote side opens a channel.
     *
     * @return the channel, or empty if the timeout elapses first
     * @throws PeerException like {@link #awaitConnected()} if the connection has ended and no channel is waiting
     */
    public Optional<DataChannel> accept(Duration timeout) {
        table.changed.await(() -> !table.unaccepted.isEmpty() || table.end != null, timeout);
        DataChannel channel = table.unaccepted.poll();
        if (channel == null) {
            throwIfEnded();
        }
        return Optional.ofNullable(channel);
    }

    /** Returns the size of the largest message that can be sent: the remote side's limit, and at most 256 KiB. */
    public int messageBytesMax() {
        return table.messageBytesMax();
    }

    /** Returns the address to which datagrams are sent, or empty before the connection is established. */
    public Optional<Endpoint> remoteAddress() {
        return Optional.ofNullable(table.path).map(ChannelTable.Path::remote);
    }

    /** Returns whether the connection passes through a TURN server. */
    public boolean isRelayed() {
        ChannelTable.Path path = table.path;
        return path != null && path.relayed();
    }

    /** Returns whether the connection has neither been closed nor failed. */
    public boolean isOpen() {
        return table.end == null;
    }

    /** Returns a result that completes when the connection has ended. */
    Pending<Boolean> finished() {
        return table.finished;
    }

    /** Starts to close, and gives up on queued messages after the timeout. */
    void beginClose() {
        SocketLoop loop = session.loop();
        loop.execute(() -> {
            if (table.path == null && !(table.hasEarlyMessages() && session.hasRemote())) {
                session.abort(Session.CLOSED, "the connection was closed before it was established");
            } else if (table.runWhenConnected(() -> session.session().close())) {
                LinkLoop.Timer timer = loop.timer(() -> session.abort(
                        "close-timeout",
                        "the remote peer did not take all queued messages before the connection closed"));
                timer.at(loop.nowNs() + CLOSE_TIMEOUT.toNanos());
            }
        });
    }

    void awaitClosed() {
        Uninterrupted.get(() -> table.finished.await(CLOSE_TIMEOUT.multipliedBy(2)));
    }

    /**
     * Closes the connection and its channels. Blocks until the queued messages have arrived, for at most five seconds.
     * This includes the time to connect, if messages are queued and the remote description is known. A connection that
     * runs out of time is counted as {@code host.webrtc-ended-close-timeout}, and each message that was not sent as
     * {@code host.webrtc-message-unsent}.
     */
    @Override
    public void close() {
        beginClose();
        awaitClosed();
    }
}
