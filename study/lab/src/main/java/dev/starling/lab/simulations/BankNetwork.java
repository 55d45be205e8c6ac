package dev.starling.lab.simulations;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.Span;
import dev.starling.lab.bank.TokenBank;
import dev.starling.overlay.snapshot.ChandyLamportMachine;
import dev.starling.overlay.snapshot.LaiYangMachine;
import dev.starling.overlay.snapshot.SnapshotCodec;
import dev.starling.overlay.snapshot.SnapshotConfig;
import dev.starling.overlay.snapshot.SnapshotInput;
import dev.starling.overlay.snapshot.SnapshotOutput;
import dev.starling.overlay.snapshot.SnapshotReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Simulates banks that are linked by the channels of a random graph, in virtual time. A message takes the latency of
 * its pair of banks, plus one timeout for each loss. FIFO channels delay the messages behind it; other channels do not,
 * and may duplicate messages.
 */
final class BankNetwork {
    static final long TOKENS_EACH = 1000;
    private static final long TIMEOUT_NS = 200 * MS;
    private static final int PAY_EVERY_MS = 20;
    private static final double DUPLICATION_RATE = 0.05;

    /** A bank with its snapshot machine and timer. */
    private final class Member implements Env<SnapshotOutput> {
        final Bytes name;
        final TokenBank bank;
        final Machine<SnapshotInput, SnapshotOutput> machine;
        final TreeSet<Bytes> links = new TreeSet<>();
        private final List<SnapshotOutput> outputs = new ArrayList<>();
        private long tickAtNs = Env.NEVER;

        Member(Bytes name, SnapshotConfig config) {
            this.name = name;
            bank = new TokenBank(name, TOKENS_EACH);
            machine = experiment.laiYang()
                    ? new LaiYangMachine(name, config, bank::state)
                    : new ChandyLamportMachine(name, config, bank::state);
        }

        void handle(SnapshotInput input) {
            machine.handle(input, this);
            List<SnapshotOutput> now = List.copyOf(outputs);
            outputs.clear();
            now.forEach(output -> perform(this, output));
            long next = Math.max(machine.deadlineNs(), nowNs);
            if (machine.deadlineNs() != Env.NEVER && next < tickAtNs) {
                tickAtNs = next;
                at(next, () -> tick(next));
            }
        }

        private void tick(long due) {
            if (tickAtNs == due) {
                tickAtNs = Env.NEVER;
                if (members.get(name) == this) {
                    handle(new SnapshotInput.Tick());
                }
            }
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return nowNs / MS;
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
        public void out(SnapshotOutput output) {
            outputs.add(output);
        }
    }

    private record Event(long atNs, long sequence, Runnable body) {}

    private record Channel(Bytes from, Bytes to) {}

    private final SnapshotExperiment experiment;
    private final SnapshotConfig config;
    private final SplittableRandom random;
    private final Map<Bytes, Member> members = new LinkedHashMap<>();
    private final Map<Channel, Long> latencyNs = new LinkedHashMap<>();
    private final Map<Channel, Long> lastArrivalNs = new LinkedHashMap<>();
    private final PriorityQueue<Event> events = new PriorityQueue<>((a, b) ->
            a.atNs() != b.atNs() ? Long.compare(a.atNs(), b.atNs()) : Long.compare(a.sequence(), b.sequence()));
    private final Map<Bytes, Integer> pending = new LinkedHashMap<>();
    final List<SnapshotReport> reports = new ArrayList<>();
    private int born;
    private long sequence;
    private long nowNs;
    long messages;

    BankNetwork(SnapshotExperiment experiment, SplittableRandom random) {
        this.experiment = experiment;
        this.random = random;
        config = SnapshotConfig.DEFAULT.within(Duration.ofSeconds(5));
        for (int i = 0; i < experiment.peers; i++) {
            join();
        }
    }

    void at(long atNs, Runnable body) {
        events.add(new Event(atNs, sequence++, body));
    }

    void run(long untilNs) {
        while (!events.isEmpty() && events.element().atNs() <= untilNs) {
            Event next = events.remove();
            nowNs = next.atNs();
            next.body().run();
        }
        nowNs = untilNs;
    }

