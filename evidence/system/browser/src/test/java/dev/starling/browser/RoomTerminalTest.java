package dev.starling.browser;

import static dev.starling.browser.Scripts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The line editor of {@code starling chat} in a pseudo-terminal. */
@Tag("chromium") // It uses no browser, so one run is enough.
final class RoomTerminalTest extends RoomFixture {
    private Child terminal;
    private int charsBeforeInput;

    private void shows(String pattern) {
        eventually(
                () -> assertThat(terminal.printed().substring(charsBeforeInput)).containsPattern(pattern));
    }

    private void typeAtPrompt(String keys) {
        shows("> [^\n]{0,80}\\z");
        charsBeforeInput = terminal.printed().length();
        terminal.type(keys);
    }

    @ParameterizedTest(name = "Ctrl+{0}")
    @CsvSource({"C, 130", "D, 0"})
    void a_line_is_edited_and_has_any_length_and_the_terminal_is_restored(char key, int exitCode) {
        Server peer = serve("desk");
        Child ben = inRoom(Host.LOCAL, "chat", "desk", "--bootstrap", peer.address());
        ProcessBuilder command = Host.LOCAL.command("script", "-qc", """
                trap : INT; stty cols 80 rows 24; before=$(stty -g)
                "$STARLING" chat desk --open --bootstrap "$PEER"; code=$?
                [ "$before" = "$(stty -g)" ] && echo "restored, $code."
                """, "/dev/null");
        command.environment().putAll(Map.of("TERM", "xterm", "SHELL", "/bin/sh", "PEER", peer.address()));
        terminal = closeLater(new Child(command));
        typeAtPrompt("it's \\ !! helo");
        shows("helo");
        ben.type("meanwhile\n");
        shows("(?s)meanwhile.*helo");
        typeAtPrompt("\033ODl\r");
        ben.report("message", "text", "it's \\ !! hello");
        typeAtPrompt("\033[200~" + "x".repeat(6000) + "\r/send it\033[201~\r");
        ben.report("message", "text", "x".repeat(6000));
        ben.report("message", "text", "/send it");
        typeAtPrompt("\033[200~/quit it\033[201~\tnow\r");
        ben.report("message", "text", "/quit it\tnow");
        typeAtPrompt(Character.toString(key - '@'));
        shows("restored, " + exitCode + "[.]");
    }
}
