package dev.starling.internal.libp2p.gossipsub;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Span;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.Varint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.random.RandomGenerator;

/** Machines that talk with each other in virtual time, each way as long as another. */
public final class GossipNet {
    public static final long MS = 1_000_000L;
    public static final long SECOND = 1000 * MS;
    public static final String TOPIC = "news";
    private static final long EPOCH_MS = 1_800_000_000_000L;

    private record Event(long atNs, long order, Runnable action) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNs).thenComparingLong(Event::order));
    private final Map<PeerId, Node> nodes = new LinkedHashMap<>();
    private final Random random;
    private long order;
    private long nowNs;

    public GossipNet(long seed) {
        random = new Random(seed);
    }

    /** One host. */
    public final class Node implements Env<GossipOutput> {
        final Identity identity = Identity.generate(random);
        public final PeerId id = identity.peerId();
        public final GossipMachine machine;
        public final List<GossipOutput.Delivered> delivered = new ArrayList<>();
        public final List<GossipOutput> outputs = new ArrayList<>();
        private final RandomGenerator own = new Random(random.nextLong());
        private long wakeNs = Env.NEVER;
        /** Takes everything and passes nothing on. */
        public boolean silent;

        Node(GossipConfig config) {
            machine = new GossipMachine(identity, config);
        }

        public void give(GossipInput input) {
            int before = outputs.size();
            machine.handle(input, this);
            for (GossipOutput output : List.copyOf(outputs.subList(before, outputs.size()))) {
                perform(output);
            }
            long at = machine.deadlineNs();
            if (at != Env.NEVER && at < wakeNs) {
                wakeNs = at;
                at(at, this::tick);
            }
        }

        private void tick() {
            wakeNs = Env.NEVER;
            give(new GossipInput.Tick());
        }

        private void perform(GossipOutput output) {
            if (output instanceof GossipOutput.Delivered message) {
                delivered.add(message);
            } else if (output instanceof GossipOutput.Send(List<PeerId> to, Bytes frame, GossipOutput.Weight weight)
                    && !(silent && weight != GossipOutput.Weight.FIRM)) {
                Bytes rpc = unframed(frame);
                long arrivalNs = nowNs + 20 * MS + random.nextInt((int) (60 * MS));
                to.forEach(peer -> at(arrivalNs, () -> nodes.get(peer).give(new GossipInput.Received(id, rpc))));
            }
        }

        public void join() {
            give(new GossipInput.Join(TOPIC, TopicRules.DEFAULT));
        }

        void publish(String text) {
            give(new GossipInput.Publish(0, TOPIC, Bytes.utf8(text)));
        }

        public List<String> texts() {
            return delivered.stream().map(one -> one.message().content().text()).toList();
        }

        public long counted(GossipCount what) {
            return machine.counted(what);
        }

        public <T extends GossipOutput> List<T> outputs(Class<T> kind) {
            return outputs.stream().filter(kind::isInstance).map(kind::cast).toList();
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return EPOCH_MS + nowNs / MS;
        }

        @Override
        public RandomGenerator random() {
            return own;
        }

        @Override
        public Span span() {
            return Span.NONE;
        }

        @Override
        public void out(GossipOutput output) {
            outputs.add(output);
        }
    }

    /** An RPC without the length before it. */
    public static Bytes unframed(Bytes frame) {
        int length = (int) Varint.tryDecode(frame.backingArray(), 0, frame.length());
        return frame.slice(frame.length() - length, frame.length());
    }

    private void at(long atNs, Runnable action) {
        events.add(new Event(Math.max(atNs, nowNs), order++, action));
    }

    public Node node() {
        return node(GossipConfig.DEFAULT);
    }

    Node node(GossipConfig config) {
        Node node = new Node(config);
        nodes.put(node.id, node);
        return node;
    }

    /** So many hosts in the topic. */
    List<Node> joined(int count, GossipConfig config) {
        List<Node> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Node node = node(config);
            node.join();
            all.add(node);
        }
        return all;
    }

    public void link(Node dialer, Node other) {
        link(dialer, other, GossipVersion.V1_3);
    }

    void link(Node dialer, Node other, GossipVersion version) {
        dialer.give(up(other, version, /* outbound= */ true));
        other.give(up(dialer, version, /* outbound= */ false));
    }

    private static GossipInput.PeerUp up(Node peer, GossipVersion version, boolean outbound) {
        return new GossipInput.PeerUp(
                peer.id, version, outbound, Optional.of(IpAddress.LOOPBACK), IdForm.PEER_ID, /* trusted= */ false);
    }

    /** Each dials so many others by chance. */
    void linkByChance(List<Node> all, int dials) {
        for (Node node : all) {
            for (int i = 0; i < dials; i++) {
                Node other = all.get(random.nextInt(all.size()));
                if (other != node && !node.machine.scores().containsKey(other.id)) {
                    link(node, other);
                }
            }
        }
    }

    public void run(long ns) {
        long untilNs = nowNs + ns;
        while (!events.isEmpty() && events.peek().atNs <= untilNs) {
            Event next = events.remove();
            nowNs = next.atNs;
            next.action.run();
        }
        nowNs = untilNs;
    }
}
