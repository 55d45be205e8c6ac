package dev.starling.internal.libp2p.gossipsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.libp2p.gossipsub.GossipNet.Node;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A new stream to a neighbour repeats the state that the old one may have lost. */
class ReplacedStreamTest {
    private final GossipNet net = new GossipNet(1);
    private final Node sender = net.node();
    private final Node receiver = net.node();

    /** Handles an input whose frames never arrive. */
    private void loseOutputsOf(GossipInput input) {
        sender.machine.handle(input, sender);
    }

    private void replaceStream() {
        sender.outputs.clear();
        sender.machine.replaceStream(
                new GossipInput.PeerUp(receiver.id, GossipVersion.V1_3, true, Optional.empty(), IdForm.PEER_ID, false),
                sender);
        for (GossipOutput.Send send : sender.outputs(GossipOutput.Send.class)) {
            receiver.give(new GossipInput.Received(sender.id, GossipNet.unframed(send.frame())));
        }
    }

    @Test
    void a_lost_unsubscription_is_repeated() {
        sender.join();
        receiver.join();
        net.link(sender, receiver);
        net.run(GossipNet.SECOND);
        loseOutputsOf(new GossipInput.Leave(GossipNet.TOPIC));

        replaceStream();

        assertThat(receiver.machine.present(GossipNet.TOPIC)).isEmpty();
    }

    @Test
    void the_neighbour_stays_in_the_mesh_and_gets_its_graft_again() {
        receiver.join();
        net.link(sender, receiver);
        net.run(GossipNet.SECOND);
        loseOutputsOf(new GossipInput.Join(GossipNet.TOPIC, TopicRules.DEFAULT));

        replaceStream();

        assertThat(sender.machine.mesh(GossipNet.TOPIC)).containsExactly(receiver.id);
        assertThat(receiver.counted(GossipCount.GRAFT_RECEIVED)).isEqualTo(1);
    }
}
