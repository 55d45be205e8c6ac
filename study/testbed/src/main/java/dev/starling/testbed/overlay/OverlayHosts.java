package dev.starling.testbed.overlay;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.testbed.observe.Cuts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** The libp2p hosts of an overlay, with their bootstrap peers, partitions and shutdown. It is used by one thread. */
final class OverlayHosts {
    /** The number of bootstrap peers of a new host. It discovers the others itself. */
    private static final int BOOTSTRAP_PEERS = 4;

    private static final Duration HUNG_UP = Duration.ofMillis(1);
    private static final Duration MEETING = Duration.ofSeconds(10);

    private final World world;
    private final String listenHost;
    private final SplittableRandom random;
    private final Cuts cuts = new Cuts();
    private final Map<PeerId, Integer> numbers = new ConcurrentHashMap<>();
    private final TreeMap<Integer, Peer> up = new TreeMap<>();
    /** The malicious hosts, which are never used as bootstrap peers. */
    private final TreeMap<Integer, Peer> hostile = new TreeMap<>();

    private int next;

    OverlayHosts(World world, OverlaySettings settings, SplittableRandom random) {
        this.world = world;
        this.random = random;
        listenHost = settings.listenHost();
    }

    /** Starts a host that dials some of the others. */
    int open() {
        return open(world.newIdentity(), up);
    }

    /** Starts a malicious host. */
    int openHostile(Identity identity) {
        return open(identity, hostile);
    }

    private int open(Identity identity, Map<Integer, Peer> into) {
        int number = next++;
        List<Peer> others = new ArrayList<>(up.values());
        numbers.put(identity.peerId(), number);
        into.put(number, world.peer(identity, options -> {
            options.srp(false)
                    .label("peer-" + number)
                    .listen("/ip4/" + listenHost + "/tcp/0")
                    .gate((remote, peer, outbound) -> cuts.none()
                            || peer.map(numbers::get)
                                    .map(other -> cuts.passes(number, other))
                                    .orElse(true));
            for (int i = 0; i < BOOTSTRAP_PEERS && !others.isEmpty(); i++) {
                Peer known = others.remove(random.nextInt(others.size()));
                options.bootstrap(known.addresses().getFirst().toString());
            }
        }));
        return number;
    }

    Peer peer(int number) {
        Peer peer = up.getOrDefault(number, hostile.get(number));
        if (peer == null) {
            throw new IllegalArgumentException("there is no peer " + number + "; give the number of a running peer");
        }
        return peer;
    }

    /** Returns a peer's number, or empty if the peer was never started. */
    Optional<Integer> number(PeerId peer) {
        return Optional.ofNullable(numbers.get(peer));
    }

    /** Returns the running honest hosts. */
    SortedSet<Integer> numbers() {
        return new TreeSet<>(up.keySet());
    }

    SortedSet<Integer> hostile() {
        return new TreeSet<>(hostile.keySet());
    }

    /** Returns the number of hosts started so far. */
    int opened() {
        return next;
    }

    void kill(int number) {
        Peer peer = up.remove(number);
        if (peer != null) {
            end(number, peer);
        }
    }

    /** Closes a peer on another thread, because closing its connections takes time and a kill must be immediate. */
    private void end(int number, Peer peer) {
        world.spawn("closing peer " + number, peer::close);
    }

    /** Returns whether no partition separates two hosts. */
    boolean canCommunicate(int one, int other) {
        return cuts.passes(one, other);
    }

    /** Dials another host, which may have stopped in the meantime. */
    void dial(Peer one, Peer other) {
        try {
            one.connect(other.addresses(), MEETING);
        } catch (PeerException gone) {
            // Other hosts are available.
        }
    }

    void partition(List<List<Integer>> parts) {
        cuts.partition(parts);
        up.forEach(this::hangUp);
        hostile.forEach(this::hangUp);
    }

    private void hangUp(int number, Peer peer) {
        for (Connection connection : peer.connections()) {
            Integer other = numbers.get(connection.remote());
            if (other != null && !cuts.passes(number, other)) {
                // Open streams would keep a closed connection alive, so ban the peer briefly. The gate refuses
                // reconnections.
                peer.ban(connection.remote(), HUNG_UP);
            }
        }
    }

    void heal() {
        cuts.healAll();
    }

    /** Returns a description of the partition, or an empty string. */
    String cut() {
        return String.join("; ", cuts.describe());
    }

    void close() {
        up.forEach(this::end);
        hostile.forEach(this::end);
        up.clear();
        hostile.clear();
    }
}
