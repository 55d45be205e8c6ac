package dev.starling.internal.core.hostname;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class HostNamesTest {
    @ParameterizedTest
    @CsvSource({
        "BÜCHER.example., xn--bcher-kva.example.",
        "xn--fu-hia.example, xn--fu-hia.example",
        "my_container, my_container",
        "192.0.2.7, 192.0.2.7",
        "fe80::1%eth0, fe80::1%eth0"
    })
    void a_host_is_converted_to_ascii(String host, String ascii) {
        assertThat(HostNames.parse(host)).isEqualTo(ascii);
    }

    @ParameterizedTest
    @ValueSource(ints = {0xdf, 0x1e9e, 0x3c2, 0x200c, 0x200d, 0x4c0, 0x10a0, 0x2064})
    void a_character_that_the_versions_of_idna_treat_differently_is_refused(int character) {
        assertThatThrownBy(() -> HostNames.parse("a" + Character.toString(character) + "b.example"))
                .hasMessageContaining("xn--");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"127.1:80", "0x7f000001:80", "a..b:80", "*:80", "::1:80", "a:0", "a:+80", "a:65536", "a:٨٠"})
    void a_server_address_that_cannot_work_is_refused(String text) {
        assertThatThrownBy(() -> HostAndPort.parse(text)).hasMessageContaining(text);
    }
}
