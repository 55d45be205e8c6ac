package dev.starling.cli.netcheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.frame.TextStyle;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Kind;
import dev.starling.internal.nat.behavior.Lifetime;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@code netcheck} prints of NATs that loopback does not have. */
class NetcheckFormatterTest {
    private static NetcheckFormatter lines(Kind kind, Allocation allocation, Optional<Lifetime> lifetime) {
        NatReport report = new NatReport(
                3,
                3,
                kind,
                Optional.of(Mapping.ADDRESS_AND_PORT_DEPENDENT),
                Optional.of(Filtering.ADDRESS_AND_PORT_DEPENDENT),
                Optional.of(allocation),
                Optional.empty(),
                List.of(IpAddress.parse("203.0.113.9")),
                NatReport.Confidence.HIGH);
        return new NetcheckFormatter(report, true, lifetime, NetcheckFormatter.UNKNOWN, Optional.empty());
    }

    @Test
    void json_has_whole_numbers_and_null_for_what_is_not_known() {
        Lifetime lifetime = new Lifetime(Duration.ofSeconds(28), Optional.of(Duration.ofSeconds(58)));
        assertThat(lines(Kind.SYMBLK, new Allocation.Block(20_480, 22_527), Optional.of(lifetime))
                        .json()
                        .toJson())
                .contains("\"allocation\":\"block\",\"ports\":[20480,22527],\"hairpin\":null")
                .endsWith("\"lifetimeAtLeastS\":28,\"lifetimeLessThanS\":58}");
        assertThat(lines(Kind.SYMSEQ, new Allocation.Sequential(-2), Optional.empty())
                        .json()
                        .toJson())
                .contains("\"allocation\":\"sequential\",\"step\":-2")
                .endsWith("\"lifetimeAtLeastS\":null,\"lifetimeLessThanS\":null}");
    }

    @ParameterizedTest
    @EnumSource
    void every_kind_has_a_name_and_a_meaning_in_lines_that_fit(Kind kind) {
        String text = lines(kind, new Allocation.Random(), Optional.empty()).text(TextStyle.PLAIN);
        assertThat(text.lines().findFirst()).get().asString().endsWith("(" + kind.word() + ")");
        assertThat(text.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(120));
    }
}
