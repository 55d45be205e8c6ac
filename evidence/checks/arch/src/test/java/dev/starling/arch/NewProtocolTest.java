package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The protocol, the transport and the relay of the package {@code sample} need no change to Starling. */
@Tag("large")
final class NewProtocolTest {
    private static final String SAMPLE = House.ROOT + ".sample";
    private static final JavaClasses CLASSES = new ClassFileImporter().importPackages(SAMPLE);

    @Test
    void no_file_that_ships_knows_of_them() {
        assertThat(Sources.main())
                .isNotEmpty()
                .noneMatch(file -> Sources.read(file).contains(SAMPLE));
    }

    @Test
    void they_use_only_what_every_application_may_use() {
        assertThat(CLASSES.stream()
                        .filter(type -> !type.getName().contains("Test"))
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .map(dependency -> dependency.getTargetClass().getPackageName())
                        .filter(name -> name.startsWith(House.ROOT) && !name.equals(SAMPLE)))
                .contains("dev.starling.peer.protocol")
                .isSubsetOf(Modules.EXPORTED);
    }
}
