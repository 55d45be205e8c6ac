package dev.starling.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.starling.config.Signing;
import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.libp2p.gossipsub.Frames;
import dev.starling.internal.libp2p.gossipsub.GossipCount;
import dev.starling.internal.libp2p.gossipsub.GossipInput;
import dev.starling.internal.libp2p.gossipsub.GossipMessages;
import dev.starling.internal.libp2p.gossipsub.GossipNet;
import dev.starling.internal.libp2p.gossipsub.GossipNet.Node;
import dev.starling.internal.libp2p.gossipsub.GossipOutput;
import dev.starling.internal.libp2p.gossipsub.GossipVersion;
import dev.starling.internal.libp2p.gossipsub.IdForm;
import dev.starling.internal.libp2p.gossipsub.MessageSigner;
import dev.starling.internal.libp2p.gossipsub.PendingControl;
import dev.starling.internal.libp2p.gossipsub.Rpc;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What strangers may try. */
class GossipAttackTest {
    private final GossipNet net = new GossipNet(3);
    private final Node host = net.node();
    private final Node stranger = net.node();
    private final Identity author = Identity.generate(new Random(9));

    GossipAttackTest() {
        host.join();
        net.link(stranger, host);
        stranger.silent = true;
    }

    private void say(Bytes frame) {
        host.give(new GossipInput.Received(stranger.id, GossipNet.unframed(frame)));
    }

    private void gossip(PendingControl unsaid) {
        unsaid.takeGossip(1 << 20).forEach(this::say);
    }

    private GossipMessage message(String text, long epochMs) {
        return new MessageSigner(Signing.STRICT_SIGN, author, ProofVerifier.EACH_TIME)
                .publish(GossipNet.TOPIC, Bytes.utf8(text), epochMs);
    }

    private static Bytes present(@Nullable Bytes field) {
        return Objects.requireNonNull(field);
    }

    private double score() {
        return host.machine.scores().get(stranger.id);
    }

