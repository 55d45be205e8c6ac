package dev.starling.lab.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.KadInput;
import dev.starling.internal.libp2p.kad.KadOutput;
import dev.starling.internal.libp2p.kad.KadWish;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A simulated Kademlia network. All nodes are created at the start, but take part only after they have joined. */
public final class KadNetwork implements CrowdWatch<KadFrame, KadOutput.Tell> {
    /** The one-way latency between two nodes, in milliseconds. */
    private static final Links LINKS = new Links(0, 20, 120);

    /** The first IPv4 address. Each node has its own /24 network. */
    private static final int FIRST_NETWORK = 0x0b000001;

    /** A query in progress and its start time. */
    private record PendingQuery(int peer, KadWish wish, int tick) {}

    /** The result and duration of a query. */
    public record Outcome(int peer, KadWish wish, DhtEvent news, int ticks) {}

    private final KadPeer[] peers;
    private final Map<PeerId, Integer> numbers = new HashMap<>();
    /** An entry is null once the node has left. */
    private final @Nullable SimulatedKadNode[] members;

    private final Crowd<KadFrame, KadInput, KadOutput.Tell> crowd;
    private final KadConfig config;
    private final SplittableRandom random;
    /** The nodes that have joined and are alive. */
    private final List<Integer> online = new ArrayList<>();

    private final int[] joined;
    private final Map<Long, PendingQuery> pendingQueries = new HashMap<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private long nextQueryId;

    /**
     * Creates a network that no node has joined yet.
     *
     * @param hostile the IDs of malicious nodes, which hide the records and peers close to them
     */
    public KadNetwork(long seed, int members, List<PeerId> hostile, KadConfig config) {
        RunSeeds seeds = new RunSeeds(seed);
        random = seeds.roles();
        peers = new KadPeer[members + hostile.size()];
        for (int i = 0; i < peers.length; i++) {
            PeerId id = i < members ? id(random) : hostile.get(i - members);
            IpAddress ip = IpAddress.ofIpv4(FIRST_NETWORK + (i << 8));
            peers[i] = new KadPeer(id, List.of(Multiaddr.of(new Endpoint(ip, 4001), "tcp")));
            numbers.put(id, i);
        }
        joined = new int[peers.length];
        List<KadPeer> colluders = List.of(peers).subList(members, peers.length);
        this.config = config;
        this.members = new SimulatedKadNode[peers.length];
        for (int i = 0; i < peers.length; i++) {
            this.members[i] =
                    new SimulatedKadNode(peers[i], numbers, peers, config, i < members ? List.of() : colluders);
        }
        crowd = new Crowd<>(seeds, peers.length, LINKS, i -> this.members[i], this);
    }

    /** Returns a random peer ID that has no key pair. */
    public static PeerId id(SplittableRandom random) {
        byte[] id = new byte[34];
        random.nextBytes(id);
        id[0] = 0x12;
        id[1] = 32;
        return PeerId.of(Bytes.wrap(id));
    }

    public KadPeer peer(int number) {
        return peers[number];
    }

    /**
     * Starts with {@code count} nodes in a warmed-up state: each has filled its routing table at a different time
     * within the last {@code ticks} and has refreshed it since. This must be the first operation on the network.
     */
    public void warmUp(int count, int ticks) {
        runTo(ticks);
        long untilNs = crowd.tick() * Crowd.TICK_NS;
        KadWarmUp past = new KadWarmUp(random.nextLong(), List.of(peers).subList(0, count), config);
        IntStream.range(0, count).parallel().forEach(i -> {
            joined[i] = (int) ((long) ticks * i / count);
            Objects.requireNonNull(members[i]).simulateHistory(past, peers[i], joined[i] * Crowd.TICK_NS, untilNs);
        });
        for (int i = 0; i < count; i++) {
            crowd.command(i, new KadInput.Reached(peers[i].addresses()));
            online.add(i);
        }
    }

    /** Lets a node join, bootstrapping from a random online node. */
    public void join(int peer) {
        crowd.command(peer, new KadInput.Reached(peers[peer].addresses()));
        if (!online.isEmpty()) {
            crowd.command(peer, new KadInput.Known(List.of(peers[randomNode()])));
        }
        online.add(peer);
        joined[peer] = crowd.tick();
    }

    /** Returns a random online node. */
    public int randomNode() {
        return online.get(random.nextInt(online.size()));
    }

    /** Returns a random online node that joined before this tick. */
    public int randomNodeJoinedBefore(int tick) {
        int candidate = randomNode();
        while (joined[candidate] >= tick) {
            candidate = randomNode();
        }
        return candidate;
    }

    /** Returns whether this peer is a node of the network and is alive. */
    public boolean isAlive(PeerId peer) {
        Integer number = numbers.get(peer);
        return number != null && crowd.alive(number);
    }

    /** Removes a node without notifying the others. */
    public void kill(int peer) {
        crowd.kill(peer);
        members[peer] = null;
        online.removeIf(one -> one == peer);
        pendingQueries.values().removeIf(query -> query.peer == peer);
    }

    public void runTo(int tick) {
        crowd.runTo(tick);
    }

    public int tick() {
        return crowd.tick();
    }

    /** Returns the number of requests and responses sent so far. */
    public long messages() {
        return crowd.sent();
    }

    /** Starts a query on a node. */
    public void startQuery(int peer, KadWish wish) {
        long quest = nextQueryId++;
        pendingQueries.put(quest, new PendingQuery(peer, wish, crowd.tick()));
        crowd.command(peer, new KadInput.Begin(quest, wish));
    }

    /** Returns whether no query is in progress. */
    public boolean isIdle() {
        return pendingQueries.isEmpty();
    }

    /** Returns the queries completed since the last call, excluding those of nodes that died first. */
    public List<Outcome> outcomes() {
        List<Outcome> now = List.copyOf(outcomes);
        outcomes.clear();
        return now;
    }

    /** Returns the online nodes that are closest to a key. */
    public List<KadPeer> closest(KadKey key, int count) {
        TreeSet<KadPeer> closest = new TreeSet<>(Comparator.comparing(KadKey::ofPeer, key::compareDistance));
        for (int i : online) {
            if (closest.size() < count
                    || key.compareDistance(KadKey.ofPeer(peers[i]), KadKey.ofPeer(closest.last())) < 0) {
                closest.add(peers[i]);
            }
            if (closest.size() > count) {
                closest.pollLast();
            }
        }
        return List.copyOf(closest);
    }

    /** Lets the nodes in a range join one after another, evenly spread over {@code ticks}. */
    public void joinGradually(int from, int to, int ticks) {
        int begin = crowd.tick();
        IntStream.range(from, to).forEach(i -> {
            runTo(begin + (int) ((long) ticks * (i - from) / (to - from)));
            join(i);
        });
        runTo(begin + ticks);
    }

    @Override
    public void event(int peer, int tick, KadOutput.Tell event) {
        if (event.news() instanceof DhtEvent.Done || event.news() instanceof DhtEvent.Failed) {
            PendingQuery query = pendingQueries.remove(event.quest());
            if (query != null) {
                outcomes.add(new Outcome(peer, query.wish, event.news(), tick - query.tick));
            }
        }
    }
}
