package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A machine reports what its limits refuse, evict or lose, and its tables keep configured peers first. */
class LimitsReachedTest {
    private static final long SECOND = 1000 * Lan.MS;

    private static void publish(Lan.Node node, long token, int bytes, long ttlMs) {
        node.command(new SrpCommand.Publish(token, Lan.KEYS, "event", Bytes.wrap(new byte[bytes]), null, ttlMs, false));
    }

    private static List<Long> failed(Lan.Node node) {
        return node.all(SrpEvent.Failed.class).stream()
                .map(SrpEvent.Failed::token)
                .toList();
    }

    @Test
    void an_own_message_that_expires_without_a_holder_fails() {
        Lan lan = new Lan(1);
        Lan.Node alone = lan.node();
        publish(alone, 7, 3000, 10_000);
        lan.run(11 * SECOND);
        assertThat(failed(alone)).containsExactly(7L);
        assertThat(alone.machine.unconfirmedPublications()).isZero();
        assertThat(alone.machine.takeLimitsReached())
                .containsExactly(new SrpLimit.Reached(SrpLimit.UNCONFIRMED_EXPIRED, 10_000, 1));
        assertThat(alone.machine.takeLimitsReached()).isEmpty();
    }

    @Test
    void own_messages_that_are_evicted_without_a_holder_fail() {
        Lan lan = new Lan(2);
        Lan.Node alone =
                lan.node(SrpConfig.DEFAULT.limits(SrpConfig.DEFAULT.limits().cacheBytes(20_000)));
        IntStream.range(0, 50).forEach(token -> publish(alone, token, 500, 0));
        int lost = 50 - alone.machine.cachePackets();
        assertThat(lost).isPositive();
        assertThat(failed(alone)).hasSize(lost).startsWith(0L);
        assertThat(alone.machine.takeLimitsReached())
                .contains(new SrpLimit.Reached(SrpLimit.UNCONFIRMED_EVICTED, 20_000, lost));
    }

    @Test
    void short_lived_messages_that_another_peer_has_received_do_not_fail() {
        for (int members : new int[] {1, 12}) {
            Lan lan = Lan.of(3, members, SrpConfig.DEFAULT);
            lan.run(60 * SECOND);
            List<Lan.Node> authors = lan.nodes.subList(2, Math.min(5, lan.nodes.size()));
            for (int token = 0; token < 30; token++) {
                publish(authors.get(token % authors.size()), token, token % 4 == 0 ? 3000 : 10, 2000);
                lan.run(token < 20 ? 150 * Lan.MS : 3 * SECOND);
            }
            assertThat(authors).allSatisfy(author -> assertThat(failed(author)).isEmpty());
        }
    }

    @Test
    void a_configured_peer_is_dialed_although_remembered_peers_fill_the_table() {
        Lan lan = new Lan(4);
        Lan.Node configured = lan.seedNode();
        Lan.Node restarted = lan.seedNode();
        List<SrpState.KnownPeer> remembered = IntStream.range(0, 1000)
                .mapToObj(i -> new SrpState.KnownPeer(
                        PacketIds.first(Bytes.utf8("peer " + i)),
                        new Endpoint(IpAddress.ofIpv4(0x0c000000 + (i << 8) + 1), 9000),
                        NatType.PORT_RESTRICTED.bits(),
                        false))
                .toList();
        restarted.command(new SrpCommand.Restore(new SrpState(remembered, List.of(), 0)));
        restarted.command(new SrpCommand.AddBootstrap(configured.main));
        lan.run(SECOND);
        assertThat(restarted.machine.link(configured.id())).isPresent();
    }

    @Test
    void a_configured_peer_gets_a_slot_in_a_full_table() {
        Lan lan =
                Lan.of(5, 1, SrpConfig.DEFAULT.limits(SrpConfig.DEFAULT.limits().peers(12)));
        lan.run(10 * SECOND);
        Lan.Node node = lan.nodes.get(2);
        Puppet.around(lan, node, 1, 10);
        assertThat(node.machine.links()).hasSize(12);
        Lan.Node third = lan.seedNode();
        node.command(new SrpCommand.AddBootstrap(third.main));
        lan.run(SECOND);
        assertThat(node.machine.links())
                .extracting(SrpMachine.Link::peerId)
                .contains(lan.nodes.get(0).id(), lan.nodes.get(1).id(), third.id());
        assertThat(node.machine.takeLimitsReached())
                .extracting(SrpLimit.Reached::limit)
                .contains(SrpLimit.PEERS);
    }
}
