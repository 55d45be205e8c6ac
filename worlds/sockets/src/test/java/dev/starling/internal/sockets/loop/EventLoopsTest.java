package dev.starling.internal.sockets.loop;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.PeerException;
import org.junit.jupiter.api.Test;

class EventLoopsTest {
    @Test
    void a_caller_may_continue_after_a_loop_has_failed_to_start_but_not_in_a_closed_world() {
        PeerException cannotStart = EventLoops.cannotStart(new IllegalStateException("no selector"));
        PeerException closed = new PeerException(PeerException.Code.CLOSED, "the world is closed");

        assertThatNoException().isThrownBy(() -> EventLoops.rethrowUnlessCannotStart(cannotStart));
        assertThatThrownBy(() -> EventLoops.rethrowUnlessCannotStart(closed)).isSameAs(closed);
    }
}
