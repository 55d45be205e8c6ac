package dev.starling.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AllowListTest {
    private static final PeerId LISTED = PeerId.parse("12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA");
    private static final PeerId OTHER = PeerId.parse("QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N");
    private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.7");

    @ParameterizedTest
    @CsvSource({
        "192.0.2.0/24, 192.0.2.255, true",
        "192.0.2.0/24, 192.0.3.0, false",
        "192.0.2.0/24, ::ffff:192.0.2.7, true",
        "192.0.2.7, 192.0.2.7, true",
        "192.0.2.7, 192.0.2.6, false",
        "2001:db8::/32, 2001:db8:1::1, true",
        "2001:db8::1, 2001:db8::2, false",
        "0.0.0.0/0, 2001:db8::1, false"
    })
    void an_address_is_allowed_if_a_network_contains_it(String entry, String address, boolean allowed) {
        assertThat(AllowList.parse(List.of(entry)).allows(IpAddress.parse(address)))
                .isEqualTo(allowed);
    }

    @Test
    void a_peer_needs_either_its_id_or_its_address_on_the_list() {
        AllowList list = AllowList.parse(List.of(LISTED.toString(), "198.51.100.0/24"));
        assertThat(list.allows(LISTED, Optional.of(ADDRESS))).isTrue();
        assertThat(list.allows(OTHER, Optional.of(IpAddress.parse("198.51.100.1"))))
                .isTrue();
        assertThat(list.allows(OTHER, Optional.of(ADDRESS))).isFalse();
        assertThat(list.allows(OTHER, Optional.empty())).isFalse();
    }

    @Test
    void only_a_list_without_entries_is_open() {
        assertThat(AllowList.parse(List.of()).allows(ADDRESS)).isTrue();
        assertThat(AllowList.parse(List.of(LISTED.toString())).allows(ADDRESS)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "laptop", "example.org", "192.0.2.0/", "192.0.2.0/33", "192.0.2.0/-1", "192.0.2.7:80"})
    void an_invalid_entry_is_quoted_in_the_error(String entry) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AllowList.parse(List.of(entry)))
                .withMessageContaining("\"" + entry + "\"");
    }
}
