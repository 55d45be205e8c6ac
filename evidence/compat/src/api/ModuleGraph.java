import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Starling's modules, and the packages that a program can use when it requires one of them. */
final class ModuleGraph {
    private static final Pattern COMMENT = Pattern.compile("(?s)/\\*.*?\\*/|//[^\n]*");
    private static final Pattern MODULE = Pattern.compile("\\bmodule\\s+([\\w.]+)\\s*\\{");
    private static final Pattern EXPORTS = Pattern.compile("\\bexports\\s+([\\w.]+)\\s*;");
    private static final Pattern TRANSITIVE = Pattern.compile("\\brequires\\s+transitive\\s+([\\w.]+)\\s*;");

    private final Map<String, ModuleDescriptor> modules = new TreeMap<>();

    /**
     * @param compiled modular jars or exploded modules
     * @param declarations {@code module-info.java} files. A module that has no compiled descriptor is read from source.
     */
    ModuleGraph(List<Path> compiled, List<Path> declarations) throws IOException {
        for (Path declaration : declarations) {
            add(parse(declaration));
        }
        for (Path path : compiled) {
            if (Files.isDirectory(path) || path.getFileName().toString().startsWith("starling")) {
                ModuleFinder.of(path).findAll().forEach(module -> add(module.descriptor()));
            }
        }
    }

    private void add(ModuleDescriptor module) {
        if (module.name().startsWith("dev.starling")) {
            modules.put(module.name(), module);
        }
    }

    private static ModuleDescriptor parse(Path declaration) throws IOException {
        String source = COMMENT.matcher(Files.readString(declaration)).replaceAll(" ");
        Matcher name = MODULE.matcher(source);
        if (!name.find()) {
            throw new IOException(declaration + " declares no module");
        }
        ModuleDescriptor.Builder module = ModuleDescriptor.newModule(name.group(1));
        TRANSITIVE
                .matcher(source)
                .results()
                .forEach(required -> module.requires(Set.of(Requires.Modifier.TRANSITIVE), required.group(1)));
        EXPORTS.matcher(source).results().forEach(exported -> module.exports(exported.group(1)));
        return module.build();
    }

    Set<String> names() {
        return modules.keySet();
    }

    /** The packages that the module exports to all modules, directly or through {@code requires transitive}. */
    Set<String> reachableFrom(String name) {
        Set<String> packages = new TreeSet<>();
        ModuleDescriptor module = modules.get(name);
        if (module == null) {
            return packages;
        }
        module.exports().stream()
                .filter(exports -> !exports.isQualified())
                .forEach(exports -> packages.add(exports.source()));
        for (Requires requires : module.requires()) {
            // A static dependency is not resolved at run time.
            if (requires.modifiers().contains(Requires.Modifier.TRANSITIVE)
                    && !requires.modifiers().contains(Requires.Modifier.STATIC)) {
                packages.addAll(reachableFrom(requires.name()));
            }
        }
        return packages;
    }

    Set<String> exportedPackages() {
        Set<String> packages = new TreeSet<>();
        names().forEach(name -> packages.addAll(reachableFrom(name)));
        return packages;
    }
}
