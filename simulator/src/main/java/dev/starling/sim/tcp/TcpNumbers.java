package dev.starling.sim.tcp;

import java.time.Duration;

/** What a connection takes of {@link dev.starling.sim.TcpModel}, which explains each. */
public record TcpNumbers(
        int windowBytesMax,
        int receiveBytes,
        int receiveBytesMax,
        Duration rtoBeyondRtt,
        Duration giveUp,
        int synRetries) {}