    /** Adds a bank that is linked to random others and makes transfers at random times. */
    void join() {
        Bytes name = Bytes.utf8("p" + born++);
        List<Bytes> others = new ArrayList<>(members.keySet());
        Member member = new Member(name, config);
        members.put(name, member);
        for (int i = 0; i < experiment.degree && !others.isEmpty(); i++) {
            link(member, others.remove(random.nextInt(others.size())));
        }
        pays(member);
    }

    private void link(Member member, Bytes other) {
        Member far = members.get(other);
        if (far == null) {
            return;
        }
        long latency = (10 + random.nextLong(190)) * MS;
        latencyNs.put(new Channel(member.name, other), latency);
        latencyNs.put(new Channel(other, member.name), latency);
        opens(member, other);
        if (experiment.laiYang() || nowNs == 0) {
            opens(far, member.name);
        } else {
            // The notification that the channel is open is the first message on it.
            carry(member.name, other, () -> opens(far, member.name));
        }
    }

    private static void opens(Member member, Bytes other) {
        member.links.add(other);
        member.handle(new SnapshotInput.ChannelOpened(other));
    }

    private void pays(Member member) {
        at(nowNs + (long) (-Math.log(1 - random.nextDouble()) * PAY_EVERY_MS * MS), () -> {
            if (members.get(member.name) == member) {
                if (!member.links.isEmpty()) {
                    Bytes to = List.copyOf(member.links).get(random.nextInt(member.links.size()));
                    Bytes transfer = member.bank.pay(to, 1 + random.nextLong(100));
                    member.handle(new SnapshotInput.Send(to, transfer));
                }
                pays(member);
            }
        });
    }

    /** Starts a snapshot at a random bank. */
    void take() {
        Member member = randomMember();
        pending.merge(member.name, 1, Integer::sum);
        member.handle(new SnapshotInput.Take());
    }

    /** Returns the number of unfinished snapshots whose initiators are alive. */
    int pending() {
        return pending.entrySet().stream()
                .filter(each -> members.containsKey(each.getKey()))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    private Member randomMember() {
        List<Member> all = List.copyOf(members.values());
        return all.get(random.nextInt(all.size()));
    }

    /** Crashes a random bank. Its neighbours notice after the messages in flight have arrived. */
    void kill() {
        if (members.size() <= 2) {
            return;
        }
        Member dead = randomMember();
        members.remove(dead.name);
        for (Bytes other : dead.links) {
            carry(dead.name, other, () -> {
                Member neighbour = members.get(other);
                if (neighbour != null) {
                    neighbour.links.remove(dead.name);
                    neighbour.handle(new SnapshotInput.ChannelClosed(dead.name));
                }
            });
        }
    }

    private void perform(Member member, SnapshotOutput output) {
        switch (output) {
            case SnapshotOutput.Send send -> {
                messages++;
                byte[] bytes = SnapshotCodec.encode(send.message());
                Runnable arrival = () -> arrives(member.name, send.to(), bytes);
                carry(member.name, send.to(), arrival);
                if (!experiment.ordered && experiment.laiYang() && random.nextDouble() < DUPLICATION_RATE) {
                    carry(member.name, send.to(), arrival);
                }
            }
            case SnapshotOutput.Deliver(Bytes from, Bytes payload) -> member.bank.receive(from, payload);
            case SnapshotOutput.Done(SnapshotReport report) -> {
                reports.add(report);
                pending.merge(member.name, -1, Integer::sum);
            }
            case SnapshotOutput.Refused refused -> pending.merge(member.name, -1, Integer::sum);
            case SnapshotOutput.Recorded recorded -> {}
        }
    }

    private void carry(Bytes from, Bytes to, Runnable arrival) {
        Channel channel = new Channel(from, to);
        long arrivesNs = nowNs + latencyNs.getOrDefault(channel, 50 * MS) + random.nextLong(20 * MS);
        while (random.nextDouble() < experiment.loss) {
            arrivesNs += TIMEOUT_NS;
        }
        if (experiment.ordered) {
            arrivesNs = Math.max(arrivesNs, lastArrivalNs.getOrDefault(channel, 0L) + 1);
            lastArrivalNs.put(channel, arrivesNs);
        }
        at(arrivesNs, arrival);
    }

    private void arrives(Bytes from, Bytes to, byte[] bytes) {
        Member member = members.get(to);
        if (member != null) {
            member.handle(new SnapshotInput.Received(from, SnapshotCodec.decode(bytes)));
        }
    }
}
