package dev.starling.testbed.demo;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.demo.DemoKind.Command;
import dev.starling.testbed.demo.Scene.Row;
import dev.starling.testbed.demo.Scene.Tone;
import dev.starling.testbed.dht.DhtProbe;
import dev.starling.testbed.dht.LookupTrace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Kademlia on complete libp2p hosts, with small buckets and one request at a time, so that a reader can follow it. */
final class KademliaDemo implements Demo {
    static final int PEERS = 48;
    static final List<Command> COMMANDS = List.of(
            new Command(
                    "distance PEER",
                    "distance [0-9]{1,3}",
                    "Computes the distance to a far, a middling and a near peer."),
            new Command("buckets PEER", "buckets [0-9]{1,3}", "Shows a peer's routing table."),
            new Command("lookup PEER NAME", "lookup [0-9]{1,3} .+", "Finds the peers nearest to the hash of a name."),
            new Command("crash COUNT", "crash [0-9]{1,3}", "Crashes random peers, but never peer 0."),
            new Command(
                    "survey NAME",
                    "survey .+",
                    "Every running peer looks up a different key that derives from a name."));

    /** The bucket size k. */
    private static final int K = 4;

    private static final int SURVIVORS_MIN = 2 * K;
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(70);

    private record Member(Peer peer, Dht dht, DhtProbe probe) {}

    private record Lookup(int requester, KadKey target, LookupTrace trace, Pending<List<KadPeer>> pending) {}

    private final SimulatedWorld world;
    private final SplittableRandom random;
    private final List<Member> members = new ArrayList<>();
    private final List<KadKey> keys = new ArrayList<>();
    private final Map<PeerId, Integer> numbers = new HashMap<>();
    private final Set<Integer> crashed = new TreeSet<>();
    private final KademliaView view = new KademliaView(keys, crashed);
    private final Duration origin;

    KademliaDemo(long seed) {
        world = SimulatedWorld.seeded(seed).fixedHandshakeKeys();
        random = new SplittableRandom(seed);
        for (int i = 0; i < PEERS; i++) {
            add();
            world.run(Duration.ofSeconds(1));
        }
        world.run(Duration.ofSeconds(30));
        origin = world.elapsed();
    }

    /** Returns the configuration: α = 1, one path, and no defence against Sybil attacks, which would add requests. */
    private static KadConfig config() {
        KadConfig normal = KadConfig.DEFAULT;
        KadConfig.Lookup search = normal.lookup();
        return normal.bucketSize(K).lookup(search.concurrency(1, 1).regionMax(0));
    }

