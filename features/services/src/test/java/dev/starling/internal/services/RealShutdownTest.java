package dev.starling.internal.services;

import dev.starling.net.RealWorld;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Graceful shutdown and cancellation on real sockets and threads. */
@Tag("system")
class RealShutdownTest {
    @Nested
    class OverTcp extends ShutdownAndCancellation {
        OverTcp() {
            super(RealWorld.open(), "/ip4/127.0.0.1/tcp/0", options -> {});
        }
    }

    @Nested
    class OverQuic extends ShutdownAndCancellation {
        OverQuic() {
            super(RealWorld.open(), "/ip4/127.0.0.1/udp/0/quic-v1", options -> {});
        }
    }
}
