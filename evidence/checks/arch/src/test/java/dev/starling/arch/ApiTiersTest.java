package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.lang.model.element.Modifier;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The modules export exactly the packages of {@code dist/api/exports.txt}, and each package is documented as its tier requires. */
class ApiTiersTest {
    private static final Map<String, String> LABELS =
            Map.of("application", "Application API", "extension", "Extension API", "low-level", "Low-level API");
    private static final Pattern EXAMPLE = Pattern.compile("(?s)<pre>\\{@code(.*?)}</pre>");
    private static final String EXAMPLE_CLASS = """
            import dev.starling.core.*;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;
            %s
            class %s {
                static World world;
                static Peer peer;
                static PeerId peerId;
                static Multiaddr address;

                void example() throws Exception {%s}
            }
            """;

    /** The tier of each exported package. */
    private static final Map<String, String> TIERS = Sources.read(Sources.repositoryFile("dist/api/exports.txt"))
            .lines()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> line.split(" "))
            .collect(Collectors.toMap(columns -> columns[1], columns -> columns[0]));

    @Test
    void the_modules_export_exactly_the_listed_packages() {
        assertThat(ModulesTest.exported()).containsExactlyInAnyOrderElementsOf(TIERS.keySet());
    }

    @Test
    void the_comment_of_each_exported_package_names_its_tier() {
        assertThat(TIERS)
                .allSatisfy((name, tier) ->
                        assertThat(packageComment(name)).as(name).contains("<b>" + LABELS.get(tier) + ".</b>"));
    }

    @Test
    void each_application_package_has_an_example_that_compiles(@TempDir Path classes) {
        String imports = applicationPackages().stream()
                .map(name -> "import " + name + ".*;")
                .collect(Collectors.joining());
        List<JavaFileObject> examples = new ArrayList<>();
        for (String name : applicationPackages()) {
            Matcher example = EXAMPLE.matcher(packageComment(name));
            assertThat(example.find()).as("%s has an example", name).isTrue();
            String className = name.replace('.', '_');
            String code = example.group(1).replaceAll("(?m)^ \\*", "");
            examples.add(SourceScan.source(className + ".java", EXAMPLE_CLASS.formatted(imports, className, code)));
        }
        StringWriter errors = new StringWriter();
        List<String> options = List.of(
                "-proc:none",
                "-Xlint:deprecation",
                "-Werror",
                "-d",
                classes.toString(),
                "-cp",
                System.getProperty("java.class.path"));
        boolean compiled = ToolProvider.getSystemJavaCompiler()
                .getTask(errors, null, null, options, null, examples)
                .call();
        assertThat(compiled).as("%s", errors).isTrue();
    }

    @Test
    @Tag("large")
    void every_public_type_and_member_of_the_application_api_has_a_comment() throws IOException {
        List<JavaFileObject> sources = applicationPackages().stream()
                .flatMap(name -> Sources.java(folder(name)).stream()
                        .filter(file -> file.getParent().equals(folder(name))))
                .map(file -> SourceScan.source(Sources.name(file), Sources.read(file)))
                .toList();
        assertThat(sources).hasSizeGreaterThan(100);
        assertThat(undocumented(sources)).isEmpty();
    }

    @Test
    void a_missing_comment_is_found() throws IOException {
        JavaFileObject source = SourceScan.source("A.java", """
                /** Documented. */
                public interface A {
                    void missing();
                    @Override String toString();
                    final class B {
                        void internal() {}
                    }
                }
                """);
        assertThat(undocumented(List.of(source))).containsExactly("A.missing", "A.B");
    }

    private static List<String> undocumented(List<JavaFileObject> sources) throws IOException {
        JavacTask task =
                (JavacTask) ToolProvider.getSystemJavaCompiler().getTask(null, null, null, null, null, sources);
        List<String> found = new ArrayList<>();
        for (CompilationUnitTree unit : task.parse()) {
            unit.getTypeDecls()
                    .forEach(type -> visit(DocTrees.instance(task), new TreePath(new TreePath(unit), type), "", found));
        }
        return found;
    }

    /** Overrides inherit their comment, and the type's comment covers its constructors and enum constants. */
    private static void visit(DocTrees trees, TreePath path, String prefix, List<String> found) {
        Tree owner = path.getParentPath().getLeaf();
        String name = switch (path.getLeaf()) {
            case ClassTree type when isPublic(type.getModifiers(), owner) -> "" + type.getSimpleName();
            case MethodTree method
            when isPublic(method.getModifiers(), owner)
                    && method.getReturnType() != null
                    && !method.getModifiers().toString().contains("@Override") -> "" + method.getName();
            case VariableTree field
            when isPublic(field.getModifiers(), owner) && owner.getKind() != Tree.Kind.ENUM -> "" + field.getName();
            default -> "";
        };
        if (name.isEmpty()) {
            return;
        }
        if (trees.getDocComment(path) == null) {
            found.add(prefix + name);
        }
        if (path.getLeaf() instanceof ClassTree type) {
            type.getMembers().forEach(member -> visit(trees, new TreePath(path, member), prefix + name + ".", found));
        }
    }

    private static boolean isPublic(ModifiersTree modifiers, Tree owner) {
        return modifiers.getFlags().contains(Modifier.PUBLIC)
                || (owner.getKind() == Tree.Kind.INTERFACE
                        && !modifiers.getFlags().contains(Modifier.PRIVATE));
    }

    private static List<String> applicationPackages() {
        Map<String, String> sorted = new TreeMap<>(TIERS);
        sorted.values().removeIf(tier -> !tier.equals("application"));
        return List.copyOf(sorted.keySet());
    }

    private static String packageComment(String name) {
        return Sources.read(folder(name).resolve("package-info.java"));
    }

    private static Path folder(String name) {
        return Sources.modules().stream()
                .map(module -> module.resolve("src/main/java").resolve(name.replace('.', '/')))
                .filter(folder -> Files.exists(folder.resolve("package-info.java")))
                .findFirst()
                .orElseThrow();
    }
}
