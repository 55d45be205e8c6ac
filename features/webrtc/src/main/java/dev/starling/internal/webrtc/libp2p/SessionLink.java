package dev.starling.internal.webrtc.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.PublicKey;
import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.host.link.SecuredLink;
import dev.starling.internal.libp2p.security.NoiseSetup;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.swarm.ConnectionMachine;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.ConnectionStack;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.datachannel.Session;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.loop.SessionRunner;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A WebRTC session as a link of the libp2p host. No bytes pass through the link; they only signal a poll. */
final class SessionLink implements SecuredLink, SessionRunner.Handler {
    private static final String MUXER = "/webrtc";
    private static final ByteBuffer POLL_SIGNAL = ByteBuffer.allocate(1).asReadOnlyBuffer();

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
    private final LinkAcceptor acceptor;
    private final Dialing.Failure failure;
    private @Nullable Fingerprint remote;
    private @Nullable Multiaddr localAddress;
    private @Nullable Multiaddr remoteAddress;
    private @Nullable LinkHandler handler;
    private @Nullable ChannelStreams streams;
    private @Nullable NoiseAuthentication noise;
    private @Nullable OfferForwarder forwarder;
    private boolean reading = true;
    private boolean closedHere;
    /** Whether the handler is being polled. A transmission follows anyway, so its flush needs no further turn. */
    private boolean polling;

    /** @param failure called on the session's loop if it ends before the acceptor has been called */
    SessionLink(SessionRunner runner, Authentication authentication, LinkAcceptor acceptor, Dialing.Failure failure) {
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
        handler = acceptor.accepted(this);
    }

    @Override
    public ConnectionStack connection(ConnectionSetup setup) {
        return connection(setup, YamuxMachine.Growth.UNLIMITED);
    }

    @Override
    public ConnectionStack connection(ConnectionSetup setup, YamuxMachine.Growth growth) {
        ChannelStreams created = new ChannelStreams(runner, setup.yamux(), growth);
        streams = created;
        return switch (authentication) {
            case Authentication.ByNoise(NoiseSetup handshake) -> {
                NoiseAuthentication stack = new NoiseAuthentication(
                        runner,
                        handshake,
                        Objects.requireNonNull(remote),
                        secured -> new ConnectionMachine(setup, secured, MUXER, created));
                noise = stack;
                yield stack;
            }
            case Authentication.BySignalling(PublicKey key) ->
                new ConnectionMachine(setup, new Secured(key, key.peerId(), Optional.empty(), "/dtls"), MUXER, created);
        };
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
        if (forwarder != null && reading) {
            forwarder.admitted();
        }
        boolean needed = (streams != null && streams.needsPoll()) || (noise != null && noise.needsPoll());
        LinkHandler current = handler;
        if (needed && reading && current != null) {
            polling = true;
            current.received(POLL_SIGNAL.duplicate());
            current.pause();
            polling = false;
        }
    }

    @Override
    public void ended(String code, String reason) {
        if (remote == null) {
            failure.failed(code, reason);
            return;
        }
        // The handler is never called from inside one of the link's own methods.
        runner.loop().execute(() -> {
            if (streams != null && code.equals(Session.CLOSED) && !closedHere) {
                streams.closedByRemote(reason);
            }
            if (!closedHere) {
                afterBurst();
            }
            LinkHandler current = handler;
            handler = null;
            if (current != null) {
                current.closed(code, reason);
            }
        });
    }

    // ---- Link

    @Override
    public DatagramFrames datagramFrames() {
        return datagrams;
    }

    @Override
    public LinkLoop loop() {
        return runner.loop();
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
    public void write(ByteBuffer data) {
        data.position(data.limit());
    }

    @Override
    public void flush() {
        if (!polling) {
            runner.wake();
        }
    }

    @Override
    public void finish() {
        closedHere = true;
        runner.session().close();
        runner.wake();
    }

    @Override
    public void abort() {
        closedHere = true;
        runner.abort("aborted", "aborted by this side");
    }

    @Override
    public void reading(boolean wanted) {
        reading = wanted;
        runner.wake();
    }
}
