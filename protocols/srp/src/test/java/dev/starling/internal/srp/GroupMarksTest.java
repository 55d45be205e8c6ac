package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.srp.group.GroupBloomFilter;
import dev.starling.internal.srp.group.GroupId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a peer tells of its groups in 32 bytes (docs/protocol/srp.md, end). */
class GroupMarksTest {
    private static GroupId group(String name, String secret) {
        return JoinedGroups.idOf(ClusterKeys.reference(name, secret));
    }

    @Test
    void marks_hold_every_group_they_were_made_of_and_hardly_any_other() {
        List<GroupId> groups = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            groups.add(group("group " + i, "secret " + i));
        }
        Bytes marks = GroupBloomFilter.of(groups);
        assertThat(groups).allMatch(each -> GroupBloomFilter.contains(marks, each));
        int mistaken = 0;
        for (int i = 0; i < 2000; i++) {
            mistaken += GroupBloomFilter.contains(marks, group("other " + i, "secret " + i % 16)) ? 1 : 0;
        }
        assertThat(mistaken).isLessThan(20);
    }

    @Test
    void two_names_with_one_secret_have_other_marks() {
        Bytes kitchen = GroupBloomFilter.of(List.of(group("kitchen", "s")));
        assertThat(GroupBloomFilter.contains(kitchen, group("kitchen", "s"))).isTrue();
        assertThat(GroupBloomFilter.contains(kitchen, group("garage", "s"))).isFalse();
    }

    @Test
    void a_peer_without_groups_says_so() {
        Bytes none = GroupBloomFilter.of(List.of());
        assertThat(GroupBloomFilter.isFilter(none)).isTrue();
        assertThat(SrpPacket.isSet(none)).isTrue();
        assertThat(GroupBloomFilter.contains(none, group("g", "g"))).isFalse();
        assertThat(List.of(SrpPacket.UNSET, GroupBloomFilter.LATER, Bytes.EMPTY, Bytes.wrap(new byte[32])))
                .noneMatch(GroupBloomFilter::isFilter);
    }
}
