package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import dev.starling.sim.NatKind;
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
final class StoreAndForwardExperiment {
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
     * @param outlived the number of cached copies of expired packets at the end
     * @param fullness the mean cache utilization at the end
     * @param copies the replication at the end of each hour
     */
    record Day(
            int found, double replication, double transmissions, long outlived, double fullness, List<Double> copies) {}

    /** A peer with persistent state. */
    private static final class PersistentPeer {
        /**
         * Holds the identity and address but never runs, because a finished session would retain its cache in memory.
         */
        final SimulatedSrpPeer home;

        final ClusterKeys group;
        final Map<Bytes, SrpPacket> folder = new LinkedHashMap<>();
        boolean returns;
        boolean online;
        boolean isGoneForGood;

        PersistentPeer(SimulatedSrpPeer home, ClusterKeys group) {
            this.home = home;
            this.group = group;
        }
    }

    private final SrpConfig config = slowed(SrpConfig.DEFAULT);
    private final SimulatedSrpNetwork network;
    private final List<PersistentPeer> peersWithState = new ArrayList<>();
    private final List<ClusterKeys> groups = new ArrayList<>();
    private final List<Bytes> lasting = new ArrayList<>();
    private final List<Bytes> ending = new ArrayList<>();
    // Looked up, never iterated.
    private final Map<Bytes, SrpPacket> firstCopies = new HashMap<>();
    private long transmissions;

    private StoreAndForwardExperiment(long seed) {
        network = new SimulatedSrpNetwork(
                seed,
                config.repair(config.repair().none()).limits(config.limits().cacheBytes(1)));
    }

    private static SrpConfig slowed(SrpConfig config) {
        SrpConfig.Repair repair = config.repair();
        return config.timers(config.timers().keepalive(SLOWER * config.timers().keepalive()))
                .repair(repair.idlePeriod(SLOWER * repair.idlePeriod()));
    }

    /**
     * Simulates one day.
     *
     * @param junkBytes the amount of foreign traffic, which follows Bob's packets and has the same TTL
     */
    static Day run(int peers, int packets, long junkBytes, long seed) {
        return new StoreAndForwardExperiment(seed).day(peers, packets, junkBytes);
    }

    private Day day(int peers, int packets, long junkBytes) {
        for (int i = 0; i < peers; i++) {
            if (i % GROUP_MEMBERS == 0) {
                groups.add(ClusterKeys.reference("absence", "group " + i));
            }
            SimulatedSrpPeer home = network.createPeer(Identity.generate(network.random), config, NatKind.OPEN, null);
            home.kill();
            PersistentPeer person = new PersistentPeer(home, groups.getLast());
            person.returns = i % 3 != 0;
            peersWithState.add(person);
            // Each peer has its own time of day to come online, and a third are online at the start.
            int comesS = (int) ((i + network.random.nextDouble()) * DAY_S / peers * (GROUP_MEMBERS + 3) % DAY_S);
            if (comesS + STAY_S > DAY_S) {
                after(network.random.nextInt(60), () -> startSession(person, comesS + STAY_S - DAY_S + 600));
            }
            after(comesS + 660, () -> startSession(person, STAY_S));
        }
        network.run(120);
        bob(packets);
        int junk = flood(junkBytes);
        List<Double> copies = new ArrayList<>();
        for (int hour = 0; hour < 24; hour++) {
            network.run(HOUR_S);
            copies.add(replication());
        }
        // A store withholds expired packets for a while, in case its clock is wrong, but only a cache serves them.
        long outlived = network.residents.stream()
                .mapToLong(
                        each -> ending.stream().filter(each.machine::isCached).count())
                .sum();
        double fullness = network.residents.stream()
                .mapToDouble(each ->
                        each.machine.cacheBytes() / (double) config.limits().cacheBytes())
                .average()
                .orElse(0);
        network.residents.forEach(each -> transmissions += each.count("out.publish"));
        double cost = transmissions / (double) (packets + 2 * ENDING + junk) / peers;
        return new Day(alice(), copies.getLast(), cost, outlived, fullness, copies);
    }

    private void after(int seconds, Runnable task) {
        network.simulator.at(network.nowNs() + seconds * SECOND, task);
    }

    private void startSession(PersistentPeer person, int forS) {
        if (person.online || person.isGoneForGood) {
            return;
        }
        SimulatedSrpPeer session = network.createPeer(person.home.identity, config, NatKind.OPEN, person.home);
        session.watcher = event -> {
            if (event instanceof SrpEvent.Stored stored) {
                SrpPacket kept = sharingBytes(session.machine.forStore(stored.packet()));
                person.folder.put(kept.packetId(), kept);
            } else if (event instanceof SrpEvent.Removed removed) {
                removed.packetIds().forEach(person.folder::remove);
            }
        };
        person.online = true;
        network.start(session, new SrpState(List.of(), List.copyOf(person.folder.values()), 0), person.group);
        after(forS, () -> {
            transmissions += session.count("out.publish");
            network.residents.remove(session);
            session.kill();
            person.online = false;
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

    private SimulatedSrpPeer visitor() {
        return network.start(
                network.createPeer(Identity.generate(network.random), config, NatKind.OPEN, null),
                SrpState.EMPTY,
                groups.getFirst());
    }

    private void bob(int packets) {
        SimulatedSrpPeer bob = visitor();
        network.run(10);
        for (int i = 0; i < packets + 2 * ENDING; i++) {
            bob.group = groups.get(i % groups.size());
            long ttlMs = i < packets ? ASKED_MS : ENDING_MS[i % ENDING_MS.length];
            (i < packets ? lasting : ending).add(bob.publish(Bytes.utf8("letter " + i), ttlMs));
            network.simulator.run(Duration.ofMillis(20));
        }
        network.run(10);
        transmissions += bob.count("out.publish");
        network.residents.remove(bob);
        bob.kill();
    }

    private int flood(long bytes) {
        int packets = 0;
        for (long sent = 0; sent < bytes; packets++) {
            byte[] data = SrpCodec.encode(JunkPackets.packet(
                            network.random, JunkPackets.group(packets % JUNK_CLUSTERS), SrpPacket.MESSAGE_MAX)
                    .ttlMs(ASKED_MS)
                    .build());
            Endpoint junkSource = new Endpoint(IpAddress.parse("198.18.0.1"), 9000);
            network.pickRandom(network.residents).feed(new DatagramInput.Received<>(SrpMachine.MAIN, junkSource, data));
            network.simulator.run(Duration.ofSeconds(1).dividedBy(JUNK_A_SECOND));
            sent += data.length;
        }
        return packets;
    }

    private List<PersistentPeer> onlinePeers() {
        return peersWithState.stream().filter(person -> person.online).toList();
    }

    private double replication() {
        return onlinePeers().stream()
                .mapToDouble(person ->
                        lasting.stream().filter(person.folder::containsKey).count() / (double) lasting.size())
                .average()
                .orElse(0);
    }

    private int alice() {
        SimulatedSrpPeer alice = visitor();
        groups.forEach(group -> alice.command(new SrpCommand.Join(group)));
        network.run(120);
        return (int) lasting.stream().filter(alice.delivered::containsKey).count();
    }
}
