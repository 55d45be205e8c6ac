package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerOptions;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A strict simulation with one seed, whose peers use groups with default options. */
final class GroupNetwork implements AutoCloseable {
    private static final List<NatKind> MIXED = List.of(
            NatKind.PRC,
            NatKind.SYM,
            NatKind.OPEN,
            NatKind.FULL,
            NatKind.PRCR,
            NatKind.CGNEIM,
            NatKind.SYM,
            NatKind.ARC,
            NatKind.PRC_PRC);

    final SimulatedWorld world;
    private final String address;
    private Peer seed;
    private int mixed;

    GroupNetwork(long number) {
        world = SimulatedWorld.seeded(number);
        seed = world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001"));
        address = seed.srpEndpoint().toString();
    }

    Peer seed() {
        return seed;
    }

    Peer peer(NatKind nat) {
        return world.nextNat(nat).peer(this::configure);
    }

    /** Opens a peer behind the next of several kinds of NAT. */
    Peer peer() {
        return peer(MIXED.get(mixed++ % MIXED.size()));
    }

    Peer peerInOfficeOf(Peer colleague) {
        return world.nextInSameLan(colleague).peer(this::configure);
    }

    private void configure(PeerOptions options) {
        options.bootstrap(address);
    }

    static PeerGroup join(Peer peer, int group) {
        // Stretching thousands of secrets would take longer than the tests.
        Bytes key = Bytes.wrap(Hashes.sha256(Bytes.utf8("secret " + group).toArray()));
        return peer.joinGroup(GroupKeys.of(Bytes.wrap(Hashes.sha256(key.toArray())), key));
    }

    /** Joins the groups with the numbers below {@code count}. */
    static List<PeerGroup> joinAll(Peer peer, int count) {
        return IntStream.range(0, count).mapToObj(group -> join(peer, group)).toList();
    }

    /** Crashes the seed, and restarts it without its state. */
    void restartSeed(Duration downtime) {
        StoppedPeer absent = world.crash(seed);
        world.run(downtime);
        seed = world.restartWithoutState(absent);
    }

    /** Checks a condition once per virtual second, and returns whether it held in time. */
    boolean within(Duration timeout, BooleanSupplier condition) {
        Duration end = world.elapsed().plus(timeout);
        while (!condition.getAsBoolean()) {
            if (world.elapsed().compareTo(end) >= 0) {
                return false;
            }
            world.run(ofSeconds(1));
        }
        return true;
    }

    /** Lets the network settle, and returns the bytes that all peers then send in eight minutes, the longest period of a JOIN. */
    long idleBytes() {
        world.run(ofMinutes(5));
        long before = SimulatorAccess.simulator(world).sentBytes();
        world.run(ofMinutes(8));
        return SimulatorAccess.simulator(world).sentBytes() - before;
    }

    @Override
    public void close() {
        Baseline.close(world);
    }
}
