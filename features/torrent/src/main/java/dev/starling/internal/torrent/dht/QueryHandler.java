package dev.starling.internal.torrent.dht;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Bencoded;
import dev.starling.internal.torrent.metainfo.PackedPeers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Responds to DHT queries and stores the announced peers. */
final class QueryHandler {
    private static final long PEER_LIFETIME_NS = 30 * 60 * SECOND;
    private static final long TOKEN_NS = 5 * 60 * SECOND;
    private static final int SWARMS_MAX = 5_000;
    private static final int PEERS_MAX = 500;
    private static final int SENDERS_MAX = 10_000;
    private static final int QUERIES_PER_SECOND = 20;
    private static final int QUERY_BURST = 100;
    private static final int TOKEN_BYTES = 4;

    /** The amplification limit for an unvalidated address, which may be spoofed. */
    private static final int AMPLIFICATION_MAX = 3;

    /** The size of a compact peer with its length prefix. */
    private static final int VALUE_BYTES = 8;

    private static final int VALUE_V6_BYTES = 21;
    /** The size of a field's key and length prefix. */
    private static final int HEAD_BYTES = 14;

    private static final int ANSWER_BYTES_MAX = 1_200;

    private static final int PROTOCOL_ERROR = 203;
    private static final int METHOD_UNKNOWN = 204;

    private final boolean v4;
    private final RoutingTable table;
    private final RoutingTable tableV6;
    private final byte[] secret;
    private final ExpiringMap<Bytes, ExpiringMap<Endpoint, Boolean>> swarms = new ExpiringMap<>(SWARMS_MAX);
    private final RateTable<IpAddress> rates = RateTable.perSecond(QUERIES_PER_SECOND, QUERY_BURST, SENDERS_MAX);

    /**
     * Creates the handler.
     *
     * @param v4 whether it serves the IPv4 network
     */
    QueryHandler(boolean v4, RoutingTable table, RoutingTable tableV6, byte[] secret) {
        this.v4 = v4;
        this.table = table;
        this.tableV6 = tableV6;
        this.secret = secret;
    }

    /**
     * Returns the response to a query, or no bytes to drop it.
     *
     * @param more the bytes that are sent to the same address besides the response
     */
    byte[] answer(Bencoded query, int queryBytes, int more, Endpoint from, Env<?> env) {
        long nowNs = env.nowNs();
        RoutingTable own = v4 ? table : tableV6;
        if (!rates.take(from.ip(), 1, nowNs)) {
            return new byte[0];
        }
        Bytes number = query.bytes("t");
        Bencoded arguments = query.get("a").orElse(query);
        Bytes id = arguments.bytes("id");
        if (id.length() != DhtNode.ID_BYTES || number.length() > 32) {
            return error(number, from, PROTOCOL_ERROR, "no id of 20 bytes");
        }
        Map<String, byte[]> response = new TreeMap<>();
        response.put("id", Bencode.bytes(own.own()));
        int most = own.isValidated(id, from) ? ANSWER_BYTES_MAX : AMPLIFICATION_MAX * queryBytes - more;
        switch (query.text("q", "")) {
            case "ping" -> {}
            case "find_node" -> {
                if (arguments.bytes("target").length() != DhtNode.ID_BYTES) {
                    return error(number, from, PROTOCOL_ERROR, "no target of 20 bytes");
                }
                addNodes(response, arguments, arguments.bytes("target"), most - message(number, from, response).length);
            }
            case "get_peers" -> {
                Bytes infoHash = arguments.bytes("info_hash");
                if (infoHash.length() != DhtNode.ID_BYTES) {
                    return error(number, from, PROTOCOL_ERROR, "no info_hash of 20 bytes");
                }
                response.put("token", Bencode.bytes(token(from.ip(), nowNs / TOKEN_NS)));
                // Half of the space is left for closer nodes, which know more peers.
                int room = most - message(number, from, response).length;
                addPeers(response, peers(infoHash, nowNs), room / 2, env.random());
                addNodes(response, arguments, infoHash, most - message(number, from, response).length);
            }
            case "announce_peer" -> {
                Bytes token = arguments.bytes("token");
                long period = nowNs / TOKEN_NS;
                if (!token.equals(token(from.ip(), period)) && !token.equals(token(from.ip(), period - 1))) {
                    return error(number, from, PROTOCOL_ERROR, "the token is not for this address");
                }
                int port = arguments.number("implied_port", 0) == 1 ? from.port() : (int) arguments.number("port", 0);
                if (arguments.bytes("info_hash").length() != DhtNode.ID_BYTES || port < 1 || port > 65_535) {
                    return error(number, from, PROTOCOL_ERROR, "no info_hash of 20 bytes, or no port");
                }
                store(arguments.bytes("info_hash"), new Endpoint(from.ip(), port), nowNs);
            }
            default -> {
                return error(number, from, METHOD_UNKNOWN, "not known here");
            }
        }
        return message(number, from, response);
    }

