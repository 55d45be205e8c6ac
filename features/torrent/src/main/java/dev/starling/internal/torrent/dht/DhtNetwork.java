package dev.starling.internal.torrent.dht;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Bencoded;
import dev.starling.internal.torrent.metainfo.PackedPeers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** This node's part in the IPv4 or the IPv6 DHT (BEP 32). */
final class DhtNetwork {
    private static final long QUERY_TIMEOUT_NS = 3 * SECOND;
    private static final long REFRESH_INTERVAL_NS = 5 * 60 * SECOND;
    private static final long BOOTSTRAP_INTERVAL_NS = 10 * SECOND;
    private static final int V6_BYTES = 18;
    private static final int PEERS_MAX = 200;
    private static final int QUERIES_MAX = 1_000;
    private static final int PING_BYTES = 60;

    private static final int BOOTSTRAP_NODES_MAX = 50;

    private final boolean v4;
    private final boolean privateAddresses;
    private final RoutingTable table;
    private final SecureNodeId ownId = new SecureNodeId();
    private final QueryHandler queryHandler;
    private final Map<Bytes, PendingQuery> queries = new LinkedHashMap<>();
    private final List<Lookup> lookups = new ArrayList<>();
    private final Map<Bytes, Integer> sought = new HashMap<>();
    /** The info-hashes whose lookup got no response. They are retried when a node responds. */
    private final Set<Bytes> waiting = new HashSet<>();

    private final Set<Endpoint> bootstrapNodes = new LinkedHashSet<>();
    /** Whether to request nodes of the other address family too, because its table is almost empty. */
    boolean wantsOtherFamily;

    boolean readOnly;

    private int number;
    private long refreshAtNs = Env.NEVER;

    private record PendingQuery(@Nullable Lookup lookup, DhtNode node, long untilNs) {}

    DhtNetwork(boolean v4, RoutingTable table, QueryHandler queryHandler, boolean privateAddresses) {
        this.v4 = v4;
        this.table = table;
        this.queryHandler = queryHandler;
        this.privateAddresses = privateAddresses;
    }

    /** Tests whether this network is in use and its routing table is almost empty. */
    boolean needsNodes() {
        return refreshAtNs != Env.NEVER && table.size() < RoutingTable.BUCKET_NODES;
    }

    long deadlineNs() {
        long next = refreshAtNs;
        for (PendingQuery query : queries.values()) {
            next = Math.min(next, query.untilNs());
        }
        return next;
    }

    /** Contacts bootstrap nodes, and remembers some of them for when the table is almost empty. */
    void bootstrap(List<Endpoint> nodes, Env<? super DatagramOutput<DhtEvent>> env) {
        for (Endpoint at : nodes) {
            if (bootstrapNodes.size() < BOOTSTRAP_NODES_MAX) {
                bootstrapNodes.add(at);
            }
            query(null, new DhtNode(table.own(), at), env);
        }
        refreshAtNs = Math.min(refreshAtNs, env.nowNs() + BOOTSTRAP_INTERVAL_NS);
    }

    void seek(Bytes infoHash, int port, Env<? super DatagramOutput<DhtEvent>> env) {
        sought.put(infoHash, port);
        begin(infoHash, true, env);
    }

    void forget(Bytes infoHash) {
        sought.remove(infoHash);
        waiting.remove(infoHash);
    }

    private void begin(Bytes target, boolean peers, Env<? super DatagramOutput<DhtEvent>> env) {
        if (lookups.stream().noneMatch(one -> one.target.equals(target))) {
            Lookup lookup = new Lookup(target, peers, table.nearest(target, RoutingTable.BUCKET_NODES));
            lookups.add(lookup);
            advance(lookup, env);
        }
    }

    private void advance(Lookup lookup, Env<? super DatagramOutput<DhtEvent>> env) {
        for (Optional<DhtNode> next = lookup.next(); next.isPresent(); next = lookup.next()) {
            query(lookup, next.get(), env);
        }
        if (lookup.isOver() && lookups.remove(lookup) && lookup.peers) {
            completeLookup(lookup, env);
        }
    }

    private void completeLookup(Lookup lookup, Env<? super DatagramOutput<DhtEvent>> env) {
        if (lookup.answers() == 0) {
            if (sought.containsKey(lookup.target)) {
                waiting.add(lookup.target);
            }
            // Without a usable node, every lookup would fail until the next regular refresh.
            if (refreshAtNs != Env.NEVER && table.nearest(lookup.target, 1).isEmpty()) {
                refreshAtNs = Math.min(refreshAtNs, env.nowNs() + BOOTSTRAP_INTERVAL_NS);
            }
            return;
        }
        int port = sought.getOrDefault(lookup.target, 0);
        Map<DhtNode, Bytes> holders = port == 0 ? Map.of() : lookup.holders();
        holders.forEach((node, token) -> send(
                node.at(),
                "announce_peer",
                Map.of(
                        "info_hash", Bencode.bytes(lookup.target),
                        "port", Bencode.number(port),
                        "token", Bencode.bytes(token)),
                env));
        env.out(new DatagramOutput.Notify<>(new DhtEvent.LookupDone(lookup.target, lookup.answers(), holders.size())));
    }

