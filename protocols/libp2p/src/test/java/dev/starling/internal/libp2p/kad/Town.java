package dev.starling.internal.libp2p.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Span;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.libp2p.kad.value.Validators;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import dev.starling.libp2p.Validator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Some members of a network who reach each other in 20 ms; whoever is dead does not answer within five seconds. */
final class Town {
    static final long MS = 1_000_000;

    private static final long TIMEOUT_NS = 5000 * MS;

    private record Event(long atNs, long order, Runnable what) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNs).thenComparingLong(Event::order));
    private final Map<PeerId, Citizen> citizens = new HashMap<>();
    private final List<Citizen> all = new ArrayList<>();
    private final SplittableRandom random;
    final KadConfig config;
    long wayNs = 20 * MS;
    private long order;
    private long nowNs;

    Town(long seed, KadConfig config) {
        random = new SplittableRandom(seed);
        this.config = config;
    }

    /** A peer id that nobody has the key of. */
    static PeerId id(long number) {
        byte[] seed = Long.toString(number).getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        return PeerId.of(Bytes.concat(Bytes.fromHex("1220"), Bytes.wrap(Hashes.sha256(seed))));
    }

    /** So many members, each of which knows one that was there before. */
    Town settle(int count) {
        for (int i = 0; i < count; i++) {
            Citizen fresh = settle(id(i), IpAddress.ofIpv4(0x0b000001 + (i << 8)));
            if (i > 0) {
                fresh.give(new KadInput.Known(List.of(all.get(random.nextInt(i)).peer)));
            }
        }
        return this;
    }

    Citizen settle(PeerId id, IpAddress ip) {
        Citizen fresh = new Citizen(id, ip);
        citizens.put(id, fresh);
        all.add(fresh);
        return fresh;
    }

    Citizen citizen(int number) {
        return all.get(number);
    }

    List<Citizen> all() {
        return all;
    }

    private void at(long atNs, Runnable what) {
        events.add(new Event(atNs, order++, what));
    }

    /** Lets time pass. */
    Town run(long seconds) {
        long endNs = nowNs + seconds * 1000 * MS;
        for (Event next = events.peek(); next != null && next.atNs <= endNs; next = events.peek()) {
            events.remove();
            nowNs = next.atNs;
            next.what.run();
        }
        nowNs = endNs;
        return this;
    }

    /** One member and its surroundings. */
    final class Citizen implements Env<KadOutput> {
        final KadPeer peer;
        final KadMachine machine;
        final IpAddress ip;
        final List<DhtEvent> news = new ArrayList<>();
        final List<String> counts = new ArrayList<>();
        final List<KadMessage> asked = new ArrayList<>();
        final List<Left> left = new ArrayList<>();
        boolean dead;
        /** What it makes of its honest answers. */
        UnaryOperator<KadMessage> says = UnaryOperator.identity();

        private long tickNs = NEVER;
        private long next;

        Citizen(PeerId id, IpAddress ip) {
            this.ip = ip;
            peer = new KadPeer(id, List.of(Multiaddr.of(new Endpoint(ip, 4001), "tcp")));
            machine = new KadMachine(
                    id, config, Validators.DEFAULT.with("free", new Free()), address -> true, address -> true);
            give(new KadInput.Reached(peer.addresses()));
        }

        void give(KadInput input) {
            if (dead) {
                return;
            }
            machine.handle(input, this);
            long due = Math.max(nowNs, machine.deadlineNs());
            if (machine.deadlineNs() != NEVER && due != tickNs) {
                tickNs = due;
                at(due, () -> {
                    if (tickNs == due) {
                        tickNs = NEVER;
                        give(new KadInput.Tick());
                    }
                });
            }
        }

        long wants(KadWish wish) {
            news.clear();
            give(new KadInput.Begin(next, wish));
            return next++;
        }

        /** The last news of what it wanted last, after so long. */
        DhtEvent after(long seconds) {
            run(seconds);
            return news.getLast();
        }

        @Override
        public void out(KadOutput output) {
            switch (output) {
                case KadOutput.Ask(long number, KadPeer to, KadMessage question) -> ask(number, to, question);
                case KadOutput.Answer(long token, KadMessage answer) ->
                    answered(token, Optional.of(says.apply(answer)), false);
                case KadOutput.NoAnswer(long token, boolean refused) -> answered(token, Optional.empty(), refused);
                case KadOutput.Tell(long quest, DhtEvent told) -> news.add(told);
                case KadOutput.Keep(Left something) -> left.add(something);
                case KadOutput.Count(String name) -> counts.add(name);
            }
        }

        private final Map<Long, Question> open = new HashMap<>();
        private long token;

        private record Question(Citizen from, long number) {}

        private void ask(long number, KadPeer to, KadMessage question) {
            asked.add(question);
            Citizen other = citizens.get(to.id());
            if (other == null || other.dead || !to.addresses().containsAll(other.peer.addresses())) {
                at(nowNs + TIMEOUT_NS, () -> give(new KadInput.Unanswered(number)));
                return;
            }
            at(nowNs + wayNs, () -> other.hear(this, number, question));
        }

        private void hear(Citizen from, long number, KadMessage question) {
            if (dead) {
                return;
            }
            open.put(token, new Question(from, number));
            // What passes over the wire is what is asked.
            KadMessage read = KadCodec.decode(KadCodec.encode(question));
            give(new KadInput.Asked(token++, from.peer.id(), Optional.of(from.ip), read, Optional.empty()));
            give(new KadInput.Serves(from.peer, Optional.of(from.ip)));
        }

        private void answered(long to, Optional<KadMessage> answer, boolean refused) {
            Question question = open.remove(to);
            if (question == null) {
                // Somebody from outside has asked.
                return;
            }
            at(
                    nowNs + wayNs,
                    () -> question.from.give(
                            refused
                                    ? new KadInput.Unanswered(question.number)
                                    : new KadInput.Answered(
                                            question.number,
                                            Optional.of(ip),
                                            answer.map(said -> KadCodec.decode(KadCodec.encode(said))))));
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return 1_800_000_000_000L + nowNs / MS;
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Span span() {
            return Span.NONE;
        }
    }

    /** Any value; the greater one is better. */
    static final class Free implements Validator {
        @Override
        public void check(Bytes key, Bytes value, long epochMs) {
            if (value.text().startsWith("bad")) {
                throw new IllegalArgumentException("it says so itself");
            }
        }

        @Override
        public boolean isBetter(Bytes value, Bytes than) {
            return value.compareTo(than) > 0;
        }
    }
}
