package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How long a message lives in a network where peers come and go (docs/protocol/srp.md §4). */
class LifetimeTest {
    private static final long SECOND = 1000 * Lan.MS;
    private static final long HOUR = 3600 * SECOND;

    private static void publish(Lan.Node node, String text, long ttlMs) {
        node.command(new SrpCommand.Publish(1, Lan.KEYS, null, Bytes.utf8(text), null, ttlMs, false));
    }

    @Test
    void a_ttl_of_a_minute_holds_however_many_peers_hand_the_message_on() {
        Lan lan = Lan.of(1, 4, SrpConfig.DEFAULT);
        lan.run(10 * SECOND);
        publish(lan.nodes.get(2), "for one minute", 60_000);
        for (int leaving = 2; leaving < 6; leaving++) {
            lan.run(10 * SECOND);
            Lan.Node comes = lan.join(SrpConfig.DEFAULT);
            lan.run(3 * SECOND);
            assertThat(comes.delivered()).as("after %d s", 13 * (leaving - 1)).hasSize(1);
            lan.nodes.get(leaving).dead = true;
        }
        for (int i = 0; i < 6; i++) {
            lan.run(20 * SECOND);
            Lan.Node comes = lan.join(SrpConfig.DEFAULT);
            lan.run(10 * SECOND);
            assertThat(comes.delivered()).isEmpty();
        }
        assertThat(lan.nodes).allMatch(node -> node.dead || node.machine.cachePackets() == 0);
    }

    @Test
    @Tag("slow")
    void without_a_ttl_the_members_keep_a_message_for_nine_to_twelve_hours() {
        Lan lan = Lan.of(2, 3, SrpConfig.DEFAULT);
        lan.run(10 * SECOND);
        publish(lan.nodes.get(2), "for today", 0);
        lan.run(5 * HOUR);
        Lan.Node second = lan.join(SrpConfig.DEFAULT);
        lan.run(30 * SECOND);
        assertThat(second.delivered()).containsExactly("for today");
        lan.run(4 * HOUR - 60 * SECOND);
        Lan.Node third = lan.join(SrpConfig.DEFAULT);
        lan.run(30 * SECOND);
        assertThat(third.delivered()).containsExactly("for today");
        lan.run(3 * HOUR);
        Lan.Node late = lan.join(SrpConfig.DEFAULT);
        lan.run(60 * SECOND);
        assertThat(late.delivered()).isEmpty();
        assertThat(lan.nodes).allMatch(node -> node.machine.cachePackets() == 0);
    }

    @Test
    void the_time_between_two_lives_of_a_peer_counts() {
        Lan lan = Lan.of(3, 1, SrpConfig.DEFAULT);
        lan.run(10 * SECOND);
        Lan.Node node = lan.nodes.get(2);
        publish(node, "brief", 60_000);
        publish(node, "long", 600_000);
        List<SrpPacket> disk = node.all(SrpEvent.Stored.class).stream()
                .map(event -> node.machine.forStore(event.packet()))
                .toList();
        lan.run(100 * SECOND);
        Lan.Node again = lan.node();
        again.command(new SrpCommand.Restore(new SrpState(List.of(), disk, 0)));
        assertThat(again.machine.cachePackets()).isEqualTo(1);
        lan.run(501 * SECOND);
        assertThat(again.machine.cachePackets()).isZero();
        lan.run(12 * HOUR);
        assertThat(again.all(SrpEvent.Removed.class))
                .flatMap(SrpEvent.Removed::packetIds)
                .containsExactly(disk.getLast().packetId(), disk.getFirst().packetId());
    }

    /** Earlier versions have stored the ttl as it was on the wire. */
    @Test
    void a_packet_stored_without_a_moment_is_restored_with_its_ttl() {
        Lan lan = new Lan(4);
        Lan.Node node = lan.node();
        SrpPacket old = Puppet.publish("old", SrpPacket.UNSET);
        node.command(new SrpCommand.Restore(new SrpState(List.of(), List.of(old), 0)));
        assertThat(node.machine.cachePackets()).isEqualTo(1);
        lan.run(12 * HOUR);
        assertThat(node.machine.cachePackets()).isZero();
    }
}
