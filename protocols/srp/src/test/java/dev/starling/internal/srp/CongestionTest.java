package dev.starling.internal.srp;

import static dev.starling.internal.srp.Lan.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.ClusterKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A peer sends no faster than the path takes (docs/protocol/srp.md §20). */
class CongestionTest {
    private static final long SECOND = 1000 * MS;
    private static final int FRAGMENTS = 1000;

    /** The line from one peer to another: so many datagrams a second, behind a queue that holds so many. */
    private final class Line {
        final List<Long> waitsNs = new ArrayList<>();
        int dropped;
        private long freeNs;

        Line(Endpoint to, int perSecond, int queue) {
            long eachNs = SECOND / perSecond;
            lan.weather = (source, target) -> {
                if (!source.equals(sender.main) || !target.equals(to)) {
                    return List.of(lan.latencyNs);
                }
                long waitNs = Math.max(0, freeNs - lan.nowNs());
                if (waitNs >= queue * eachNs) {
                    dropped++;
                    return List.of();
                }
                waitsNs.add(waitNs);
                freeNs = lan.nowNs() + waitNs + eachNs;
                return List.of(waitNs + eachNs + lan.latencyNs);
            };
        }

        long medianWaitMs() {
            return waitsNs.stream().sorted().toList().get(waitsNs.size() / 2) / MS;
        }
    }

    private final Lan lan = new Lan(1);
    private final Lan.Node sender = lan.node();
    private final Lan.Node receiver = lan.seedNode();

    CongestionTest() {
        sender.command(new SrpCommand.AddBootstrap(receiver.main));
        sender.command(new SrpCommand.Join(Lan.KEYS));
        lan.run(10 * SECOND);
    }

    private void publishLarge() {
        byte[] content = new byte[(FRAGMENTS - 2) * SrpPacket.MESSAGE_MAX];
        new SplittableRandom(1).nextBytes(content);
        sender.command(new SrpCommand.Publish(1, Lan.KEYS, "e", Bytes.wrap(content), null, 0, false));
    }

    private void publishWord(String text) {
        sender.command(new SrpCommand.Publish(2, Lan.KEYS, "e", Bytes.utf8(text), null, 0, false));
    }

    private boolean arrivesWithin(Lan.Node at, long ns) {
        return lan.runUntil(() -> at.machine.cachePackets() >= FRAGMENTS, ns);
    }

    @Test
    void a_free_path_is_filled_within_a_few_round_trips() {
        publishLarge();
        assertThat(arrivesWithin(receiver, 800 * MS)).isTrue();
    }

    @Test
    void a_long_queue_is_not_filled_and_the_line_is_used() {
        Line line = new Line(receiver.main, 100, 1000);
        publishLarge();
        assertThat(arrivesWithin(receiver, 14 * SECOND)).isTrue();
        assertThat(line.dropped).isZero();
        assertThat(line.medianWaitMs()).isLessThan(150);
    }

    @Test
    void a_short_queue_shows_by_its_losses() {
        Line line = new Line(receiver.main, 300, 10);
        publishLarge();
        assertThat(arrivesWithin(receiver, 8 * SECOND)).isTrue();
        assertThat(line.dropped).isLessThan(FRAGMENTS / 8);
    }

    @Test
    void one_percent_of_loss_is_no_congestion() {
        lan.lossRate = 0.01;
        publishLarge();
        lan.run(800 * MS);
        assertThat(receiver.count("in.publish")).isGreaterThan(FRAGMENTS * 9 / 10);
    }

    @Test
    void a_word_does_not_wait_for_fragments() {
        new Line(receiver.main, 100, 1000);
        publishLarge();
        lan.run(4 * SECOND);
        receiver.events.clear();
        publishWord("word");
        lan.run(300 * MS);
        assertThat(receiver.all(SrpEvent.Stored.class))
                .anyMatch(stored -> stored.packet().index() < 0);
        assertThat(receiver.machine.cachePackets()).isLessThan(FRAGMENTS / 2);
    }

    @Test
    void a_slow_neighbour_does_not_hold_up_a_fast_one() {
        Lan.Node fast = lan.seedNode();
        sender.command(new SrpCommand.AddBootstrap(fast.main));
        lan.run(10 * SECOND);
        new Line(receiver.main, 50, 20);
        publishLarge();
        assertThat(arrivesWithin(fast, SECOND)).isTrue();
        assertThat(arrivesWithin(receiver, 60 * SECOND)).isTrue();
    }

    @Test
    void a_peer_that_counts_nothing_is_spared_by_the_delay_alone() {
        Puppet reference = new Puppet(lan, 1);
        reference.starling = false;
        reference.meet(sender);
        receiver.dead = true;
        lan.run(2 * 60 * SECOND);
        reference.got.clear();
        sender.command(new SrpCommand.Stream(1, Lan.KEYS, reference.id, "e", Bytes.wrap(new byte[FRAGMENTS * 1000])));
        lan.run(100 * MS);
        int before = reference.got(SrpType.STREAM).size();
        lan.latencyNs = 400 * MS;
        lan.run(4 * SECOND);
        assertThat(reference.got(SrpType.STREAM).size() - before).isBetween(40, 400);
    }

    @Test
    void a_path_that_falls_silent_gets_ten_datagrams_a_second_and_what_waits_is_counted_when_the_peer_is_gone() {
        receiver.dead = true;
        sender.command(new SrpCommand.Stream(1, Lan.KEYS, receiver.id(), "e", Bytes.wrap(new byte[FRAGMENTS * 1000])));
        lan.run(SECOND);
        int first = Puppet.sent(sender, SrpType.STREAM).size();
        assertThat(first).isLessThan(100);
        lan.run(2 * SECOND);
        assertThat(Puppet.sent(sender, SrpType.STREAM).size() - first).isBetween(19, 21);
        lan.run(60 * SECOND);
        assertThat(sender.count("rejected.unknown-peer"))
                .isPositive()
                .isEqualTo(sender.count("out.stream")
                        - Puppet.sent(sender, SrpType.STREAM).size());
    }

