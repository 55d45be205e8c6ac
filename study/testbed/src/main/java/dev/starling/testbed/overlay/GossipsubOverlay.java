package dev.starling.testbed.overlay;

import dev.starling.encoding.PeerId;
import dev.starling.libp2p.Verdict;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.overlay.OverlayPicture.Node;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import dev.starling.topics.TopicMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** An overlay of hosts in a gossipsub topic. In each round, the host with the lowest number publishes. */
final class GossipsubOverlay implements RunningOverlay {
    private static final String TOPIC = "testbed";

    private record Member(Peer peer, Gossip gossip, Topic topic) {}

    private record Round(int source, DeliveryStats arrivals, HopRecorder path, Map<Integer, Integer> cameBy) {
        Round(int source, DeliveryStats arrivals, HopRecorder path) {
            this(source, arrivals, path, new ConcurrentHashMap<>());
        }

        /** Returns the hop count by following the path backwards, because messages carry no hop count. */
        int hops(int to) {
            int hops = 0;
            for (Integer at = cameBy.get(to); at != null && hops < cameBy.size(); at = cameBy.get(at)) {
                hops++;
            }
            return hops;
        }
    }

    private final World world;
    private final TrafficCounter traffic;
    private final OverlayHosts hosts;
    private final TreeMap<Integer, Member> members = new TreeMap<>();
    private final Map<String, Round> rounds = new ConcurrentHashMap<>();
    /** Each host's traffic counters at the last update. */
    private final Map<Integer, TrafficCounter.Count> counted = new TreeMap<>();

    private int nextRound;
    private Round last = new Round(-1, new DeliveryStats(), new HopRecorder(0, -1, "", Double.NaN, 0));

    GossipsubOverlay(World world, OverlaySettings settings, TrafficCounter traffic) {
        this.world = world;
        this.traffic = traffic;
        hosts = new OverlayHosts(world, settings, new SplittableRandom(settings.seed()));
    }

    @Override
    public int add() {
        int number = hosts.open();
        Peer peer = hosts.peer(number);
        Gossip gossip = Gossip.on(peer);
        Topic topic = gossip.topic(TOPIC);
        topic.subscribe(message -> delivered(number, message));
        members.put(number, new Member(peer, gossip, topic));
        return number;
    }

    private void delivered(int number, TopicMessage message) {
        Round round = rounds.get(message.text());
        if (round != null) {
            long nowNs = world.elapsed().toNanos();
            round.arrivals.note(number, nowNs - round.path.beganNs, /* hops= */ 0);
            hosts.number(message.via()).ifPresent(via -> {
                round.cameBy.put(number, via);
                round.path.step(nowNs, via, number, 0, 0);
            });
        }
    }

    /** Returns whether the hosts' topic peers form a connected graph. */
    @Override
    public boolean settled() {
        Map<PeerId, Set<PeerId>> links = new LinkedHashMap<>();
        members.values().forEach(member -> links.put(member.peer.peerId(), new TreeSet<>(member.topic.peers())));
        return GraphConnectivity.isConnected(links);
    }

    @Override
    public void kill(int number) {
        hosts.kill(number);
        members.remove(number);
    }

    @Override
    public void partition(List<List<Integer>> parts) {
        hosts.partition(parts);
    }

    @Override
    public void heal() {
        hosts.heal();
    }

    /** Starts peers that join the topic and its meshes, but forward nothing. */
    @Override
    public String hostile(int count) {
        for (int i = 0; i < count; i++) {
            Peer peer = hosts.peer(hosts.openHostile(world.newIdentity()));
            Gossip.on(peer).topic(TOPIC, options -> options.validator(message -> Verdict.IGNORE));
        }
        return count + " attackers subscribe to the topic and forward nothing";
    }

    @Override
    public int root() {
        return members.firstKey();
    }

    @Override
    public SortedSet<Integer> alive() {
        return new TreeSet<>(members.keySet());
    }

    @Override
    public int linkEnds() {
        return members.values().stream()
                .mapToInt(member -> member.topic.peers().size())
                .sum();
    }

    @Override
    public void begin() {
        rounds.clear();
        int source = members.firstKey();
        String text = "message " + nextRound++ + " of peer " + source;
        last = new Round(
                source,
                new DeliveryStats(),
                new HopRecorder(1, source, text, Double.NaN, world.elapsed().toNanos()));
        rounds.put(text, last);
        members.firstEntry().getValue().topic.publish(text);
    }

    @Override
    public Reach reach() {
        List<Integer> others = new ArrayList<>(members.keySet());
        others.removeIf(number -> number == last.source);
        int possible = (int) others.stream()
                .filter(number -> hosts.canCommunicate(last.source, number))
                .count();
        int reached = (int) others.stream().filter(last.arrivals::has).count();
        Reach timed = last.arrivals.reach(others.size(), possible, reached);
        int hops = others.stream().mapToInt(last::hops).max().orElse(0);
        return new Reach(others.size(), possible, reached, hops, timed.latencyMsP50(), timed.latencyMsMax());
    }

    @Override
    public void count() {
        members.forEach((number, member) -> {
            SortedMap<String, Long> counters = member.gossip.counters();
            TrafficCounter.Count now = new TrafficCounter.Count(
                    counters.getOrDefault("sent", 0L),
                    counters.getOrDefault("sent-bytes", 0L),
                    counters.getOrDefault("duplicates", 0L));
            TrafficCounter.Count before = counted.put(number, now);
            traffic.add(before == null ? now : now.minus(before));
        });
    }

    /** Returns the mesh and each host's mean score. */
    @Override
    public Scene scene() {
        Set<Edge> mesh = new TreeSet<>();
        Map<Integer, List<Double>> scores = new HashMap<>();
        members.forEach((number, member) -> {
            for (PeerId peer : member.topic.mesh()) {
                hosts.number(peer).ifPresent(other -> mesh.add(Edge.of(number, other)));
            }
            member.gossip
                    .scores()
                    .forEach((peer, score) -> hosts.number(peer)
                            .ifPresent(other -> scores.computeIfAbsent(other, none -> new ArrayList<>())
                                    .add(score)));
        });
        List<Node> nodes = new ArrayList<>();
        int all = hosts.opened();
        hosts.numbers().forEach(number -> nodes.add(node(number, all, false, scores)));
        hosts.hostile().forEach(number -> nodes.add(node(number, all, true, scores)));
        return new Scene(
                nodes, List.copyOf(mesh), last.source < 0 ? List.of() : List.of(last.path.walk()), hosts.cut());
    }

    private static Node node(int number, int all, boolean hostile, Map<Integer, List<Double>> scores) {
        double score = scores.getOrDefault(number, List.of()).stream()
                .mapToDouble(Double::doubleValue)
                .average()
                .orElse(Double.NaN);
        return new Node(number, (double) number / all, hostile, score);
    }

    @Override
    public void close() {
        hosts.close();
        members.clear();
    }
}
