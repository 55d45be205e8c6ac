package dev.starling.testbed.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;

class CatalogueTest {
    @Test
    void a_module_finds_the_sources_of_claims_that_the_class_path_finds() throws Exception {
        Path classes = Path.of(Catalogue.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        ModuleReference module =
                ModuleFinder.of(classes).find("dev.starling.lab").orElseThrow();
        List<String> provided = module.descriptor().provides().stream()
                .flatMap(service -> service.providers().stream())
                .toList();
        assertThat(ServiceLoader.load(ClaimSource.class).stream()
                        .map(source -> source.type().getName()))
                .isNotEmpty()
                .containsExactlyElementsOf(provided);
    }
}
