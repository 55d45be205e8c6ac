package dev.starling.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.store.lines.Utf8InputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class TerminalTest {
    private static final Charset CODE_PAGE = Charset.forName("IBM850");

    @Test
    void a_console_gets_and_gives_text_in_its_code_page() throws IOException {
        ByteArrayOutputStream console = new ByteArrayOutputStream();
        OutputStream out = new Utf8OutputStream(console, CODE_PAGE, UnaryOperator.identity());
        for (byte one : "Grüße 語".getBytes(UTF_8)) {
            out.write(one);
        }
        assertThat(console.toString(CODE_PAGE)).isEqualTo("Grüße ?");
        InputStream in =
                new Utf8InputStream(new InputStreamReader(new ByteArrayInputStream(console.toByteArray()), CODE_PAGE));
        assertThat(new String(in.readAllBytes(), UTF_8)).isEqualTo("Grüße ?");
    }

    /** Prints what a process without the launcher finds. */
    public static void main(String[] arguments) throws IOException {
        System.out.println("out=" + StandardDescriptor.OUT.isTerminal() + " err=" + StandardDescriptor.ERR.isTerminal()
                + " in=" + StandardDescriptor.IN.reading(System.in).read());
    }

    @ParameterizedTest
    @Tag("system")
    @EnabledOnOs(OS.LINUX)
    @Timeout(60)
    @CsvSource({"</dev/null | cat, out=false err=true in=-1", "<&- >/dev/tty 2>/dev/zero, out=true err=false in=-1"})
    void each_stream_is_detected_without_the_launcher(String redirections, String found) throws IOException {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")), "install script(1) of util-linux");
        ProcessBuilder terminal = new ProcessBuilder(
                "/usr/bin/script",
                "-qec",
                "\"$JAVA\" " + TerminalTest.class.getName() + " " + redirections,
                "/dev/null");
        terminal.environment()
                .putAll(Map.of(
                        "SHELL",
                        "/bin/sh",
                        "JAVA",
                        System.getProperty("java.home") + "/bin/java",
                        "CLASSPATH",
                        location(TerminalTest.class) + ":" + location(StandardDescriptor.class) + ":"
                                + location(Utf8InputStream.class) + ":" + location(Platform.class)));
        assertThat(new String(terminal.start().getInputStream().readAllBytes(), UTF_8))
                .contains(found);
    }

    private static Path location(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }
}
