package dev.starling.cli.frame;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatusLineTest {
    private final ByteArrayOutputStream terminal = new ByteArrayOutputStream();

    private Shell shell(OutputStream out, boolean outIsTerminal) {
        return new Shell(
                InputStream.nullInputStream(), out, terminal, Map.of(), outIsTerminal, true, new CommandEnvironment());
    }

    /** Returns the lines that remain visible. */
    private List<String> screen() {
        return terminal.toString(UTF_8)
                .replaceAll(".*\r\u001b\\[2K", "")
                .lines()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void results_notes_and_log_lines_erase_the_progress(boolean outIsTerminal) {
        Shell shell = shell(terminal, outIsTerminal);
        Console console = new Console(shell, "starling", false, ColorMode.NEVER, Set.of());
        Progress progress = new Progress(shell, true);
        progress.at("linking", 190, 190);
        console.note("a note");
        progress.at("linking", 190, 190);
        console.result(() -> new FailedEvent("an error"), () -> "a result");
        progress.at("linking", 190, 190);
        new PrintStream(shell.statusLine().wrapTerminal(terminal), true, UTF_8).println("a log line");
        progress.at("pinging", 1, 2);
        assertThat(screen()).containsExactly("starling: a note", "a result", "a log line", "pinging 1/2");
    }

    @Test
    void a_long_status_fits_80_columns_also_with_wide_characters() {
        StatusLine status = shell(terminal, true).statusLine();
        status.show("x".repeat(79));
        assertThat(screen()).containsExactly("x".repeat(79));
        status.show("x".repeat(80));
        assertThat(screen()).containsExactly("x".repeat(78) + "…");
        status.show("月".repeat(40));
        assertThat(screen()).containsExactly("月".repeat(39) + "…");
    }

    @Test
    void the_status_waits_until_a_prompt_is_answered() {
        Shell shell = shell(terminal, true);
        Console.write(shell, "Accept? ");
        shell.statusLine().show("0 %");
        terminal.writeBytes("y\n".getBytes(UTF_8));
        shell.statusLine().promptAnswered();
        shell.statusLine().show("1 %");
        assertThat(screen()).containsExactly("Accept? y", "1 %");
    }

    @Test
    void a_download_into_a_pipe_keeps_its_progress() throws IOException {
        Shell shell = shell(OutputStream.nullOutputStream(), false);
        shell.statusLine().show("50 %");
        shell.outForRemoteBytes().write(new byte[100]);
        assertThat(screen()).containsExactly("50 %");
    }
}
