package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.DatagramTap;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a group that was joined with a name and a secret hides from other peers, and whom it believes. */
class GroupPrivacyTest {
    private static final Duration MOMENT = Duration.ofSeconds(10);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer seed =
            world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9000"));
    private final StringBuilder wire = new StringBuilder();
    private final List<String> read = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private Peer peer() {
        return world.peer(options -> PeerSettings.of(options)
                .bootstrap(seed.srpEndpoint().toString())
                .tap(new DatagramTap() {
                    @Override
                    public boolean sends(long nowNs, Endpoint to, byte[] data) {
                        wire.append(latin1(data));
                        return true;
                    }

                    @Override
                    public boolean receives(long nowNs, Endpoint from, byte[] data) {
                        return true;
                    }
                }));
    }

    private static String latin1(byte[] data) {
        return new String(data, StandardCharsets.ISO_8859_1);
    }

    private static byte[] bytes(String text) {
        return Bytes.utf8(text).toArray();
    }

    private void useEverything(PeerGroup sender, Peer receiver, PeerGroup group) {
        group.subscribe(message -> read.add(message.text()));
        group.onUnicast(message -> read.add(message.text()));
        group.onQuery(question -> {
            read.add(question.json().text());
            return Optional.of(bytes("private response"));
        });
        world.run(MOMENT);
        sender.publish("private message");
        sender.sendUnicast(receiver.srpId(), "event", bytes("private unicast"));
        sender.query("{\"private\":1}", answer -> read.add(answer.payload().text()));
        world.run(MOMENT);
        assertThat(read)
                .containsExactlyInAnyOrder("private message", "private unicast", "{\"private\":1}", "private response");
    }

    @Test
    void no_datagram_shows_a_message_a_unicast_a_query_a_response_or_the_name() {
        Peer bob = peer();
        useEverything(peer().joinGroup("clinic", "nest"), bob, bob.joinGroup("clinic", "nest"));
        assertThat(wire.toString()).doesNotContain("private").doesNotContain(latin1(Hashes.sha256(bytes("clinic"))));
    }

    @Test
    void a_member_whose_clock_is_days_behind_is_still_heard() {
        Peer ann = peer();
        world.host(ann).shiftClock(Duration.ofDays(-2));
        Peer bob = peer();
        useEverything(ann.joinGroup("clinic", "nest"), bob, bob.joinGroup("clinic", "nest"));
    }

    @Test
    void a_peer_with_another_secret_or_none_neither_asks_nor_is_asked() {
        PeerGroup member = peer().joinGroup("clinic", "nest");
        List<PeerGroup> all = List.of(
                member,
                peer().joinGroup("clinic", "guess"),
                peer().joinOpenGroup("clinic"),
                peer().joinGroup(GroupKeys.reference("clinic", "nest")));
        all.forEach(group -> group.onQuery(question -> {
            read.add(question.json().text());
            return Optional.empty();
        }));
        world.run(MOMENT);
        all.forEach(group -> group.query("{}", answer -> {}));
        world.run(MOMENT);
        assertThat(read).isEmpty();
    }

    @Test
    void only_a_message_that_is_signed_in_full_is_verified() {
        Peer ann = peer();
        Peer bob = peer();
        List<Message> closed = new ArrayList<>();
        List<Message> open = new ArrayList<>();
        bob.joinGroup("club", "nest").subscribe(closed::add);
        bob.joinOpenGroup("club").subscribe(open::add);
        ann.joinGroup("club", "nest").publish("short");
        ann.joinOpenGroup("club").publish("short");
        world.run(MOMENT);
        assertThat(closed).extracting(Message::verified).containsExactly(true);
        assertThat(closed.getFirst().signer()).isEqualTo(ann.identity().publicKey());
        assertThat(open).extracting(Message::verified).containsExactly(false);
    }

    @Test
    void the_largest_query_is_answered_and_a_larger_one_is_refused() {
        PeerGroup ann = peer().joinGroup("club", "nest");
        peer().joinGroup("club", "nest").onQuery(question -> Optional.of(new byte[5000]));
        world.run(MOMENT);
        String largest = "{\"a\":\"" + "x".repeat(535) + "\"}";
        ann.query(largest, answer -> read.add(answer.payload().length() + " bytes"));
        world.run(MOMENT);
        assertThat(read).containsExactly("5000 bytes");
        assertThatThrownBy(() -> ann.query(largest + " ", answer -> {}))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("543");
    }

    @Test
    void the_keys_depend_on_name_and_secret_together_however_their_accents_are_composed() {
        GroupKeys keys = GroupKeys.derive("caf\u00e9", "cr\u00e8me");
        assertThat(GroupKeys.derive("cafe\u0301", "cre\u0300me")).isEqualTo(keys);
        assertThat(GroupKeys.derive("bar", "cr\u00e8me").subclusterId()).isNotEqualTo(keys.subclusterId());
        assertThat(GroupKeys.of(keys.clusterId(), keys.sharedKey()))
                .isEqualTo(keys)
                .isEqualTo(keys.strict());
    }

    @Test
    void the_derivation_matches_the_protocols_test_vector() {
        GroupKeys keys = GroupKeys.derive("birds", "nest");
        assertThat(keys.sharedKey().hex())
                .isEqualTo("172d3389218b4662e10bb39774299f450cbdfb5d6c6bcee368b42759daf9a9c6");
        assertThat(keys.clusterId().hex())
                .isEqualTo("8d27a01243a4b52d9d9068b1516c6d2d83af526f59b9d9080e710bb7b5e1b6e3");
        assertThat(keys.subclusterId().hex())
                .isEqualTo("592ff60b25610a9acfc80f3750207f8af13040c5b060e024d49dbaf39f09a721");
    }

    @Test
    void an_empty_secret_is_refused() {
        assertThatIllegalArgumentException().isThrownBy(() -> GroupKeys.derive("club", ""));
        assertThatIllegalArgumentException().isThrownBy(() -> GroupKeys.reference("club", ""));
    }
}
