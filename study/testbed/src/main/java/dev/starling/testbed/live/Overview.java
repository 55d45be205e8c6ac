package dev.starling.testbed.live;

import dev.starling.testbed.MainJob;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.run.Pace;
import java.util.List;
import java.util.Map;

/**
 * A recent status of a testbed.
 *
 * @param timeNs the time since the world started
 * @param peers the peers, by ascending number
 * @param links the links between them, sorted
 * @param cut the active cuts and partitions, as the commands that would create them
 * @param drops the datagrams lost so far, by reason, in the simulator
 * @param conditions the current network conditions
 */
public record Overview(
        long timeNs,
        Pace.State clock,
        List<MainJob.Row> peers,
        List<Edge> links,
        List<String> cut,
        Map<String, Long> drops,
        MainJob.Summary summary,
        Conditions conditions) {}
