package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.KadInput;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadStream;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves the DHT requests of other nodes. It is registered with the host only while this node is in server mode. */
final class DhtServer implements HostProtocol {
    private final ProtocolHost host;
    private final List<String> protocols;
    private final Consumer<KadInput> machine;
    private final TrafficCounter traffic;
    /** The streams whose requests await a response, by token. Accessed on the host's event loop. */
    private final Map<Long, InboundStream> waiting = new HashMap<>();

    private long nextToken;

    /** @param machine receives the requests, on the host's event loop */
    DhtServer(ProtocolHost host, List<String> protocols, Consumer<KadInput> machine, TrafficCounter traffic) {
        this.host = host;
        this.protocols = protocols;
        this.machine = machine;
        this.traffic = traffic;
    }

    @Override
    public Map<String, StreamService> serves() {
        Map<String, StreamService> services = new HashMap<>();
        protocols.forEach(protocol -> services.put(
                protocol, connection -> new StreamUse<>(KadStream.serving(), new InboundStream(connection))));
        return services;
    }

    /** Sends a response. Runs on the host's event loop. */
    void respond(long token, KadMessage response) {
        InboundStream inbound = waiting.remove(token);
        if (inbound != null) {
            inbound.connection.loop().execute(() -> inbound.sendResponse(response));
        }
    }

    /**
     * Completes a request without a response, and resets its stream if it was refused. Runs on the host's event loop.
     */
    void completeWithoutResponse(long token, boolean refused) {
        InboundStream inbound = waiting.remove(token);
        if (inbound != null) {
            inbound.connection.loop().execute(refused ? inbound::refuse : inbound::requestCompleted);
        }
    }

    /** One inbound stream, which may carry several requests in sequence. Runs on the connection's event loop. */
    private final class InboundStream implements StreamUse.Result<Optional<KadMessage>> {
        private final HostConnection connection;
        private @Nullable OpenedStream stream;
        private int pendingRequests;
        private boolean finished;

        InboundStream(HostConnection connection) {
            this.connection = connection;
        }

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public void received(ByteBuffer whole) {
            byte[] bytes = new byte[whole.remaining()];
            whole.get(bytes);
            KadMessage request;
            try {
                request = KadCodec.decode(Bytes.wrap(bytes));
            } catch (IllegalArgumentException malformed) {
                host.incrementCounter("kad-malformed");
                refuse();
                return;
            }
            pendingRequests++;
            host.eventLoop().execute(() -> lookUpTarget(request, peer -> dispatch(request, peer)));
        }

        /**
         * Looks up the target of a FIND_NODE request among the connected peers. This is how client-mode nodes are
         * found.
         */
        private void lookUpTarget(KadMessage request, Consumer<Optional<KadPeer>> then) {
            Optional<PeerId> wanted =
                    request.type() == KadMessage.Type.FIND_NODE ? KadCodec.peerId(request.key()) : Optional.empty();
            if (wanted.isEmpty()) {
                then.accept(Optional.empty());
                return;
            }
            host.withPeerBook(book ->
                    then.accept(book.peer(wanted.get(), host.eventLoop().nowNs())
                            .filter(known -> known.connected())
                            .map(known -> new KadPeer(
                                    wanted.get(),
                                    known.addresses().stream()
                                            .map(address -> address.address())
                                            .toList()))));
        }

        private void dispatch(KadMessage request, Optional<KadPeer> named) {
            long token = nextToken++;
            waiting.put(token, this);
            machine.accept(new KadInput.Asked(
                    token, connection.remote(), AddressPolicy.observedIp(connection.remoteAddress()), request, named));
        }

        void sendResponse(KadMessage response) {
            OpenedStream present = stream;
            if (present != null) {
                present.write(traffic.count(KadStream.framed(response)));
            }
            requestCompleted();
        }

        void requestCompleted() {
            pendingRequests--;
            finishIfDone();
        }

        void refuse() {
            OpenedStream present = stream;
            if (present != null) {
                present.reset();
            }
        }

        @Override
        public void finished() {
            finished = true;
            finishIfDone();
        }

        private void finishIfDone() {
            OpenedStream present = stream;
            if (finished && pendingRequests == 0 && present != null) {
                present.finish();
            }
        }

        @Override
        public void ended(String code, String reason) {
            stream = null;
        }
    }
}
