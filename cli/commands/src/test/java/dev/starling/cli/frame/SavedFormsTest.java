package dev.starling.cli.frame;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.store.lines.LineInput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Text as people save it, and text from remote peers on its way to the terminal. */
class SavedFormsTest {
    @Test
    void records_are_the_same_with_every_line_ending_and_utf_16_is_refused() throws IOException {
        for (String ending : List.of("\n", "\r\n", "\r")) {
            for (Charset charset :
                    List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
                for (String mark : List.of("", "\ufeff")) {
                    String text = mark + String.join(ending, "10", "", "grün", "");
                    LineInput lines = LineInput.withAnyEnding(new ByteArrayInputStream(text.getBytes(charset)));
                    List<String> read = new ArrayList<>();
                    for (LineInput.Line line = lines.next(); line != null; line = lines.next()) {
                        read.add(line.text() + line.problem().text);
                    }
                    assertThat(read)
                            .as("%s in %s", TerminalText.inline(text), charset)
                            .isEqualTo(
                                    charset.equals(StandardCharsets.UTF_8)
                                            ? List.of("10", "", "grün")
                                            : List.of(LineInput.Problem.UTF_16.text));
                }
            }
        }
    }

    @Test
    void a_line_break_in_a_note_cannot_forge_another_line() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Shell shell =
                new Shell(InputStream.nullInputStream(), err, err, Map.of(), false, false, new CommandEnvironment());
        Console console = new Console(shell, "starling get", false, ColorMode.NEVER, Set.of());

        console.note("the sender says: no\nsaved: holiday");
        console.note(List.of("first", "second\r\nthird"));

        assertThat(err.toString(StandardCharsets.UTF_8).lines())
                .containsExactly(
                        "starling get: the sender says: no\\nsaved: holiday",
                        "starling get: first",
                        "second\\r\\nthird");
    }
}
