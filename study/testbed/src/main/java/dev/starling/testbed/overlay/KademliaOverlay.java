package dev.starling.testbed.overlay;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.testbed.dht.DhtProbe;
import dev.starling.testbed.overlay.OverlayPicture.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An overlay of Kademlia hosts. In each round, some of them look up peers by ID or the providers of content from the
 * previous round, and each of them provides new content.
 */
final class KademliaOverlay implements RunningOverlay {
    /**
     * Uses buckets of 8 instead of 20. With 20, every node of a network this small would know all others, and no lookup
     * would need a second hop.
     */
    private static final KadConfig CONFIG = KadConfig.DEFAULT.bucketSize(8);

    private static final int KNOWN_MIN = 4;

    private static final byte[] SHA2_256 = {0x12, 0x20};
    private static final int DIGEST_BYTES = 32;

    /** A content key and its provider. */
    private record Content(Bytes key, int provider) {}

    private final World world;
    private final TrafficCounter traffic;
    private final SplittableRandom random;
    private final OverlayHosts hosts;
    private final Map<Integer, Dht> members = new TreeMap<>();
    private final Map<Integer, DhtProbe> probes = new TreeMap<>();
    private final Map<Integer, Dht.Traffic> counted = new TreeMap<>();
    /** The content whose provider records have been stored. */
    private final Map<Bytes, Content> provided = new ConcurrentHashMap<>();

    private List<KadSearch> searches = List.of();
    private DeliveryStats arrivals = new DeliveryStats();
    private @Nullable Content hidden;

    KademliaOverlay(World world, OverlaySettings settings, TrafficCounter traffic) {
        this.world = world;
        this.traffic = traffic;
        random = new SplittableRandom(settings.seed());
        hosts = new OverlayHosts(world, settings, random.split());
    }

    @Override
    public int add() {
        int number = hosts.open();
        probes.put(number, DhtProbe.on(world, hosts.peer(number)));
        members.put(number, Dht.on(hosts.peer(number), DhtOptions.anyLocalDht().config(CONFIG)));
        return number;
    }

    @Override
    public boolean settled() {
        int enough = Math.min(KNOWN_MIN, members.size() - 1);
        return members.values().stream().allMatch(dht -> dht.status().routingTableSize() >= enough);
    }

    @Override
    public void kill(int number) {
        hosts.kill(number);
        members.remove(number);
        probes.remove(number);
    }

    @Override
    public SortedSet<Integer> alive() {
        return hosts.numbers();
    }

    /** Returns the total number of routing table entries. */
    @Override
    public int linkEnds() {
        return members.values().stream()
                .mapToInt(dht -> dht.status().routingTableSize())
                .sum();
    }

    // ---- rounds

    @Override
    public void begin() {
        if (hidden != null && !members.containsKey(hidden.provider)) {
            // The provider is gone, so the nodes return to looking up other keys.
            hidden = null;
        }
        List<Integer> askers = new ArrayList<>(members.keySet());
        List<Content> known = new ArrayList<>(new TreeMap<>(provided).values());
        known.removeIf(content -> !members.containsKey(content.provider));
        provided.clear();
        arrivals = new DeliveryStats();
        List<KadSearch> drawn = new ArrayList<>();
        int count = Math.min(SearchWorkload.PER_ROUND, askers.size());
        for (int i = 0; i < count; i++) {
            int asker = askers.remove(/* index */ random.nextInt(askers.size()));
            Content content = hidden != null ? hidden : known.isEmpty() ? null : known.removeFirst();
            drawn.add(
                    (i % 2 == 0 && hidden == null) || content == null || content.provider == asker
                            ? forPeer(i + 1, asker)
                            : forContent(i + 1, asker, content));
            if (hidden == null) {
                provide(new Content(key(random), asker));
            }
        }
        searches = List.copyOf(drawn);
        Content same = hidden;
        if (same != null && members.containsKey(same.provider)) {
            provide(same);
        }
    }

    private Dht member(int number) {
        return Objects.requireNonNull(members.get(number), "a member that is up");
    }

    private KadSearch.Requester requester(int number) {
        return new KadSearch.Requester(number, member(number), Objects.requireNonNull(probes.get(number)));
    }

