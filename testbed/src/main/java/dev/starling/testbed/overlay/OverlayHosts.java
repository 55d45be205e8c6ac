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

/** The hosts of an overlay: whom they know to begin with, whom a partition keeps apart, and how they die. Driven by one thread. */
final class OverlayHosts {
    /** Whom a newcomer is told of; more come by themselves. */
    private static final int KNOWN = 4;

    private static final Duration HUNG_UP = Duration.ofMillis(1);
    private static final Duration MEETING = Duration.ofSeconds(10);

    private final World world;
    private final String listenHost;
    private final SplittableRandom random;
    private final Cuts cuts = new Cuts();
    private final Map<PeerId, Integer> numbers = new ConcurrentHashMap<>();
    private final TreeMap<Integer, Peer> up = new TreeMap<>();
    /** Those who work against the others; nobody is told of them. */
    private final TreeMap<Integer, Peer> hostile = new TreeMap<>();

    private int next;

    OverlayHosts(World world, OverlaySettings settings, SplittableRandom random) {
        this.world = world;
        this.random = random;
        listenHost = settings.listenHost();
    }

    /** Starts one more, which dials some of the others. */
    int open() {
        return open(world.newIdentity(), up);
    }

    /** Starts one that works against the others. */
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
            for (int i = 0; i < KNOWN && !others.isEmpty(); i++) {
                Peer known = others.remove(random.nextInt(others.size()));
                options.bootstrap(known.addresses().getFirst().toString());
            }
        }));
        return number;
    }

    Peer peer(int number) {
        Peer peer = up.getOrDefault(number, hostile.get(number));
        if (peer == null) {
            throw new IllegalArgumentException("there is no peer " + number);
        }
        return peer;
    }

    /** Its number; empty for one that never was. */
    Optional<Integer> number(PeerId peer) {
        return Optional.ofNullable(numbers.get(peer));
    }

    /** Those that are up and mean well. */
    SortedSet<Integer> numbers() {
        return new TreeSet<>(up.keySet());
    }

    SortedSet<Integer> hostile() {
        return new TreeSet<>(hostile.keySet());
    }

    /** How many there have been. */
    int opened() {
        return next;
    }

    void kill(int number) {
        Peer peer = up.remove(number);
        if (peer != null) {
            end(number, peer);
        }
    }

    /** Beside the caller: it takes its time over connections, and the dead have none. */
    private void end(int number, Peer peer) {
        world.spawn("closing peer " + number, peer::close);
    }

    /** Whether no partition lies between them. */
    boolean mayTalk(int one, int other) {
        return cuts.passes(one, other);
    }

    /** One dials another, which may be gone by now. */
    void meet(Peer one, Peer other) {
        try {
            one.connect(other.addresses(), MEETING);
        } catch (PeerException gone) {
            // Others are there.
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
                // Streams keep a connection that is merely closed; the gate refuses the next one.
                peer.ban(connection.remote(), HUNG_UP);
            }
        }
    }

    void heal() {
        cuts.healAll();
    }

    /** The partition in words; empty for none. */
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
