package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Shell;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * A command checks every table of the configuration file with the model of that table's command. The launcher gives some commands only the
 * jars of a host, so every model must load with those.
 */
@Tag("large")
final class HostJarsTest {
    @Test
    void the_model_of_every_command_loads_with_the_jars_of_a_host() throws IOException, ReflectiveOperationException {
        try (URLClassLoader loader = new URLClassLoader(hostClassPath(), ClassLoader.getPlatformClassLoader())) {
            assertThatThrownBy(() -> loader.loadClass("tools.jackson.databind.JsonNode"))
                    .isInstanceOf(ClassNotFoundException.class);

            Supplier<?> models = (Supplier<?>)
                    loader.loadClass(AllModels.class.getName()).getConstructor().newInstance();
            assertThat(models.get()).isEqualTo(new AllModels().get());
        }
    }

    /** Returns this test's class path without the jars that {@code launcher/layout.sh} withholds from a host. */
    private static URL[] hostClassPath() throws IOException {
        Matcher branch =
                Pattern.compile("(?m)^ +(.*)\\) host\\+=").matcher(Files.readString(Path.of("../launcher/layout.sh")));
        assertThat(branch.find()).isTrue();
        Pattern hostJar = Pattern.compile(branch.group(1).replace(" ", "").replace("*", ".*"));
        List<URL> kept = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            if (Files.isDirectory(path)
                    || hostJar.matcher(String.valueOf(path.getFileName())).matches()) {
                kept.add(path.toUri().toURL());
            }
        }
        return kept.toArray(URL[]::new);
    }

    /** Builds the models of all commands and their actions, and returns the commands' names. */
    public static final class AllModels implements Supplier<List<String>> {
        @Override
        public List<String> get() {
            CommandLine program = CommandModel.tree(new Shell(
                    InputStream.nullInputStream(),
                    OutputStream.nullOutputStream(),
                    OutputStream.nullOutputStream(),
                    Map.of(),
                    false,
                    false,
                    new CommandEnvironment()));
            return List.copyOf(program.getSubcommands().keySet());
        }
    }
}
