package dev.starling.testbed.srp;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import dev.starling.sim.NatKind;
import dev.starling.srp.ClusterKeys;
import dev.starling.srp.SrpCodec;
import dev.starling.srp.SrpCommand;
import dev.starling.srp.SrpConfig;
import dev.starling.srp.SrpEvent;
import dev.starling.srp.SrpMachine;
import dev.starling.srp.SrpPacket;
import dev.starling.srp.SrpState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tests store-and-forward delivery. Bob publishes and leaves permanently; a day later, Alice joins for the first time.
 * All other peers are online for eight hours a day and persist their state, and a third of them never return after
 * their first session. The bootstrap nodes cache nothing.
 *
 * <p>The machines, caches and datagrams are the real ones. To simulate a day in minutes, heartbeats, idle
 * synchronization and peer discovery are {@value #SLOWER} times less frequent than normal. NAT mappings would expire at
 * that rate, so all peers have public addresses.
 */
final class Absence {
    static final int SLOWER = 40;
    static final int GROUP_MEMBERS = 8;

    private static final int HOUR_S = 3600;
    private static final int DAY_S = 24 * HOUR_S;
    private static final int STAY_S = 8 * HOUR_S;
    private static final long ASKED_MS = Duration.ofHours(36).toMillis();
    /** The TTLs that expire within the day: two hours, the default, and thirteen hours. */
    private static final long[] ENDING_MS = {2 * HOUR_S * 1000L, 0, 13 * HOUR_S * 1000L};

    private static final int ENDING = 10;
    private static final int JUNK_CLUSTERS = 8;
    private static final int JUNK_A_SECOND = 200;

    /**
     * The results of one day.
     *
     * @param found the number of packets with a TTL of 36 h that Alice received within two minutes
     * @param replication the mean fraction of online peers that hold such a packet at the end
     * @param transmissions the PUBLISH datagrams of the day, per packet and peer
     * @param outlived the number of copies of expired packets at the end
     * @param fullness the mean cache utilization at the end
     * @param copies the replication at the end of each hour
     */
    record Day(
            int found, double replication, double transmissions, long outlived, double fullness, List<Double> copies) {}

    /** A peer with persistent state. */
    private static final class Person {
        /**
         * Holds the identity and address but never runs, because a finished session would retain its cache in memory.
         */
        final Resident home;

        final ClusterKeys group;
        final Map<Bytes, SrpPacket> folder = new LinkedHashMap<>();
        boolean returns;
        boolean isThere;
        boolean isGoneForGood;

        Person(Resident home, ClusterKeys group) {
            this.home = home;
            this.group = group;
        }
    }

    private final SrpConfig config = slowed(SrpConfig.DEFAULT);
    private final Town town;
    private final List<Person> people = new ArrayList<>();
    private final List<ClusterKeys> groups = new ArrayList<>();
    private final List<Bytes> lasting = new ArrayList<>();
    private final List<Bytes> ending = new ArrayList<>();
    // Looked up, never iterated.
    private final Map<Bytes, SrpPacket> firstCopies = new HashMap<>();
    private long transmissions;

    private Absence(long seed) {
        town = new Town(
                seed,
                config.repair(config.repair().none()).limits(config.limits().cacheBytes(1)));
    }

    private static SrpConfig slowed(SrpConfig config) {
        SrpConfig.Repair repair = config.repair();
        return config.timers(config.timers().keepalive(SLOWER * config.timers().keepalive()))
                .repair(new SrpConfig.Repair(
                        repair.firstContactSync(),
                        repair.antiEntropy(),
                        repair.activePeriod(),
                        SLOWER * repair.idlePeriod(),
                        repair.activeFor(),
                        repair.gaps(),
                        repair.syncWindow(),
                        repair.rebroadcast()));
    }

    /**
     * Simulates one day.
     *
     * @param junkBytes the amount of foreign traffic, which follows Bob's packets and has the same TTL
     */
    static Day run(int peers, int packets, long junkBytes, long seed) {
        return new Absence(seed).day(peers, packets, junkBytes);
    }

    private Day day(int peers, int packets, long junkBytes) {
        for (int i = 0; i < peers; i++) {
            if (i % GROUP_MEMBERS == 0) {
                groups.add(ClusterKeys.derive("absence", "group " + i));
            }
            Resident home = town.resident(Identity.generate(town.random), config, NatKind.OPEN, null);
            home.kill();
            Person person = new Person(home, groups.getLast());
            person.returns = i % 3 != 0;
            people.add(person);
            // Each peer has its own time of day to come online, and a third are online at the start.
            int comesS = (int) ((i + town.random.nextDouble()) * DAY_S / peers * (GROUP_MEMBERS + 3) % DAY_S);
            if (comesS + STAY_S > DAY_S) {
                after(town.random.nextInt(60), () -> come(person, comesS + STAY_S - DAY_S + 600));
            }
            after(comesS + 660, () -> come(person, STAY_S));
        }
        town.run(120);
        bob(packets);
        int junk = flood(junkBytes);
        List<Double> copies = new ArrayList<>();
        for (int hour = 0; hour < 24; hour++) {
            town.run(HOUR_S);
            copies.add(replication());
        }
        List<Person> there = there();
        long outlived = there.stream()
                .mapToLong(person ->
                        ending.stream().filter(person.folder::containsKey).count())
                .sum();
        double fullness = town.residents.stream()
                .mapToDouble(each ->
                        each.machine.cacheBytes() / (double) config.limits().cacheBytes())
                .average()
                .orElse(0);
        town.residents.forEach(each -> transmissions += each.count("out.publish"));
        double cost = transmissions / (double) (packets + 2 * ENDING + junk) / peers;
        return new Day(alice(), copies.getLast(), cost, outlived, fullness, copies);
    }

    private void after(int seconds, Runnable task) {
        town.simulator.at(town.nowNs() + seconds * Town.SECOND, task);
    }

    private void come(Person person, int forS) {
        if (person.isThere || person.isGoneForGood) {
            return;
        }
        Resident life = town.resident(person.home.identity, config, NatKind.OPEN, person.home);
        life.watcher = event -> {
            if (event instanceof SrpEvent.Stored stored) {
                SrpPacket kept = sharingBytes(life.machine.forStore(stored.packet()));
                person.folder.put(kept.packetId(), kept);
            } else if (event instanceof SrpEvent.Removed removed) {
                removed.packetIds().forEach(person.folder::remove);
            }
        };
        person.isThere = true;
        town.start(life, new SrpState(List.of(), List.copyOf(person.folder.values()), 0), person.group);
        after(forS, () -> {
            transmissions += life.count("out.publish");
            town.residents.remove(life);
            life.kill();
            person.isThere = false;
            if (!person.returns) {
                person.isGoneForGood = true;
                person.folder.clear();
            }
        });
    }

    /**
     * Returns an equal packet that shares its arrays with the other copies, so that a thousand stores of 16 MB fit into
     * memory.
     */
    private SrpPacket sharingBytes(SrpPacket packet) {
        return firstCopies
                .computeIfAbsent(packet.packetId(), id -> packet)
                .with()
                .hops(packet.hops())
                .ttlMs(packet.ttlMs())
                .build();
    }

    private Resident visitor() {
        return town.start(
                town.resident(Identity.generate(town.random), config, NatKind.OPEN, null),
                SrpState.EMPTY,
                groups.getFirst());
    }

    private void bob(int packets) {
        Resident bob = visitor();
        town.run(10);
        for (int i = 0; i < packets + 2 * ENDING; i++) {
            bob.group = groups.get(i % groups.size());
            long ttlMs = i < packets ? ASKED_MS : ENDING_MS[i % ENDING_MS.length];
            (i < packets ? lasting : ending).add(bob.publish(Bytes.utf8("letter " + i), ttlMs));
            town.simulator.run(Duration.ofMillis(20));
        }
        town.run(10);
        transmissions += bob.count("out.publish");
        town.residents.remove(bob);
        bob.kill();
    }

    private int flood(long bytes) {
        int packets = 0;
        for (long sent = 0; sent < bytes; packets++) {
            byte[] data =
                    SrpCodec.encode(Junk.packet(town.random, Junk.group(packets % JUNK_CLUSTERS), SrpPacket.MESSAGE_MAX)
                            .ttlMs(ASKED_MS)
                            .build());
            Endpoint stranger = new Endpoint(IpAddress.parse("198.18.0.1"), 9000);
            town.any(town.residents).give(new DatagramInput.Received<>(SrpMachine.MAIN, stranger, data));
            town.simulator.run(Duration.ofSeconds(1).dividedBy(JUNK_A_SECOND));
            sent += data.length;
        }
        return packets;
    }

    private List<Person> there() {
        return people.stream().filter(person -> person.isThere).toList();
    }

    private double replication() {
        return there().stream()
                .mapToDouble(person ->
                        lasting.stream().filter(person.folder::containsKey).count() / (double) lasting.size())
                .average()
                .orElse(0);
    }

    private int alice() {
        Resident alice = visitor();
        groups.forEach(group -> alice.command(new SrpCommand.Join(group)));
        town.run(120);
        return (int) lasting.stream().filter(alice.delivered::containsKey).count();
    }
}