    private void add() {
        Peer peer = world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/0");
            if (!members.isEmpty()) {
                Peer known = members.get(random.nextInt(members.size())).peer;
                options.bootstrap(known.addresses().getFirst().toString());
            }
        });
        DhtProbe probe = DhtProbe.on(world, peer);
        numbers.put(peer.peerId(), members.size());
        keys.add(KadKey.of(peer.peerId().bytes()));
        members.add(new Member(peer, Dht.on(peer, DhtOptions.anyLocalDht().config(config())), probe));
    }

    private int number(KadPeer peer) {
        return Objects.requireNonNull(numbers.get(peer.id()), "all peers belong to this demonstration");
    }

    private List<Integer> runningExcept(int excluded) {
        return IntStream.range(0, PEERS)
                .filter(peer -> peer != excluded && !crashed.contains(peer))
                .boxed()
                .toList();
    }

    private int running(String word) {
        int peer = Integer.parseInt(word);
        if (peer >= PEERS || crashed.contains(peer)) {
            throw new IllegalArgumentException(
                    "there is no running peer " + peer + "; choose one of " + KademliaView.list(runningExcept(-1)));
        }
        return peer;
    }

    private double nowMs() {
        return world.elapsed().minus(origin).toNanos() / 1e6;
    }

    @Override
    public Frame frame(String text) {
        return frame(text, Map.of(), List.of());
    }

    private Frame frame(String text, Map<Integer, Tone> tones, List<Scene.Table> tables) {
        return new Frame(nowMs(), text, List.of(), view.scene(tones, Optional.empty(), List.of(), tables));
    }

    @Override
    public Outcome execute(List<String> words) {
        // Each command has a thread of its own, which becomes the driver of this world.
        world.run(Duration.ZERO);
        String argument = words.get(1);
        return switch (words.getFirst()) {
            case "distance" -> distance(running(argument));
            case "buckets" -> buckets(running(argument));
            case "lookup" -> lookup(running(argument), String.join(" ", words.subList(2, words.size())));
            case "crash" -> crash(Integer.parseInt(argument));
            default -> survey(String.join(" ", words.subList(1, words.size())));
        };
    }

    private Outcome distance(int peer) {
        KadKey own = keys.get(peer);
        List<Integer> others = view.nearestFirst(own, runningExcept(peer));
        int nearest = others.getFirst();
        List<Frame> frames = new ArrayList<>();
        List<Scene.Table> tables = new ArrayList<>();
        Map<Integer, Tone> tones = new HashMap<>(Map.of(peer, Tone.FOCUS));
        for (int other : List.of(others.getLast(), others.get(others.size() / 6), nearest)) {
            tones.put(other, Tone.ACTIVE);
            tables.add(view.xor(peer, other));
            String text = "The IDs of peers " + peer + " and " + other + " share " + own.commonBits(keys.get(other))
                    + " leading bits, and their distance is " + KademliaView.distance(own, keys.get(other)) + ".";
            frames.add(frame(text, tones, List.copyOf(tables)));
        }
        int sharedBits = own.commonBits(keys.get(nearest));
        boolean longest = others.stream().allMatch(other -> own.commonBits(keys.get(other)) <= sharedBits);
        return new Outcome(
                "Peer " + nearest + " is nearest to peer " + peer + ".",
                Map.of(
                        "nearest",
                        nearest,
                        "sharedBits",
                        sharedBits,
                        "longestPrefix",
                        longest,
                        "farthest",
                        others.getLast()),
                frames);
    }

    private Outcome buckets(int peer) {
        List<Integer> contacts = members.get(peer).probe.routingTable().stream()
                .map(this::number)
                .toList();
        List<Frame> frames = new ArrayList<>();
        int largest = 0;
        for (Map.Entry<Integer, List<Integer>> range : view.ranges(peer).entrySet()) {
            int known =
                    (int) range.getValue().stream().filter(contacts::contains).count();
            largest = Math.max(largest, known);
            String text = "Bucket " + range.getKey() + " covers the IDs “"
                    + view.prefix(peer, range.getKey()) + "”. Peer " + peer + " knows " + known + " of the "
                    + range.getValue().size() + " there.";
            frames.add(new Frame(nowMs(), text, List.of(), view.buckets(peer, contacts, range.getKey())));
        }
        int farHalf = view.ranges(peer).getOrDefault(0, List.of()).size();
        return new Outcome(
                "Peer " + peer + " knows " + contacts.size() + " of the " + (PEERS - 1) + " other peers.",
                Map.of("contacts", contacts.size(), "largestBucket", largest, "farHalf", farHalf),
                frames);
    }

    private Lookup start(int requester, String name) {
        Member member = members.get(requester);
        Bytes key = Bytes.utf8(name);
        LookupTrace trace = member.probe.trace(key);
        return new Lookup(
                requester,
                KadKey.of(key),
                trace,
                member.dht.findClosestPeers(key).result());
    }

    /** Waits for a lookup, and returns the peers that it found, nearest first. A failed lookup has found none. */
    private List<Integer> await(Lookup lookup) {
        world.runUntil(lookup.pending::isDone, LOOKUP_TIMEOUT);
        try {
            List<KadPeer> found = lookup.pending.await(Duration.ZERO).orElse(List.of());
            return found.stream().map(this::number).toList();
        } catch (PeerException allContactsGone) {
            return List.of();
        }
    }

    /** Compares a result with the truth, which only the simulation knows. */
    private boolean hasNearest(Lookup lookup, List<Integer> found) {
        return found.contains(nearest(lookup));
    }

    private int nearest(Lookup lookup) {
        return view.nearestFirst(lookup.target, runningExcept(lookup.requester)).getFirst();
    }

    private int hopsToNearest(Lookup lookup) {
        return lookup.trace.requests().stream()
                .filter(request -> number(request.to()) == nearest(lookup))
                .mapToInt(LookupTrace.Request::hops)
                .findFirst()
                .orElse(0);
    }

    private Outcome lookup(int requester, String name) {
        double beganMs = nowMs();
        Lookup lookup = start(requester, name);
        List<Integer> found = await(lookup);
        List<LookupTrace.Request> requests = lookup.trace.requests();
        long unanswered =
                requests.stream().filter(request -> !request.hasResponse()).count();
        boolean correct = hasNearest(lookup, found);
        String text = "The lookup returns " + KademliaView.list(found) + " after " + requests.size() + " requests. "
                + (correct ? "That includes" : "It has missed") + " peer " + nearest(lookup)
                + ", the nearest of all other running peers.";
        LookupFrames steps = new LookupFrames(view, requester, lookup.target, this::number);
        List<Frame> frames = new ArrayList<>(steps.of(lookup.trace, name, beganMs, K));
        frames.add(steps.frame(nowMs(), text, List.of()));
        return new Outcome(
                text,
                Map.of(
                        "foundNearest", correct,
                        "nearest", nearest(lookup),
                        "found", KademliaView.list(found),
                        "requests", requests.size(),
                        "unanswered", unanswered,
                        "hops", hopsToNearest(lookup),
                        "seconds", oneDecimal((nowMs() - beganMs) / 1000)),
                frames);
    }

    private static String oneDecimal(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    private Outcome crash(int count) {
        List<Integer> candidates = new ArrayList<>(runningExcept(0));
        int most = candidates.size() + 1 - SURVIVORS_MIN;
        if (count < 1 || count > most) {
            throw new IllegalArgumentException("at least " + SURVIVORS_MIN + " peers must remain, so at most " + most
                    + " more can crash, and the count must be positive, not " + count);
        }
        Set<Integer> victims = new TreeSet<>();
        while (victims.size() < count) {
            victims.add(candidates.remove(/* index */ random.nextInt(candidates.size())));
        }
        victims.forEach(peer -> world.crash(members.get(peer).peer));
        crashed.addAll(victims);
        List<Integer> contacts = members.getFirst().probe.routingTable().stream()
                .map(this::number)
                .toList();
        long stale = contacts.stream().filter(crashed::contains).count();
        String text = "Peers " + KademliaView.list(victims) + " crash. Peer 0 still lists " + stale + " crashed peers.";
        return new Outcome(
                text,
                Map.of("running", PEERS - crashed.size(), "stale", stale, "contacts", contacts.size()),
                List.of(new Frame(nowMs(), text, List.of(), view.buckets(0, contacts, KadKey.BITS))));
    }

    private Outcome survey(String name) {
        List<Lookup> lookups = runningExcept(-1).stream()
                .map(peer -> start(peer, name + " " + peer))
                .toList();
        Map<Integer, Tone> tones = new HashMap<>();
        int correct = 0;
        int requests = 0;
        int hopsMax = 0;
        for (Lookup lookup : lookups) {
            boolean success = hasNearest(lookup, await(lookup));
            tones.put(lookup.requester, success ? Tone.SUCCESS : Tone.FAILURE);
            correct += success ? 1 : 0;
            requests += lookup.trace.requests().size();
            hopsMax = Math.max(hopsMax, hopsToNearest(lookup));
        }
        String mean = oneDecimal((double) requests / lookups.size());
        String text = correct + " of " + lookups.size() + " lookups found the running peer nearest to their key.";
        Scene.Table table = new Scene.Table(
                "One lookup from each running peer",
                List.of("Measure", "Result"),
                List.of(
                        Row.of(Tone.PLAIN, "Lookups", lookups.size()),
                        Row.of(Tone.SUCCESS, "Found the nearest peer", correct),
                        Row.of(Tone.PLAIN, "Mean requests per lookup", mean),
                        Row.of(Tone.PLAIN, "Most hops to the nearest peer", hopsMax)),
                "");
        return new Outcome(
                text,
                Map.of("lookups", lookups.size(), "correct", correct, "meanRequests", mean, "hopsMax", hopsMax),
                List.of(frame(text, tones, List.of(table))));
    }

    @Override
    public void close() {
        world.close();
    }
}
