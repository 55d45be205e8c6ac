import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Lists the exported API of a build, or compares it with a release's listing.
 *
 * <pre>
 * Api list CLASS_PATH DECLARATIONS                        prints the listing
 * Api breaks CLASS_PATH DECLARATIONS [LISTING OUTPUT]…    writes the incompatible changes since each LISTING to its OUTPUT
 * Api inaccessible CLASS_PATH DECLARATIONS                prints the types that are public to the JVM, but that source code cannot name
 * </pre>
 *
 * DECLARATIONS is a path list of {@code module-info.java} files, and may be empty.
 */
public final class Api {
    private final ModuleGraph modules;
    private final ClassIndex classes;

    private Api(List<Path> classPath, List<Path> declarations) throws IOException {
        modules = new ModuleGraph(classPath, declarations);
        classes = new ClassIndex(classPath, modules.exportedPackages());
    }

    public static void main(String[] arguments) throws IOException {
        Api api = new Api(paths(arguments[1]), paths(arguments[2]));
        switch (arguments[0]) {
            case "list" -> api.sections(false).forEach(section -> section.print(System.out));
            case "breaks" -> {
                List<Section> today = api.sections(true);
                for (int i = 3; i < arguments.length; i += 2) {
                    List<Section> release = Section.read(Path.of(arguments[i]));
                    Files.write(Path.of(arguments[i + 1]), ApiComparison.breaks(release, today));
                }
            }
            case "inaccessible" -> api.inaccessible().forEach(System.out::println);
            default -> throw new IllegalArgumentException("unknown action: " + arguments[0]);
        }
    }

    private static List<Path> paths(String list) {
        return Arrays.stream(list.split(File.pathSeparator))
                .filter(path -> !path.isEmpty())
                .map(Path::of)
                .toList();
    }

    private List<Section> sections(boolean withInherited) {
        List<Section> sections = new ArrayList<>();
        for (String name : modules.names()) {
            Section module = new Section(Entry.of("module " + name));
            modules.reachableFrom(name).forEach(reachable -> module.add(Entry.of("package " + reachable)));
            if (!module.entries().isEmpty()) {
                sections.add(module);
            }
        }
        TypeDescriber describer = new TypeDescriber(classes, withInherited);
        classes.inExportedPackages().stream()
                .filter(classes::isAccessible)
                .map(describer::describe)
                .forEach(sections::add);
        return sections;
    }

    private List<String> inaccessible() {
        return classes.inExportedPackages().stream()
                .filter(name -> ClassIndex.isVisible(classes.get(name).flags().flagsMask()))
                .filter(name -> !classes.isAccessible(name))
                .map(TypeDescriber::dotted)
                .toList();
    }
}
