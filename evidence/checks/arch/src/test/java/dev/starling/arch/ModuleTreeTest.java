package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The top-level folders are ordered. A module depends only on its own folder and on earlier ones, except in its tests. */
final class ModuleTreeTest {
    /** This feature precedes the worlds, which install it because {@code Peer} has its methods. */
    private static final String GROUPS = "features/groups";

    private static final List<String> FOLDERS =
            List.of("core", "protocols", "host", GROUPS, "worlds", "features", "testing", "cli", "study", "apps");
    private static final Pattern ARTIFACT = Pattern.compile("(?s)</parent>.*?<artifactId>starling-?(.*?)</artifactId>");
    private static final Pattern DEPENDENCY = Pattern.compile(
            "(?s)<dependency>(?:(?!</dependency>).)*?<artifactId>starling-?([\\w-]*)</artifactId>(?!\\s*(<type>\\S*\\s*)?(<version>\\S*\\s*)?<scope>test)");
    private static final Map<String, Artifact> ARTIFACTS = read();

    /** A Maven module with its top-level folder. Artifact ids omit {@code starling-}. */
    private record Artifact(String folder, List<String> dependencies) {}

    @Test
    void no_module_depends_on_a_later_folder() {
        assertThat(upwardDependencies(ARTIFACTS)).isEmpty();
    }

    @Test
    void an_upward_dependency_is_found_also_behind_an_aggregate() {
        Map<String, Artifact> artifacts = Map.of(
                "direct", new Artifact("host", List.of("feature")),
                "indirect", new Artifact("protocols", List.of("aggregate")),
                "aggregate", new Artifact("dist", List.of("feature")),
                "feature", new Artifact("features", List.of()),
                "command", new Artifact("apps", List.of("aggregate")));
        assertThat(upwardDependencies(artifacts))
                .containsExactlyInAnyOrder("direct -> feature", "indirect -> aggregate");
    }

    @Test
    void an_application_that_only_opens_streams_gets_no_feature_but_groups_and_no_simulator() {
        assertThat(withDependencies("sockets", ARTIFACTS))
                .containsExactly("core", "groups", "host", "http", "libp2p", "nat", "quic", "sockets", "srp", "store");
    }

    @Test
    void the_host_does_not_know_the_protocol_of_groups() {
        assertThat(withDependencies("host", ARTIFACTS)).containsExactly("core", "host", "libp2p", "nat", "quic");
    }

    @Test
    void the_classes_of_the_product_are_in_these_folders() {
        assertThat(Sources.main().stream()
                        .filter(file -> !file.endsWith("module-info.java"))
                        .map(ModuleTreeTest::topLevelFolder)
                        .filter(folder ->
                                !Set.of("evidence", "launcher", "dist").contains(folder))
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(FOLDERS);
    }

    private static List<String> upwardDependencies(Map<String, Artifact> artifacts) {
        List<String> found = new ArrayList<>();
        artifacts.forEach((name, artifact) -> {
            int layer = FOLDERS.indexOf(artifact.folder());
            for (String dependency : artifact.dependencies()) {
                if (layer >= 0
                        && withDependencies(dependency, artifacts).stream()
                                .anyMatch(other ->
                                        FOLDERS.indexOf(artifacts.get(other).folder()) > layer)) {
                    found.add(name + " -> " + dependency);
                }
            }
        });
        return found;
    }

    private static Set<String> withDependencies(String name, Map<String, Artifact> artifacts) {
        Set<String> all = new TreeSet<>(Set.of(name));
        artifacts.get(name).dependencies().forEach(dependency -> all.addAll(withDependencies(dependency, artifacts)));
        return all;
    }

    private static Map<String, Artifact> read() {
        Map<String, Artifact> artifacts = new TreeMap<>();
        for (Path module : Sources.modules()) {
            Path file = module.resolve("pom.xml");
            if (Files.exists(file)) {
                String pom = Sources.read(file);
                artifacts.put(
                        matches(ARTIFACT, pom).getFirst(),
                        new Artifact(topLevelFolder(module), matches(DEPENDENCY, pom)));
            }
        }
        return artifacts;
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    private static String topLevelFolder(Path path) {
        Path name = Path.of(Sources.name(path));
        return name.startsWith(GROUPS) ? GROUPS : name.getName(0).toString();
    }
}
