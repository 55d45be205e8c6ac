package dev.starling.arch;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;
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
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The public API is what the user pages show and what its signatures need. All of it is listed and documented. */
class PublicApiTest {
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
    private static final Pattern TYPE_NAME = Pattern.compile("\\b[A-Z]\\w+");
    private static final Pattern EXAMPLE = Pattern.compile("(?s)<pre>\\{@code(.*?)}</pre>");
    private static final String EXAMPLE_CLASS = """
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

    @Test
    @Tag("large")
    void the_listing_shows_the_public_api() {
        assertThat(Sources.read(PublicApi.LISTING).lines())
                .as("dist/api/api.txt; if the change is intended, run dist/api/update")
                .containsExactlyElementsOf(PublicApi.listing().lines().toList());
    }

    @Test
    void each_package_of_a_published_module_is_exported_or_named_internal() {
        assertThat(Modules.PUBLISHED.stream().flatMap(module -> module.packages().stream()))
                .contains("dev.starling.peer", "dev.starling.internal.srp")
                .filteredOn(name -> Modules.EXPORTED.contains(name) == name.startsWith("dev.starling.internal."))
                // The files of a page lie in a folder below their class.
                .filteredOn(name -> findFolder(name).isPresent())
                .isEmpty();
    }

    @Test
    void the_bom_lists_exactly_the_modules_that_have_a_descriptor() {
        Stream<String> artifacts = Pattern.compile("<artifactId>(starling(?!-bom)[\\w-]*)<")
                .matcher(Sources.read(Sources.repositoryFile("dist/bom/pom.xml")))
                .results()
                .map(match -> "dev." + match.group(1).replace('-', '.'));
        assertThat(Modules.PUBLISHED).extracting(ModuleDescriptor::name).hasSameElementsAs(artifacts.toList());
    }

    @Test
    @Tag("large")
    void no_public_signature_needs_a_type_outside_the_api() {
        Set<String> api = PublicApi.TYPES.stream().map(Class::getName).collect(toSet());
        assertThat(PublicApi.TYPES.stream()
                        .flatMap(type -> PublicApi.mentionedBy(type)
                                .filter(name -> !api.contains(name))
                                .map(name -> type.getName() + " needs " + name)))
                .isEmpty();
    }

    @Test
    @Tag("large")
    void a_type_is_public_only_if_a_user_page_shows_it_or_a_public_signature_needs_it() throws IOException {
        Set<String> shown = namesOnUserPages();
        Map<String, List<Class<?>>> unneeded =
                PublicApi.TYPES.stream().collect(groupingBy(type -> topLevel(type.getName()), TreeMap::new, toList()));
        Deque<String> pending = unneeded.keySet().stream()
                .filter(name -> shown.contains(name.substring(name.lastIndexOf('.') + 1)))
                .collect(toCollection(ArrayDeque::new));
        while (!pending.isEmpty()) {
            for (Class<?> type : Objects.requireNonNullElse(unneeded.remove(pending.remove()), List.<Class<?>>of())) {
                PublicApi.mentionedBy(type).map(PublicApiTest::topLevel).forEach(pending::add);
            }
        }
        assertThat(unneeded.keySet()).isEmpty();
    }

    private static String topLevel(String binaryName) {
        return binaryName.replaceFirst("\\$.*", "");
    }

    /** Returns the capitalized words in the code blocks and code spans of the user pages. */
    private static Set<String> namesOnUserPages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(Sources.repositoryFile("README.md")));
        for (String folder : List.of("tutorials", "how-to", "concepts", "reference")) {
            try (Stream<Path> files = Files.list(Sources.repositoryFile("docs/" + folder))) {
                files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
            }
        }
        return pages.stream()
                .flatMap(page -> CODE.matcher(Sources.read(page)).results())
                .flatMap(code -> TYPE_NAME.matcher(code.group()).results())
                .map(MatchResult::group)
                .collect(toSet());
    }

    @Test
    void the_examples_in_the_package_comments_compile(@TempDir Path classes) {
        String imports =
                Modules.EXPORTED.stream().map(name -> "import " + name + ".*;").collect(Collectors.joining());
        List<JavaFileObject> examples = new ArrayList<>();
        for (String name : Modules.EXPORTED) {
            Matcher example = EXAMPLE.matcher(packageComment(name));
            if (!example.find()) {
                continue;
            }
            String className = name.replace('.', '_');
            String code = example.group(1).replaceAll("(?m)^ \\*", "");
            examples.add(SourceScan.source(className + ".java", EXAMPLE_CLASS.formatted(imports, className, code)));
        }
        assertThat(examples).hasSizeGreaterThan(20);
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
    void every_public_type_and_member_of_the_api_has_a_comment() throws IOException {
        List<JavaFileObject> sources = Modules.EXPORTED.stream()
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

    private static String packageComment(String name) {
        return Sources.read(folder(name).resolve("package-info.java"));
    }

    private static Path folder(String name) {
        return findFolder(name).orElseThrow();
    }

    private static Optional<Path> findFolder(String name) {
        return Sources.modules().stream()
                .map(module -> module.resolve("src/main/java").resolve(name.replace('.', '/')))
                .filter(folder -> Files.exists(folder.resolve("package-info.java")))
                .findFirst();
    }
}
