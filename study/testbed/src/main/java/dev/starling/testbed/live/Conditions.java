package dev.starling.testbed.live;

import java.time.Duration;

/**
 * The current network conditions of a testbed.
 *
 * @param topology the last requested topology, or empty if it is still the initial one
 * @param loss the datagram loss rate; 0 on real sockets, where it is unknown
 * @param latencyMin the minimum one-way latency; zero on real sockets
 */
public record Conditions(String topology, double loss, Duration latencyMin, Duration latencyMax) {}
