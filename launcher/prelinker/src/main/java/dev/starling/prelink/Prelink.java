package dev.starling.prelink;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Rewrites some of the program's jars so that it starts faster and needs less memory. Equal input jars give equal
 * output jars.
 */
public final class Prelink {
    private Prelink() {}

    /** The only argument is a folder that holds all jars of the program. */
    public static void main(String[] args) throws IOException {
        List<Path> jars;
        try (Stream<Path> files = Files.list(Path.of(args[0]))) {
            jars = files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
        List<URL> classPath = new ArrayList<>();
        for (Path jar : jars) {
            classPath.add(jar.toUri().toURL());
        }
        Map<Path, Path> copies = new TreeMap<>();
        try (URLClassLoader all = new URLClassLoader(classPath.toArray(URL[]::new))) {
            // Recomputing a method's stack maps needs the superclasses of the types that it uses.
            ClassFile classes = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(
                    ClassHierarchyResolver.ofResourceParsing(all).cached()));
            for (Path jar : jars) {
                String name = jar.getFileName().toString();
                if (name.startsWith("starling-")) {
                    copies.put(jar, rewriteClasses(jar, classes, InvokeDynamicRewriter::rewrite));
                } else if (name.startsWith("picocli-")) {
                    copies.put(jar, rewriteClasses(jar, classes, ClassVersionUpgrade::apply));
                } else if (name.startsWith("bcprov-")) {
                    copies.put(jar, rewrite(jar, new BouncyCastleTrimmer()));
                }
            }
        }
        // Windows cannot replace a jar that the class loader has open. The target of a symbolic link stays unchanged.
        for (Map.Entry<Path, Path> copy : copies.entrySet()) {
            Files.move(copy.getValue(), copy.getKey(), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Writes a copy whose classes are transformed and have no tables of local variables, and returns its path. */
    private static Path rewriteClasses(Path jar, ClassFile classes, BiFunction<ClassFile, byte[], byte[]> transform)
            throws IOException {
        return rewrite(
                jar,
                EntryRewriter.ofClasses(bytes -> LocalVariableRemoval.apply(classes, transform.apply(classes, bytes))));
    }

    /** Writes a copy beside the jar, and returns its path. */
    private static Path rewrite(Path jar, EntryRewriter rewriter) throws IOException {
        Path rewritten = jar.resolveSibling(jar.getFileName() + ".new");
        try (ZipFile from = new ZipFile(jar.toFile());
                ZipOutputStream to = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(rewritten)))) {
            for (ZipEntry entry : Collections.list(from.entries())) {
                if (!rewriter.keeps(entry.getName())) {
                    continue;
                }
                ZipEntry copy = new ZipEntry(entry.getName());
                copy.setTimeLocal(entry.getTimeLocal());
                to.putNextEntry(copy);
                try (InputStream in = from.getInputStream(entry)) {
                    to.write(rewriter.rewrite(entry.getName(), in.readAllBytes()));
                }
            }
        }
        return rewritten;
    }
}
