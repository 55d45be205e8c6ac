package dev.starling.testbed.overlay;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.overlay.live.spread.SpreadPeer;
import dev.starling.peer.World;
import dev.starling.testbed.observe.Edge;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** An overlay that runs gossip or Plumtree. In each round, the peer with the lowest number publishes. */
final class SpreadOverlay implements RunningOverlay {
    private record Round(int source, DeliveryStats arrivals, HopRecorder path) {}

    private static final int CONTACTS = 4;

    private final World world;
    private final SpreadPeer.Settings own;
    private final TrafficCounter traffic;
    private final SplittableRandom random;
    private final TreeMap<Integer, SpreadPeer> peers = new TreeMap<>();
    private final Map<Long, Round> rounds = new ConcurrentHashMap<>();
    private final Map<PeerId, Integer> numbers = new ConcurrentHashMap<>();
    private int nextNumber;
    private long nextId = 1;
    private Round last = new Round(-1, new DeliveryStats(), new HopRecorder(0, -1, "", Double.NaN, 0));

    SpreadOverlay(World world, OverlaySettings settings, TrafficCounter traffic) {
        this.world = world;
        SpreadPeer.Protocol protocol =
                settings.kind() == OverlayKind.PLUMTREE ? SpreadPeer.Protocol.PLUMTREE : SpreadPeer.Protocol.GOSSIP;
        own = new SpreadPeer.Settings(protocol, settings.peers(), settings.listenHost());
        this.traffic = traffic;
        random = new SplittableRandom(settings.seed());
    }

    @Override
    public int add() {
        int number = nextNumber++;
        SplittableRandom its = random.split();
        // Use random contacts, because a single one would become the centre of a star. Use several, because one may die
        // before the new peer has learned of others.
        List<SpreadPeer> others = List.copyOf(peers.values());
        int first = others.isEmpty() ? 0 : random.nextInt(others.size());
        List<Multiaddr> contacts = new ArrayList<>();
        for (int i = 0; i < Math.min(CONTACTS, others.size()); i++) {
            contacts.add(others.get((first + i) % others.size()).address());
        }
        SpreadPeer peer = new SpreadPeer(world, own, number, contacts, its, traffic, this::delivered);
        peer.join(contacts.isEmpty() ? peer.address() : contacts.getFirst());
        peers.put(number, peer);
        numbers.put(peer.peer.peerId(), number);
        return number;
    }

    private void delivered(SpreadPeer peer, Delivered delivered) {
        Round round = rounds.get(delivered.item().id());
        if (round != null && peer.number != round.source()) {
            long nowNs = world.elapsed().toNanos();
            round.arrivals().note(peer.number, nowNs - round.path().beganNs, delivered.hops());
            peer.firstSender(delivered.item().id())
                    .map(numbers::get)
                    .ifPresent(via -> round.path().step(nowNs, via, peer.number, delivered.hops(), 0));
        }
    }

    /** Returns whether HyParView's links connect all peers. */
    @Override
    public boolean settled() {
        Map<PeerId, Set<PeerId>> links = new LinkedHashMap<>();
        for (SpreadPeer peer : peers.values()) {
            links.put(peer.peer.peerId(), peer.neighbours());
        }
        return GraphConnectivity.isConnected(links);
    }

    @Override
    public void kill(int number) {
        SpreadPeer peer = peers.remove(number);
        if (peer != null) {
            peer.close();
        }
    }

    @Override
    public int root() {
        return peers.firstKey();
    }

    @Override
    public SortedSet<Integer> alive() {
        return new TreeSet<>(peers.keySet());
    }

    @Override
    public int linkEnds() {
        return peers.values().stream()
                .mapToInt(peer -> peer.neighbours().size())
                .sum();
    }

    @Override
    public void begin() {
        rounds.clear();
        SpreadPeer source = peers.firstEntry().getValue();
        long id = nextId++;
        String text = "message " + id + " of " + source.peer.label();
        last = new Round(
                source.number,
                new DeliveryStats(),
                new HopRecorder(
                        1, source.number, text, Double.NaN, world.elapsed().toNanos()));
        rounds.put(id, last);
        source.publish(new Item(id, Bytes.utf8(text)));
    }

    @Override
    public Reach reach() {
        List<Integer> others = new ArrayList<>(peers.keySet());
        others.removeIf(number -> number == last.source());
        int reached = (int) others.stream().filter(last.arrivals()::has).count();
        return last.arrivals().reach(others.size(), others.size(), reached);
    }

    /** Returns HyParView's links and the path of this round's message. */
    @Override
    public Scene scene() {
        Set<Edge> links = new TreeSet<>();
        peers.forEach((number, peer) -> peer.neighbours().forEach(id -> {
            Integer other = numbers.get(id);
            if (other != null && peers.containsKey(other)) {
                links.add(new Edge(Math.min(number, other), Math.max(number, other)));
            }
        }));
        return new Scene(nodes(), List.copyOf(links), List.of(last.path().walk()), "");
    }

    @Override
    public void close() {
        peers.values().forEach(SpreadPeer::close);
        peers.clear();
    }
}
