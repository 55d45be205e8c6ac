package dev.starling.lab.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual's page on the laboratory lists every claim, and its verdicts are those that the experiments give. */
class LabDocumentTest {
    private static final Path PAGE = Path.of("../../docs/reference/lab.md");
    private static final Pattern VERDICT_ROW = Pattern.compile("(?m)^\\| `([a-z0-9-]+)` \\| ([^|]+) \\|");

    /** Returns the page's verdicts by the name of the claim. The page omits the claims that hold. */
    private static Map<String, String> verdicts() throws IOException {
        return VERDICT_ROW
                .matcher(Files.readString(PAGE))
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
    }

    @Test
    void the_page_includes_the_reference() throws IOException {
        assertThat(Files.readAllLines(PAGE))
                .contains("<!-- docs/build-site inserts the output of ClaimReference here. -->");
    }

    @Test
    void the_reference_states_every_claim() {
        String reference = ClaimReference.markdown();
        assertThat(Catalogue.CLAIMS)
                .allSatisfy(claim -> assertThat(reference)
                        .containsOnlyOnce("\n#### `" + claim.name() + "`\n")
                        .contains(claim.says(), claim.source(), claim.form(), claim.setting(), claim.tolerance()));
    }

    @Test
    void the_page_has_the_verdict_of_every_claim_that_is_expected_to_fail() throws IOException {
        Map<String, String> verdicts = verdicts();
        assertThat(verdicts.keySet()).allMatch(name -> Catalogue.find(name).isPresent());
        assertThat(Catalogue.CLAIMS)
                .filteredOn(claim -> claim.note() != null)
                .isNotEmpty()
                .allSatisfy(claim -> assertThat(verdicts)
                        .containsEntry(claim.name(), claim.otherwise().toString()));
    }

    @Test
    void every_claim_cites_a_title_or_a_clause_or_is_declared_as_starlings_own() {
        assertThat(Catalogue.CLAIMS)
                .extracting(Claim::source)
                .allMatch(source -> source.matches(".*(“.+”|IEEE .+, clause \\d+|Starling.* own).*"));
    }

    @Test
    void every_measured_value_has_a_readable_name() {
        assertThat(Catalogue.CLAIMS)
                .allSatisfy(claim -> assertThat(claim.points())
                        .allSatisfy(point -> assertThat(point.quantity()).isNotEqualTo(point.number())));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gia",
                "flood-origin",
                "targeted-removal",
                "flood-bound",
                "ritter-reach",
                "infect-and-die",
                "rumor-traffic",
                "demers-table-1",
                "demers-table-2",
                "plumtree-cost",
                "plumtree-heals",
                "bimodal-repair",
                "swim-suspicion",
                "lifeguard"
            })
    @Tag("slow")
    void a_quick_claim_comes_out_as_the_page_says(String name) throws IOException {
        Finding finding = Laboratory.run(Catalogue.find(name).orElseThrow(), 2, (step, done, of) -> {});
        assertThat(LabReport.verdict(finding)).isEqualTo(verdicts().getOrDefault(name, "holds"));
    }

    @Test
    void names_are_words_of_a_command_line_and_differ() {
        assertThat(Catalogue.CLAIMS)
                .extracting(Claim::name)
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("[a-z][a-z0-9-]+"));
        assertThat(Catalogue.CLAIMS)
                .allSatisfy(claim -> assertThat(claim.points())
                        .isNotEmpty()
                        .allMatch(point -> point.within() > 0 && !point.label().contains("\"")));
        assertThat(Catalogue.CLAIMS)
                .filteredOn(claim -> claim.otherwise() == Claim.Verdict.NOT_REPRODUCIBLE)
                .allMatch(claim -> claim.note() != null);
    }

    @Test
    void verdicts_follow_from_how_far_off_the_worst_point_is() {
        Claim.Point ten = new Claim.Point("x", 0, Outcome::new, 1, "n", 10, Claim.Relation.EQUAL, 1);
        Claim.Point atMost = new Claim.Point("y", 0, Outcome::new, 1, "n", 10, Claim.Relation.AT_MOST, 1);
        Claim claim = new Claim("a", "", "", "", "", "", "", List.of(ten, atMost), Claim.Verdict.DOES_NOT_HOLD, null);
        assertThat(claim.verdict(measured(11, 3))).isEqualTo(Claim.Verdict.HOLDS);
        assertThat(claim.verdict(measured(12, 3))).isEqualTo(Claim.Verdict.HOLDS_WITHIN);
        assertThat(claim.verdict(measured(10, 14))).isEqualTo(Claim.Verdict.DOES_NOT_HOLD);
        assertThat(claim.verdict(measured(Double.NaN, 3))).isEqualTo(Claim.Verdict.DOES_NOT_HOLD);
    }

    private static List<Summary.Spread> measured(double... means) {
        return Arrays.stream(means)
                .mapToObj(mean -> new Summary.Spread("n", 0, mean, 0, mean, mean, mean, mean, mean))
                .toList();
    }
}
