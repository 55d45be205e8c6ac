package dev.starling.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A folder of random files that one node shares and others download, with the checks that all kinds of download have in common. */
final class SampleFolder {
    private static final String NAME = "album";

    private final Map<String, byte[]> files = new TreeMap<>();
    private final Set<Node> acknowledged = new HashSet<>();

    /** Creates the content, which also has an empty file and a subfolder. */
    SampleFolder(int count, int fileBytes) {
        files.put("empty", new byte[0]);
        for (int number = 0; number < count; number++) {
            byte[] content = new byte[fileBytes];
            new SplittableRandom(number).nextBytes(content);
            files.put((number % 2 == 0 ? "photo" : "more/photo") + number, content);
        }
    }

    static Path on(Node node) {
        return node.folder().resolve(NAME);
    }

    /** Writes the original durably. */
    void writeTo(Node node) throws IOException {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path path = on(node).resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.write(path, file.getValue(), StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        }
    }

    /** Records that a node's download has been reported as complete. */
    void acknowledge(Node node) {
        acknowledged.add(node);
    }

    /** Requires that a download has its final name only when it is complete, and keeps that name once it has been acknowledged. */
    void watch(Simulation simulation, Node node) {
        Set<Integer> checkedStarts = new HashSet<>();
        simulation.invariant("a finished download is intact", () -> {
            if (!isOn(node)) {
                assertThat(acknowledged).as("the acknowledged downloads").doesNotContain(node);
            } else if (checkedStarts.add(node.starts())) {
                simulation.sometimes("a node restarts after its download", checkedStarts.size() > 1);
                for (Map.Entry<String, byte[]> file : files.entrySet()) {
                    assertThat(Arrays.mismatch(Files.readAllBytes(on(node).resolve(file.getKey())), file.getValue()))
                            .as("the first wrong byte of %s on %s", file.getKey(), node)
                            .isNegative();
                }
            }
        });
    }

    /** Reboots all nodes, after which the downloads are checked again. */
    static void cutPower(Simulation simulation) {
        simulation.nodes().forEach(node -> node.crash(ofSeconds(1)));
        simulation.world().run(ofSeconds(1).plusMillis(1));
    }

    static boolean isOn(Node node) {
        return Scenario.exists(on(node));
    }
}
