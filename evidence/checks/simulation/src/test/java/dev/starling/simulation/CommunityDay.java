package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import dev.starling.simulation.Community.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A virtual day of 60 members with default options, and 100 each of topics, documents and groups. Its name keeps it out of the runs of all
 * tests. The properties {@code community.members}, {@code community.spaces}, {@code community.hours}, {@code community.round-minutes} and
 * {@code community.seed} change the run.
 */
class CommunityDay {
    /** The measurements at the end of one round. */
    private record Level(long heapBytes, long stateBytes, long idleBytesPerMinute) {}

    private final SimulatedWorld world = SimulatedWorld.seeded(Long.getLong("community.seed", 1));

    @AfterEach
    void close() {
        Baseline.closeBusy(world);
    }

    @Test
    void the_community_stays_converged_and_its_heap_state_and_idle_traffic_stay_level() {
        int spaces = Integer.getInteger("community.spaces", 100);
        CommunityRounds rounds = new CommunityRounds(world, Integer.getInteger("community.members", 60), spaces);
        List<Level> levels = new ArrayList<>();
        Duration roundTime = ofMinutes(Integer.getInteger("community.round-minutes", 120));
        Duration end = ofHours(Integer.getInteger("community.hours", 24));
        while (world.elapsed().compareTo(end) < 0) {
            Duration roundEnd = world.elapsed().plus(roundTime);
            rounds.run(levels.size(), ofMinutes(2L << (levels.size() % 3)));
            Duration rest = roundEnd.minus(world.elapsed()).minusMinutes(5);
            // Peers are not idle while messages expire, because each sends its copy once more.
            world.run(Collections.max(List.of(rest, Community.MESSAGE_LIFETIME)));
            levels.add(measure(rounds.community));
            System.out.println(world.elapsed().toMinutes() + " min: " + levels.getLast());
        }
        assertLevel("the heap", levels, Level::heapBytes, 1.25, 0);
        assertLevel("the idle traffic", levels, Level::idleBytesPerMinute, 1.25, 0);
        // Each round writes to every space. A member keeps the history of its documents, and compacts its logs only
        // when they are full.
        assertLevel("a state folder", levels, Level::stateBytes, 1.25, levels.size() * spaces * 4096L);
    }

    private Level measure(Community community) {
        long[] sentBytes = {0};
        Rule meter = packet -> {
            sentBytes[0] += packet.data().length;
            return Rule.Verdict.PASS;
        };
        SimulatorAccess.simulator(world).add(meter);
        world.run(ofMinutes(5));
        SimulatorAccess.simulator(world).remove(meter);
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        long usedBytes = runtime.totalMemory() - runtime.freeMemory();
        LongSummaryStatistics folders =
                community.members.stream().mapToLong(Member::stateBytes).summaryStatistics();
        // The simulated disks are in the heap, with a durable and a cached copy of each file.
        return new Level(
                usedBytes - 2 * folders.getSum(), folders.getMax(), sentBytes[0] / 5 / community.members.size());
    }

    /** Compares the last quarter of the run with the second. The first one fills caches and tables. */
    private static void assertLevel(
            String what, List<Level> levels, ToLongFunction<Level> value, double factor, long allowance) {
        int quarter = Math.max(1, levels.size() / 4);
        double early = levels.stream()
                .skip(quarter)
                .limit(quarter)
                .mapToLong(value)
                .average()
                .orElseThrow();
        double late = levels.reversed().stream()
                .limit(quarter)
                .mapToLong(value)
                .average()
                .orElseThrow();
        assertThat(late).as(what).isLessThanOrEqualTo(factor * early + allowance);
    }
}