    @Test
    void a_message_to_one_peer_may_take_longer_than_ten_seconds() {
        Lan.Node friend = lan.node();
        friend.command(new SrpCommand.AddBootstrap(receiver.main));
        friend.command(new SrpCommand.Join(Lan.KEYS));
        lan.run(10 * SECOND);
        new Line(friend.main, 50, 1000);
        sender.command(new SrpCommand.Stream(1, Lan.KEYS, friend.id(), "e", Bytes.wrap(new byte[FRAGMENTS * 1000])));
        lan.run(15 * SECOND);
        assertThat(friend.all(SrpEvent.Streamed.class)).isEmpty();
        lan.run(20 * SECOND);
        assertThat(friend.all(SrpEvent.Streamed.class)).hasSize(1);
    }

    private void stream(long token, Lan.Node to, int bytes) {
        sender.command(new SrpCommand.AwaitedStream(
                new SrpCommand.Stream(token, Lan.KEYS, to.id(), "e", Bytes.wrap(new byte[bytes]))));
    }

    private List<Long> sentTokens() {
        return sender.all(SrpEvent.Sent.class).stream()
                .map(SrpEvent.Sent::token)
                .toList();
    }

    private List<Long> failedTokens() {
        return sender.all(SrpEvent.Failed.class).stream()
                .map(SrpEvent.Failed::token)
                .toList();
    }

    @Test
    void a_message_to_one_peer_counts_as_sent_when_its_last_packet_has_left() {
        stream(1, receiver, 10);
        assertThat(sentTokens()).containsExactly(1L);
        stream(2, receiver, 200_000);
        assertThat(sentTokens()).containsExactly(1L);
        assertThat(lan.runUntil(() -> sentTokens().contains(2L), SECOND)).isTrue();
        assertThat(Puppet.sent(sender, SrpType.STREAM)).hasSize((int) sender.count("out.stream"));
    }

    @Test
    void one_that_finds_no_room_is_refused_whole_and_one_whose_peer_goes_fails() {
        receiver.dead = true;
        for (long token = 1; token <= 3; token++) {
            stream(token, receiver, FRAGMENTS * 1000);
        }
        assertThat(failedTokens()).containsExactly(3L);
        lan.run(60 * SECOND);
        assertThat(failedTokens()).containsExactly(3L, 1L, 2L);
    }

    @Test
    void what_waits_when_the_peer_stops_gets_its_chance() {
        for (int i = 0; i < 200; i++) {
            publishWord("word " + i);
        }
        sender.command(new SrpCommand.Stop());
        lan.run(SECOND);
        assertThat(receiver.machine.cachePackets()).isEqualTo(200);
    }

    @Test
    void the_farewell_leaves_behind_them() {
        for (int i = 0; i < 200; i++) {
            stream(i, receiver, 10);
        }
        lan.run(MS);
        for (int i = 0; i < 200; i++) {
            sender.command(new SrpCommand.Join(ClusterKeys.reference("test", "group " + i)));
        }
        sender.command(new SrpCommand.Stop());
        assertThat(Puppet.sent(sender, SrpType.PING).getLast().packet().usr2()).isEqualTo(Heartbeats.BYE);
    }

    @Test
    @Tag("large")
    void messages_that_were_taken_are_not_pushed_out_by_pings() {
        new Line(receiver.main, 1000, 1000);
        for (int token = 0; token < 1250; token++) {
            stream(token, receiver, 1500);
        }
        int refused = failedTokens().size();
        lan.run(20 * SECOND);
        assertThat(refused).isPositive();
        assertThat(sentTokens()).hasSize(1250 - refused);
    }

    @Test
    void what_is_too_much_for_that_fails_and_is_counted() {
        stream(1, receiver, FRAGMENTS * 1000);
        sender.command(new SrpCommand.Stop());
        assertThat(failedTokens()).containsExactly(1L);
        assertThat(sender.count("rejected.queue-full"))
                .isPositive()
                .isEqualTo(sender.count("out.stream")
                        - Puppet.sent(sender, SrpType.STREAM).size());
    }

    @Test
    void much_that_waits_for_slow_neighbours_holds_up_no_word() {
        List<Lan.Node> slow = List.of(lan.seedNode(), lan.seedNode(), lan.seedNode());
        slow.forEach(each -> sender.command(new SrpCommand.AddBootstrap(each.main)));
        lan.run(10 * SECOND);
        for (Lan.Node each : slow) {
            each.dead = true;
            stream(1, each, FRAGMENTS * 1000);
            stream(2, each, FRAGMENTS * 1000);
        }
        publishWord("word");
        lan.run(50 * MS);
        assertThat(receiver.machine.cachePackets()).isEqualTo(1);
    }

    @Test
    void a_way_that_has_become_longer_is_not_taken_for_a_queue_for_long() {
        lan.latencyNs += 100 * MS;
        stream(1, receiver, 500_000);
        assertThat(lan.runUntil(() -> !sentTokens().isEmpty(), 8 * SECOND)).isTrue();
    }

    @Test
    void a_few_messages_cost_no_ping() {
        long pings = sender.count("out.ping");
        for (int i = 0; i < 20; i++) {
            publishWord("word " + i);
            lan.run(100 * MS);
        }
        assertThat(receiver.machine.cachePackets()).isEqualTo(20);
        assertThat(sender.count("out.ping")).isEqualTo(pings);
    }
}
