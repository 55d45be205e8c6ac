package dev.starling.internal.webrtc.libp2p;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.loop.SessionRunner;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lets a web page without libp2p reach a peer that is connected to this host. The page connects by webrtc-direct and,
 * in place of the Noise handshake, opens a channel whose label is the peer's id. Its one message goes to that peer,
 * and the peer's response comes back. Both are opaque here.
 *
 * <p>The connection stays unauthenticated, so the host's limits for handshakes apply, including their timeout.
 */
final class OfferForwarder {
    /** The subprotocol of the channel, and the libp2p protocol that a peer serves in order to receive offers. */
    static final String PROTOCOL = "/starling/webrtc-offer/1.0.0";

    private static final int MESSAGE_BYTES_MAX = 16 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ProtocolHost host;
    private final SessionRunner runner;
    private boolean used;
    private @Nullable Runnable waiting;

    OfferForwarder(ProtocolHost host, SessionRunner runner) {
        this.host = host;
        this.runner = runner;
    }

    /** Handles a message on a channel with the subprotocol. Only the first one of a session is forwarded. */
    void received(Channel channel, byte[] offer) {
        if (used) {
            runner.loop().count("offer-refused");
            return;
        }
        used = true;
        waiting = () -> forward(channel, offer);
    }

    /** Forwards the waiting message. This is called only after the host has admitted the connection. */
    void admitted() {
        Runnable forwarding = waiting;
        waiting = null;
        if (forwarding != null) {
            forwarding.run();
        }
    }

    private void forward(Channel channel, byte[] offer) {
        Optional<HostConnection> target = target(channel.label());
        if (offer.length > MESSAGE_BYTES_MAX || target.isEmpty()) {
            refuse(channel, target.isEmpty() ? "the peer is not connected to the seed" : "the offer exceeds 16 KiB");
            return;
        }
        HostConnection connection = target.get();
        connection
                .loop()
                .execute(() -> connection.open(
                        List.of(PROTOCOL),
                        new StreamUse<>(new SignallingStream(TIMEOUT), new Exchange(connection, channel, offer))));
    }

    private Optional<HostConnection> target(String label) {
        try {
            PeerId peer = PeerId.parse(label);
            // The newest connection is the one that a restarted peer uses.
            return host.connections().reversed().stream()
                    .filter(connection -> connection.remote().equals(peer) && connection.supportsProtocol(PROTOCOL))
                    .findFirst();
        } catch (IllegalArgumentException notAPeerId) {
            return Optional.empty();
        }
    }

    /** Sends the reason as a text message, which a page can tell from a binary response. */
    private void refuse(Channel channel, String reason) {
        runner.loop().count("offer-refused");
        respond(channel, Bytes.utf8(reason).toArray(), true);
    }

    private void respond(Channel channel, byte[] message, boolean text) {
        runner.loop().execute(() -> {
            runner.session().send(channel, message, text, runner.loop().env().nowNs());
            runner.wake();
        });
    }

    /** The stream to the peer, on the loop of its connection. */
    private final class Exchange implements StreamUse.Result<Boolean> {
        private final HostConnection connection;
        private final Channel channel;
        private final byte[] offer;
        private final ByteArrayOutputStream response = new ByteArrayOutputStream();

        Exchange(HostConnection connection, Channel channel, byte[] offer) {
            this.connection = connection;
            this.channel = channel;
            this.offer = offer;
        }

        @Override
        public void opened(OpenedStream stream) {
            stream.write(ByteBuffer.wrap(offer));
            stream.finish();
        }

        @Override
        public void received(ByteBuffer data) {
            byte[] part = new byte[data.remaining()];
            data.get(part);
            response.writeBytes(part);
        }

        @Override
        public void ended(String code, String reason) {
            if (code.equals(StreamUse.DONE) && response.size() > 0 && response.size() <= MESSAGE_BYTES_MAX) {
                runner.loop().count("offer-forwarded");
                respond(channel, response.toByteArray(), false);
            } else if (CloseCode.RESET.isWithAnyDetail(code) && connection.isOpen()) {
                refuse(channel, "the peer did not accept the invitation");
            } else {
                // A peer that is leaving, busy or unreachable has not judged the invitation, so the user must not
                // discard it.
                refuse(channel, "the peer did not answer the offer");
            }
        }
    }
}
