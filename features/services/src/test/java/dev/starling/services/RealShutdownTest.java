package dev.starling.services;

import dev.starling.net.RealWorld;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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

        @Disabled("QUIC reports a reset after the caller's FIN only to the next write")
        @Test
        @Override
        void a_cancelled_handler_is_not_interrupted_unless_it_asks_for_that() {}

        @Disabled("QUIC reports a reset after the caller's FIN only to the next write")
        @Test
        @Override
        void cancelling_the_converted_future_interrupts_a_handler_that_allows_it_and_its_nested_call() {}

        @Disabled("QUIC reports a reset after the caller's FIN only to the next write")
        @Test
        @Override
        void an_interrupted_blocking_call_can_throw_an_interrupted_exception_and_cancels_the_handler() {}
    }
}
