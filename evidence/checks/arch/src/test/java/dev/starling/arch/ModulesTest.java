package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the modules' descriptors require: the same directions that hold between classes. */
final class ModulesTest {
    private static final String PREFIX = "dev.starling.";
    /** Libraries by module name, for the rooms that are limited to their own. */
    private static final Set<String> ANNOTATIONS = Set.of("java.base", "org.jspecify");

    /** The modules that are not named after a layer, with everything that each may require. */
    private static final Map<String, Set<String>> FEATURES = Map.ofEntries(
            Map.entry("nat", Set.of("core", "java.xml")),
            Map.entry("srp", Set.of("core", "nat", "tools.jackson.core")),
            Map.entry("libp2p", Set.of("core")),
            Map.entry("bittorrent", Set.of("core")),
            Map.entry("snapshot", Set.of("core")),
            Map.entry("host", Set.of("core", "nat", "srp", "libp2p")),
            Map.entry("simulator", Set.of("host")),
            Map.entry("micrometer", Set.of("host", "micrometer.core")),
            Map.entry("documents", Set.of("host")),
            Map.entry("webrtc", Set.of("host")),
            Map.entry("transfer", Set.of("host", "tools.jackson.core")),
            Map.entry("inspector", Set.of("host", "net", "simulator", "tools.jackson.core")),
            Map.entry(
                    "junit",
                    Set.of(
                            "simulator",
                            "seed",
                            "inspector",
                            "org.junit.jupiter.api",
                            "org.objectweb.asm",
                            "java.instrument",
                            "java.logging")),
            Map.entry("chat", Set.of("documents", "transfer", "webrtc")),
            Map.entry("ipfs", Set.of("host", "tools.jackson.core")),
            Map.entry("torrent", Set.of("host", "bittorrent", "transfer")),
            Map.entry("services", Set.of("host", "tools.jackson.core", "jdk.httpserver")));

    @Test
    void every_module_of_the_house_is_found() {
        assertThat(descriptors())
                .extracting(ModuleDescriptor::name)
                .contains("dev.starling.core", "dev.starling.libp2p", "dev.starling.host")
                .allMatch(name -> room(name).isPresent() || FEATURES.containsKey(shortName(name)), "is a known module");
    }

    @Test
    void a_module_requires_only_what_the_directions_allow() {
        assertThat(descriptors().stream().flatMap(module -> breaches(module).stream()))
                .isEmpty();
    }

    @Test
    void a_module_that_requires_something_else_is_found() {
        ModuleDescriptor core = ModuleDescriptor.newModule("dev.starling.core")
                .requires("org.bouncycastle.provider")
                .requires("dev.starling.host")
                .requires("java.net.http")
                .build();
        assertThat(breaches(core))
                .containsExactlyInAnyOrder(
                        "dev.starling.core requires dev.starling.host", "dev.starling.core requires java.net.http");
        ModuleDescriptor sim = ModuleDescriptor.newModule("dev.starling.simulator")
                .requires("dev.starling.net")
                .build();
        assertThat(breaches(sim)).containsExactly("dev.starling.simulator requires dev.starling.net");
        ModuleDescriptor testbed = ModuleDescriptor.newModule("dev.starling.testbed")
                .requires("dev.starling.apps")
                .requires("dev.starling.net")
                .requires("java.net.http")
                .build();
        assertThat(breaches(testbed)).containsExactly("dev.starling.testbed requires dev.starling.apps");
    }

    @Test
    void what_people_import_is_exported_and_the_rooms_inside_a_protocol_are_not() {
        assertThat(exported())
                .contains("dev.starling.srp", "dev.starling.swarm", "dev.starling.napster")
                .doesNotContain("dev.starling.srp.body", "dev.starling.srp.sending");
    }

    /** The packages that any module may use. */
    static Set<String> exported() {
        return descriptors().stream()
                .flatMap(module -> module.exports().stream())
                .filter(exports -> !exports.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .collect(Collectors.toSet());
    }

    private static List<String> breaches(ModuleDescriptor module) {
        List<String> breaches = new ArrayList<>();
        for (Requires required : module.requires()) {
            if (!permitted(module.name(), required.name())) {
                breaches.add(module.name() + " requires " + required.name());
            }
        }
        return breaches;
    }

    private static String shortName(String module) {
        return module.startsWith(PREFIX) ? module.substring(PREFIX.length()) : module;
    }

    private static boolean permitted(String module, String required) {
        Set<String> listed = FEATURES.get(shortName(module));
        if (listed != null) {
            return ANNOTATIONS.contains(required) || listed.contains(shortName(required));
        }
        Room room = room(module).orElseThrow();
        if (required.startsWith(PREFIX)) {
            return room(required)
                    .filter(other -> other == room || room.mayImport().contains(other))
                    .isPresent();
        }
        return ANNOTATIONS.contains(required)
                || room.libraries.stream().anyMatch(library -> library.equals("*") || required.startsWith(library));
    }

    private static Optional<Room> room(String module) {
        String name = shortName(module);
        return switch (name) {
            case "bittorrent", "snapshot" -> Optional.of(Room.PROTOCOLS);
            case "host", "documents", "transfer", "ipfs", "torrent", "webrtc" -> Optional.of(Room.PEER);
            case "sockets" -> Optional.of(Room.NET);
            case "simulator" -> Optional.of(Room.SIM);
            default ->
                Stream.of(Room.values())
                        .filter(room -> room.name().toLowerCase(Locale.ROOT).equals(name))
                        .findFirst();
        };
    }

    /** The descriptors on the class path, in folders of classes or in jars. */
    private static List<ModuleDescriptor> descriptors() {
        Path[] entries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> Files.exists(entry.resolve("module-info.class"))
                        || entry.getFileName().toString().matches("starling-.*\\.jar"))
                .filter(entry -> !entry.toString().endsWith("-tests.jar"))
                .toArray(Path[]::new);
        return ModuleFinder.of(entries).findAll().stream()
                .map(ModuleReference::descriptor)
                .filter(module -> module.name().startsWith(PREFIX) && !module.isAutomatic())
                .toList();
    }
}