    private static List<Bytes> ids(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> Bytes.utf8(prefix + i)).toList();
    }

    @Test
    void gossip_about_more_than_5000_messages_or_more_than_ten_times_a_heartbeat_is_not_taken_notice_of() {
        for (int i = 0; i < 12; i++) {
            PendingControl unsaid = new PendingControl();
            unsaid.ihave(GossipNet.TOPIC, ids("round " + i + " ", 1000), 1 << 20);
            gossip(unsaid);
        }

        assertThat(host.counted(GossipCount.IWANT_SENT)).isEqualTo(5);
        assertThat(host.counted(GossipCount.TOO_MANY)).isEqualTo(7);
    }

    @Test
    void whoever_says_that_he_has_a_message_and_does_not_send_it_loses_his_place() {
        PendingControl unsaid = new PendingControl();
        unsaid.ihave(GossipNet.TOPIC, ids("nothing", 1), 1000);
        gossip(unsaid);
        net.run(3200 * GossipNet.MS);

        assertThat(host.counted(GossipCount.PROMISE_BROKEN)).isEqualTo(1);
        assertThat(score()).isNegative();
    }

    @Test
    void a_message_is_sent_three_times_for_the_asking() {
        GossipMessage message = message("asked for", 1);
        say(Frames.of(message));
        for (int i = 0; i < 5; i++) {
            PendingControl unsaid = new PendingControl();
            unsaid.iwant(List.of(MessageIds.DEFAULT.of(message)), 1000);
            gossip(unsaid);
        }

        assertThat(host.counted(GossipCount.IWANT_ANSWERED)).isEqualTo(3);
        assertThat(host.counted(GossipCount.ASKED_TOO_OFTEN)).isEqualTo(2);
    }

    @Test
    void a_forged_message_does_not_keep_the_true_one_from_coming() {
        GossipMessage good = message("true", 1);
        GossipMessage forged = GossipMessages.signed(
                good.topic(),
                Bytes.utf8("x".repeat(5000)),
                author.peerId().bytes(),
                present(good.sequenceNumber()),
                present(good.signature()),
                present(good.key()));
        Node witness = net.node();
        witness.join();
        net.link(witness, host);
        net.run(GossipNet.SECOND);

        say(Frames.of(forged));
        say(Frames.of(good));

        assertThat(host.counted(GossipCount.BAD_SIGNATURE)).isEqualTo(1);
        assertThat(host.counted(GossipCount.IDONTWANT_SENT))
                .as("for the forged one")
                .isZero();
        assertThat(host.texts()).containsExactly("true");
        assertThat(score()).isNegative();
    }

    @Test
    void another_key_or_a_signature_for_another_purpose_is_no_signature() {
        Identity thief = Identity.generate(new Random(10));
        Bytes number = Bytes.of(new byte[8]);
        Bytes content = Bytes.utf8("stolen");
        Bytes from = author.peerId().bytes();
        Bytes covered = GossipMessages.write(Bytes.EMPTY, GossipNet.TOPIC, content, from, number, Bytes.EMPTY);
        Bytes ownKey = PublicKey.ed25519(author.publicKey()).encoded();
        Bytes thiefsKey = PublicKey.ed25519(thief.publicKey()).encoded();
        Bytes domain = Bytes.utf8("libp2p-pubsub:");

        List<GossipMessage> all = List.of(
                GossipMessages.signed(
                        GossipNet.TOPIC, content, from, number, signature(thief, domain, covered), thiefsKey),
                GossipMessages.signed(
                        GossipNet.TOPIC, content, from, number, signature(thief, domain, covered), ownKey),
                GossipMessages.signed(
                        GossipNet.TOPIC, content, from, number, signature(author, Bytes.EMPTY, covered), ownKey),
                GossipMessages.signed(
                        GossipNet.TOPIC,
                        content,
                        from,
                        number,
                        signature(author, Bytes.utf8("libp2p-peer-record"), covered),
                        ownKey),
                GossipMessages.signed(GossipNet.TOPIC, content, from, number, Bytes.EMPTY, ownKey));
        assertThat(all).noneMatch(new MessageSigner(Signing.STRICT_SIGN, thief, ProofVerifier.EACH_TIME)::verify);
        assertThat(GossipMessages.signed(
                        GossipNet.TOPIC, content, from, number, signature(author, domain, covered), ownKey))
                .matches(new MessageSigner(Signing.STRICT_SIGN, thief, ProofVerifier.EACH_TIME)::verify);
    }

    private static Bytes signature(Identity by, Bytes domain, Bytes covered) {
        return Bytes.wrap(by.sign(Bytes.concat(domain, covered).backingArray()));
    }

    @Test
    void after_three_bad_messages_nothing_of_a_peer_is_read_and_that_outlives_its_connection() {
        for (int i = 0; i < 4; i++) {
            say(Frames.of(GossipMessages.unsigned(GossipNet.TOPIC, Bytes.utf8("unsigned " + i))));
        }
        assertThat(host.counted(GossipCount.UNSIGNED)).isEqualTo(3);
        assertThat(host.counted(GossipCount.GRAYLISTED)).isEqualTo(1);

        host.give(new GossipInput.PeerDown(stranger.id));
        net.link(stranger, host);
        say(Frames.of(message("good", 1)));
        assertThat(host.texts()).isEmpty();
    }

    @Test
    void a_message_that_follows_the_departure_of_its_sender_is_delivered() {
        host.give(new GossipInput.PeerDown(stranger.id));
        say(Frames.of(message("last", 1)));
        assertThat(host.texts()).containsExactly("last");
    }

    @Test
    void bad_messages_after_a_departure_still_lower_the_score() {
        host.give(new GossipInput.PeerDown(stranger.id));
        for (int i = 0; i < 4; i++) {
            say(Frames.of(GossipMessages.unsigned(GossipNet.TOPIC, Bytes.utf8("unsigned " + i))));
        }
        assertThat(host.counted(GossipCount.UNSIGNED)).isEqualTo(3);
        assertThat(host.counted(GossipCount.GRAYLISTED)).isEqualTo(1);
    }

    @Test
    void an_old_message_that_is_played_again_when_it_was_forgotten_is_not_delivered_twice() {
        MessageSigner writer = new MessageSigner(Signing.STRICT_SIGN, author, ProofVerifier.EACH_TIME);
        GossipMessage first = writer.publish(GossipNet.TOPIC, Bytes.utf8("first"), host.epochMs());
        GossipMessage second = writer.publish(GossipNet.TOPIC, Bytes.utf8("second"), host.epochMs());
        say(Frames.of(first));
        say(Frames.of(second));
        net.run(125 * GossipNet.SECOND);

        say(Frames.of(first));
        say(Frames.of(writer.publish(GossipNet.TOPIC, Bytes.utf8("third"), host.epochMs())));

        assertThat(host.texts()).containsExactly("first", "second", "third");
        assertThat(host.counted(GossipCount.REPLAYED)).isEqualTo(1);
    }

    @Test
    void one_peer_subscribes_to_1000_topics_at_most() {
        PendingControl unsaid = new PendingControl();
        IntStream.range(0, 3000).forEach(i -> unsaid.subscription("topic " + i, true));
        unsaid.takeEssential(1 << 20).forEach(this::say);

        assertThat(host.outputs(GossipOutput.Present.class)).hasSize(1000);
        assertThat(host.counted(GossipCount.SUBSCRIPTIONS_FULL)).isEqualTo(2000);
    }

    @Test
    void a_graft_for_a_topic_that_is_not_ours_is_not_answered() {
        PendingControl unsaid = new PendingControl();
        unsaid.graft("secret");
        int before = host.outputs.size();
        unsaid.takeEssential(1000).forEach(this::say);

        assertThat(host.outputs).hasSize(before);
    }

    @Test
    void whatever_comes_nothing_is_thrown() {
        Random random = new Random(4);
        PendingControl unsaid = new PendingControl();
        unsaid.subscription(GossipNet.TOPIC, true);
        unsaid.graft(GossipNet.TOPIC);
        unsaid.prune(GossipNet.TOPIC, List.of(new Rpc.PeerInfo(stranger.id.bytes(), Bytes.utf8("no record"))), 60);
        byte[] good = Bytes.concat(
                        GossipNet.unframed(unsaid.takeEssential(1000).getFirst()),
                        GossipNet.unframed(Frames.of(message("x", 1))))
                .toArray();
        assertThatCode(() -> {
                    for (int i = 0; i < 50_000; i++) {
                        byte[] bad = good.clone();
                        for (int changes = random.nextInt(4); changes >= 0; changes--) {
                            bad[random.nextInt(bad.length)] = (byte) random.nextInt();
                        }
                        host.machine.handle(new GossipInput.Received(stranger.id, Bytes.wrap(bad)), host);
                        if (i % 10 == 0) {
                            host.give(new GossipInput.PeerDown(stranger.id));
                            net.run(GossipNet.SECOND);
                            host.give(new GossipInput.PeerUp(
                                    stranger.id, GossipVersion.V1_2, true, Optional.empty(), IdForm.PEER_ID, true));
                        }
                    }
                })
                .doesNotThrowAnyException();
    }

    private GossipMessage numbered(long value) {
        Bytes number = Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
        Bytes from = author.peerId().bytes();
        Bytes covered = GossipMessages.write(Bytes.EMPTY, GossipNet.TOPIC, Bytes.EMPTY, from, number, Bytes.EMPTY);
        return GossipMessages.signed(
                GossipNet.TOPIC,
                Bytes.EMPTY,
                from,
                number,
                signature(author, Bytes.utf8("libp2p-pubsub:"), covered),
                PublicKey.ed25519(author.publicKey()).encoded());
    }

    @Test
    void an_author_who_draws_numbers_by_chance_is_heard_for_longer_than_two_minutes() {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            say(Frames.of(numbered(random.nextLong())));
            net.run(10 * GossipNet.SECOND);
        }
        assertThat(host.delivered.size()).isEqualTo(100);
    }

    @Test
    void an_author_who_counts_from_one_again_in_the_next_life_is_heard() {
        say(Frames.of(numbered(7)));
        net.run(125 * GossipNet.SECOND);
        say(Frames.of(numbered(1)));
        assertThat(host.delivered).hasSize(2);
    }

    @Test
    void who_grafts_without_subscribing_leaves_the_mesh_with_the_connection() {
        PendingControl unsaid = new PendingControl();
        unsaid.graft(GossipNet.TOPIC);
        unsaid.takeEssential(1000).forEach(this::say);
        host.give(new GossipInput.PeerDown(stranger.id));
        assertThat(host.machine.mesh(GossipNet.TOPIC)).isEmpty();
    }

    @Test
    void a_promise_is_kept_by_a_message_that_is_too_long_here() {
        GossipMessage message = message("x".repeat(70_000), 1);
        PendingControl unsaid = new PendingControl();
        unsaid.ihave(GossipNet.TOPIC, List.of(MessageIds.DEFAULT.of(message)), 1000);
        gossip(unsaid);
        say(Frames.of(message));
        net.run(5 * GossipNet.SECOND);
        assertThat(host.counted(GossipCount.PROMISE_BROKEN)).isZero();
    }
}
