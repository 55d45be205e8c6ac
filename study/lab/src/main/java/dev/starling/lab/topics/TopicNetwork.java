package dev.starling.lab.topics;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Span;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.libp2p.gossipsub.GossipCount;
import dev.starling.internal.libp2p.gossipsub.GossipInput;
import dev.starling.internal.libp2p.gossipsub.GossipMachine;
import dev.starling.internal.libp2p.gossipsub.GossipOutput;
import dev.starling.internal.libp2p.gossipsub.GossipVersion;
import dev.starling.internal.libp2p.gossipsub.IdForm;
import dev.starling.internal.libp2p.gossipsub.TopicRules;
import dev.starling.internal.simulator.EventQueue;
import dev.starling.lab.crowd.Graph;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The hosts of one run and the messages in flight between them. Each host has one uplink and one downlink, which all
 * its connections share.
 */
final class TopicNetwork {
    private static final String TOPIC = "topic";
    private static final long EPOCH_MS = 1_800_000_000_000L;

    private final TopicsExperiment experiment;
    private final EventQueue events = new EventQueue();
    private final Host[] hosts;
    private final Map<PeerId, Host> byId = new HashMap<>();
    private final CachingProofVerifier verified = new CachingProofVerifier();
    private final double nsPerByte;
    private long nowNs;
    private long sentMessages;
    private long sentBytes;

    /** A callback for each delivered message. */
    interface DeliveryListener {
        void onDelivery(int host, Bytes content, long nowNs);
    }

    private final DeliveryListener delivered;

    private sealed interface Event {
        /** The last byte of an RPC has arrived. */
        record Arrival(Host to, PeerId from, Bytes rpc) implements Event {}

        /** The first byte of an RPC has reached the receiver's downlink. */
        record Reaching(Host to, PeerId from, Bytes rpc) implements Event {}

        record Wake(Host host) implements Event {}
    }

    private final class Host implements Env<GossipOutput> {
        final int number;
        final PeerId id;
        final boolean silent;
        final GossipMachine machine;
        final RandomGenerator random;
        final Map<PeerId, Long> latencyNs = new HashMap<>();
        long wakeNs = Env.NEVER;
        long upFreeNs;
        long downFreeNs;

        Host(int number, SplittableRandom source, boolean silent) {
            this.number = number;
            this.silent = silent;
            random = source.split();
            Identity identity = Identity.generate(source);
            id = identity.peerId();
            machine = new GossipMachine(identity, GossipConfig.DEFAULT, verified);
        }

        void feed(GossipInput input) {
            machine.handle(input, this);
            long next = machine.deadlineNs();
            if (next < wakeNs) {
                wakeNs = next;
                events.add(Math.max(next, nowNs), new Event.Wake(this));
            }
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return EPOCH_MS + nowNs / 1_000_000;
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Span span() {
            return Span.NONE;
        }

        @Override
        public void out(GossipOutput output) {
            switch (output) {
                case GossipOutput.Send(List<PeerId> to, Bytes frame, GossipOutput.Weight weight) -> {
                    if (!silent || weight == GossipOutput.Weight.FIRM) {
                        send(this, to, frame);
                    }
                }
                case GossipOutput.Delivered message ->
                    delivered.onDelivery(number, message.message().content(), nowNs);
                case GossipOutput.Judge judge -> {}
                case GossipOutput.Published published -> {}
                case GossipOutput.Present present -> {}
                case GossipOutput.Meshed meshed -> {}
                case GossipOutput.Seek seek -> {}
                case GossipOutput.Refused refused -> {}
            }
        }
    }

    TopicNetwork(TopicsExperiment experiment, Graph graph, SplittableRandom random, DeliveryListener delivered) {
        this.experiment = experiment;
        this.delivered = delivered;
        nsPerByte = 1e9 / experiment.bytesPerSecond;
        hosts = new Host[experiment.peers];
        int silent = (int) Math.round(experiment.silent * hosts.length);
        for (int i = 0; i < hosts.length; i++) {
            hosts[i] = new Host(i, random, i >= hosts.length - silent);
            byId.put(hosts[i].id, hosts[i]);
        }
        for (Host host : hosts) {
            host.feed(new GossipInput.Join(TOPIC, TopicRules.DEFAULT.messageBytesMax(experiment.messageBytes)));
        }
        for (int i = 0; i < hosts.length; i++) {
            for (int at = 0; at < graph.degree(i); at++) {
                int other = graph.neighbour(i, at);
                if (i < other) {
                    link(hosts[i], hosts[other], random);
                }
            }
        }
    }

    private void link(Host one, Host other, SplittableRandom random) {
        long latencyNs = random.nextLong(
                experiment.latency.min().toNanos(), experiment.latency.max().toNanos() + 1);
        one.latencyNs.put(other.id, latencyNs);
        other.latencyNs.put(one.id, latencyNs);
        boolean dials = random.nextBoolean();
        one.feed(up(other, dials));
        other.feed(up(one, !dials));
    }

    private static GossipInput.PeerUp up(Host peer, boolean outbound) {
        return new GossipInput.PeerUp(
                peer.id, GossipVersion.V1_3, outbound, Optional.empty(), IdForm.PEER_ID, /* trusted= */ false);
    }

    private void send(Host from, List<PeerId> to, Bytes frame) {
        int length = (int) Varint.tryDecode(frame.backingArray(), 0, frame.length());
        Bytes rpc = frame.slice(frame.length() - length, frame.length());
        for (PeerId peer : to) {
            long leavesNs = Math.max(nowNs, from.upFreeNs);
            from.upFreeNs = leavesNs + (long) (frame.length() * nsPerByte);
            sentMessages++;
            sentBytes += frame.length();
            Long latencyNs = from.latencyNs.get(peer);
            Host there = byId.get(peer);
            if (latencyNs != null && there != null) {
                events.add(leavesNs + latencyNs, new Event.Reaching(there, from.id, rpc));
            }
        }
    }

    void run(long ns) {
        long untilNs = nowNs + ns;
        while (events.nextTimeNs() <= untilNs) {
            Object next = events.poll();
            nowNs = events.timeNs();
            if (next instanceof Event event) {
                dispatch(event);
            }
        }
        nowNs = untilNs;
    }

    private void dispatch(Event event) {
        switch (event) {
            case Event.Reaching(Host to, PeerId from, Bytes rpc) -> {
                to.downFreeNs = Math.max(nowNs, to.downFreeNs) + (long) (rpc.length() * nsPerByte);
                events.add(to.downFreeNs, new Event.Arrival(to, from, rpc));
            }
            case Event.Arrival(Host to, PeerId from, Bytes rpc) -> to.feed(new GossipInput.Received(from, rpc));
            case Event.Wake(Host host) -> {
                host.wakeNs = Env.NEVER;
                host.feed(new GossipInput.Tick());
            }
        }
    }

    void publish(int host, Bytes content) {
        hosts[host].feed(new GossipInput.Publish(0, TOPIC, content));
    }

    long nowNs() {
        return nowNs;
    }

    double seconds() {
        return (double) nowNs / SECOND;
    }

    long sentMessages() {
        return sentMessages;
    }

    long sentBytes() {
        return sentBytes;
    }

    long counted(GossipCount what) {
        long sum = 0;
        for (Host host : hosts) {
            sum += host.machine.counted(what);
        }
        return sum;
    }
}