    /** Adds the peers that fit, starting at a random one. */
    private void addPeers(Map<String, byte[]> response, List<Endpoint> peers, int room, RandomGenerator random) {
        int count = Math.min(peers.size(), Math.max(1, (room - HEAD_BYTES) / (v4 ? VALUE_BYTES : VALUE_V6_BYTES)));
        if (count == 0) {
            return;
        }
        int first = random.nextInt(peers.size());
        List<byte[]> values = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            values.add(Bencode.bytes(PackedPeers.pack(List.of(peers.get((first + i) % peers.size())), v4)));
        }
        response.put("values", Bencode.list(values));
    }

    /** Adds the closest nodes of the sender's address family, or of the families that it requests (BEP 32). */
    private void addNodes(Map<String, byte[]> response, Bencoded arguments, Bytes target, int room) {
        List<String> wanted = arguments.items("want").stream()
                .flatMap(one -> one.text().stream())
                .toList();
        boolean both = wanted.contains("n4") && wanted.contains("n6");
        for (boolean kind : new boolean[] {true, false}) {
            if (wanted.isEmpty() ? kind == v4 : wanted.contains(kind ? "n4" : "n6")) {
                int fits = ((both ? room / 2 : room) - HEAD_BYTES) / DhtNode.packedBytes(kind);
                List<DhtNode> nodes =
                        (kind ? table : tableV6).nearest(target, Math.clamp(fits, 0, RoutingTable.BUCKET_NODES));
                response.put(kind ? "nodes" : "nodes6", Bencode.bytes(DhtNode.pack(nodes)));
            }
        }
    }

    /** Encodes a response. It includes the sender's observed address (BEP 42). */
    private byte[] message(Bytes number, Endpoint to, Map<String, byte[]> response) {
        return Bencode.table(Map.of(
                "ip", Bencode.bytes(PackedPeers.pack(List.of(to), v4)),
                "t", Bencode.bytes(number),
                "y", Bencode.text("r"),
                "r", Bencode.table(response)));
    }

    private byte[] error(Bytes number, Endpoint to, int code, String text) {
        return Bencode.table(Map.of(
                "ip",
                Bencode.bytes(PackedPeers.pack(List.of(to), v4)),
                "t",
                Bencode.bytes(number.length() > 32 ? Bytes.EMPTY : number),
                "y",
                Bencode.text("e"),
                "e",
                Bencode.list(List.of(Bencode.number(code), Bencode.text(text)))));
    }

    private Bytes token(IpAddress ip, long period) {
        byte[] hash = Hashes.hmacSha256(
                secret,
                ip.toArray(),
                ByteBuffer.allocate(Long.BYTES).putLong(period).array());
        return Bytes.of(hash, 0, TOKEN_BYTES);
    }

    private void store(Bytes infoHash, Endpoint peer, long nowNs) {
        ExpiringMap<Endpoint, Boolean> swarm = swarms.get(infoHash, nowNs);
        if (swarm == null) {
            swarm = new ExpiringMap<>(PEERS_MAX);
        }
        swarm.expire(nowNs);
        swarm.put(peer, true, nowNs + PEER_LIFETIME_NS);
        swarms.put(infoHash, swarm, nowNs + PEER_LIFETIME_NS);
    }

    private List<Endpoint> peers(Bytes infoHash, long nowNs) {
        List<Endpoint> peers = new ArrayList<>();
        ExpiringMap<Endpoint, Boolean> swarm = swarms.get(infoHash, nowNs);
        if (swarm != null) {
            swarm.forEach(nowNs, (peer, yes) -> peers.add(peer));
        }
        return peers;
    }
}
