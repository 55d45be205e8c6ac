package dev.starling.lab.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Span;
import dev.starling.internal.libp2p.kad.KadInput;
import dev.starling.internal.libp2p.kad.KadMachine;
import dev.starling.internal.libp2p.kad.KadOutput;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Simulates the history of Kademlia nodes before a run starts. Each node is simulated independently, so that several
 * can run in parallel. A node learns the peers that a {@link KeySpace} assigns to it and refreshes its table on its own
 * schedule. Every request succeeds and returns the globally closest peers. The machines receive the same kinds of
 * input, at the same times, as in the full simulation.
 */
final class KadWarmUp {
    /** The round-trip time of a request. */
    private static final long ROUND_TRIP_NS = 140_000_000;

    /** The peers, sorted by key. */
    private final List<KadPeer> peers;

    private final long seed;
    private final KeySpace space;
    private final int closest;

    KadWarmUp(long seed, List<KadPeer> peers, KadConfig config) {
        this.seed = seed;
        this.peers = peers.stream()
                .sorted(Comparator.comparing(peer -> KadKey.ofPeer(peer).first(), Long::compareUnsigned))
                .toList();
        closest = config.bucketSize();
        space = new KeySpace(
                seed, peers.stream().mapToLong(peer -> KadKey.ofPeer(peer).first()), closest);
    }

    /** Simulates a node from the time at which it joins until the start of the run. */
    void simulate(KadMachine machine, KadPeer self, long fromNs, long untilNs) {
        NodeHistory life = new NodeHistory(machine, self, fromNs);
        life.feed(new KadInput.Known(space.known(space.indexOf(KadKey.ofPeer(self))).stream()
                .map(peers::get)
                .toList()));
        while (machine.deadlineNs() < untilNs) {
            life.nowNs = Math.max(life.nowNs, machine.deadlineNs());
            life.feed(new KadInput.Tick());
        }
    }

    /** The environment of one node during the warm-up. */
    private final class NodeHistory implements Env<KadOutput> {
        private final KadMachine machine;
        private final KadPeer self;
        private final SplittableRandom random;
        private final List<KadOutput.Ask> asked = new ArrayList<>();
        /** The cached response for each key, which is the same from every peer. */
        private final Map<Bytes, KadMessage> answers = new HashMap<>();

        private long nowNs;

        NodeHistory(KadMachine machine, KadPeer self, long nowNs) {
            this.machine = machine;
            this.self = self;
            this.nowNs = nowNs;
            random = new SplittableRandom(seed ^ KadKey.ofPeer(self).first());
        }

        void feed(KadInput input) {
            machine.handle(input, this);
            while (!asked.isEmpty()) {
                List<KadOutput.Ask> together = List.copyOf(asked);
                asked.clear();
                nowNs += ROUND_TRIP_NS;
                for (KadOutput.Ask ask : together) {
                    KadMessage answer = answers.computeIfAbsent(ask.question().key(), this::answer);
                    machine.handle(new KadInput.Answered(ask.number(), Optional.empty(), Optional.of(answer)), this);
                }
            }
        }

        private KadMessage answer(Bytes key) {
            List<KadPeer> closer = space.closest(KadKey.of(key), closest + 1).stream()
                    .map(peers::get)
                    .filter(peer -> !peer.equals(self))
                    .limit(closest)
                    .toList();
            return new KadMessage(KadMessage.Type.FIND_NODE, key, Optional.empty(), closer, List.of());
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return nowNs / 1_000_000;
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
        public void out(KadOutput output) {
            if (output instanceof KadOutput.Ask ask) {
                asked.add(ask);
            }
        }
    }
}
