package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A long parameter list is easy to get wrong and cannot grow compatibly, so only the listed types have one. */
@Tag("large")
final class ConstructorsTest {
    private static final int PARAMETERS_MAX = 6;
    private static final String EXEMPT = "evidence/checks/arch/long-constructors.txt";

    public record Brief(int a, int b, int c, int d, int e, int f) {}

    public record Positional(int a, int b, int c, int d, int e, int f, int g) {}

    @Test
    void no_new_exported_constructor_has_more_than_six_parameters() {
        Set<String> exported = Modules.EXPORTED;
        List<String> exempt =
                Sources.read(Sources.repositoryFile(EXEMPT)).lines().toList();
        assertThat(House.MAIN.stream()
                        .filter(type -> exported.contains(type.getPackageName()) && isPublic(type))
                        .flatMap(ConstructorsTest::longConstructors))
                .isNotEmpty()
                .filteredOn(constructor -> !exempt.contains(constructor.substring(0, constructor.indexOf(' '))))
                .as("constructors that need a builder instead")
                .isEmpty();
    }

    @Test
    void a_constructor_with_seven_parameters_is_found() {
        assertThat(new ClassFileImporter()
                        .importClasses(Brief.class, Positional.class).stream()
                                .flatMap(ConstructorsTest::longConstructors))
                .containsExactly(Positional.class.getName() + " <init>(IIIIIII)V");
    }

    private static boolean isPublic(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(ConstructorsTest::isPublic).orElse(true);
    }

    private static Stream<String> longConstructors(JavaClass type) {
        return type.getConstructors().stream()
                .filter(one -> one.getModifiers().contains(JavaModifier.PUBLIC)
                        || one.getModifiers().contains(JavaModifier.PROTECTED))
                .filter(one -> one.getRawParameterTypes().size() > PARAMETERS_MAX)
                .map(one -> type.getName() + " <init>" + one.getDescriptor());
    }
}
