package dev.starling.cli.group;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.ColorMode;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.PathConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.peer.GroupKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** One secret is one group, however it was saved; two are two. */
class SecretTest {
    private static final GroupKeys NEST = GroupKeys.derive("birds", "nest-42é");

    @TempDir
    private Path folder;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Command
    private static final class Joining extends CliCommand {
        @Mixin
        private final GroupOptions group = new GroupOptions();

        Joining(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            return 0;
        }
    }

    private GroupKeys keys(Map<String, String> environment, String... arguments) {
        Shell shell = new Shell(
                InputStream.nullInputStream(),
                new ByteArrayOutputStream(),
                err,
                environment,
                false,
                false,
                new CommandEnvironment());
        Joining command = new Joining(shell);
        CommandLine line = new CommandLine(command);
        line.registerConverter(Path.class, new PathConverter(shell));
        line.parseArgs(arguments);
        return command.group
                .resolve(command, new Console(shell, "starling", false, ColorMode.NEVER, Set.of()), null)
                .keys();
    }

    private GroupKeys inFile(String text, Charset charset) throws IOException {
        Path file = Files.write(folder.resolve("secret"), text.getBytes(charset));
        return keys(Map.of(), "--cluster", "birds", "--secret-file", file.toString());
    }

    @Test
    void a_file_gives_the_same_group_from_any_editor() throws IOException {
        for (String end : new String[] {"", "\n", "\r\n", "\n\n"}) {
            assertThat(inFile("nest-42é" + end, UTF_8)).isEqualTo(NEST);
        }
        assertThat(inFile("\ufeffnest-42é\r\n", UTF_8)).isEqualTo(NEST);
        assertThat(err.toString(UTF_8)).isEmpty();
    }

    @Test
    void a_variable_gives_it_as_well() {
        assertThat(keys(Map.of("STARLING_SECRET", "nest-42é\n"), "--cluster", "birds"))
                .isEqualTo(NEST);
    }

    @Test
    void what_is_not_utf_8_opens_no_group_at_all() {
        assertThatThrownBy(() -> inFile("\ufeffnest-42é\r\n", UTF_16LE)).hasMessageContaining("it is UTF-16");
        assertThatThrownBy(() -> inFile("nest-42é", ISO_8859_1))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContaining("byte 8 (0xe9) is not UTF-8");
        assertThatThrownBy(() -> inFile("сирень", Charset.forName("windows-1251")))
                .hasMessageContaining("is not UTF-8");
    }

    @Test
    void a_blank_around_a_secret_is_a_part_of_it_and_is_told() throws IOException {
        assertThat(inFile("nest ", UTF_8)).isNotEqualTo(inFile("nest", UTF_8));
        assertThat(err.toString(UTF_8)).contains("begins or ends with a blank");
    }

    @Test
    void a_tilde_behind_an_equals_sign_is_the_home_folder() throws IOException {
        Files.writeString(folder.resolve("key"), "nest-42é");
        assertThat(keys(Map.of("HOME", folder.toString()), "--cluster=birds", "--secret-file=~/key"))
                .isEqualTo(NEST);
    }
}
