package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new user never meets a deprecated name. The compiler checks the code and the examples; this checks prose and signatures. */
@Tag("large")
final class DeprecatedNamesTest {
    private static final Pattern NAME = Pattern.compile("`([A-Z][\\w-]+)(\\.\\w+)?");
    private static final Set<String> EXPORTED = ModulesTest.exported();
    private static final List<JavaClass> TYPES = House.MAIN.stream()
            .filter(type -> EXPORTED.contains(type.getPackageName()) && type.isTopLevelClass())
            .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
            .toList();

    @Test
    void the_manual_mentions_no_deprecated_type_or_method() throws IOException {
        Set<String> deprecated = deprecatedNames();
        assertThat(deprecated).contains("Quest", "ProtocolHost.apart").doesNotContain("Peer.peerId");
        for (String part : List.of("README.md", "docs/tutorials", "docs/how-to", "docs/concepts", "docs/protocol")) {
            try (Stream<Path> files = Files.walk(Sources.repositoryFile(part))) {
                assertThat(files.filter(file -> file.toString().endsWith(".md"))
                                .flatMap(page -> NAME.matcher(Sources.read(page))
                                        .results()
                                        .flatMap(match -> Stream.of(
                                                match.group(1), match.group().substring(1)))
                                        .filter(deprecated::contains)
                                        .map(name -> Sources.name(page) + ": " + name)))
                        .isEmpty();
            }
        }
    }

    @Test
    void only_deprecated_methods_take_or_return_a_deprecated_type() {
        assertThat(TYPES.stream()
                        .filter(type -> !type.isAnnotatedWith(Deprecated.class))
                        .flatMap(DeprecatedNamesTest::publicMethods)
                        .filter(method -> !method.isAnnotatedWith(Deprecated.class))
                        .filter(method -> method.getAllInvolvedRawTypes().stream()
                                .anyMatch(type -> type.isAnnotatedWith(Deprecated.class)))
                        .map(JavaMethod::getFullName))
                .isEmpty();
    }

    /** Returns the deprecated types, and as {@code Type.method} the methods whose overloads are all deprecated. */
    private static Set<String> deprecatedNames() {
        Set<String> deprecated = new HashSet<>();
        Set<String> current = new HashSet<>();
        for (JavaClass type : TYPES) {
            if (type.isAnnotatedWith(Deprecated.class)) {
                deprecated.add(type.getSimpleName());
            }
            publicMethods(type)
                    .forEach(method -> (method.isAnnotatedWith(Deprecated.class) ? deprecated : current)
                            .add(type.getSimpleName() + "." + method.getName()));
        }
        deprecated.removeAll(current);
        return deprecated;
    }

    private static Stream<JavaMethod> publicMethods(JavaClass type) {
        return type.getMethods().stream().filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC));
    }
}
