package dev.starling.testbed.srp;

import dev.starling.core.Bytes;
import dev.starling.sim.Latency;
import dev.starling.sim.LinkModel;
import dev.starling.sim.Rule;
import dev.starling.srp.SrpCodec;
import dev.starling.srp.SrpCommand;
import dev.starling.srp.SrpConfig;
import dev.starling.srp.SrpPacket;
import dev.starling.srp.SrpState;
import dev.starling.srp.SrpType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Two connected peers, 20 ms apart, whose caches differ by some packets, half on each side: what one comparison costs. */
final class Negotiation {
    static final int PACKETS = 6000;
    private static final int BODY_BYTES = 200;

    /**
     * @param bytes of all SYNC datagrams, both ways, frames included
     * @param firstBody of the first of them
     * @param roundTrips until the peer that began knew the difference
     * @param seconds from the first SYNC until both have everything; infinite if they never do
     */
    record Result(long bytes, int firstBody, int roundTrips, double seconds) {}

    private record Sync(long atNs, int bytes, Bytes body) {
        private static final int KIND_AT = 6;
        private static final int MORE = 4;

        boolean asksForMore() {
            return body.at(KIND_AT) == MORE;
        }
    }

    private Negotiation() {}

    static List<SrpPacket> packets(RandomGenerator random, int count) {
        Bytes group = Junk.group(0);
        return Stream.generate(() -> Junk.packet(random, group, BODY_BYTES).build())
                .limit(count)
                .toList();
    }

    static Result run(int differences, long seed) {
        Town town = new Town(seed, SrpConfig.DEFAULT);
        town.simulator.links(LinkModel.DEFAULT.latency(new Latency.Fixed(Duration.ofMillis(20))));
        List<SrpPacket> common = packets(town.random, PACKETS - differences / 2);
        town.seeds.forEach(each -> restore(each, common));
        town.run(2);
        town.seeds.forEach(each -> restore(each, packets(town.random, differences / 2)));
        List<Sync> syncs = new ArrayList<>();
        town.simulator.add(passing -> {
            if (SrpCodec.decode(passing.data()) instanceof SrpCodec.Decoded.Ok ok
                    && ok.packet().type() == SrpType.SYNC) {
                syncs.add(new Sync(
                        passing.nowNs(), passing.data().length, ok.packet().message()));
            }
            return Rule.Verdict.PASS;
        });
        Duration limit = Duration.ofSeconds(30);
        town.simulator.runUntil(() -> !syncs.isEmpty(), limit);
        boolean equal = town.simulator.runUntil(
                () -> town.seeds.stream().allMatch(each -> each.machine.cachePackets() == PACKETS + differences / 2),
                limit);
        Sync first = syncs.getFirst();
        double seconds = equal ? (town.nowNs() - first.atNs()) / (double) Town.SECOND : Double.POSITIVE_INFINITY;
        if (differences == 0) {
            // An answer would have come by now.
            town.simulator.run(Duration.ofMillis(100));
        }
        int roundTrips = 1 + (int) syncs.stream().filter(Sync::asksForMore).count();
        return new Result(
                syncs.stream().mapToLong(Sync::bytes).sum(), first.body().length(), roundTrips, seconds);
    }

    /** As from a state folder: nobody is told. */
    private static void restore(Resident resident, List<SrpPacket> packets) {
        resident.command(new SrpCommand.Restore(new SrpState(List.of(), packets, 0)));
    }
}
