package dev.starling.internal.libp2p.gossipsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.libp2p.gossipsub.GossipNet.Node;
import dev.starling.libp2p.PeerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** GRAFT, PRUNE and the heartbeat. */
class MeshTest {
    private final GossipNet net = new GossipNet(2);

    /** A peer that says exactly what the test has it say. */
    private Node stranger(Node to, boolean dials) {
        Node stranger = net.node();
        stranger.silent = true;
        if (dials) {
            net.link(stranger, to);
        } else {
            net.link(to, stranger);
        }
        return stranger;
    }

    private static void say(Node to, Node from, PendingControl unsaid) {
        unsaid.takeEssential(1 << 20)
                .forEach(frame -> to.give(new GossipInput.Received(from.id, GossipNet.unframed(frame))));
    }

    private static void subscribe(Node to, Node from) {
        PendingControl unsaid = new PendingControl();
        unsaid.subscription(GossipNet.TOPIC, true);
        say(to, from, unsaid);
    }

    private static void graft(Node to, Node from) {
        PendingControl unsaid = new PendingControl();
        unsaid.graft(GossipNet.TOPIC);
        say(to, from, unsaid);
    }

    private static void prune(Node to, Node from, long seconds) {
        PendingControl unsaid = new PendingControl();
        unsaid.prune(GossipNet.TOPIC, List.of(), seconds);
        say(to, from, unsaid);
    }

    @Test
    void every_mesh_settles_between_the_low_and_the_high_number() {
        List<Node> all = net.joined(60, GossipConfig.DEFAULT);
        net.linkByChance(all, 15);
        net.run(20 * GossipNet.SECOND);

        assertThat(all)
                .allSatisfy(
                        node -> assertThat(node.machine.mesh(GossipNet.TOPIC)).hasSizeBetween(4, 12));
    }

    @Test
    void a_mesh_is_a_bond_of_both_sides() {
        List<Node> all = net.joined(30, GossipConfig.DEFAULT);
        net.linkByChance(all, 10);
        net.run(20 * GossipNet.SECOND);

        for (Node node : all) {
            for (Node other : all) {
                assertThat(node.machine.mesh(GossipNet.TOPIC).contains(other.id))
                        .isEqualTo(other.machine.mesh(GossipNet.TOPIC).contains(node.id));
            }
        }
    }

    @Test
    void a_graft_before_the_back_off_is_over_is_answered_with_prune_and_counts_against_the_peer() {
        Node host = net.node();
        host.join();
        Node other = stranger(host, true);
        subscribe(host, other);
        prune(host, other, 60);
        net.run(20 * GossipNet.SECOND);

        graft(host, other);

        assertThat(host.machine.mesh(GossipNet.TOPIC)).isEmpty();
        assertThat(host.counted(GossipCount.GRAFT_TOO_EARLY)).isEqualTo(1);
        assertThat(host.machine.scores().get(other.id)).isEqualTo(-10.0);
        net.run(75 * GossipNet.SECOND);
        graft(host, other);
        assertThat(host.machine.mesh(GossipNet.TOPIC)).containsExactly(other.id);
    }

    /** GHSA-gc42-3jg7-rxr2: what is added to a clock must not run over. */
    @ParameterizedTest
    @ValueSource(longs = {-1, Long.MIN_VALUE, Long.MAX_VALUE, 1L << 40})
    void a_back_off_without_end_ends_after_an_hour(long seconds) {
        Node host = net.node();
        host.join();
        Node other = stranger(host, true);
        subscribe(host, other);
        Bytes pruned = new ProtoWriter()
                .message(3, new ProtoWriter().message(4, new ProtoWriter().text(1, GossipNet.TOPIC)))
                .toBytes();
        host.give(new GossipInput.Received(other.id, withBackOff(pruned, seconds)));

        net.run(3590 * GossipNet.SECOND);
        assertThat(host.machine.mesh(GossipNet.TOPIC)).isEmpty();
        net.run(20 * GossipNet.SECOND);
        assertThat(host.machine.mesh(GossipNet.TOPIC)).containsExactly(other.id);
    }

    /** Field 3 of the PRUNE, as ten bytes where the number takes all 64 bits; the lengths around it grow as much. */
    private static Bytes withBackOff(Bytes rpc, long seconds) {
        byte[] number = new byte[10];
        int length = 0;
        long rest = seconds;
        do {
            number[length++] = (byte) (rest & 0x7f | (rest >>> 7 != 0 ? 0x80 : 0));
            rest >>>= 7;
        } while (rest != 0);
        byte[] out = new byte[rpc.length() + 1 + length];
        System.arraycopy(rpc.backingArray(), 0, out, 0, rpc.length());
        out[1] += (byte) (1 + length);
        out[3] += (byte) (1 + length);
        out[rpc.length()] = 3 << 3;
        System.arraycopy(number, 0, out, rpc.length() + 1, length);
        return Bytes.wrap(out);
    }

