package dev.starling.testbed.live;

import java.time.Duration;

/**
 * What applies among the peers now, whoever set it.
 *
 * @param topology the last one that was asked for; empty where it is still that of the beginning
 * @param loss share of the datagrams; 0 in the real world, which does not say
 * @param latencyMin least time one way between two peers; zero in the real world
 */
public record Conditions(String topology, double loss, Duration latencyMin, Duration latencyMax) {
    /** Those of the real world. */
    public static final Conditions UNKNOWN = new Conditions("", 0, Duration.ZERO, Duration.ZERO);
}
