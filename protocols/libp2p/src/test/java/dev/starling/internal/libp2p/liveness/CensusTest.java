package dev.starling.internal.libp2p.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CensusTest {
    private final ScriptedPeer peer = new ScriptedPeer(1);

    /** Both responses count the slow connection: the first beside the one that then closes, and the second beside the new one. */
    @Test
    void two_responses_do_not_add_up_if_one_connection_has_replaced_the_other_during_the_round() {
        ScriptedPeer.Path slow = peer.connect();
        ScriptedPeer.Path closing = peer.connect();
        slow.responds = false;
        peer.remoteConnections = 2;
        peer.remoteLostOne = true;
        peer.give(new LivenessInput.PeerLostOne());

        peer.paths.remove(closing);
        peer.connect();
        peer.give(new LivenessInput.PeerLostOne());
        peer.run(10_000);

        assertThat(slow.verdict).isEqualTo(Verdict.REPLACED);
        assertThat(peer.timesMs(LivenessOutput.Abort.class)).isEmpty();
    }
}
