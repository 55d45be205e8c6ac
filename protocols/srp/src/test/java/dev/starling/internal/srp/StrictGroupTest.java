package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.SecretBox;
import dev.starling.internal.srp.group.EventSignature;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In a strict group not even a member can change or repeat what another has said (§19). */
class StrictGroupTest {
    private static final long SECOND = 1000 * Lan.MS;
    private static final ClusterKeys KEYS = Lan.KEYS.strict();

    private final Lan lan = Lan.of(1, 3, SrpConfig.DEFAULT);
    private final Lan.Node ann = lan.nodes.get(2);
    private final Lan.Node bob = lan.nodes.get(3);
    private final Lan.Node outsider = lan.nodes.get(4);
    private final Puppet eve = new Puppet(lan, 1);

    @BeforeEach
    void join() {
        ann.command(new SrpCommand.Join(KEYS));
        bob.command(new SrpCommand.Join(KEYS));
        lan.run(5 * SECOND);
    }

    private List<SrpPacket> say(String text, long ttlMs) {
        ann.events.clear();
        ann.command(new SrpCommand.Publish(1, KEYS, "word", Bytes.utf8(text), null, ttlMs, false));
        return ann.all(SrpEvent.Stored.class).stream()
                .map(SrpEvent.Stored::packet)
                .toList();
    }

    private void eveSends(Lan.Node to, Bytes sealed) {
        SrpPacket frame = SrpPacket.of(SrpType.PUBLISH)
                .clusterId(KEYS.clusterId())
                .subclusterId(KEYS.subclusterId())
                .build();
        Fragments.split(frame, sealed, 1, Fragments.NO_META).forEach(packet -> eve.say(to, packet));
        lan.run(SECOND);
    }

    /** As a member can, who has the group's key. */
    private static Bytes resealed(Bytes sealed, Consumer<byte[]> change, boolean newNonce) {
        Bytes purpose = Bytes.concat(Bytes.utf8("starling srp letter"), KEYS.clusterId(), KEYS.subclusterId());
        SecretBox box = new SecretBox(Hashes.hkdfSha256(KEYS.sharedKey().backingArray(), purpose.backingArray(), 32));
        byte[] plain = Objects.requireNonNull(box.open(sealed.backingArray()));
        change.accept(plain);
        byte[] nonce = Arrays.copyOf(sealed.backingArray(), SecretBox.NONCE_BYTES);
        nonce[0] = (byte) (nonce[0] + (newNonce ? 1 : 0));
        return Bytes.wrap(box.seal(nonce, plain));
    }

    /** A new life with these packets in its state folder, in a network of its own. */
    private Lan.Node member(List<SrpPacket> kept) {
        Lan.Node node = lan.node();
        node.command(new SrpCommand.Restore(new SrpState(List.of(), kept, 0)));
        node.command(new SrpCommand.AddBootstrap(lan.seedNode().main));
        node.command(new SrpCommand.Join(KEYS));
        lan.run(5 * SECOND);
        return node;
    }

    private static Bytes whole(List<SrpPacket> packets) {
        return Bytes.concat(packets.stream().skip(1).map(SrpPacket::message).toArray(Bytes[]::new));
    }

    @Test
    void members_learn_author_and_event_and_the_frame_shows_neither() {
        SrpPacket packet = say("hello", 0).getFirst();
        lan.run(SECOND);
        assertThat(bob.all(SrpEvent.Delivered.class)).singleElement().satisfies(message -> {
            assertThat(message.message().text()).isEqualTo("hello");
            assertThat(message.signer()).isEqualTo(ann.identity.publicKey());
            assertThat(message.eventHash()).isEqualTo(EventSignature.eventHash("word"));
            assertThat(message.verified()).isTrue();
        });
        assertThat(List.of(packet.usr1(), packet.usr2(), packet.sig())).containsOnly(SrpPacket.UNSET);
        assertThat(outsider.machine.cachePackets()).isEqualTo(1);
        assertThat(outsider.delivered()).isEmpty();
    }

    @Test
    void no_byte_can_be_changed_and_no_second_message_be_made() {
        Bytes sealed = say("pay 10", 0).getFirst().message();
        int length = sealed.length() - SecretBox.OVERHEAD;
        for (int at = 0; at < length; at += 7) {
            int place = at;
            eveSends(bob, resealed(sealed, plain -> plain[place] ^= 1, false));
        }
        eveSends(bob, resealed(sealed, plain -> {}, true));
        assertThat(bob.delivered()).containsExactly("pay 10");
        assertThat(bob.count("rejected.unsealable")).isEqualTo((length + 6) / 7 + 1);
    }

    @Test
    void fragments_under_another_head_are_not_delivered_again_not_even_in_the_next_life() {
        List<SrpPacket> packets = say("long ".repeat(500), 0);
        lan.run(SECOND);
        eveSends(bob, whole(packets));
        assertThat(bob.delivered()).hasSize(1);
        Lan.Node again = member(packets);
        eveSends(again, whole(packets));
        assertThat(again.machine.cachePackets()).isEqualTo(2 * packets.size());
        assertThat(again.delivered()).isEmpty();
    }

    @Test
    void a_message_whose_time_is_over_is_not_delivered_whatever_its_frame_says() {
        Bytes sealed = say("now or never", 1000).getFirst().message();
        lan.run(400 * SECOND);
        Lan.Node late = member(List.of());
        eveSends(late, sealed);
        assertThat(late.delivered()).isEmpty();
        assertThat(late.count("rejected.stale")).isEqualTo(1);
    }

