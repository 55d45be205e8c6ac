package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import dev.starling.internal.srp.SrpType;
import dev.starling.sim.Latency;
import dev.starling.sim.LinkModel;
import dev.starling.sim.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Measures one cache synchronization between two peers that are 20 ms apart. Each peer has half of the differing
 * packets.
 */
final class CacheSyncExperiment {
    static final int PACKETS = 6000;
    private static final int BODY_BYTES = 200;

    /**
     * The results of a run.
     *
     * @param bytes the size of all SYNC datagrams in both directions, including framing
     * @param firstBody the body size of the first SYNC
     * @param roundTrips the round trips until the initiator knew the difference
     * @param seconds the time from the first SYNC until both caches are complete, or infinity
     */
    record Result(long bytes, int firstBody, int roundTrips, double seconds) {}

    private record Sync(long atNs, int bytes, Bytes body) {
        private static final int KIND_AT = 6;
        private static final int MORE = 4;

        boolean asksForMore() {
            return body.at(KIND_AT) == MORE;
        }
    }

    private CacheSyncExperiment() {}

    static List<SrpPacket> packets(RandomGenerator random, int count) {
        Bytes group = JunkPackets.group(0);
        return Stream.generate(
                        () -> JunkPackets.packet(random, group, BODY_BYTES).build())
                .limit(count)
                .toList();
    }

    static Result run(int differences, long seed) {
        SimulatedSrpNetwork network = new SimulatedSrpNetwork(seed, SrpConfig.DEFAULT);
        network.simulator.links(LinkModel.DEFAULT.latency(new Latency.Fixed(Duration.ofMillis(20))));
        List<SrpPacket> common = packets(network.random, PACKETS - differences / 2);
        network.seeds.forEach(each -> restore(each, common));
        network.run(2);
        network.seeds.forEach(each -> restore(each, packets(network.random, differences / 2)));
        List<Sync> syncs = new ArrayList<>();
        network.simulator.add(passing -> {
            if (SrpCodec.decode(passing.data()) instanceof SrpCodec.Decoded.Ok ok
                    && ok.packet().type() == SrpType.SYNC) {
                syncs.add(new Sync(
                        passing.nowNs(), passing.data().length, ok.packet().message()));
            }
            return Rule.Verdict.PASS;
        });
        Duration limit = Duration.ofSeconds(30);
        network.simulator.runUntil(() -> !syncs.isEmpty(), limit);
        boolean equal = network.simulator.runUntil(
                () -> network.seeds.stream().allMatch(each -> each.machine.cachePackets() == PACKETS + differences / 2),
                limit);
        Sync first = syncs.getFirst();
        double seconds = equal ? (network.nowNs() - first.atNs()) / (double) SECOND : Double.POSITIVE_INFINITY;
        if (differences == 0) {
            // Wait long enough for a response to arrive.
            network.simulator.run(Duration.ofMillis(100));
        }
        int roundTrips = 1 + (int) syncs.stream().filter(Sync::asksForMore).count();
        return new Result(
                syncs.stream().mapToLong(Sync::bytes).sum(), first.body().length(), roundTrips, seconds);
    }

    /** Inserts packets as if restored from disk, so that no other peer is notified. */
    private static void restore(SimulatedSrpPeer resident, List<SrpPacket> packets) {
        resident.command(new SrpCommand.Restore(new SrpState(List.of(), packets, 0)));
    }
}