    @Test
    void a_full_mesh_takes_only_those_whom_we_have_dialed() {
        Node host = net.node();
        host.join();
        for (int i = 0; i < 12; i++) {
            Node other = stranger(host, true);
            subscribe(host, other);
            graft(host, other);
        }
        assertThat(host.machine.mesh(GossipNet.TOPIC)).hasSize(12);

        Node dialing = stranger(host, true);
        graft(host, dialing);
        Node dialed = stranger(host, false);
        graft(host, dialed);

        assertThat(host.machine.mesh(GossipNet.TOPIC)).contains(dialed.id).doesNotContain(dialing.id);
    }

    @Test
    void whoever_takes_a_mesh_over_by_dialing_in_meets_peers_that_were_dialed() {
        Node host = net.node();
        host.join();
        for (int i = 0; i < 14; i++) {
            subscribe(host, stranger(host, true));
        }
        List<PeerId> dialed = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Node one = stranger(host, false);
            subscribe(host, one);
            dialed.add(one.id);
        }
        net.run(5 * GossipNet.SECOND);

        assertThat(host.machine.mesh(GossipNet.TOPIC).stream().filter(dialed::contains))
                .hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void peers_named_in_a_prune_are_dialed_if_the_sender_is_trusted_and_their_own_word_is_there() {
        Node host = net.node();
        host.join();
        Node seed = net.node();
        Identity other = Identity.generate(new Random(5));
        Bytes record = PeerRecord.seal(other, 1, List.of()).encoded();
        PendingControl unsaid = new PendingControl();
        unsaid.prune(
                GossipNet.TOPIC,
                List.of(
                        new Rpc.PeerInfo(other.peerId().bytes(), record),
                        new Rpc.PeerInfo(seed.id.bytes(), record),
                        new Rpc.PeerInfo(net.node().id.bytes(), Bytes.EMPTY)),
                60);
        Bytes frame = GossipNet.unframed(unsaid.takeEssential(1 << 20).getFirst());

        net.link(host, seed);
        host.give(new GossipInput.Received(seed.id, frame));
        assertThat(host.counted(GossipCount.EXCHANGE_UNTRUSTED)).isEqualTo(1);
        host.give(new GossipInput.PeerUp(
                seed.id, GossipVersion.V1_3, true, Optional.empty(), IdForm.PEER_ID, /* trusted= */ true));
        host.give(new GossipInput.Received(seed.id, frame));

        assertThat(host.outputs(GossipOutput.Seek.class))
                .containsExactly(new GossipOutput.Seek(other.peerId(), record, seed.id));
        assertThat(host.counted(GossipCount.EXCHANGE_UNPROVEN)).isEqualTo(1);
    }

    @Test
    void whoever_leaves_a_topic_tells_the_mesh_and_may_come_back_after_ten_seconds() {
        Node one = net.node();
        Node other = net.node();
        one.join();
        other.join();
        net.link(one, other);
        net.run(GossipNet.SECOND);

        one.give(new GossipInput.Leave(GossipNet.TOPIC));
        net.run(GossipNet.SECOND);
        assertThat(other.machine.mesh(GossipNet.TOPIC)).isEmpty();
        assertThat(other.machine.present(GossipNet.TOPIC)).isEmpty();

        one.join();
        net.run(5 * GossipNet.SECOND);
        assertThat(other.machine.mesh(GossipNet.TOPIC)).isEmpty();
        net.run(10 * GossipNet.SECOND);
        assertThat(other.machine.mesh(GossipNet.TOPIC)).containsExactly(one.id);
    }

    @Test
    void explicit_peers_get_everything_and_are_in_no_mesh() {
        Node one = net.node();
        Node other = net.node();
        one.give(new GossipInput.Explicit(other.id, true));
        other.give(new GossipInput.Explicit(one.id, true));
        assertThat(one.outputs(GossipOutput.Seek.class)).hasSize(1);
        one.join();
        other.join();
        net.link(one, other);
        net.run(2 * GossipNet.SECOND);

        one.publish("to you");
        net.run(GossipNet.SECOND);

        assertThat(one.machine.mesh(GossipNet.TOPIC)).isEmpty();
        assertThat(other.texts()).containsExactly("to you");
    }

    @Test
    void a_graft_within_ten_seconds_of_the_prune_counts_double() {
        Node host = net.node();
        host.join();
        Node other = stranger(host, true);
        subscribe(host, other);
        prune(host, other, 60);

        graft(host, other);

        assertThat(host.machine.mesh(GossipNet.TOPIC)).isEmpty();
        assertThat(host.machine.scores().get(other.id))
                .as("misdeeds are squared")
                .isEqualTo(-40.0);
    }
}
