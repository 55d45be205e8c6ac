package dev.starling.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AllowListIntersectionTest {
    private static final PeerId FIRST = PeerId.parse("12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA");
    private static final PeerId SECOND = PeerId.parse("QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N");

    private static final List<AllowList> LISTS = List.of(
            AllowList.OPEN,
            AllowList.CLOSED,
            list("192.0.2.0/24"),
            list("192.0.2.0/25", FIRST.toString()),
            list("192.0.2.128/25", "2001:db8::/32"),
            list("192.0.2.7", "2001:db8::1", FIRST.toString(), SECOND.toString()),
            list("198.51.100.0/24", SECOND.toString()));

    private static AllowList list(String... entries) {
        return AllowList.parse(List.of(entries));
    }

    @Test
    void an_intersection_allows_exactly_the_addresses_and_the_peer_ids_that_both_lists_allow() {
        List<IpAddress> addresses = Stream.of(
                        "192.0.2.7", "192.0.2.8", "192.0.2.200", "198.51.100.1", "2001:db8::1", "2001:db8::2")
                .map(IpAddress::parse)
                .toList();
        for (AllowList one : LISTS) {
            for (AllowList other : LISTS) {
                AllowList both = one.intersect(other);
                for (IpAddress address : addresses) {
                    assertThat(both.allows(address))
                            .as("%s in lists %d and %d", address, LISTS.indexOf(one), LISTS.indexOf(other))
                            .isEqualTo(one.allows(address) && other.allows(address));
                }
                for (PeerId peer : List.of(FIRST, SECOND)) {
                    assertThat(both.allows(peer, Optional.empty()))
                            .isEqualTo(one.allows(peer, Optional.empty()) && other.allows(peer, Optional.empty()));
                }
            }
        }
    }

    @Test
    void lists_without_a_common_entry_do_not_intersect_to_an_open_list() {
        AllowList both = list(FIRST.toString()).intersect(list("192.0.2.0/24"));
        assertThat(both.isOpen()).isFalse();
        assertThat(both.allows(FIRST, Optional.of(IpAddress.parse("192.0.2.7"))))
                .isFalse();
    }
}
