package dev.starling.lab.simulations;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.lab.experiment.Catalogue;
import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameter;
import dev.starling.lab.experiment.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The help, the checks and the words of a simulation follow from its declarations. */
class SimulationsTest {
    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]*");

    private static Simulation simulation(String line) {
        return (Simulation) experiment(line);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gossip     | --fanout     | At least 1. Default: 1.
            gossip     | --dead       | At least 0 and less than 1. Default: 0.
            flood      | --ttl        | At least 1. Default: unlimited.
            gnutella   | --ttl        | From 1 to 7. Default: 7, or 4 with --gnutella 0.6.
            kademlia   | --hostile    | Only with --measure eclipse. At least 0. Default: 20.
            topics     | --links      | At least 1 and less than --peers. Default: 30.
            documents  | --apart      | At most 50s. Default: 20s.
            snapshots  | --order      | Default: on, or off with --algorithm lai-yang.
            """)
    void the_help_states_the_conditions_the_bounds_and_the_default(String name, String option, String end) {
        assertThat(simulation(name).parameters())
                .filteredOn(parameter -> parameter.name().equals(option))
                .singleElement()
                .satisfies(parameter -> assertThat(parameter.help()).endsWith(". " + end));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gossip --fanout 0            | --fanout must be at least 1, not 0
            gossip --fanout many         | --fanout must be a whole number such as 10, not "many"
            gossip --fanout 99999999999  | --fanout is out of range: 99999999999
            gossip --mode sideways       | --mode must be push, pull or push-pull, not "sideways"
            gossip --ttl 3               | --ttl is not an option of gossip
            napster --rate NaN           | --rate must be more than 0 and at most 100000, not NaN
            srp --duration 1s            | --duration must be at least 2.5s, not 1s
            topics --peers 20            | --links must be at least 1 and less than --peers (20), not 30
            kademlia --undefended        | --undefended applies only with --measure eclipse
            nat-matrix                   | there is no experiment "nat-matrix"
            """)
    void an_invalid_value_is_refused_with_the_valid_ones(String line, String message) {
        assertThatIllegalArgumentException().isThrownBy(() -> experiment(line)).withMessage(message);
    }

    @Test
    void the_words_are_the_parameters_in_effect() {
        assertThat(simulation("kademlia --undefended --measure eclipse"))
                .hasToString("kademlia --peers 1000 --measure eclipse --searches 500 --hostile 20 --undefended");
        assertThat(simulation("membership --protocol cyclon").toString())
                .contains("--rounds 50")
                .doesNotContain("--refresh");
    }

    @Test
    void the_words_of_every_experiment_recreate_it() {
        Stream<Experiment> defaults = Simulations.ALL.stream()
                .map(entry -> entry.create(Map.of()))
                .filter(Experiment.class::isInstance)
                .map(Experiment.class::cast);
        Stream<Experiment> claimed = Catalogue.CLAIMS.stream()
                .flatMap(claim -> claim.points().stream())
                .map(Claim.Point::experiment);
        assertThat(Stream.concat(defaults, claimed)
                        .filter(Simulation.class::isInstance)
                        .map(Simulation.class::cast))
                .hasSizeGreaterThan(100)
                .allSatisfy(simulation ->
                        assertThat(Simulations.parse(simulation.words())).isEqualTo(simulation));
    }

    @Test
    void a_help_names_only_the_options_of_its_simulation() {
        for (Simulations.Entry entry : Simulations.ALL) {
            Simulation simulation = entry.create(Map.of());
            List<String> known = new ArrayList<>(List.of("--runs", "--json", "--help", "--version"));
            StringBuilder help = new StringBuilder(simulation.about().description());
            for (Parameter parameter : simulation.parameters()) {
                known.addAll(parameter.names());
                help.append(' ').append(parameter.help());
            }
            assertThat(known)
                    .as(entry.name())
                    .doesNotHaveDuplicates()
                    .containsAll(OPTION.matcher(help)
                            .results()
                            .map(MatchResult::group)
                            .toList());
        }
    }

    @Test
    void outcomes_are_equal_whatever_they_cost_but_not_with_another_trace() {
        Outcome outcome = new Outcome(1).withTraceHash("a").with("cpuSeconds", 1);
        assertThat(outcome)
                .isEqualTo(new Outcome(1).withTraceHash("a").with("cpuSeconds", 2))
                .isNotEqualTo(new Outcome(1).withTraceHash("b").with("cpuSeconds", 1));
    }
}
