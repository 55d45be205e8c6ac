package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.libp2p.rendezvous.RendezvousCodec;
import dev.starling.internal.libp2p.rendezvous.RendezvousMessage;
import dev.starling.internal.libp2p.rendezvous.RendezvousTalk;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Sends a batch of requests to a rendezvous point, in their order. Starling gets them on one stream, and other implementations on one
 * stream after another. Runs on the connection's event loop, and calls its callbacks on the host's.
 */
final class RendezvousExchange implements StreamUse.Result<Boolean> {
    private final ProtocolHost host;
    private final HostConnection connection;
    private final Deque<RendezvousMessage> unsent;
    private final Deque<RendezvousMessage> unanswered = new ArrayDeque<>();
    private final BiConsumer<RendezvousMessage, RendezvousMessage> onResponse;
    private final Runnable onEnd;

    private RendezvousExchange(
            ProtocolHost host,
            HostConnection connection,
            List<RendezvousMessage> requests,
            BiConsumer<RendezvousMessage, RendezvousMessage> onResponse,
            Runnable onEnd) {
        this.host = host;
        this.connection = connection;
        unsent = new ArrayDeque<>(requests);
        this.onResponse = onResponse;
        this.onEnd = onEnd;
    }

    /**
     * Starts an exchange from any thread.
     *
     * @param onResponse receives each request that has a response, and that response
     * @param onEnd runs last, also after a failure
     */
    static void start(
            ProtocolHost host,
            HostConnection connection,
            List<RendezvousMessage> requests,
            BiConsumer<RendezvousMessage, RendezvousMessage> onResponse,
            Runnable onEnd) {
        connection.loop().execute(new RendezvousExchange(host, connection, requests, onResponse, onEnd)::openStream);
    }

    private void openStream() {
        List<RendezvousMessage> requests =
                StarlingPeers.isStarling(connection) ? List.copyOf(unsent) : List.of(unsent.getFirst());
        unanswered.clear();
        for (RendezvousMessage request : requests) {
            unsent.removeFirst();
            if (!(request instanceof RendezvousMessage.Unregister)) {
                unanswered.add(request);
            }
        }
        connection.open(List.of(RendezvousCodec.PROTOCOL), new StreamUse<>(RendezvousTalk.pipelining(requests), this));
    }

    @Override
    public int waitingBytesMax() {
        return RendezvousCodec.MESSAGE_BYTES_MAX;
    }

    @Override
    public void received(ByteBuffer data) {
        RendezvousMessage request = unanswered.poll();
        if (request == null) {
            return;
        }
        byte[] copy = new byte[data.remaining()];
        data.get(copy);
        try {
            RendezvousMessage response = RendezvousCodec.decode(Bytes.wrap(copy));
            host.eventLoop().execute(() -> onResponse.accept(request, response));
        } catch (IllegalArgumentException malformed) {
            host.incrementCounter("rendezvous-malformed");
        }
    }

    @Override
    public void ended(String code, String reason) {
        if (!unanswered.isEmpty()) {
            host.incrementCounter("rendezvous-unanswered");
        }
        if (unsent.isEmpty() || !connection.isOpen()) {
            host.eventLoop().execute(onEnd);
        } else {
            connection.loop().execute(this::openStream);
        }
    }
}
