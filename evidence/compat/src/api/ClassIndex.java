import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.attribute.InnerClassInfo;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The class files of one build and of the JDK, by internal name. No class is loaded. */
final class ClassIndex {
    private final ClassLoader files;
    private final Set<String> exportedPackages;
    private final Set<String> inExportedPackages = new TreeSet<>();
    private final Map<String, ClassModel> parsed = new HashMap<>();

    ClassIndex(List<Path> classPath, Set<String> exportedPackages) throws IOException {
        this.exportedPackages = exportedPackages;
        List<URL> urls = new ArrayList<>();
        for (Path path : classPath) {
            urls.add(path.toUri().toURL());
            if (Files.isDirectory(path)) {
                scan(path);
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(path)) {
                    scan(jar.getPath("/"));
                }
            }
        }
        for (String name : exportedPackages) {
            String prefix = name.replace('.', '/') + "/";
            if (inExportedPackages.stream().noneMatch(type -> type.startsWith(prefix))) {
                throw new IOException("the class path lacks " + name + "; add its module to UNSHIPPED_MODULES");
            }
        }
        files = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private void scan(Path root) throws IOException {
        for (String name : exportedPackages) {
            String prefix = name.replace('.', '/') + "/";
            if (Files.isDirectory(root.resolve(prefix))) {
                try (Stream<Path> list = Files.list(root.resolve(prefix))) {
                    list.map(file -> file.getFileName().toString())
                            .filter(file -> file.endsWith(".class"))
                            .forEach(file -> inExportedPackages.add(prefix + file.substring(0, file.lastIndexOf('.'))));
                }
            }
        }
    }

    Set<String> inExportedPackages() {
        return inExportedPackages;
    }

    ClassModel get(String name) {
        return parsed.computeIfAbsent(name, _ -> {
            try (InputStream in = files.getResourceAsStream(name + ".class")) {
                if (in == null) {
                    throw new IOException("the class path does not contain " + name);
                }
                return ClassFile.of().parse(in.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** The modifiers as the source declares them. Those of a nested type are in its InnerClasses attribute. */
    int flags(String name) {
        return nesting(name).map(InnerClassInfo::flagsMask).orElse(get(name).flags().flagsMask());
    }

    private Optional<InnerClassInfo> nesting(String name) {
        return get(name).findAttribute(Attributes.innerClasses()).stream()
                .flatMap(attribute -> attribute.classes().stream())
                .filter(inner -> inner.innerClass().asInternalName().equals(name))
                .findFirst();
    }

    /** Whether source code outside Starling can name the type. */
    boolean isAccessible(String name) {
        String inPackage = name.substring(0, name.lastIndexOf('/')).replace('/', '.');
        if (!isVisible(flags(name)) || (name.startsWith("dev/starling/") && !exportedPackages.contains(inPackage))) {
            return false;
        }
        return nesting(name)
                .map(inner -> inner.outerClass()
                        .filter(outer -> isAccessible(outer.asInternalName()))
                        .isPresent())
                .orElse(true);
    }

    static boolean isVisible(int flags) {
        return (flags & (ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED)) != 0 && (flags & ClassFile.ACC_SYNTHETIC) == 0;
    }

    /** The type and its supertypes in the order of method resolution: classes, then interfaces, each before its supertypes. */
    SequencedSet<String> hierarchy(String name) {
        SequencedSet<String> classes = new LinkedHashSet<>();
        SequencedSet<String> interfaces = new LinkedHashSet<>();
        for (Optional<String> next = Optional.of(name); next.isPresent(); ) {
            ClassModel type = get(next.get());
            classes.add(next.get());
            addInterfaces(type, interfaces);
            next = type.superclass().map(superclass -> superclass.asInternalName());
        }
        classes.addAll(interfaces.reversed());
        return classes;
    }

    private void addInterfaces(ClassModel type, Set<String> supertypesFirst) {
        for (var implemented : type.interfaces()) {
            addInterfaces(get(implemented.asInternalName()), supertypesFirst);
            supertypesFirst.add(implemented.asInternalName());
        }
    }
}
