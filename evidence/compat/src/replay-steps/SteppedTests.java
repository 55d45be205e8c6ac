import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.stream.IntStream;

/** The tests of a user whose replay codes start faults at steps. Recorded effects depend on these steps, so they must not change. */
final class SteppedTests {
    private static final int SECONDS = 8;

    private String position = "";
    private int syncedFiles;

    @SimulationTest(simulateThreads = false)
    void steps(Simulation simulation) {
        Duration began = simulation.now();
        simulation.node("alice", node -> {
            if (node.starts() == 1) {
                writeFiles(simulation, node, began);
            } else {
                boolean complete = IntStream.range(0, syncedFiles)
                        .allMatch(file -> Files.exists(node.folder().resolve("file-" + file)));
                ReplayedTests.EFFECTS.add("alice stopped " + position + (complete ? "" : ", and has lost a synced file"));
            }
        });
        simulation.runWithFaults(Duration.ofSeconds(SECONDS));
    }

    @SimulationTest(simulateThreads = false)
    void packets(Simulation simulation) {
        new ReplayedTests().effects(simulation);
    }

    /** Writes and syncs one file in the middle of each second, but never syncs the folder. */
    private void writeFiles(Simulation simulation, Node node, Duration began) throws IOException {
        for (int file = 0; file < SECONDS; file++) {
            simulation.world().sleep(Duration.ofMillis(file == 0 ? 500 : 1000));
            position = "at the fault point before file " + file;
            simulation.world().faultPoint("before a file");
            if (simulation.now().minus(began).toMillis() > 1000L * file + 600) {
                ReplayedTests.EFFECTS.add("alice is late");
            }
            position = "while creating file " + file;
            try (FileChannel channel = FileChannel.open(node.folder().resolve("file-" + file), CREATE, WRITE)) {
                position = "while writing file " + file;
                channel.write(ByteBuffer.allocate(16));
                position = "while syncing file " + file;
                channel.force(true);
            }
            syncedFiles++;
            position = "after file " + file;
        }
    }
}