    /** Queries a node for the lookup's target, or for the local id if there is no lookup. */
    private void query(@Nullable Lookup lookup, DhtNode node, Env<? super DatagramOutput<DhtEvent>> env) {
        // A lookup is exempt from the limit: it has few queries in flight, and would wait forever for a dropped one.
        if (lookup == null && queries.size() >= QUERIES_MAX) {
            return;
        }
        Bytes asked = lookup != null && lookup.peers
                ? send(node.at(), "get_peers", Map.of("info_hash", Bencode.bytes(lookup.target)), env)
                : send(
                        node.at(),
                        "find_node",
                        Map.of("target", Bencode.bytes(lookup == null ? table.own() : lookup.target)),
                        env);
        queries.put(asked, new PendingQuery(lookup, node, env.nowNs() + QUERY_TIMEOUT_NS));
    }

    private Bytes send(
            Endpoint to, String method, Map<String, byte[]> fields, Env<? super DatagramOutput<DhtEvent>> env) {
        // The transaction id is random, so that responses cannot be forged.
        Bytes transaction = Bytes.of(
                (byte) number++,
                (byte) env.random().nextInt(),
                (byte) env.random().nextInt(),
                (byte) env.random().nextInt());
        Map<String, byte[]> all = new TreeMap<>(fields);
        all.put("id", Bencode.bytes(table.own()));
        if (wantsOtherFamily && (fields.containsKey("target") || method.equals("get_peers"))) {
            all.put("want", Bencode.list(List.of(Bencode.text("n4"), Bencode.text("n6"))));
        }
        Map<String, byte[]> message = new TreeMap<>(Map.of(
                "t",
                Bencode.bytes(transaction),
                "y",
                Bencode.text("q"),
                "q",
                Bencode.text(method),
                "a",
                Bencode.table(all)));
        if (readOnly) {
            message.put("ro", Bencode.number(1));
        }
        env.out(new DatagramOutput.Send<>(0, to, Bencode.table(message)));
        return transaction;
    }

    /**
     * Handles a query or a response.
     *
     * @return the nodes of the other address family that it contained
     */
    List<Endpoint> received(
            DatagramInput.Received<DhtCommand> in, Bencoded message, Env<? super DatagramOutput<DhtEvent>> env) {
        // Any message shows that this network is in use.
        refreshAtNs = Math.min(refreshAtNs, env.nowNs() + REFRESH_INTERVAL_NS);
        if (message.text("y", "").equals("q")) {
            if (readOnly) {
                return List.of();
            }
            // A read-only node does not respond to queries, so it is not added to the table (BEP 43).
            int pingBytes = message.number("ro", 0) == 1
                    ? 0
                    : pingCandidate(message.get("a").orElse(message).bytes("id"), in, env);
            byte[] answer = queryHandler.answer(message, in.data().length, pingBytes, in.from(), env);
            if (answer.length > 0) {
                env.out(new DatagramOutput.Send<>(in.socket(), in.from(), answer));
            }
            return List.of();
        }
        PendingQuery query = queries.get(message.bytes("t"));
        if (query == null || !query.node().at().equals(in.from())) {
            return List.of();
        }
        queries.remove(message.bytes("t"));
        observed(in.from().ip(), message.bytes("ip"), env);
        answered(query, message, in.from(), env);
        return wantsOtherFamily
                ? DhtNode.unpack(message.get("r").orElse(message).bytes(v4 ? "nodes6" : "nodes"), !v4).stream()
                        .map(DhtNode::at)
                        .filter(this::isAcceptable)
                        .limit(RoutingTable.BUCKET_NODES)
                        .toList()
                : List.of();
    }

    /** Records an observed address. The node id is derived from the external address (BEP 42). */
    private void observed(IpAddress by, Bytes packed, Env<? super DatagramOutput<DhtEvent>> env) {
        for (Endpoint at : PackedPeers.unpack(packed, v4, 1)) {
            ownId.seen(by, at.ip())
                    .filter(ip -> !SecureNodeId.fits(table.own(), ip))
                    .ifPresent(ip -> {
                        table.rename(SecureNodeId.of(ip, env.random()));
                        begin(table.own(), false, env);
                    });
        }
    }

