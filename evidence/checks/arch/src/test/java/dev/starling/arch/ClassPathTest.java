package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The launcher starts some commands with only the jars of a host. Other tests have all jars on their class path, so they would not notice that
 * a rare path of such a command needs another library.
 */
@Tag("large")
final class ClassPathTest {
    /** The package of each pattern for a host's jars in {@code launcher/layout.sh}. */
    private static final Map<String, String> HOST_JARS = Map.of(
            "starling-*", "dev.starling.",
            "picocli-*", "picocli.",
            "netty-*", "io.netty.",
            "bcprov-*", "org.bouncycastle.",
            "jackson-core-*", "tools.jackson.core.",
            "qrcodegen-*", "io.nayuki.qrcodegen.",
            "tomlj-*", "org.tomlj.");

    /** The JVM ignores an annotation whose class is missing, so JSpecify needs no jar. */
    private static final List<String> WITHOUT_JAR = List.of("java.", "javax.", "jdk.", "com.sun.", "org.jspecify.");

    /** The class of each command that gets a host's jars. */
    private static final Map<String, String> HOST_COMMANDS = Map.of(
            "ping", "PingCommand",
            "identify", "IdentifyCommand",
            "up", "UpCommand",
            "send", "SendCommand",
            "get", "GetCommand",
            "receive", "GetCommand",
            "torrent", "TorrentCommand",
            "ipfs", "IpfsCommand");

    @Test
    void a_command_that_gets_the_jars_of_a_host_reaches_no_other_library() {
        HOST_COMMANDS.forEach((name, type) ->
                assertThat(missingDependencies(command(type))).as(name).isEmpty());
    }

    @Test
    void a_library_that_a_command_reaches_only_through_other_classes_is_found() {
        assertThat(missingDependencies(command("ExposeCommand")))
                .contains("LockoutGuard needs tools.jackson.databind.JsonNode");
    }

    @Test
    void the_launcher_has_the_same_jars_and_commands_as_this_test() {
        String layout = Sources.read(Sources.repositoryFile("launcher/layout.sh"));
        assertThat(matches("(?m)^ +(.*)\\) host\\+=", layout)
                        .flatMap(match -> Stream.of(match.group(1).split(" \\| "))))
                .containsExactlyInAnyOrderElementsOf(HOST_JARS.keySet());

        String profiles = Sources.read(Sources.repositoryFile("launcher/profiles.sh"));
        assertThat(matches("(?m)^ {4}('[^)]*)\\)(.*(?:\\n {6}.*)*)", profiles)
                        .filter(branch -> branch.group(2).matches("(?s).*\\buse \\w+ host .*"))
                        .flatMap(branch -> matches("(?:^|\\| )'(\\w+) '", branch.group(1)))
                        .map(pattern -> pattern.group(1)))
                .hasSameElementsAs(HOST_COMMANDS.keySet());
    }

    private static Stream<MatchResult> matches(String expression, String text) {
        return Pattern.compile(expression).matcher(text).results();
    }

    private static JavaClass command(String simpleName) {
        List<JavaClass> candidates = House.MAIN.stream()
                .filter(type -> type.getName().startsWith("dev.starling.cli.")
                        && type.getSimpleName().equals(simpleName))
                .toList();
        assertThat(candidates).as(simpleName).hasSize(1);
        return candidates.getFirst();
    }

    /** Follows all dependencies between Starling's classes, and returns those that lead out of a host's jars. */
    private static Set<String> missingDependencies(JavaClass command) {
        Set<String> missing = new TreeSet<>();
        Set<JavaClass> reached = new HashSet<>(Set.of(command));
        Deque<JavaClass> pending = new ArrayDeque<>(reached);
        while (!pending.isEmpty()) {
            JavaClass origin = pending.remove();
            for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                JavaClass target = dependency.getTargetClass().getBaseComponentType();
                if (!isAvailable(target)) {
                    missing.add(origin.getSimpleName() + " needs " + target.getName());
                } else if (target.getName().startsWith(House.ROOT) && reached.add(target)) {
                    pending.add(target);
                }
            }
        }
        return missing;
    }

    private static boolean isAvailable(JavaClass type) {
        return type.isPrimitive()
                || Stream.concat(WITHOUT_JAR.stream(), HOST_JARS.values().stream())
                        .anyMatch(type.getName()::startsWith);
    }
}
