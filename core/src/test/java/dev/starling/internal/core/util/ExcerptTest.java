package dev.starling.internal.core.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.config.AllowList;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.hostname.HostAndPort;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.core.text.Sizes;
import dev.starling.internal.core.text.Times;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExcerptTest {
    private static final List<Consumer<String>> PARSERS = List.of(
            Endpoint::parse,
            IpAddress::parse,
            Ports::parse,
            HostAndPort::parse,
            HostNames::parse,
            Multiaddr::parse,
            PeerId::parse,
            Sizes::parse,
            Times::parse,
            Times::parseRange,
            text -> AllowList.parse(List.of(text)));

    @Test
    void a_text_of_80_characters_is_quoted_whole() {
        assertThat(Excerpt.quote("x".repeat(80))).isEqualTo('"' + "x".repeat(80) + '"');
    }

    @Test
    void a_longer_text_is_truncated_and_its_length_is_given() {
        assertThat(Excerpt.quote("x".repeat(81))).isEqualTo('"' + "x".repeat(80) + "…\" (81 characters)");
    }

    @Test
    void a_surrogate_pair_is_not_split() {
        assertThat(Excerpt.quote("x".repeat(79) + "🐦")).isEqualTo('"' + "x".repeat(79) + "…\" (81 characters)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "%s:1", "[%s]:1", "::%s:1", "192.0.2.7:%s", "ß%s", "1s 2s %s"})
    void parsers_reject_a_long_text_with_a_short_message(String form) {
        String text = form.replace("%s", "x".repeat(5000));
        assertThat(PARSERS)
                .allSatisfy(parser -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> parser.accept(text))
                        .satisfies(error -> assertThat(error.getMessage()).hasSizeLessThan(1000)));
    }
}
