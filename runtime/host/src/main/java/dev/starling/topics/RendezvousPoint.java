package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.rendezvous.RendezvousBook;
import dev.starling.rendezvous.RendezvousCodec;
import dev.starling.rendezvous.RendezvousLimits;
import dev.starling.rendezvous.RendezvousMessage;
import dev.starling.rendezvous.RendezvousTalk;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A libp2p rendezvous server, at which peers register under a name and discover each other. Run it on a well-known
 * public peer with {@code options.protocol(new RendezvousPoint(RendezvousLimits.DEFAULT))}. Gossipsub peers that are
 * connected to it use it automatically.
 *
 * <p>An instance belongs to one peer and is safe for the host's threads. Applications only construct it, and the host
 * calls its methods.
 */
public final class RendezvousPoint implements HostProtocol {
    private final RendezvousLimits limits;
    private @Nullable ProtocolHost host;
    private @Nullable RendezvousBook book;

    /** Creates a server with the given limits for registrations. */
    public RendezvousPoint(RendezvousLimits limits) {
        this.limits = limits;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                RendezvousCodec.PROTOCOL,
                connection -> new StreamUse<>(RendezvousTalk.answering(), new ClientStream(connection)));
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        book = new RendezvousBook(limits, given.eventLoop().random());
    }

    /** One client stream. Runs on its connection's event loop. */
    private final class ClientStream implements StreamUse.Result<Boolean> {
        private final HostConnection connection;
        private @Nullable OpenedStream stream;

        ClientStream(HostConnection connection) {
            this.connection = connection;
        }

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public int waitingBytesMax() {
            return RendezvousCodec.MESSAGE_BYTES_MAX;
        }

        @Override
        public void received(ByteBuffer data) {
            ProtocolHost present = host;
            OpenedStream open = stream;
            if (present == null || open == null) {
                return;
            }
            RendezvousMessage request;
            try {
                byte[] copy = new byte[data.remaining()];
                data.get(copy);
                request = RendezvousCodec.decode(Bytes.wrap(copy));
            } catch (IllegalArgumentException malformed) {
                present.incrementCounter("rendezvous-malformed");
                open.reset();
                return;
            }
            present.eventLoop().execute(() -> answer(present, request, open));
        }

        private void answer(ProtocolHost present, RendezvousMessage request, OpenedStream open) {
            RendezvousBook registrations = book;
            if (registrations != null) {
                RendezvousMessage answer = registrations.answer(
                        connection.remote(),
                        request,
                        present.eventLoop().nowNs(),
                        present.eventLoop().random());
                if (answer != null) {
                    present.incrementCounter("rendezvous-answered");
                    connection.loop().execute(() -> open.write(RendezvousTalk.framed(answer)));
                }
            }
        }

        /** Finishes the stream after the responses that the host's event loop is still producing. */
        @Override
        public void finished() {
            ProtocolHost present = host;
            OpenedStream open = stream;
            if (present != null && open != null) {
                present.eventLoop().execute(() -> connection.loop().execute(open::finish));
            }
        }

        @Override
        public void ended(String code, String reason) {}
    }
}
