package dev.starling.study.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** {@code starling simulate}: a subcommand a simulation, and every way to call one that was released. */
class SimulateCommandTest {
    private static final int SCREEN_LINES = 45;

    private static final Shell SHELL = new Shell(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream(),
            Map.of(),
            false,
            false,
            new CommandEnvironment());

    private static final SimulateCommand SIMULATE = new SimulateCommand(SHELL);

    static final List<String> NAMES = SIMULATE.subcommands().names();

    private static CommandSpec model(String name) {
        Commands.Entry entry = Objects.requireNonNull(SIMULATE.subcommands().find(name));
        return new CommandLine(entry.make().apply(SHELL)).getCommandSpec();
    }

    private static Result run(String line) {
        return Cli.run(line.split(" "));
    }

    @ParameterizedTest
    @FieldSource("NAMES")
    @Tag("large")
    void the_help_of_one_is_a_screen_with_an_example(String name) {
        Result help = run("simulate " + name + " --help");
        assertThat(help.exitCode()).isZero();
        assertThat(help.lines())
                .hasSizeLessThanOrEqualTo(SCREEN_LINES)
                .contains("Usage: starling simulate " + name + " [OPTIONS]", "Examples:", "Options:")
                .anyMatch(line -> line.startsWith("  starling simulate " + name + " "));
        assertThat(help.out()).doesNotContain("${");
        Result full = run("help simulate " + name);
        if (full.lines().size() <= SCREEN_LINES) {
            assertThat(full).isEqualTo(help);
        } else {
            assertThat(help.lines().getLast()).endsWith("starling help simulate " + name);
        }
        assertThat(run("simulate --help " + name)).isEqualTo(help);
        assertThat(run("--help simulate " + name)).isEqualTo(help);
    }

    @Test
    void the_help_of_all_names_each_in_a_line() {
        Result help = run("simulate --help");
        for (String name : NAMES) {
            assertThat(help.lines())
                    .anyMatch(line -> line.matches(
                            "  " + name + " +\\Q" + model(name).usageMessage().header()[0] + "\\E"));
        }
        assertThat(help.out()).doesNotContain("--nat-hard=");
    }

    @ParameterizedTest
    @FieldSource("NAMES")
    void examples_parse_and_options_are_explained(String name) {
        CommandSpec model = model(name);
        assertThat(model.usageMessage().footer()).isNotEmpty().allSatisfy(example -> {
            List<String> words = List.of(example.strip().split(" "));
            assertThat(words.subList(0, 3)).containsExactly("starling", "simulate", name);
            model.commandLine()
                    .parseArgs(SIMULATE.rewriteLegacyArguments(words.subList(3, words.size()))
                            .toArray(String[]::new));
        });
        assertThat(model.options())
                .allSatisfy(option -> assertThat(String.join(" ", option.description()))
                        .endsWith(".")
                        .doesNotContain("%"));
    }

    /** What each took at the release, when all options were one command's. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            srp | loss fanout messages nat-hard peers-per-home homes-per-network subscribers latency-ms churn-per-min extras anti-entropy first-sync gaps warm-up duration
            gossip | loss fanout threads cost mode policy dead
            rumor | loss threads cost variant feedback counter k
            flood | loss messages threads cost dead graph ttl latency-ticks
            tree | threads cost dead graph protocol failure told threshold between
            anti-entropy | loss threads cost mode dead informed
            bimodal | loss threads cost dead offered
            membership | loss threads cost protocol fail rounds periods heal-rounds contacts view reserve shuffle replace refresh silence helpers round-robin suspicion suspicion-factor lifeguard slow slow-rounds
            gnutella | threads cost dead graph ttl gnutella queries pings seconds items popularity free-riders files degree leaves fit
            napster | threads cost seconds items popularity free-riders files rate kill-at service-rate queue
            walks | threads cost graph ttl queries items popularity walkers walk-ttl check copies replication
            freeriders | threads cost free-riders choking selection pieces slots initial-seeds head-start piece-seconds linger arrivals
            reputation | threads cost trust polluters pre-trusted cycles
            anonymity | fanout messages threads cost graph latency-ticks spread spies fluff
            snapshots | loss threads cost algorithm order churn channels neighbours snapshots
            hosts | latency-ms duration links security
            """)
    void takes_the_options_that_it_always_took(String name, String options) {
        assertThat(model(name).optionsMap().keySet())
                .contains("--peers", "--runs", "--seeds", "--seed", "--json")
                .containsAll(Stream.of(options.split(" ")).map("--"::concat).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "simulate --peers 50 --seed 2 gossip --json, simulate gossip --peers 50 --seed 2 --json",
        "simulate --json --seed=2 --peers=50 -- gossip, simulate gossip --peers 50 --seed 2 --json",
        "simulate --trust gossip reputation --peers 50 --seed 2, simulate reputation --trust gossip --peers 50 --seed 2",
        "simulate --gnutella 0.6 gnutella --peers 50 --seed 2, simulate gnutella --version 0.6 --peers 50 --seed 2",
        "simulate --version 0.6 gnutella --peers 50 --seed 2, simulate gnutella --version=0.6 --peers 50 --seed 2"
    })
    void options_may_stand_in_front_of_the_name(String front, String behind) {
        Result result = run(front);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result).isEqualTo(run(behind));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gossip --nat-hard 0.3 | --nat-hard is not an option of gossip; srp takes it
            --nat-hard 0.3 gossip | --nat-hard is not an option of gossip; srp takes it
            gossip --ttl=3 | --ttl is not an option of gossip; flood, gnutella and walks take it
            nat-matrix --cost | --cost is not an option of nat-matrix; srp, gossip, rumor,
            gossip --version 0.6 | --gnutella is not an option of gossip; gnutella takes it
            tree --loss 0.1 | srp, gossip, rumor, flood, anti-entropy, bimodal, membership, snapshots and documents take it
            gossip --mod push | did you mean --mode?
            gosip | there is no simulation "gosip"; did you mean gossip?
            weather | there is no simulation "weather"; choose one of srp, srp-claims, gossip,
            gossip rumor | 'rumor'
            """)
    void what_does_not_fit_is_refused_with_what_would(String arguments, String reason) {
        Result result = run("simulate " + arguments);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains(reason).contains("Try 'starling simulate");
    }

    @ParameterizedTest
    @ValueSource(strings = {"simulate --version", "simulate gnutella --version", "simulate --version gnutella"})
    void version_alone_is_the_programs(String line) {
        assertThat(run(line)).isEqualTo(run("--version"));
    }
}
