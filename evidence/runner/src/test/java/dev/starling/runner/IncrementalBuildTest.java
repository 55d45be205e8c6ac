package dev.starling.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The module {@code upper} depends on {@code lower}, and its class {@code User} inlines a constant of {@code Limits}. */
class IncrementalBuildTest {
    private static final String LIMITS = "lower/src/main/java/p/Limits.java";
    private static final String USER = "upper/src/test/java/p/User.java";

    @TempDir
    Path root;

    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private long clockMs = 1_000_000;

    @BeforeEach
    void buildTwoModules() throws IOException {
        write("copy/modules", "upper\nlower\n");
        for (String module : List.of("upper", "lower")) {
            write(module + "/pom.xml", "<maven.compiler.release>21</maven.compiler.release>");
            Path folder = root.resolve("copy/" + module);
            String dependencies = module.equals("upper") ? ":" + root.resolve("copy/lower/classes") : "";
            write("copy/" + module + "/classpath", folder + "/test-classes:" + folder + "/classes" + dependencies);
        }
        write("copy/started", "");
        write(LIMITS, limits(1, 10));
        write(USER, "package p; public class User { public static int sum = Limits.MAX + Limits.extra(); }");
        write("upper/src/test/java/p/Unrelated.java", "package p; class Unrelated {}");
        build().startIndexes();
        assertThat(update("upper")).isTrue();
    }

    @Test
    void nothing_is_compiled_without_an_edit() throws IOException {
        assertThat(update("upper")).isTrue();
        assertThat(log.toString(UTF_8)).isEmpty();
    }

    @Test
    void an_edit_of_a_method_body_compiles_only_that_file() throws Exception {
        write(LIMITS, limits(1, 20));
        assertThat(update("upper")).isTrue();
        assertThat(log.toString(UTF_8).lines()).containsExactly("Compiling 1 file of lower.");
        assertThat(sum()).isEqualTo(21);
    }

    @Test
    void a_changed_constant_reaches_its_user_even_if_another_module_is_tested_first() throws Exception {
        write(LIMITS, limits(2, 10));
        assertThat(update("lower")).isTrue();
        assertThat(update("upper")).isTrue();
        assertThat(log.toString(UTF_8).lines()).containsExactly("Compiling 1 file of upper.");
        assertThat(sum()).isEqualTo(12);
    }

    @Test
    void a_file_that_is_replaced_by_an_older_one_is_compiled() throws Exception {
        clockMs = 0;
        write(LIMITS, limits(1, 30));
        assertThat(update("upper")).isTrue();
        assertThat(sum()).isEqualTo(31);
    }

    @Test
    void the_user_of_a_removed_class_fails_to_compile_until_the_class_is_back() throws Exception {
        Files.delete(root.resolve(LIMITS));
        assertThat(update("upper")).isFalse();
        assertThat(update("upper")).isFalse();
        assertThat(log.toString(UTF_8)).contains("User.java");

        write(LIMITS, limits(3, 10));
        assertThat(update("upper")).isTrue();
        assertThat(sum()).isEqualTo(13);
    }

    @Test
    void a_removed_nested_class_leaves_no_class_file() throws IOException {
        write(USER, "package p; class User { class Inner {} }");
        assertThat(update("upper")).isTrue();
        write(USER, "package p; class User {}");
        assertThat(update("upper")).isTrue();
        assertThat(root.resolve("copy/upper/test-classes/p/User$Inner.class")).doesNotExist();
    }

    @Test
    void the_language_level_of_the_module_applies() throws IOException {
        write(USER, "package p; class User { void unnamed() { int _ = 1; } }");
        assertThat(update("upper")).isFalse();
    }

    @Test
    void resources_are_copied_and_removed() throws IOException {
        write("lower/src/main/resources/web/a page.html", "text");
        assertThat(update("upper")).isTrue();
        assertThat(root.resolve("copy/lower/classes/web/a page.html")).hasContent("text");

        Files.delete(root.resolve("lower/src/main/resources/web/a page.html"));
        assertThat(update("upper")).isTrue();
        assertThat(root.resolve("copy/lower/classes/web/a page.html")).doesNotExist();
    }

    private static String limits(int constant, int extra) {
        return "package p; class Limits { static final int MAX = " + constant + "; static int extra() { return " + extra
                + "; } }";
    }

    private void write(String name, String content) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        clockMs += 1000;
        Files.setLastModifiedTime(Files.writeString(file, content), FileTime.fromMillis(clockMs));
    }

    private IncrementalBuild build() throws IOException {
        return new IncrementalBuild(root, root.resolve("copy"), new PrintStream(log, true, UTF_8));
    }

    private boolean update(String module) throws IOException {
        log.reset();
        return build().update(List.of(module));
    }

    private int sum() throws Exception {
        URL[] folders = {
            root.resolve("copy/upper/test-classes").toUri().toURL(),
            root.resolve("copy/lower/classes").toUri().toURL()
        };
        try (URLClassLoader loader = new URLClassLoader(folders)) {
            return loader.loadClass("p.User").getField("sum").getInt(null);
        }
    }
}
