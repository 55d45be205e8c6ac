package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.srp.body.PingBuilder;
import org.junit.jupiter.api.Test;

/** A peer that stops says so; a forged farewell costs its victim nothing. */
class FarewellTest {
    private static final long SECOND = 1000 * Lan.MS;

    @Test
    void who_stops_is_gone_for_others_within_seconds() {
        Lan lan = Lan.of(1, 3, SrpConfig.DEFAULT);
        lan.run(15 * SECOND);
        Lan.Node leaver = lan.nodes.get(2);
        Lan.Node other = lan.nodes.get(3);
        leaver.command(new SrpCommand.Stop());
        lan.run(SECOND / 2);
        assertThat(other.machine.members(Lan.KEYS.clusterId(), Lan.KEYS.subclusterId()))
                .doesNotContain(leaver.id());
        lan.run(4 * SECOND);
        assertThat(other.all(SrpEvent.Disconnected.class))
                .extracting(SrpEvent.Disconnected::peerId)
                .containsExactly(leaver.id());
    }

    @Test
    void a_peer_that_stops_delivers_all_messages_that_it_has_received() {
        Lan lan = Lan.of(3, 2, SrpConfig.DEFAULT);
        lan.run(15 * SECOND);
        Lan.Node author = lan.nodes.get(2);
        Lan.Node reader = lan.nodes.get(3);
        author.sent.clear();
        lan.filter = send -> false;
        for (int i = 0; i < 20; i++) {
            author.command(new SrpCommand.Publish(i, Lan.KEYS, null, Bytes.utf8("m" + i), null, 0, false));
        }
        lan.run(SECOND);

        author.sent.stream()
                .filter(send -> send.to().equals(reader.main))
                .forEach(send -> lan.arrive(author.main, reader.main, send.data()));
        assertThat(reader.delivered()).isEmpty();
        reader.command(new SrpCommand.Stop());

        assertThat(reader.delivered()).hasSize(20);
    }

    @Test
    void a_farewell_that_another_has_forged_costs_one_question() {
        Lan lan = Lan.of(2, 1, SrpConfig.DEFAULT);
        lan.run(15 * SECOND);
        Lan.Node node = lan.nodes.get(2);
        Puppet victim = new Puppet(lan, 1).meet(node);
        victim.say(
                node,
                victim.control(SrpType.PING, new PingBuilder(victim.id).build())
                        .with()
                        .usr2(Bytes.utf8("bye"))
                        .build());
        lan.run(SECOND);
        assertThat(victim.got(SrpType.PING)).hasSize(1);
        assertThat(victim.got(SrpType.PONG)).isEmpty();
        lan.run(10 * SECOND);
        assertThat(node.machine.links()).extracting(SrpMachine.Link::peerId).contains(victim.id);
    }
}