    private void answered(
            PendingQuery query, Bencoded message, Endpoint from, Env<? super DatagramOutput<DhtEvent>> env) {
        Bencoded fields = message.get("r").orElse(message);
        Bytes id = fields.bytes("id");
        Lookup lookup = query.lookup();
        if (!message.text("y", "").equals("r") || id.length() != DhtNode.ID_BYTES) {
            failed(query, env);
            return;
        }
        table.answered(new DhtNode(id, from), env.nowNs());
        List<DhtNode> closer = DhtNode.unpack(fields.bytes(v4 ? "nodes" : "nodes6"), v4).stream()
                .filter(node -> isAcceptable(node.at()) && !node.id().equals(table.own()))
                .limit(2L * RoutingTable.BUCKET_NODES)
                .toList();
        if (lookup == null) {
            if (!closer.isEmpty() && table.size() <= RoutingTable.BUCKET_NODES) {
                begin(table.own(), false, env);
            }
            lookups.forEach(one -> one.add(closer));
            List.copyOf(lookups).forEach(one -> advance(one, env));
            List<Bytes> again = List.copyOf(waiting);
            waiting.clear();
            again.forEach(infoHash -> begin(infoHash, true, env));
            return;
        }
        if (id.equals(query.node().id())) {
            lookup.answered(query.node(), fields.bytes("token"), closer);
        } else {
            // The node was advertised under a false id that is closer to the target.
            lookup.add(closer);
            lookup.failed(query.node());
        }
        List<Endpoint> peers = new ArrayList<>();
        for (Bencoded value : fields.items("values")) {
            // A value may be of either address family (BEP 32).
            value.bytes().ifPresent(packed -> peers.addAll(PackedPeers.unpack(packed, packed.length() < V6_BYTES, 1)));
        }
        peers.removeIf(peer -> !isAcceptable(peer));
        if (!peers.isEmpty() && lookup.peers) {
            env.out(new DatagramOutput.Notify<>(
                    new DhtEvent.Found(lookup.target, peers.subList(0, Math.min(peers.size(), PEERS_MAX)))));
        }
        advance(lookup, env);
    }

    /**
     * Pings the sender of a query if the table has room for it, which validates its address.
     *
     * @return the number of bytes sent
     */
    private int pingCandidate(
            Bytes id, DatagramInput.Received<DhtCommand> in, Env<? super DatagramOutput<DhtEvent>> env) {
        boolean known = id.length() != DhtNode.ID_BYTES
                || queries.size() >= QUERIES_MAX / 10
                || !table.hasRoom(new DhtNode(id, in.from()))
                || in.data().length < PING_BYTES
                || queries.values().stream().anyMatch(one -> one.node().at().equals(in.from()));
        if (known) {
            return 0;
        }
        queries.put(
                send(in.from(), "ping", Map.of(), env),
                new PendingQuery(null, new DhtNode(id, in.from()), env.nowNs() + QUERY_TIMEOUT_NS));
        return PING_BYTES;
    }

    private boolean isAcceptable(Endpoint at) {
        IpAddress ip = at.ip().unwrapIpv4();
        return at.port() > 0
                && !ip.isWildcard()
                && !ip.isMulticastOrReserved()
                && (privateAddresses || !(ip.isPrivate() || ip.isLoopback()));
    }

    private void failed(PendingQuery query, Env<? super DatagramOutput<DhtEvent>> env) {
        table.failed(query.node());
        Lookup lookup = query.lookup();
        if (lookup != null) {
            lookup.failed(query.node());
            advance(lookup, env);
        }
    }

    void tick(Env<? super DatagramOutput<DhtEvent>> env) {
        for (Map.Entry<Bytes, PendingQuery> one : List.copyOf(queries.entrySet())) {
            if (one.getValue().untilNs() <= env.nowNs()) {
                queries.remove(one.getKey());
                failed(one.getValue(), env);
            }
        }
        if (env.nowNs() >= refreshAtNs) {
            boolean alone = table.size() == 0;
            refreshAtNs = env.nowNs() + (alone ? BOOTSTRAP_INTERVAL_NS : REFRESH_INTERVAL_NS);
            // A few nodes that know only each other would otherwise remain an island.
            if (table.size() < RoutingTable.BUCKET_NODES) {
                bootstrapNodes.forEach(at -> query(null, new DhtNode(table.own(), at), env));
            }
            table.questionable(env.nowNs()).forEach(node -> query(null, node, env));
            begin(table.own(), false, env);
            byte[] anywhere = new byte[DhtNode.ID_BYTES];
            env.random().nextBytes(anywhere);
            begin(Bytes.wrap(anywhere), false, env);
            sought.keySet().forEach(infoHash -> begin(infoHash, true, env));
        }
    }
}
