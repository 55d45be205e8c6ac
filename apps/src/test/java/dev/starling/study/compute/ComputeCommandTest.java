package dev.starling.study.compute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example of the manual, run for many inputs. */
@Timeout(300) // Worker processes run at low priority, so other load slows them severely.
class ComputeCommandTest {
    private static final String PRIMES = "../examples/compute/primes.wasm";

    @TempDir
    private Path folder;

    private Result compute(Path inputs, String... more) {
        String[] arguments = {
            "compute",
            PRIMES,
            "--inputs",
            inputs.toString(),
            "--out",
            folder.resolve("out").toString(),
            "--local",
            "--cores",
            "2",
            "--json"
        };
        String[] all = java.util.Arrays.copyOf(arguments, arguments.length + more.length);
        System.arraycopy(more, 0, all, arguments.length, more.length);
        return Cli.run(all);
    }

    @Test
    @Tag("system")
    void each_file_has_its_result_under_the_same_name_and_the_next_run_does_what_is_missing() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in/more"));
        Files.writeString(folder.resolve("in/ten"), "10");
        Files.writeString(inputs.resolve("thousand"), "1000");
        Files.writeString(inputs.resolve("word"), "many");
        Result first = compute(folder.resolve("in"));
        assertThat(first.exitCode()).as(first.err()).isEqualTo(1);
        assertThat(folder.resolve("out/ten")).hasContent("4");
        assertThat(folder.resolve("out/more/thousand")).hasContent("168");
        assertThat(first.lines())
                .contains(
                        "{\"event\":\"failed-unit\",\"unit\":\"more/word\",\"reason\":\"the program exited with code 2: a number is wanted\"}")
                .endsWith("{\"event\":\"summary\",\"units\":3,\"done\":2,\"failed\":1,\"computations\":3}");
        Files.writeString(inputs.resolve("word"), "100");
        Result second = compute(folder.resolve("in"));
        assertThat(second.lines())
                .containsExactly("{\"event\":\"summary\",\"units\":3,\"done\":3,\"failed\":0,\"computations\":1}");
        Result other = compute(folder.resolve("in"), "--fuel", "5");
        assertThat(other.exitCode()).isEqualTo(1);
        assertThat(other.err()).contains("another program, or of a run with higher limits");
    }

    @Test
    @Tag("system")
    void each_line_has_its_result_on_the_same_line() throws IOException {
        Path lines = Files.writeString(folder.resolve("numbers.jsonl"), "\uFEFF10\r\nx\r\n100\r\n");
        Result result = compute(lines);
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(folder.resolve("out/numbers.jsonl")).hasContent("4\nnull\n25");
        assertThat(compute(lines).lines().getLast())
                .as("only what failed is tried again")
                .contains("\"computations\":1");
    }

    @Test
    @Tag("system")
    void with_helpers_in_sight_it_is_the_same_and_goes_on_where_it_was() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Files.writeString(inputs.resolve("ten"), "10");
        Files.writeString(inputs.resolve("word"), "many");
        String[] arguments = {
            "compute",
            PRIMES,
            "--inputs",
            inputs.toString(),
            "--out",
            folder.resolve("out").toString(),
            "--cores",
            "1",
            "--json"
        };
        Result first = atHome().call(arguments);
        assertThat(first.exitCode()).as(first.err()).isEqualTo(1);
        assertThat(first.err()).contains("starling volunteer --bootstrap /ip4/127.0.0.1/tcp/");
        assertThat(first.lines())
                .contains(
                        "{\"event\":\"failed-unit\",\"unit\":\"word\",\"reason\":\"the program exited with code 2: a number is wanted\"}")
                .endsWith("{\"event\":\"summary\",\"units\":2,\"done\":1,\"failed\":1,\"computations\":2}");
        Files.writeString(inputs.resolve("word"), "100");
        assertThat(atHome().call(arguments).lines())
                .containsExactly("{\"event\":\"summary\",\"units\":2,\"done\":2,\"failed\":0,\"computations\":1}");
        assertThat(folder.resolve("out/word")).hasContent("25");
    }

    @Test
    void two_volunteers_compute_a_job_for_a_submitter_that_uses_no_cores() throws IOException, InterruptedException {
        String lines =
                Files.writeString(folder.resolve("numbers.jsonl"), "10\n100\n").toString();
        String out = folder.resolve("out").toString();
        Cli.Running job = atHome().start("compute", PRIMES, "--inputs", lines, "--out", out, "--cores", "0", "--json");
        job.until("needs 2 volunteers");
        Matcher invitation = Pattern.compile("STARLING_SECRET=(\\w+) starling volunteer --bootstrap (\\S+/p2p/\\w+)")
                .matcher(job.notes());
        assertThat(invitation.find()).isTrue();
        String[] volunteer = {"volunteer", "--always", "--cores", "1", "--bootstrap", invitation.group(2)};
        Cli.Running first =
                new Cli().variable("STARLING_SECRET", invitation.group(1)).start(volunteer);
        Cli.Running second =
                new Cli().variable("STARLING_SECRET", invitation.group(1)).start(volunteer);
        try {
            job.until("\"summary\"", Duration.ofMinutes(4));
            Result result = job.end();
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(folder.resolve("out/numbers.jsonl")).hasContent("4\n25");
        } finally {
            first.stop();
            second.stop();
        }
    }

    @Test
    void what_is_no_program_is_refused_with_the_reason() throws IOException {
        Path text = Files.writeString(folder.resolve("primes.c"), "int main(void) {}");
        Result refused = Cli.run(
                "compute", text.toString(), "--inputs", folder.toString(), "--out", folder.toString(), "--local");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("cannot run ", "primes.c: it is not a WebAssembly module");
    }

    @Test
    @Tag("system")
    void whoever_ends_it_is_told_how_far_it_is() throws IOException, InterruptedException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Files.writeString(inputs.resolve("a"), "10");
        Files.writeString(inputs.resolve("b"), "2000000000");
        for (String where : new String[] {"--local", "--private"}) {
            Path out = folder.resolve("out" + where);
            Cli.Running run = new Cli()
                    .onTerminal()
                    .start(
                            "compute",
                            PRIMES,
                            "--inputs",
                            inputs.toString(),
                            "--out",
                            out.toString(),
                            where,
                            "--cores",
                            "2",
                            "--json");
            // The progress line appears after the result has been both logged and counted.
            run.until("units 1/2", Duration.ofMinutes(2));
            assertThat(out.resolve(".starling-compute-log")).content().endsWith(" a\n");
            Result ended = run.stop();
            assertThat(ended.exitCode()).isEqualTo(130);
            assertThat(ended.lines().getLast())
                    .startsWith("{\"event\":\"summary\",\"units\":2,\"done\":1,\"failed\":0,");
        }
    }

    @Test
    @Tag("system")
    void an_interrupted_job_comes_back_at_its_address_and_leaves_no_key_in_the_end()
            throws IOException, InterruptedException {
        String lines =
                Files.writeString(folder.resolve("numbers.jsonl"), "10\n").toString();
        Path out = folder.resolve("out");
        Cli.Running first =
                new Cli().start("compute", PRIMES, "--inputs", lines, "--out", out.toString(), "--cores", "0");
        first.until("needs 2 volunteers");
        String invitation = first.stop().err().lines().findFirst().orElseThrow();
        assertThat(invitation).contains("/tcp/", "/p2p/");
        Result second = Cli.run("compute", PRIMES, "--inputs", lines, "--out", out.toString(), "--cores", "1");
        assertThat(second.err()).contains(invitation);
        assertThat(out.resolve(".starling-compute-peer")).doesNotExist();
    }

    @Test
    @Tag("system")
    void more_fuel_does_only_what_had_too_little() throws IOException {
        Path lines = Files.writeString(folder.resolve("numbers.jsonl"), "10\n100000\n");
        assertThat(compute(lines, "--fuel", "100000").out()).contains("allow more with --fuel");
        assertThat(compute(lines, "--fuel", "1000000000").lines())
                .containsExactly("{\"event\":\"summary\",\"units\":2,\"done\":2,\"failed\":0,\"computations\":1}");
    }

    @Test
    @Tag("system")
    void a_program_that_is_too_large_to_be_sent_says_so() throws IOException {
        Path large = Files.copy(Path.of(PRIMES), folder.resolve("large.wasm"));
        // A part for debuggers, of 16 MiB.
        Files.write(large, new byte[] {0, -128, -128, -128, 8}, StandardOpenOption.APPEND);
        Files.write(large, new byte[16 << 20], StandardOpenOption.APPEND);
        Path lines = Files.writeString(folder.resolve("numbers.jsonl"), "10\n");
        Result refused = Cli.run(
                "compute",
                large.toString(),
                "--inputs",
                lines.toString(),
                "--out",
                folder.resolve("out").toString());
        assertThat(refused.err()).contains("without debug information, or use --local");
    }

    @Test
    @Tag("system")
    void a_volunteer_without_a_way_to_find_jobs_says_so() throws InterruptedException {
        Cli.Running volunteer = atHome().start("volunteer", "--always");
        volunteer.until("only jobs on this machine");
        assertThat(volunteer.stop().err()).contains("--mdns", "--bootstrap");
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void a_job_whose_only_volunteer_pauses_says_so() throws IOException, InterruptedException {
        Cli.Running seed = new Cli().start("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--relay", "--json");
        String at = (String) ((List<?>) Json.object(seed.firstLine()).get("relay")).getFirst();
        LocalTime now = LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MINUTES);
        String later = now.plusHours(3) + "-" + now.plusHours(4);
        Cli.Running volunteer = new Cli().start("volunteer", "--open", "--hours", later, "--bootstrap", at);
        volunteer.until("paused: ");
        String lines =
                Files.writeString(folder.resolve("numbers.jsonl"), "10\n").toString();
        String out = folder.resolve("out").toString();
        Cli.Running job = new Cli()
                .start("compute", PRIMES, "--inputs", lines, "--out", out, "--cores", "0", "--open", "--bootstrap", at);
        job.until("no volunteer is computing", Duration.ofSeconds(45));
        assertThat(job.stop().err()).contains("in use", "--always");
        volunteer.stop();
        seed.stop();
    }

    private Cli atHome() {
        return new Cli().variable("STARLING_HOME", folder.resolve("profile").toString());
    }
}
