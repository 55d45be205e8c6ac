package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands that a user guesses. {@link AdviceTest} checks that the suggested ones exist. */
class SubjectIndexTest {
    @ParameterizedTest
    @CsvSource({
        "DHT, starling find",
        "stun, starling netcheck",
        "gossip, starling simulate gossip",
        "snapshot, starling simulate snapshots",
        "help srp, starling subscribe",
        "lessons, starling testbed",
        "demo, starling testbed",
        "cursor-chat, starling cursors",
        "ssh desktop, starling forward",
        "games, examples/tug-of-war",
        "subscribe greetings, --cluster NAME",
        "publish greetings, --cluster NAME",
        "publish greetings hello, --cluster NAME",
        "publish --cluster greetings hello there, put quotes"
    })
    void a_guess_names_the_next_step(String guess, String advice) {
        Cli.Result result = Cli.run(guess.split(" "));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(advice).doesNotContain("choose one of");
    }

    @ParameterizedTest
    @CsvSource({"dht --measure hops, kademlia --measure hops", "spanning-tree, tree", "chandy-lamport, snapshots"})
    void a_simulation_runs_under_its_common_name(String alias, String name) {
        assertThat(simulate(alias)).startsWith("1 run:").isEqualTo(simulate(name));
    }

    private static String simulate(String words) {
        return Cli.run(("simulate " + words + " --peers 10 --seed 1").split(" "))
                .out();
    }
}
