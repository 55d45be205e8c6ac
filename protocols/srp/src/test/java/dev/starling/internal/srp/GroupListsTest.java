package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.group.GroupList;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PeerTable;
import dev.starling.internal.srp.sketch.SyncNote;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The lists of peers with many groups (docs/protocol/srp.md §22). */
class GroupListsTest {
    private static final long SECOND = 1000 * Lan.MS;
    private static final Bytes PEER = PacketIds.first(Bytes.utf8("peer"));

    private static ClusterKeys keys(int number) {
        return ClusterKeys.reference("group " + number, "secret");
    }

    private static GroupList range(long from, int count) {
        return GroupList.EMPTY.withRange(
                Long.MIN_VALUE,
                Long.MAX_VALUE,
                LongStream.range(from, from + count).boxed().toList());
    }

    @Test
    void a_full_page_fits_a_packet_and_an_unordered_one_is_rejected() {
        SyncNote page = new SyncNote.Groups(PEER, 5, -9, false, range(-9, 200).page(-9, SyncNote.TAGS_MAX));
        assertThat(page.encode(1).length()).isLessThanOrEqualTo(SrpPacket.MESSAGE_MAX);
        assertThat(SyncNote.decode(page.encode(1))).isEqualTo(page);
        SyncNote request = new SyncNote.GroupsRequest(PEER, 5, Long.MIN_VALUE);
        assertThat(SyncNote.decode(request.encode(1))).isEqualTo(request);
        assertThat(SyncNote.decode(new SyncNote.Groups(PEER, 5, 0, true, List.of(2L, 1L)).encode(1)))
                .isNull();
        assertThat(SyncNote.decode(new SyncNote.Groups(PEER, 5, 3, false, List.of(2L)).encode(1)))
                .isNull();
    }

    @Test
    void the_longest_lists_are_shortened_when_all_lists_are_too_long() {
        PeerTable table = new PeerTable(256);
        List<KnownPeer> peers = IntStream.range(0, 12)
                .mapToObj(i ->
                        table.add(PacketIds.first(Bytes.utf8("peer " + i)), new Endpoint(IpAddress.LOOPBACK, 2000 + i)))
                .toList();
        GroupId group = JoinedGroups.idOf(keys(0));
        assertThat(table.setGroupList(peers.getFirst(), range(group.tag() - 199, 200)))
                .isTrue();
        List<Boolean> fitted = peers.stream()
                .skip(1)
                .map(peer -> table.setGroupList(peer, range(0, GroupList.GROUPS_MAX)))
                .toList();
        assertThat(fitted).startsWith(true).contains(false);
        assertThat(peers.stream().mapToInt(peer -> peer.groupList().size()).sum())
                .isLessThanOrEqualTo(table.listedMax());
        assertThat(table.countIn(group)).isOne();
        table.remove(peers.getFirst());
        assertThat(table.countIn(group)).isZero();
    }

    @Test
    void a_peer_with_many_groups_is_not_taken_for_a_member_of_others() {
        Lan lan = Lan.of(1, 2, SrpConfig.DEFAULT);
        Lan.Node busy = lan.nodes.get(2);
        Lan.Node other = lan.nodes.get(3);
        IntStream.range(0, 300).forEach(i -> busy.command(new SrpCommand.Join(keys(i))));
        lan.run(10 * SECOND);
        for (int i = 298; i < 302; i++) {
            assertThat(other.machine.members(keys(i).clusterId(), keys(i).subclusterId()))
                    .isEqualTo(i < 300 ? List.of(busy.id()) : List.of());
        }
    }

    @Test
    void a_reference_peer_gets_a_join_for_its_group_in_the_next_round() {
        Lan lan = Lan.of(2, 1, SrpConfig.DEFAULT);
        Lan.Node node = lan.nodes.get(2);
        IntStream.range(0, 200).forEach(i -> node.command(new SrpCommand.Join(keys(i))));
        lan.run(200 * SECOND);
        Puppet reference = new Puppet(lan, 1);
        reference.starling = false;
        reference.meet(node);
        reference.say(node, reference.join());
        node.sent.clear();
        lan.run(31 * SECOND);
        assertThat(Puppet.sent(node, SrpType.JOIN))
                .anyMatch(sent -> sent.packet().hops() == 1
                        && sent.packet().subclusterId().equals(Lan.KEYS.subclusterId()));
    }
}
