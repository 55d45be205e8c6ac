package dev.starling.study.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The testbed's output on a terminal of 80 by 24, and the browser that it opens. */
@Timeout(120)
@Tag("system")
class TestbedTerminalTest {
    private static String[] testbed(String options) {
        return ("testbed --peers 3 --port 0 --color never " + options).split(" ", -1);
    }

    /** Returns a desktop whose xdg-open records its argument in xdg-open.url, and fails. */
    private static Cli desktop(Path folder, String display) throws IOException {
        Path opener = Files.writeString(folder.resolve("xdg-open"), "#!/bin/sh\necho \"$1\" >>\"$0.url\"\nexit 3\n");
        Files.setPosixFilePermissions(opener, PosixFilePermissions.fromString("rwx------"));
        return new Cli().variables(Map.of("DISPLAY", display, "PATH", folder.toString()));
    }

    @Test
    void the_last_line_is_the_address_and_no_table_precedes_it() {
        Result result = new Cli().onTerminal().reads("quit\n").call(testbed("--simulated --no-browser"));
        assertThat(result.lines()).singleElement().asString().endsWith(": ok");
        assertThat(result.err().replace("\r\u001b[2K", "").lines().toList().getLast())
                .matches("page: http://localhost:[0-9]+/#token=.{43}")
                .hasSizeLessThan(80);
    }

    @ParameterizedTest
    @CsvSource({"srp, udp", "libp2p, tcp", "quic, quic"})
    void status_prints_a_table_that_fits(String transport, String reported) {
        Result result =
                new Cli().onTerminal().reads("status\nquit\n").call(testbed("--no-browser --transport " + transport));
        assertThat(result.lines().getFirst()).startsWith("real world, " + reported + ": 3 peers");
        assertThat(result.lines().subList(1, result.lines().size() - 1))
                .hasSize(4)
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--simulated", "--simulated --overlay gossip"})
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the stand-in for the browser replaces xdg-open")
    void the_browser_gets_a_ticket_instead_of_the_token_and_its_failure_is_reported(
            String options, @TempDir Path folder) throws Exception {
        Running running = desktop(folder, ":0").onTerminal().start(testbed(options));
        running.until("cannot open a browser (exit code 3); open this address\npage: http");
        String notes = running.stop().err();
        String opened = Files.readString(folder.resolve("xdg-open.url")).strip();
        assertThat(opened).matches("http://localhost:[0-9]+/#ticket=.{43}");
        assertThat(notes).contains("opening the page").doesNotContain(opened.substring(opened.indexOf('=')));
    }

    @ParameterizedTest
    @CsvSource({
        "--no-browser, :0, true",
        "--json, :0, true",
        "--once, :0, true",
        "--no-page, :0, true",
        "--seed=1, '', true",
        "--seed=1, :0, false"
    })
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the stand-in for the browser replaces xdg-open")
    void no_browser_opens_without_an_interactive_desktop(
            String option, String display, boolean terminal, @TempDir Path folder) throws IOException {
        Cli cli = desktop(folder, display).reads("quit\n");
        Result result = (terminal ? cli.onTerminal() : cli).call(testbed("--simulated " + option));
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).doesNotContain("opening the page");
        assertThat(folder.resolve("xdg-open.url")).doesNotExist();
    }
}
