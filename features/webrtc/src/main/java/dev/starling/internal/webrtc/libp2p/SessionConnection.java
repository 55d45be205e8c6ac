package dev.starling.internal.webrtc.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.PublicKey;
import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.TransportConnection;
import dev.starling.internal.libp2p.security.NoiseSetup;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.MultiplexedStreams;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.datachannel.Session;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.loop.SessionRunner;
import dev.starling.peer.protocol.Dialing;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A WebRTC session as the host sees it, whose data channels are its streams. */
final class SessionConnection extends TransportConnection implements SessionRunner.Handler {
    private static final String MUXER = "/webrtc";

    /** How the remote peer is authenticated. */
    sealed interface Authentication {
        /** By a Noise handshake, for webrtc-direct. */
        record ByNoise(NoiseSetup setup) implements Authentication {}

        /** By the connection that carried the fingerprints. */
        record BySignalling(PublicKey remoteKey) implements Authentication {}
    }

    private final SessionRunner runner;
    private final ChannelDatagrams datagrams;
    private final Authentication authentication;
    private final ConnectionAcceptor acceptor;
    private final Dialing.Failure failure;
    private @Nullable Fingerprint remote;
    private @Nullable Multiaddr localAddress;
    private @Nullable Multiaddr remoteAddress;
    private @Nullable ChannelStreams streams;
    private @Nullable NoiseAuthentication noise;
    private @Nullable OfferForwarder forwarder;
    private boolean started;
    private boolean ended;
    private boolean closedHere;
    /** Whether the owner is being polled. A transmission follows anyway, so its flush needs no further turn. */
    private boolean polling;

    /** @param failure called on the session's loop if it ends before the acceptor has been called */
    SessionConnection(
            SessionRunner runner, Authentication authentication, ConnectionAcceptor acceptor, Dialing.Failure failure) {
        super(runner.loop());
        this.runner = runner;
        datagrams = new ChannelDatagrams(runner);
        this.authentication = authentication;
        this.acceptor = acceptor;
        this.failure = failure;
    }

    void forwardOffers(OfferForwarder value) {
        forwarder = value;
    }

    private boolean carriesOffer(Channel channel) {
        return forwarder != null && channel.protocol().equals(OfferForwarder.PROTOCOL);
    }

    // ---- events of the session

    @Override
    public void connected(Fingerprint fingerprint) {
        remote = fingerprint;
        if (authentication instanceof Authentication.ByNoise(NoiseSetup setup)) {
            // Only the listener's certificate is part of an address.
            localAddress =
                    WebRtcAddresses.direct(runner.localAddress(), setup.initiator() ? runner.fingerprint() : null);
            remoteAddress = WebRtcAddresses.direct(runner.remoteAddress(), setup.initiator() ? null : fingerprint);
        } else {
            localAddress = WebRtcAddresses.signalled(runner.localAddress());
            remoteAddress = WebRtcAddresses.signalled(runner.remoteAddress());
        }
        handOver(acceptor);
    }

    @Override
    public void opened(Channel channel) {
        if (ChannelDatagrams.owns(channel)) {
            datagrams.opened(channel);
        } else if (streams != null && !carriesOffer(channel)) {
            streams.accepted(channel);
        }
    }

    @Override
    public void received(Channel channel, byte[] message, boolean text) {
        if (noise != null && noise.owns(channel)) {
            noise.received(message);
        } else if (ChannelDatagrams.owns(channel)) {
            datagrams.dispatch(ByteBuffer.wrap(message));
        } else if (forwarder != null && carriesOffer(channel)) {
            forwarder.received(channel, message);
        } else if (streams != null) {
            streams.received(channel, message);
        }
    }

    @Override
    public void dequeued(Channel channel, int bytes) {
        datagrams.dequeued(channel, bytes);
        if (streams != null) {
            streams.dequeued(channel);
        }
    }

    @Override
    public void closed(Channel channel) {
        datagrams.closed(channel);
        if (streams != null) {
            streams.channelClosed(channel);
        }
    }

    @Override
    public void afterBurst() {
        if (!started || ended) {
            return;
        }
        if (forwarder != null) {
            forwarder.admitted();
        }
        if ((streams != null && streams.needsPoll()) || (noise != null && noise.needsPoll())) {
            polling = true;
            owner().feedInBatch(new ConnectionInput.Poll(), /* heard= */ true);
            owner().batchEnded();
            polling = false;
        }
    }

    @Override
    public void ended(String code, String reason) {
        if (remote == null) {
            failure.failed(code, reason);
            return;
        }
        // The owner is never notified from inside one of the connection's own methods.
        runner.loop().execute(() -> {
            if (streams != null && code.equals(Session.CLOSED) && !closedHere) {
                streams.closedByRemote(reason);
            }
            if (!closedHere) {
                afterBurst();
            }
            ended = true;
            reportClosed(code, reason);
        });
    }

    // ---- the host's side

    @Override
    protected MultiplexedStreams build(ConnectionSetup setup, YamuxMachine.Growth windows) {
        streams = new ChannelStreams(runner, setup.yamux(), windows);
        if (authentication instanceof Authentication.ByNoise(NoiseSetup handshake)) {
            noise = new NoiseAuthentication(
                    runner,
                    handshake,
                    Objects.requireNonNull(remote),
                    this::authenticated,
                    (code, reason) -> multiplexed().close(code, reason, env()));
        }
        return new MultiplexedStreams(setup);
    }

    @Override
    public void start() {
        owner().feed(new ConnectionInput.Begin());
        started = true;
        runner.wake();
    }

    @Override
    public void handle(ConnectionInput input) {
        if (noise != null && isAuthenticating() && noise.handle(input, env())) {
            return;
        }
        if (input instanceof ConnectionInput.Begin
                && authentication instanceof Authentication.BySignalling(PublicKey key)) {
            authenticated(new Secured(key, key.peerId(), Optional.empty(), "/dtls"));
        } else {
            multiplexed().handle(input, env());
        }
    }

    private boolean isAuthenticating() {
        return noise != null && !noise.isOver() && !multiplexed().isClosed();
    }

    private void authenticated(Secured secured) {
        multiplexed().start(secured, MUXER, Objects.requireNonNull(streams), env());
    }

    @Override
    public long deadlineNs() {
        return noise != null && isAuthenticating() ? noise.deadlineNs() : super.deadlineNs();
    }

    @Override
    public DatagramFrames datagramFrames() {
        return datagrams;
    }

    @Override
    public Multiaddr localAddress() {
        return Objects.requireNonNull(localAddress);
    }

    @Override
    public Multiaddr remoteAddress() {
        return Objects.requireNonNull(remoteAddress);
    }

    @Override
    protected void transmit() {
        if (!polling) {
            runner.wake();
        }
    }

    @Override
    protected void closeGracefully() {
        closedHere = true;
        runner.session().close();
        runner.wake();
    }

    @Override
    public void abort() {
        closedHere = true;
        runner.abort("aborted", "aborted by this side");
    }
}
