package dev.starling.sim.tcp;

import dev.starling.peer.flow.QuicSettings;
import java.time.Duration;

/** The parameters of {@link dev.starling.sim.TcpModel} that a connection needs. That class documents them. */
public record TcpParameters(
        int windowBytesMax,
        int receiveBytes,
        int receiveBytesMax,
        Duration rtoBeyondRtt,
        Duration giveUp,
        int synRetries) {
    /** The probe timeout of QUIC exceeds the round trip by the default {@code max_ack_delay} (RFC 9002 §6.2.1). */
    private static final Duration MAX_ACK_DELAY = Duration.ofMillis(25);

    /** The parameters below the QUIC model, whose own timeouts end a connection before these limits on retries do. */
    static final TcpParameters QUIC = new TcpParameters(
            QuicSettings.CONNECTION_BYTES,
            QuicSettings.CONNECTION_BYTES,
            QuicSettings.CONNECTION_BYTES,
            MAX_ACK_DELAY,
            Duration.ofDays(365),
            16);
}
