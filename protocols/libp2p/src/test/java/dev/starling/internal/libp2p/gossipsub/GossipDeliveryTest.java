package dev.starling.internal.libp2p.gossipsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.gossipsub.GossipNet.Node;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who gets what is published. */
class GossipDeliveryTest {
    private final GossipNet net = new GossipNet(1);

    @Test
    void a_message_reaches_everybody_in_the_topic_once() {
        List<Node> all = net.joined(50, GossipConfig.DEFAULT);
        net.linkByChance(all, 5);
        net.run(3 * GossipNet.SECOND);

        all.getFirst().publish("hello");
        net.run(3 * GossipNet.SECOND);

        assertThat(all.subList(1, all.size()))
                .allSatisfy(node -> assertThat(node.texts()).containsExactly("hello"));
        assertThat(all.getFirst().delivered).isEmpty();
    }

    @Test
    void whoever_has_not_joined_hears_nothing_and_may_publish_all_the_same() {
        Node outside = net.node();
        Node member = net.node();
        member.join();
        net.link(outside, member);
        net.run(GossipNet.SECOND);

        outside.publish("from outside");
        member.publish("from inside");
        net.run(GossipNet.SECOND);

        assertThat(member.texts()).containsExactly("from outside");
        assertThat(outside.delivered).isEmpty();
    }

    @Test
    void what_is_published_before_anybody_is_there_goes_to_the_first_who_come() {
        Node early = net.node();
        early.join();
        early.publish("anybody?");
        Node late = net.node();
        late.join();
        net.run(GossipNet.SECOND);

        net.link(late, early);
        net.run(GossipNet.SECOND);

        assertThat(late.texts()).containsExactly("anybody?");
    }

    @Test
    void peers_that_speak_floodsub_only_get_everything_and_pass_it_on() {
        Node old = net.node();
        Node between = net.node();
        Node last = net.node();
        List.of(old, between, last).forEach(Node::join);
        net.link(old, between, GossipVersion.FLOODSUB);
        net.link(between, last);
        net.run(GossipNet.SECOND);

        old.publish("from the old one");
        last.publish("from the last one");
        net.run(GossipNet.SECOND);

        assertThat(last.texts()).containsExactly("from the old one");
        assertThat(old.texts()).containsExactly("from the last one");
        assertThat(between.machine.mesh(GossipNet.TOPIC)).containsExactly(last.id);
    }

    @Test
    void whoever_is_in_no_mesh_hears_of_a_message_by_gossip_and_asks_for_it() {
        Node member = net.node();
        Node apart = net.node();
        member.join();
        apart.join();
        net.link(member, apart);
        // Both leave each other's mesh, and may not come back for a minute.
        member.give(new GossipInput.Received(apart.id, GossipNet.unframed(pruning(GossipNet.TOPIC))));
        apart.give(new GossipInput.Received(member.id, GossipNet.unframed(pruning(GossipNet.TOPIC))));
        net.run(GossipNet.SECOND);
        Node third = net.node();
        third.join();
        net.link(third, member);
        net.run(GossipNet.SECOND);

        third.publish("news");
        net.run(3 * GossipNet.SECOND);

        assertThat(apart.machine.mesh(GossipNet.TOPIC)).isEmpty();
        assertThat(apart.texts()).containsExactly("news");
        assertThat(member.counted(GossipCount.IHAVE_SENT)).isPositive();
        assertThat(apart.counted(GossipCount.IWANT_SENT)).isEqualTo(1);
        assertThat(member.counted(GossipCount.IWANT_ANSWERED)).isEqualTo(1);
        assertThat(apart.counted(GossipCount.PROMISE_BROKEN)).isZero();
    }

    private static Bytes pruning(String topic) {
        PendingControl unsaid = new PendingControl();
        unsaid.prune(topic, List.of(), 60);
        return unsaid.takeEssential(1000).getFirst();
    }

    @Test
    void nobody_sends_a_long_message_to_those_who_have_said_that_they_have_it() {
        List<Node> all = net.joined(20, GossipConfig.DEFAULT);
        net.linkByChance(all, 10);
        net.run(3 * GossipNet.SECOND);

        all.getFirst().publish("x".repeat(32_000));
        net.run(3 * GossipNet.SECOND);

        assertThat(all.subList(1, all.size()))
                .allSatisfy(node -> assertThat(node.delivered).hasSize(1));
        assertThat(all.stream()
                        .mapToLong(node -> node.counted(GossipCount.IDONTWANT_HEEDED))
                        .sum())
                .isPositive();
    }

    @Test
    @Tag("slow")
    void with_half_of_the_hosts_silent_the_others_get_99_of_100_messages() {
        List<Node> all = net.joined(200, GossipConfig.DEFAULT);
        net.linkByChance(all, 10);
        all.subList(0, 100).forEach(node -> node.silent = true);
        List<Node> honest = all.subList(100, 200);
        net.run(5 * GossipNet.SECOND);

        int messages = 50;
        for (int i = 0; i < messages; i++) {
            honest.get(i).publish("message " + i);
            net.run(GossipNet.SECOND / 10);
        }
        net.run(5 * GossipNet.SECOND);

        long wanted = (long) messages * (honest.size() - 1);
        long got = honest.stream().mapToLong(node -> node.delivered.size()).sum();
        assertThat((double) got / wanted).isGreaterThanOrEqualTo(0.99);
    }

    @Test
    void what_was_published_to_nobody_leaves_in_its_order() {
        GossipNet own = new GossipNet(1);
        Node early = own.node();
        Node late = own.node();
        early.publish("first");
        own.run(2 * GossipNet.SECOND);
        early.publish("second");
        late.join();
        own.link(late, early);
        own.run(GossipNet.SECOND);
        assertThat(early.outputs(GossipOutput.Send.class).stream()
                        .flatMap(
                                sent -> RpcReader.read(GossipNet.unframed(sent.frame()), GossipConfig.Limits.DEFAULT)
                                        .messages()
                                        .stream())
                        .map(message -> message.content().text()))
                .containsExactly("first", "second");
    }

    @Test
    void an_explicit_peer_is_looked_for_again_by_one_who_has_no_other() {
        GossipNet own = new GossipNet(1);
        Node alone = own.node();
        alone.give(new GossipInput.Explicit(own.node().id, true));
        own.run(301 * GossipNet.SECOND);
        assertThat(alone.outputs(GossipOutput.Seek.class)).hasSize(2);
    }
}
