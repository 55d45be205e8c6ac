package dev.starling.arch;

import java.io.File;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The published modules, which are those with a descriptor. */
final class Modules {
    static final List<ModuleDescriptor> PUBLISHED = descriptors();

    /** The packages of the public API. */
    static final Set<String> EXPORTED = PUBLISHED.stream()
            .flatMap(module -> module.exports().stream())
            .filter(exports -> !exports.isQualified())
            .map(ModuleDescriptor.Exports::source)
            .collect(Collectors.toUnmodifiableSet());

    private Modules() {}

    /** Reads the descriptors on the class path, from folders of classes or from jars. */
    private static List<ModuleDescriptor> descriptors() {
        Path[] entries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> Files.exists(entry.resolve("module-info.class"))
                        || entry.getFileName().toString().matches("starling-.*\\.jar"))
                .filter(entry -> !entry.toString().endsWith("-tests.jar"))
                .toArray(Path[]::new);
        return ModuleFinder.of(entries).findAll().stream()
                .map(ModuleReference::descriptor)
                .filter(module -> module.name().startsWith(House.ROOT) && !module.isAutomatic())
                .toList();
    }
}