    private KadSearch forPeer(int number, int asker) {
        List<Integer> others =
                members.keySet().stream().filter(other -> other != asker).toList();
        int wanted = others.get(random.nextInt(others.size()));
        return KadSearch.forPeer(number, requester(asker), wanted, hosts, world, arrivals);
    }

    private KadSearch forContent(int number, int asker, Content content) {
        return KadSearch.forContent(number, requester(asker), content.provider, content.key, hosts, world, arrivals);
    }

    private void provide(Content content) {
        member(content.provider)
                .startProviding(content.key)
                .result()
                .onValue(keepers -> provided.put(content.key, content));
    }

    /** Returns a random content key. */
    private static Bytes key(SplittableRandom random) {
        byte[] key = new byte[SHA2_256.length + DIGEST_BYTES];
        random.nextBytes(key);
        System.arraycopy(SHA2_256, 0, key, 0, SHA2_256.length);
        return Bytes.wrap(key);
    }

    @Override
    public Reach reach() {
        int wanted = 0;
        int possible = 0;
        int reached = 0;
        for (KadSearch search : searches) {
            boolean asks = members.containsKey(search.requester);
            boolean there =
                    asks && members.containsKey(search.wanted) && hosts.canCommunicate(search.requester, search.wanted);
            wanted += asks ? 1 : 0;
            possible += there ? 1 : 0;
            reached += there && search.found() ? 1 : 0;
        }
        return arrivals.reach(wanted, possible, reached);
    }

    @Override
    public void count() {
        members.forEach((number, dht) -> {
            Dht.Traffic now = dht.traffic();
            Dht.Traffic before = counted.getOrDefault(number, new Dht.Traffic(0, 0));
            counted.put(number, now);
            traffic.add(new TrafficCounter.Count(now.messages() - before.messages(), now.bytes() - before.bytes(), 0));
        });
    }

    // ---- faults

    @Override
    public void partition(List<List<Integer>> parts) {
        hosts.partition(parts);
    }

    @Override
    public void heal() {
        hosts.heal();
    }

    /** Starts attackers next to a provided key, which all lookups target from now on. */
    @Override
    public String hostile(int count) {
        Content content = hidden;
        if (content != null) {
            throw new IllegalArgumentException("there are hostile members already: " + hosts.hostile()
                    + "; they can be added only once, so restart the overlay to change them");
        }
        content = new TreeMap<>(provided)
                .values().stream()
                        .filter(known -> members.containsKey(known.provider))
                        .findFirst()
                        .orElseGet(() -> new Content(
                                key(random), members.keySet().iterator().next()));
        EclipseAttackers hiding = new EclipseAttackers(content.key);
        KadKey place = KadKey.of(content.key);
        for (int i = 0; i < count; i++) {
            Peer peer = hosts.peer(hosts.openHostile(hiding.identity(world, members.size())));
            hiding.join(peer);
            hosts.numbers().stream()
                    .map(hosts::peer)
                    .sorted((one, other) -> place.compareDistance(
                            KadKey.of(one.peerId().bytes()),
                            KadKey.of(other.peerId().bytes())))
                    .limit(count)
                    .forEach(neighbour -> world.spawn("meeting", () -> hosts.dial(peer, neighbour)));
        }
        hidden = content;
        return count + " attackers surround the key that peer " + content.provider
                + " provides, and all lookups now use that key";
    }

    // ---- visualization

    @Override
    public Scene scene() {
        List<Node> nodes = new ArrayList<>();
        hosts.numbers().forEach(number -> nodes.add(node(number, false)));
        hosts.hostile().forEach(number -> nodes.add(node(number, true)));
        return new Scene(
                nodes, List.of(), searches.stream().map(KadSearch::walk).toList(), hosts.cut());
    }

    @Override
    public List<LookupDetail> lookups() {
        return searches.stream().map(KadSearch::detail).toList();
    }

    private Node node(int number, boolean hostile) {
        return new Node(
                number, KadSearch.place(KadKey.of(hosts.peer(number).peerId().bytes())), hostile, Double.NaN);
    }

    @Override
    public void close() {
        hosts.close();
        members.clear();
        probes.clear();
    }
}
