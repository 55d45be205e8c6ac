package dev.starling.testbed.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is put side by side: the same message through different overlays. */
class OneMessageTest {
    private static final int PEERS = 40;

    private static OverlayRound lastOf(OverlayPicture picture) {
        return picture.rounds().getLast();
    }

    @Test
    @Tag("slow")
    void both_reach_everybody_and_the_tree_tells_fewer_who_know_it() {
        OverlayPicture gossip = OneMessage.through(OverlayKind.GOSSIP, PEERS, 1);
        OverlayPicture tree = OneMessage.through(OverlayKind.PLUMTREE, PEERS, 1);
        for (OverlayPicture each : new OverlayPicture[] {gossip, tree}) {
            assertThat(each.peers()).hasSize(PEERS);
            assertThat(each.walks())
                    .singleElement()
                    .satisfies(walk -> assertThat(walk.steps())
                            .extracting(OverlayPicture.Step::to)
                            .doesNotHaveDuplicates()
                            .hasSize(PEERS - 1));
        }
        assertThat(lastOf(tree).duplicates()).isLessThan(lastOf(gossip).duplicates());
    }

    @Test
    void what_only_searches_or_is_too_large_for_a_button_is_refused() {
        assertThatThrownBy(() -> OneMessage.through(OverlayKind.NAPSTER, PEERS, 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("napster");
        assertThatThrownBy(() -> OneMessage.through(OverlayKind.GOSSIP, OneMessage.PEERS_MAX + 1, 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at most 100 peers");
    }
}
