package dev.starling.node.rooms.browser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.net.RealWorld;
import dev.starling.testing.Eventually;
import dev.starling.webrtc.ChannelOptions;
import dev.starling.webrtc.DataChannel;
import dev.starling.webrtc.PeerConnection;
import dev.starling.webrtc.WebRtc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class ChannelBrowserTest {
    private static final int BYTES = 128 << 10;

    private static DataChannel withBacklog(PeerConnection connection) {
        DataChannel channel = connection.open("room", ChannelOptions.RELIABLE);
        new ChannelBrowser(channel, /* ownPage= */ true, note -> {}).send(Bytes.wrap(new byte[BYTES]));
        return channel;
    }

    @Test
    void browsers_are_disconnected_at_the_memory_limit_in_the_order_in_which_they_stalled() {
        ByteBudget budget = HeapBudgets.PROCESS.get(HeapBudgets.Use.BACKLOGS);
        try (RealWorld world = RealWorld.open();
                ByteBudget.Backlog others = budget.backlog(() -> {})) {
            PeerConnection unanswered = WebRtc.open(world.peer(options -> options.srp(false)), options -> {})
                    .offer();
            DataChannel first = withBacklog(unanswered);
            DataChannel second = withBacklog(unanswered);

            others.update(budget.limitBytes() - BYTES);
            Eventually.holds(() -> !first.isOpen());
            assertThat(second.isOpen()).isTrue();

            others.update(budget.limitBytes());
            Eventually.holds(() -> !second.isOpen());
        }
    }
}