    @Test
    void a_message_to_one_member_names_both_and_cannot_be_published() {
        ann.command(new SrpCommand.Stream(1, KEYS, bob.id(), "word", Bytes.utf8("between us")));
        lan.run(SECOND);
        assertThat(bob.all(SrpEvent.Streamed.class))
                .extracting(SrpEvent.Streamed::signer)
                .containsExactly(ann.identity.publicKey());
        eveSends(bob, Puppet.sent(ann, SrpType.STREAM).getFirst().packet().message());
        assertThat(bob.delivered()).isEmpty();
    }

    @Test
    void nor_is_a_single_packet_that_somebody_has_cut_into_a_head_and_a_fragment() {
        List<SrpPacket> packets = say("short", 0);
        Bytes sealed = packets.getFirst().message();
        Bytes json = Bytes.utf8("{\"meta\":{},\"ts\":1,\"size\":" + sealed.length() + ",\"indexes\":1}");
        Bytes headId = PacketIds.first(json);
        SrpPacket.Builder packet = packets.getFirst().with();
        Lan.Node again = member(packets);
        for (Lan.Node to : List.of(again, ann)) {
            eve.say(
                    to,
                    packet.index(0)
                            .message(json)
                            .packetId(headId)
                            .previousId(SrpPacket.UNSET)
                            .build());
            eve.say(
                    to,
                    packet.index(1)
                            .message(sealed)
                            .packetId(PacketIds.next(headId, sealed))
                            .previousId(headId)
                            .build());
        }
        lan.run(SECOND);
        assertThat(again.machine.cachePackets()).isEqualTo(3);
        assertThat(again.delivered()).isEmpty();
        assertThat(ann.delivered()).isEmpty();
        assertThat(bob.delivered()).containsExactly("short");
    }

    @Test
    void messages_that_arrive_while_the_clock_is_ahead_are_delivered_once_when_it_is_corrected() {
        bob.clockOffsetMs = 30L * 86_400_000;
        say("first", 600_000);
        lan.run(SECOND);
        say("second", 60_000);
        lan.run(20 * SECOND);
        assertThat(bob.delivered()).isEmpty();
        bob.clockOffsetMs = 0;
        lan.run(20 * SECOND);
        assertThat(bob.delivered()).containsExactly("first", "second");
    }

    @Test
    void a_held_message_is_not_delivered_after_its_group_was_left() {
        bob.clockOffsetMs = 30L * 86_400_000;
        say("first", 600_000);
        lan.run(SECOND);
        bob.command(new SrpCommand.Leave(KEYS.clusterId(), KEYS.subclusterId()));
        bob.clockOffsetMs = 0;
        lan.run(20 * SECOND);
        assertThat(bob.delivered()).isEmpty();
    }

    private List<SrpPacket> queriesOf(Lan.Node node) {
        return Puppet.sent(node, SrpType.QUERY).stream()
                .map(Puppet.Sent::packet)
                .toList();
    }

    private SrpPacket query(Bytes queryId, Bytes body) {
        Bytes salt = queryId.slice(0, 8);
        return SrpPacket.of(SrpType.QUERY)
                .clusterId(KEYS.clusterId())
                .subclusterId(KEYS.subclusterId())
                .previousId(salt)
                .message(body)
                .packetId(PacketIds.control(salt, body, SrpPacket.UNSET))
                .usr1(Bytes.utf8(Long.toString(lan.clockMs())))
                .usr3(queryId)
                .usr4(Bytes.utf8("1"))
                .build();
    }

    @Test
    void a_query_that_is_plain_replayed_or_moved_to_another_id_does_not_reach_the_application() {
        eve.meet(bob);
        ann.command(new SrpCommand.Query(1, KEYS, Bytes.utf8("{}")));
        lan.run(SECOND);
        SrpPacket real = queriesOf(ann).getFirst();
        eve.say(bob, query(Bytes.fromHex("01".repeat(32)), Bytes.utf8("{}")));
        eve.say(bob, query(Bytes.fromHex("02".repeat(32)), real.message()));
        lan.run(100 * SECOND);
        eve.meet(bob).say(bob, query(real.usr3(), real.message()));
        long duplicates = bob.count("rejected.duplicate");
        lan.run(SECOND);
        assertThat(bob.all(SrpEvent.Asked.class))
                .extracting(SrpEvent.Asked::verified)
                .containsExactly(true);
        assertThat(bob.count("rejected.unsealable")).isEqualTo(2);
        assertThat(bob.count("rejected.duplicate")).isGreaterThan(duplicates);
    }

    @Test
    void a_response_that_is_plain_or_only_echoes_the_query_does_not_reach_the_application() {
        eve.meet(ann);
        ann.command(new SrpCommand.Query(1, KEYS, Bytes.utf8("{}")));
        lan.run(SECOND);
        SrpPacket query = queriesOf(ann).getFirst();
        SrpPacket frame = SrpPacket.of(SrpType.QUERY)
                .usr3(query.usr3())
                .usr4(Bytes.utf8("2"))
                .build();
        for (Bytes body : List.of(Bytes.utf8("forged"), Objects.requireNonNull(SealedQuery.read(query.message())))) {
            Fragments.split(frame, body, 1, Fragments.NO_META).forEach(packet -> eve.say(ann, packet));
        }
        bob.command(new SrpCommand.Answer(KEYS, query.usr3(), Bytes.utf8("real")));
        lan.run(SECOND);
        assertThat(ann.all(SrpEvent.Answered.class))
                .extracting(answer -> answer.message().text())
                .containsExactly("real");
        assertThat(ann.count("rejected.unsealable")).isEqualTo(2);
    }
}
