package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.quic.QuicScript;
import java.util.List;

/** The packets, frames and transport parameters that QUIC peers send. */
final class QuicTargets {
    static final List<FuzzTarget> ALL = List.of(
            new FuzzTarget("quic-packets", QuicScript::packets),
            new FuzzTarget("quic-frames", QuicScript::frames),
            new FuzzTarget("quic-parameters", QuicTargets::parameters));

    private QuicTargets() {}

    /** The parameters are refused with their error code, or they survive being encoded again. */
    private static void parameters(byte[] input) {
        Bytes encoded = null;
        try {
            encoded = TransportParameters.decode(input, true).encode();
            assertThat(TransportParameters.decode(encoded.toArray(), true).encode())
                    .isEqualTo(encoded);
        } catch (TransportException refused) {
            assertThat(encoded).isNull();
            assertThat(refused.code).isEqualTo(TransportError.TRANSPORT_PARAMETER_ERROR.code());
        }
    }
}
