package dev.starling.bittorrent.dht;

import dev.starling.bittorrent.Bencode;
import dev.starling.bittorrent.Bencoded;
import dev.starling.bittorrent.PackedPeers;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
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
    private static final long SECOND = 1_000_000_000L;
    private static final long PATIENCE_NS = 3 * SECOND;
    private static final long AGAIN_NS = 5 * 60 * SECOND;
    private static final long ALONE_NS = 10 * SECOND;
    private static final int V6_BYTES = 18;
    private static final int PEERS_MAX = 200;
    private static final int QUESTIONS_MAX = 1_000;
    private static final int PING_BYTES = 60;

    private static final int FIRST_MAX = 50;

    private final boolean v4;
    private final boolean privateAddresses;
    private final DhtTable table;
    private final OwnId ownId = new OwnId();
    private final Visitors visitors;
    private final Map<Bytes, Question> questions = new LinkedHashMap<>();
    private final List<Lookup> lookups = new ArrayList<>();
    private final Map<Bytes, Integer> sought = new HashMap<>();
    /** The info-hashes whose lookup got no response. They are retried when a node responds. */
    private final Set<Bytes> waiting = new HashSet<>();

    private final Set<Endpoint> first = new LinkedHashSet<>();
    /** Whether to request nodes of the other address family too, because its table is almost empty. */
    boolean helping;

    boolean onlyReads;

    private int number;
    private long againNs = Env.NEVER;

    private record Question(@Nullable Lookup lookup, DhtNode node, long untilNs) {}

    DhtNetwork(boolean v4, DhtTable table, Visitors visitors, boolean privateAddresses) {
        this.v4 = v4;
        this.table = table;
        this.visitors = visitors;
        this.privateAddresses = privateAddresses;
    }

    /** Tests whether this network is in use and its routing table is almost empty. */
    boolean isLonely() {
        return againNs != Env.NEVER && table.size() < DhtTable.BUCKET_NODES;
    }

    long deadlineNs() {
        long next = againNs;
        for (Question question : questions.values()) {
            next = Math.min(next, question.untilNs());
        }
        return next;
    }

    /** Contacts bootstrap nodes, and remembers some of them for when the table becomes empty. */
    void meet(List<Endpoint> nodes, Env<? super DatagramOutput<DhtNews>> env) {
        for (Endpoint at : nodes) {
            if (first.size() < FIRST_MAX) {
                first.add(at);
            }
            ask(null, new DhtNode(table.own(), at), env);
        }
        againNs = Math.min(againNs, env.nowNs() + ALONE_NS);
    }

    void seek(Bytes infoHash, int port, Env<? super DatagramOutput<DhtNews>> env) {
        sought.put(infoHash, port);
        begin(infoHash, true, env);
    }

    void forget(Bytes infoHash) {
        sought.remove(infoHash);
    }

    private void begin(Bytes target, boolean peers, Env<? super DatagramOutput<DhtNews>> env) {
        if (lookups.stream().noneMatch(one -> one.target.equals(target))) {
            Lookup lookup = new Lookup(target, peers, table.nearest(target, DhtTable.BUCKET_NODES));
            lookups.add(lookup);
            further(lookup, env);
        }
    }

    private void further(Lookup lookup, Env<? super DatagramOutput<DhtNews>> env) {
        for (Optional<DhtNode> next = lookup.next(); next.isPresent(); next = lookup.next()) {
            ask(lookup, next.get(), env);
        }
        if (lookup.isOver() && lookups.remove(lookup) && lookup.peers) {
            over(lookup, env);
        }
    }

    private void over(Lookup lookup, Env<? super DatagramOutput<DhtNews>> env) {
        if (lookup.answers() == 0) {
            waiting.add(lookup.target);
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
        env.out(new DatagramOutput.Notify<>(new DhtNews.Over(lookup.target, lookup.answers(), holders.size())));
    }

    /** Queries a node for the lookup's target, or for the local id if there is no lookup. */
    private void ask(@Nullable Lookup lookup, DhtNode node, Env<? super DatagramOutput<DhtNews>> env) {
        // A lookup is exempt from the limit: it has few queries in flight, and would wait forever for a dropped one.
        if (lookup == null && questions.size() >= QUESTIONS_MAX) {
            return;
        }
        Bytes asked = lookup != null && lookup.peers
                ? send(node.at(), "get_peers", Map.of("info_hash", Bencode.bytes(lookup.target)), env)
                : send(
                        node.at(),
                        "find_node",
                        Map.of("target", Bencode.bytes(lookup == null ? table.own() : lookup.target)),
                        env);
        questions.put(asked, new Question(lookup, node, env.nowNs() + PATIENCE_NS));
    }

    private Bytes send(Endpoint to, String method, Map<String, byte[]> said, Env<? super DatagramOutput<DhtNews>> env) {
        // The transaction id is random, so that responses cannot be forged.
        Bytes transaction = Bytes.of(
                (byte) number++,
                (byte) env.random().nextInt(),
                (byte) env.random().nextInt(),
                (byte) env.random().nextInt());
        Map<String, byte[]> all = new TreeMap<>(said);
        all.put("id", Bencode.bytes(table.own()));
        if (helping && (said.containsKey("target") || method.equals("get_peers"))) {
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
        if (onlyReads) {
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
            DatagramInput.Received<DhtWish> in, Bencoded message, Env<? super DatagramOutput<DhtNews>> env) {
        // Any message shows that this network is in use.
        againNs = Math.min(againNs, env.nowNs() + AGAIN_NS);
        if (message.text("y", "").equals("q")) {
            if (onlyReads) {
                return List.of();
            }
            // A read-only node does not respond to queries, so it is not added to the table (BEP 43).
            int greeting = message.number("ro", 0) == 1
                    ? 0
                    : greet(message.get("a").orElse(message).bytes("id"), in, env);
            byte[] answer = visitors.answer(message, in.data().length, greeting, in.from(), env);
            if (answer.length > 0) {
                env.out(new DatagramOutput.Send<>(in.socket(), in.from(), answer));
            }
            return List.of();
        }
        Question question = questions.get(message.bytes("t"));
        if (question == null || !question.node().at().equals(in.from())) {
            return List.of();
        }
        questions.remove(message.bytes("t"));
        seen(in.from().ip(), message.bytes("ip"), env);
        answered(question, message, in.from(), env);
        return helping
                ? DhtNode.unpack(message.get("r").orElse(message).bytes(v4 ? "nodes6" : "nodes"), !v4).stream()
                        .map(DhtNode::at)
                        .filter(this::isUsual)
                        .limit(DhtTable.BUCKET_NODES)
                        .toList()
                : List.of();
    }

    /** Records an observed address. The node id is derived from the external address (BEP 42). */
    private void seen(IpAddress by, Bytes packed, Env<? super DatagramOutput<DhtNews>> env) {
        for (Endpoint at : PackedPeers.unpack(packed, v4, 1)) {
            ownId.seen(by, at.ip()).filter(ip -> !OwnId.fits(table.own(), ip)).ifPresent(ip -> {
                table.rename(OwnId.of(ip, env.random()));
                begin(table.own(), false, env);
            });
        }
    }

    private void answered(
            Question question, Bencoded message, Endpoint from, Env<? super DatagramOutput<DhtNews>> env) {
        Bencoded said = message.get("r").orElse(message);
        Bytes id = said.bytes("id");
        Lookup lookup = question.lookup();
        if (!message.text("y", "").equals("r") || id.length() != DhtNode.ID_BYTES) {
            failed(question, env);
            return;
        }
        table.answered(new DhtNode(id, from), env.nowNs());
        List<DhtNode> closer = DhtNode.unpack(said.bytes(v4 ? "nodes" : "nodes6"), v4).stream()
                .filter(node -> isUsual(node.at()) && !node.id().equals(table.own()))
                .limit(2L * DhtTable.BUCKET_NODES)
                .toList();
        if (lookup == null) {
            if (!closer.isEmpty() && table.size() <= DhtTable.BUCKET_NODES) {
                begin(table.own(), false, env);
            }
            lookups.forEach(one -> one.add(closer));
            List.copyOf(lookups).forEach(one -> further(one, env));
            List<Bytes> again = waiting.stream().filter(sought::containsKey).toList();
            waiting.clear();
            again.forEach(infoHash -> begin(infoHash, true, env));
            return;
        }
        if (id.equals(question.node().id())) {
            lookup.answered(question.node(), said.bytes("token"), closer);
        } else {
            // The node was advertised under a false id that is closer to the target.
            lookup.add(closer);
            lookup.failed(question.node());
        }
        List<Endpoint> peers = new ArrayList<>();
        for (Bencoded value : said.items("values")) {
            // A value may be of either address family (BEP 32).
            value.bytes().ifPresent(packed -> peers.addAll(PackedPeers.unpack(packed, packed.length() < V6_BYTES, 1)));
        }
        peers.removeIf(peer -> !isUsual(peer));
        if (!peers.isEmpty() && lookup.peers) {
            env.out(new DatagramOutput.Notify<>(
                    new DhtNews.Found(lookup.target, peers.subList(0, Math.min(peers.size(), PEERS_MAX)))));
        }
        further(lookup, env);
    }

    /**
     * Pings the sender of a query if the table has room for it, which validates its address.
     *
     * @return the number of bytes sent
     */
    private int greet(Bytes id, DatagramInput.Received<DhtWish> in, Env<? super DatagramOutput<DhtNews>> env) {
        boolean known = id.length() != DhtNode.ID_BYTES
                || questions.size() >= QUESTIONS_MAX / 10
                || !table.hasRoom(new DhtNode(id, in.from()))
                || in.data().length < PING_BYTES
                || questions.values().stream().anyMatch(one -> one.node().at().equals(in.from()));
        if (known) {
            return 0;
        }
        questions.put(
                send(in.from(), "ping", Map.of(), env),
                new Question(null, new DhtNode(id, in.from()), env.nowNs() + PATIENCE_NS));
        return PING_BYTES;
    }

    private boolean isUsual(Endpoint at) {
        IpAddress ip = at.ip().leadsTo();
        return at.port() > 0
                && !ip.isAny()
                && !ip.isMulticastOrReserved()
                && (privateAddresses || !(ip.isPrivate() || ip.isLoopback()));
    }

    private void failed(Question question, Env<? super DatagramOutput<DhtNews>> env) {
        table.failed(question.node());
        Lookup lookup = question.lookup();
        if (lookup != null) {
            lookup.failed(question.node());
            further(lookup, env);
        }
    }

    void tick(Env<? super DatagramOutput<DhtNews>> env) {
        for (Map.Entry<Bytes, Question> one : List.copyOf(questions.entrySet())) {
            if (one.getValue().untilNs() <= env.nowNs()) {
                questions.remove(one.getKey());
                failed(one.getValue(), env);
            }
        }
        if (env.nowNs() >= againNs) {
            boolean alone = table.size() == 0;
            againNs = env.nowNs() + (alone ? ALONE_NS : AGAIN_NS);
            if (alone) {
                first.forEach(at -> ask(null, new DhtNode(table.own(), at), env));
            }
            table.doubtful(env.nowNs()).forEach(node -> ask(null, node, env));
            begin(table.own(), false, env);
            byte[] anywhere = new byte[DhtNode.ID_BYTES];
            env.random().nextBytes(anywhere);
            begin(Bytes.wrap(anywhere), false, env);
            sought.keySet().forEach(infoHash -> begin(infoHash, true, env));
        }
    }
}
