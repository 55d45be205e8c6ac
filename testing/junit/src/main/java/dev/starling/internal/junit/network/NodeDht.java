package dev.starling.internal.junit.network;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadStream;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Connection;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Answers DHT requests as go-libp2p-kad-dht does, from a fixed routing table. It sends no requests of its own. */
final class NodeDht implements HostProtocol {
    /** The time for which a peer's addresses outlast its connection; go-libp2p's {@code RecentlyConnectedAddrTTL}. */
    private static final long ADDRESS_TTL_NS = 15 * Nanos.MINUTE;

    private static final int PEERS_MAX = 10_000;

    private record Seen(KadPeer peer, long untilNs) {}

    private final NetworkNode node;
    private final List<NetworkNode> table;
    private final Map<PeerId, Seen> peerStore = BoundedMap.fifo(PEERS_MAX);
    private @Nullable ProtocolHost host;

    NodeDht(NetworkNode node, List<NetworkNode> table) {
        this.node = node;
        this.table = table;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    private ProtocolHost host() {
        return Objects.requireNonNull(host);
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(DhtOptions.PUBLIC, connection -> new StreamUse<>(KadStream.serving(), new Requests(connection)));
    }

    @Override
    public void identified(HostConnection connection, Connection.Identified identified) {
        KadPeer peer = new KadPeer(connection.remote(), identified.message().listenAddresses());
        peerStore.put(peer.id(), new Seen(peer, Env.NEVER));
    }

    @Override
    public void disconnected(PeerId peer) {
        long untilNs = host().eventLoop().nowNs() + ADDRESS_TTL_NS;
        peerStore.computeIfPresent(peer, (same, seen) -> new Seen(seen.peer(), untilNs));
    }

    private Optional<KadMessage> respond(KadMessage request, PeerId from) {
        Bytes key = request.key();
        NodeRecords records = node.records();
        return switch (request.type()) {
            case FIND_NODE ->
                Optional.of(new KadMessage(request.type(), key, Optional.empty(), withTarget(key), List.of()));
            case GET_PROVIDERS ->
                Optional.of(
                        new KadMessage(request.type(), key, Optional.empty(), closest(key), records.providers(key)));
            case GET_VALUE ->
                Optional.of(new KadMessage(request.type(), key, records.value(key), closest(key), List.of()));
            case PUT_VALUE -> {
                records.put(
                        request.record().orElseThrow(() -> new IllegalArgumentException("no record")),
                        host().eventLoop().epochMs());
                yield Optional.of(request);
            }
            case ADD_PROVIDER -> {
                request.providers().stream()
                        .filter(provider ->
                                provider.is(from) && !provider.addresses().isEmpty())
                        .forEach(provider -> records.addProvider(key, provider));
                yield Optional.empty();
            }
        };
    }

    private List<KadPeer> closest(Bytes key) {
        return Keyspace.closest(table, KadKey.of(key)).stream()
                .map(NetworkNode::peer)
                .toList();
    }

    /** A response also lists the peer that is looked up if it is in the peer store, even if that peer is no DHT server. */
    private List<KadPeer> withTarget(Bytes key) {
        List<KadPeer> peers = new ArrayList<>(closest(key));
        KadCodec.peerId(key)
                .flatMap(id -> Optional.ofNullable(peerStore.get(id)))
                .filter(seen -> seen.untilNs() > host().eventLoop().nowNs())
                .map(Seen::peer)
                .filter(target -> !target.addresses().isEmpty() && !peers.contains(target))
                .ifPresent(peers::addFirst);
        return peers;
    }

    private final class Requests implements StreamUse.Result<Optional<KadMessage>> {
        private final HostConnection connection;
        private @Nullable OpenedStream stream;

        Requests(HostConnection connection) {
            this.connection = connection;
        }

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public void received(ByteBuffer data) {
            byte[] request = new byte[data.remaining()];
            data.get(request);
            if (!node.behaviour().answers()) {
                return;
            }
            OpenedStream open = Objects.requireNonNull(stream);
            try {
                respond(KadCodec.decode(Bytes.wrap(request)), connection.remote())
                        .ifPresent(response -> open.write(KadStream.framed(response)));
            } catch (IllegalArgumentException invalid) {
                open.reset();
            }
        }

        @Override
        public void finished() {
            if (node.behaviour().answers()) {
                Objects.requireNonNull(stream).finish();
            }
        }

        @Override
        public void ended(String code, String reason) {}
    }
}
