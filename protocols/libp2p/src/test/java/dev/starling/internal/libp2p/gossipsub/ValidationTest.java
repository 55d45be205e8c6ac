package dev.starling.internal.libp2p.gossipsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.GossipConfig;
import dev.starling.config.Signing;
import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.libp2p.gossipsub.GossipNet.Node;
import dev.starling.libp2p.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Validators, ids and signatures of a topic. */
class ValidationTest {
    private final GossipNet net = new GossipNet(4);

    private static void joinJudged(Node node) {
        node.give(new GossipInput.Join(GossipNet.TOPIC, TopicRules.DEFAULT.judged(true)));
    }

    @Test
    void a_message_waits_for_its_verdict_and_whoever_sent_it_meanwhile_gets_no_copy() {
        Node author = net.node();
        Node judge = net.node();
        Node listener = net.node();
        author.join();
        joinJudged(judge);
        listener.join();
        net.link(author, judge);
        net.link(judge, listener);
        net.run(2 * GossipNet.SECOND);

        author.publish("good");
        author.publish("bad");
        author.publish("whatever");
        net.run(GossipNet.SECOND);
        assertThat(listener.delivered).isEmpty();

        List<GossipOutput.Judge> asked = judge.outputs(GossipOutput.Judge.class);
        assertThat(asked).hasSize(3);
        for (GossipOutput.Judge one : asked) {
            judge.give(new GossipInput.Judged(
                    one.id(),
                    switch (one.message().content().text()) {
                        case "good" -> Verdict.ACCEPT;
                        case "bad" -> Verdict.REJECT;
                        default -> Verdict.IGNORE;
                    }));
        }
        net.run(GossipNet.SECOND);

        assertThat(listener.texts()).containsExactly("good");
        assertThat(judge.texts()).containsExactly("good");
        assertThat(judge.machine.scores().get(author.id)).isLessThan(-5);
    }

    @Test
    void without_signatures_a_message_is_what_it_says() {
        GossipConfig bare = GossipConfig.DEFAULT.signing(Signing.STRICT_NO_SIGN);
        Node one = net.node(bare);
        Node other = net.node(bare);
        Node signing = net.node();
        List.of(one, other, signing).forEach(Node::join);
        net.link(one, other);
        net.link(signing, other);
        net.run(GossipNet.SECOND);

        one.publish("same");
        signing.publish("signed");
        net.run(GossipNet.SECOND);

        assertThat(other.texts()).containsExactly("same");
        assertThat(other.delivered.getFirst().id())
                .isEqualTo(Bytes.wrap(Hashes.sha256(Bytes.utf8("same").backingArray())));
        assertThat(other.counted(GossipCount.SIGNED_THOUGH_UNWANTED)).isEqualTo(1);
    }

    @Test
    void a_message_that_is_longer_than_the_topic_permits_goes_no_further() {
        Node author = net.node();
        Node host = net.node();
        author.join();
        host.give(new GossipInput.Join(GossipNet.TOPIC, TopicRules.DEFAULT.messageBytesMax(10)));
        net.link(author, host);
        net.run(GossipNet.SECOND);

        author.publish("short");
        author.publish("longer than ten");
        net.run(GossipNet.SECOND);

        assertThat(host.texts()).containsExactly("short");
        assertThat(host.counted(GossipCount.TOO_LONG)).isEqualTo(1);
        assertThat(host.machine.scores().get(author.id))
                .as("others may have other limits")
                .isPositive();
    }

    @Test
    void the_extension_for_tests_is_spoken_where_both_sides_do() {
        GossipConfig testing = GossipConfig.DEFAULT.testExtension(true);
        Node one = net.node(testing);
        Node other = net.node(testing);
        Node without = net.node();
        net.link(one, other);
        net.link(one, without);
        net.run(GossipNet.SECOND);

        assertThat(one.counted(GossipCount.TEST_EXTENSION)).isEqualTo(1);
        assertThat(other.counted(GossipCount.TEST_EXTENSION)).isEqualTo(1);
        assertThat(without.counted(GossipCount.TEST_EXTENSION)).isZero();
    }
}
