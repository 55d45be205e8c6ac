package dev.starling.internal.simulator.tcp;

import java.time.Duration;

/** The parameters of {@link dev.starling.sim.TcpModel} that a connection needs. That class documents them. */
public record TcpParameters(
        int windowBytesMax,
        int receiveBytes,
        int receiveBytesMax,
        Duration rtoBeyondRtt,
        Duration giveUp,
        int synRetries) {}
