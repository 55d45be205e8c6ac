package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.SrpConfig;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import dev.starling.sim.LinkModel;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network of SRP's original description: two bootstrap nodes and peers that initially know only them,
 * with latencies of 20 to 120 ms and 1 % loss.
 */
final class SimulatedSrpNetwork {
    static final ClusterKeys SUBSCRIBERS = ClusterKeys.reference("claims", "subscribers");
    /** A group of the same application with a different secret. */
    static final ClusterKeys OTHERS = ClusterKeys.reference("claims", "others");

    static final int SEEDS_KNOWN = 2;
    private static final double LOSS = 0.01;
    private static final double HARD = 0.3;
    /** The period over which the peers join, as far as two bootstrap nodes can accept them. */
    private static final Duration ARRIVALS = Duration.ofSeconds(10);

    final Simulator simulator;
    final RandomGenerator random;
    final List<SimulatedSrpPeer> seeds = new ArrayList<>();
    /** The online peers, excluding the bootstrap nodes. */
    final List<SimulatedSrpPeer> residents = new ArrayList<>();

    private final SrpConfig config;

    SimulatedSrpNetwork(long seed, SrpConfig config) {
        this(seed, config, SEEDS_KNOWN);
    }

    /** Creates a network with more bootstrap nodes, of which each peer knows two. */
    SimulatedSrpNetwork(long seed, SrpConfig config, int seedCount) {
        this.config = config;
        simulator = new Simulator(seed, LinkModel.DEFAULT.loss(LOSS));
        random = simulator.random("town", 0);
        for (int i = 0; i < seedCount; i++) {
            Identity identity = Identity.generate(random);
            SrpMachine machine =
                    new SrpMachine(new SrpMachine.Setup(identity, SrpPacket.UNSET, /* indexed= */ true), config);
            SimulatedSrpPeer resident = new SimulatedSrpPeer(simulator, identity, machine, NatKind.OPEN, null);
            resident.open();
            seeds.forEach(other -> resident.command(new SrpCommand.AddBootstrap(other.local())));
            seeds.add(resident);
        }
    }

    /** Adds peers one after another. Every second one subscribes. */
    void populate(int peers) {
        for (int i = 0; i < peers; i++) {
            add(i % 2 == 0 ? SUBSCRIBERS : OTHERS);
            simulator.run(ARRIVALS.dividedBy(peers));
        }
    }

    /**
     * Adds a peer. 30 % are behind symmetric NATs; of the rest, half are behind port-restricted NATs, a quarter are
     * behind address-restricted ones, and a quarter are public.
     */
    SimulatedSrpPeer add(ClusterKeys group) {
        double at = (random.nextDouble() - HARD) / (1 - HARD);
        NatKind nat = at < 0 ? NatKind.SYM : at < 0.5 ? NatKind.PRC : at < 0.75 ? NatKind.ARC : NatKind.OPEN;
        return start(createPeer(Identity.generate(random), config, nat, null), SrpState.EMPTY, group);
    }

    /** Creates a peer without starting it. */
    SimulatedSrpPeer createPeer(Identity identity, SrpConfig own, NatKind nat, @Nullable SimulatedSrpPeer beside) {
        SrpMachine machine = new SrpMachine(new SrpMachine.Setup(identity, SrpPacket.UNSET, /* indexed= */ false), own);
        return new SimulatedSrpPeer(simulator, identity, machine, nat, beside);
    }

    SimulatedSrpPeer start(SimulatedSrpPeer resident, SrpState state, ClusterKeys group) {
        resident.open();
        resident.command(new SrpCommand.Restore(state));
        int first = seeds.size() == SEEDS_KNOWN ? 0 : random.nextInt(seeds.size());
        for (int i = 0; i < SEEDS_KNOWN; i++) {
            resident.command(new SrpCommand.AddBootstrap(
                    seeds.get((first + i) % seeds.size()).local()));
        }
        resident.join(group);
        residents.add(resident);
        return resident;
    }

    long nowNs() {
        return simulator.nowNs();
    }

    void run(int seconds) {
        simulator.run(Duration.ofSeconds(seconds));
    }

    List<SimulatedSrpPeer> subscribers() {
        return residents.stream()
                .filter(resident -> Objects.equals(resident.group, SUBSCRIBERS))
                .toList();
    }

    <T> T pickRandom(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    /** Returns a random interval of a Poisson process with this rate. */
    long gapNs(double perSecond) {
        return (long) (random.nextExponential() / perSecond * SECOND);
    }
}
