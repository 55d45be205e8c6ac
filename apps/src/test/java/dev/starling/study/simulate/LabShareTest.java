package dev.starling.study.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** A command's runs in the pods of a Job, which these tests play as the manifest says. */
class LabShareTest {
    private static final String GOSSIP = "simulate gossip --peers 200 --runs 7 --loss 0.3";

    @TempDir
    private Path folder;

    private Path shares;

    @BeforeEach
    void folders() throws IOException {
        shares = Files.createDirectory(folder.resolve("shares"));
    }

    /** Runs the containers of a Job, each with its number, and keeps what they print. */
    private void pods(int pods, String command) throws IOException {
        String[] words = ("lab manifest --pods " + pods + " -- " + command).split(" ");
        JsonNode spec = new YAMLMapper().readTree(Cli.run(words).out()).path("spec");
        List<String> arguments = new ArrayList<>();
        spec.at("/template/spec/containers/0/args").forEach(argument -> arguments.add(argument.asString()));
        for (int i = 0; i < spec.path("completions").asInt(); i++) {
            Result pod = new Cli()
                    .variable("JOB_COMPLETION_INDEX", String.valueOf(i))
                    .call(arguments.toArray(String[]::new));
            assertThat(pod.exitCode()).as(pod.err()).isZero();
            Files.writeString(shares.resolve("pod-" + i), pod.out());
        }
    }

    private Result gather(String... options) {
        List<String> words = new ArrayList<>(List.of("lab", "gather", shares.toString()));
        words.addAll(List.of(options));
        return Cli.run(words.toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                GOSSIP,
                "simulate gossip --peers 100 --seed 5 --runs 3",
                "simulate gnutella --peers 100 --runs 3 --version 0.6",
                "simulate membership --peers 100 --runs 3 --suspicion OFF --protocol swim",
                "lab run plumtree-cost"
            })
    @Tag("slow")
    void gathered_they_say_what_one_machine_says(String command) throws IOException {
        pods(3, command);
        Result alone = Cli.run((command + " --json").split(" "));
        assertThat(alone.exitCode()).isZero();
        assertThat(gather("--json")).isEqualTo(alone);
    }

    @Test
    @Tag("large")
    void complete_peers_keep_their_trace_hashes_and_a_repeated_pod_may_cost_more() throws IOException {
        String hosts = "simulate hosts --peers 3 --runs 2";
        pods(2, hosts);
        String first = Files.readString(shares.resolve("pod-0"));
        Files.writeString(shares.resolve("again"), first.replace("\"cpuSeconds\":\"", "\"cpuSeconds\":\"9"));
        String alone = Cli.run(hosts.split(" ")).lines().getFirst();
        assertThat(gather().out()).contains(", trace ").startsWith(alone.substring(0, alone.indexOf("CPU")));
    }

    @Test
    void a_pod_that_was_started_again_and_lines_of_others_do_no_harm() throws IOException {
        pods(2, GOSSIP);
        String first = Files.readString(shares.resolve("pod-0"));
        Files.writeString(shares.resolve("pod-0-killed"), "Killed\n" + first.substring(0, first.length() / 2));
        Result gathered = gather();
        assertThat(gathered.out()).isEqualTo(Cli.run(GOSSIP.split(" ")).out());
        assertThat(gathered.err()).isEqualTo("starling lab gather: 2 lines are not from 'starling lab share'\n");
    }

    @Test
    void what_is_missing_is_named_with_the_command_that_mends_it() throws IOException {
        pods(3, GOSSIP);
        Files.delete(shares.resolve("pod-1"));
        Result gathered = gather();
        assertThat(gathered.exitCode()).isEqualTo(1);
        assertThat(gathered.out()).isEmpty();
        assertThat(gathered.err())
                .contains("2 of 7 runs are missing; they belong to the pods [1]")
                .contains("JOB_COMPLETION_INDEX=1 starling lab share --pods 3 -- " + GOSSIP);
    }

    @Test
    void numbers_that_contradict_each_other_are_refused() throws IOException {
        pods(2, GOSSIP);
        String other =
                Files.readString(shares.resolve("pod-0")).replaceFirst("\"reach\":\"[^\"]*\"", "\"reach\":\"0.5\"");
        Files.writeString(shares.resolve("pod-other"), other);
        Result gathered = gather();
        assertThat(gathered.exitCode()).isEqualTo(1);
        assertThat(gathered.err()).contains("two pods report different results for simulate gossip", "seed 1");
    }

    @Test
    void shares_of_different_jobs_are_not_put_together() throws IOException {
        pods(2, GOSSIP);
        Files.move(shares.resolve("pod-0"), shares.resolve("earlier"));
        pods(2, GOSSIP + " --fanout 2");
        assertThat(gather().err()).contains("the logs are from different Jobs");
    }

    @Test
    void files_without_shares_are_said() throws IOException {
        Files.writeString(shares.resolve("notes"), "hello\n");
        assertThat(gather().err()).contains("these files contain no output of 'starling lab share'");
        assertThat(Cli.run("lab", "gather", folder.resolve("none").toString()).err())
                .contains("cannot read", "there is no such file");
    }
}
