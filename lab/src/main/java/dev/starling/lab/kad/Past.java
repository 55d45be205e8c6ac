package dev.starling.lab.kad;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Span;
import dev.starling.kad.KadConfig;
import dev.starling.kad.KadInput;
import dev.starling.kad.KadMachine;
import dev.starling.kad.KadOutput;
import dev.starling.kad.wire.KadKey;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * What members have lived through before a crowd begins, each on its own, so that several may do so at once: it meets those of whom a {@link
 * KeySpace} says that it would know them, and looks after its table whenever it wants to. All whom it asks answer, and know who is closest to
 * a key. Machines get the same inputs as in the crowd, at the times at which they would have.
 */
final class Past {
    /** Twice the time that a message takes. */
    private static final long ANSWERED_NS = 140_000_000;

    /** In the order of their keys. */
    private final List<KadPeer> peers;

    private final long seed;
    private final KeySpace space;
    private final int closest;

    Past(long seed, List<KadPeer> peers, KadConfig config) {
        this.seed = seed;
        this.peers = peers.stream()
                .sorted(Comparator.comparing(peer -> peer.key().first(), Long::compareUnsigned))
                .toList();
        closest = config.closest();
        space = new KeySpace(seed, peers.stream().mapToLong(peer -> peer.key().first()), closest);
    }

    /** From the moment in which the member meets others to the beginning of the crowd. */
    void live(KadMachine machine, KadPeer self, long fromNs, long untilNs) {
        Life life = new Life(machine, self, fromNs);
        life.give(new KadInput.Known(
                space.known(space.place(self.key())).stream().map(peers::get).toList()));
        while (machine.deadlineNs() < untilNs) {
            life.nowNs = Math.max(life.nowNs, machine.deadlineNs());
            life.give(new KadInput.Tick());
        }
    }

    /** One member's. */
    private final class Life implements Env<KadOutput> {
        private final KadMachine machine;
        private final KadPeer self;
        private final SplittableRandom random;
        private final List<KadOutput.Ask> asked = new ArrayList<>();
        /** What everybody says of a key. */
        private final Map<Bytes, KadMessage> answers = new HashMap<>();

        private long nowNs;

        Life(KadMachine machine, KadPeer self, long nowNs) {
            this.machine = machine;
            this.self = self;
            this.nowNs = nowNs;
            random = new SplittableRandom(seed ^ self.key().first());
        }

        void give(KadInput input) {
            machine.handle(input, this);
            while (!asked.isEmpty()) {
                List<KadOutput.Ask> together = List.copyOf(asked);
                asked.clear();
                nowNs += ANSWERED_NS;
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
