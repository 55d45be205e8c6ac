package dev.starling.internal.webrtc.datachannel;

import static dev.starling.internal.webrtc.datachannel.LossyPair.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.sctp.Delivery;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import dev.starling.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SessionTest {
    private static final Delivery UNORDERED = new Delivery(false, Delivery.UNLIMITED, Delivery.UNLIMITED);

    @Test
    void runs_with_loss_reordering_and_duplication_deliver_everything_and_replay_from_their_seeds() {
        for (long seed = 0; seed < Tier.count(2, 1000); seed++) {
            assertThat(hostileRun(seed)).as("seed %d", seed).isEqualTo(hostileRun(seed));
        }
    }

    private static long hostileRun(long seed) {
        LossyPair pair = new LossyPair(seed);
        pair.loss = seed % 2 == 0 ? 0.2 : pair.random.nextDouble(0.2);
        pair.duplication = pair.random.nextDouble(0.1);
        pair.jitterNs = pair.random.nextLong(40) * MS;
        pair.connect();
        Channel ordered = pair.client.session.open("ordered", "", Delivery.RELIABLE);
        Channel unordered = pair.server.session.open("unordered", "", UNORDERED);
        Channel lossy = pair.client.session.open("lossy", "", new Delivery(true, seed % 3, Delivery.UNLIMITED));
        Channel timed = pair.server.session.open("timed", "", new Delivery(seed % 4 < 2, Delivery.UNLIMITED, 300));
        List<Bytes> sent = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            byte[] message = pair.message(i, pair.random.nextInt(i % 10 == 0 ? 20_000 : 2000));
            sent.add(Bytes.wrap(message));
            pair.client.send(ordered, message);
            pair.server.send(unordered, message);
            pair.client.send(lossy, message);
            pair.server.send(timed, message);
            pair.run(pair.random.nextLong(60) * MS);
        }
        List.of(ordered, lossy).forEach(pair.client.session::close);
        List.of(unordered, timed).forEach(pair.server.session::close);
        pair.await(() -> pair.client.closed.size() == 4 && pair.server.closed.size() == 4);

        assertThat(pair.server.on("ordered")).isEqualTo(sent);
        assertThat(pair.client.on("unordered")).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(pair.server.on("lossy")).isSorted().doesNotHaveDuplicates().isSubsetOf(sent);
        assertThat(pair.client.on("timed")).doesNotHaveDuplicates().isSubsetOf(sent);
        pair.client.session.close();
        pair.await(() -> !pair.client.end.isEmpty());
        assertThat(pair.client.end).isEqualTo(Session.CLOSED);
        return pair.traceHash;
    }

    @Test
    void either_side_refuses_a_certificate_that_does_not_match_its_fingerprint() {
        for (boolean clientChecks : List.of(true, false)) {
            Fingerprint same = LossyPair.fingerprint(clientChecks);
            LossyPair pair = new LossyPair(1, same, same);
            pair.client.session.start(pair.env());
            pair.run(1000 * MS);

            LossyPair.Side checking = clientChecks ? pair.client : pair.server;
            assertThat(checking.end).isEqualTo("dtls-wrong-certificate");
            assertThat(checking.reason).contains(same.toString());
            assertThat((clientChecks ? pair.server : pair.client).reason).contains("bad_certificate");
            assertThat(pair.client.connected || pair.server.connected).isFalse();
        }
    }

    @Test
    void a_channel_arrives_with_its_label_protocol_and_guarantees_and_carries_empty_messages() {
        LossyPair pair = new LossyPair(1).connect();
        Delivery delivery = new Delivery(false, 3, Delivery.UNLIMITED);
        pair.client.send(pair.client.session.open("größe", "game", delivery), new byte[0]);
        pair.server.session.open("", "", Delivery.RELIABLE);
        pair.run(100 * MS);

        Channel channel = pair.server.accepted.getFirst();
        assertThat(List.of(channel.label(), channel.protocol(), channel.delivery(), channel.id()))
                .containsExactly("größe", "game", delivery, 2);
        assertThat(pair.client.accepted.getFirst().id()).isEqualTo(1);
        assertThat(pair.server.on("größe")).containsExactly(Bytes.EMPTY);
    }

    @Test
    void a_lost_unreliable_message_is_not_repeated_and_does_not_hold_back_the_next() {
        LossyPair pair = new LossyPair(1).connect();
        Channel channel = pair.client.session.open("a", "", new Delivery(true, 0, Delivery.UNLIMITED));
        pair.run(100 * MS);
        pair.loss = 1;
        pair.client.send(channel, pair.message(1, 50_000));
        pair.run(MS);
        pair.loss = 0;
        byte[] next = pair.message(2, 10);
        pair.client.send(channel, next);
        pair.run(1000 * MS);

        assertThat(pair.server.on("a")).containsExactly(Bytes.wrap(next));
        assertThat(pair.client.counts).containsKey("sctp-abandoned").doesNotContainKey("sctp-retransmitted");
    }

    @Test
    void a_loss_on_one_channel_does_not_delay_another() {
        LossyPair pair = new LossyPair(1).connect();
        Channel first = pair.client.session.open("first", "", Delivery.RELIABLE);
        Channel second = pair.client.session.open("second", "", Delivery.RELIABLE);
        pair.run(100 * MS);
        pair.loss = 1;
        pair.client.send(first, new byte[10]);
        pair.run(MS);
        pair.loss = 0;
        pair.client.send(second, new byte[10]);
        pair.run(11 * MS);

        assertThat(pair.server.messages.keySet()).containsExactly("second");
        pair.run(50 * MS);
        assertThat(pair.server.on("first")).hasSize(1);
    }

    @Test
    void unread_bytes_stop_the_sender_until_they_are_read() {
        LossyPair pair = new LossyPair(1).connect();
        Channel channel = pair.client.session.open("a", "", Delivery.RELIABLE);
        pair.server.session.association().unread(2L * SctpConfig.DEFAULT.windowBytes());
        for (int i = 0; i < 100; i++) {
            pair.client.send(channel, new byte[1000]);
        }
        pair.run(60_000 * MS);
        assertThat(pair.client.end).isEmpty();
        assertThat(pair.client.dequeuedBytes).isLessThan(20_000);

        pair.server.session.association().unread(0);
        pair.await(() -> pair.server.on("a").size() == 100);
    }

    @Test
    void slow_start_fills_a_long_path_without_retransmissions() {
        LossyPair pair = new LossyPair(1).connect();
        pair.delayNs = 50 * MS;
        Channel channel = pair.client.session.open("a", "", Delivery.RELIABLE);
        pair.run(1000 * MS);
        pair.client.counts.clear();
        for (int i = 0; i < 8; i++) {
            pair.client.send(channel, new byte[128 << 10]);
        }

        assertThat(pair.runUntil(() -> pair.server.on("a").size() == 8, 900 * MS))
                .isTrue();
        assertThat(pair.client.counts).doesNotContainKey("sctp-timeouts");
    }

    @Test
    @Tag("large")
    void stream_ids_are_used_again_after_their_channels_have_closed() {
        LossyPair pair = new LossyPair(3).connect();
        pair.loss = 0.05;
        for (int round = 1; round <= 6; round++) {
            for (int i = 0; i < 100; i++) {
                Channel channel = pair.client.session.open("a", "", Delivery.RELIABLE);
                pair.client.send(channel, new byte[1]);
                pair.client.session.close(channel);
            }
            int expected = 100 * round;
            pair.await(() -> pair.client.closed.size() == expected);
        }
        assertThat(pair.server.on("a")).hasSize(600);
    }

    @Test
    void a_message_above_the_announced_limit_ends_the_session() {
        LossyPair pair = new LossyPair(1).connect();
        pair.client.send(pair.client.session.open("a", "", Delivery.RELIABLE), new byte[(256 << 10) + 1]);
        pair.await(() -> !pair.client.end.isEmpty());

        assertThat(pair.server.reason).isEqualTo("a message exceeds the limit of 262144 bytes");
        assertThat(pair.client.end).isEqualTo("sctp-abort");
    }

    @Test
    void an_idle_session_stays_open_and_a_silent_one_ends_after_thirty_seconds() {
        LossyPair pair = new LossyPair(1).connect();
        pair.run(300_000 * MS);
        assertThat(pair.client.end + pair.server.end).isEmpty();
        assertThat(pair.datagrams).isLessThan(150);

        pair.loss = 1;
        pair.run(32_000 * MS);
        assertThat(List.of(pair.client.end, pair.server.end)).containsOnly("timeout");
    }

    @Test
    void an_open_message_on_a_stream_that_is_in_use_closes_its_channel() {
        LossyPair pair = new LossyPair(1).connect();
        Channel channel = pair.client.session.open("a", "", Delivery.RELIABLE);
        pair.client.session.association().send(channel.id(), Dcep.PROTOCOL, Dcep.open(channel), Delivery.RELIABLE, 0);
        pair.run(1000 * MS);

        assertThat(pair.client.closed).containsExactly(channel);
        assertThat(pair.server.closed).hasSize(1).isEqualTo(pair.server.accepted);
    }
}
