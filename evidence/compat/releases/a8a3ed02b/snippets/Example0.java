// From README.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example0 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
    }

    @SimulationTest(simulateThreads = true, seeds = 100)
    void copies_converge(Simulation simulation) {
        Map<String, OpenDocument> copies = new HashMap<>();
        for (String name : List.of("ann", "ben")) {
            simulation.node(name, node -> { // This runs again after each crash.
                copies.put(name, Documents.on(node.openPeer()).open("guests", "secret"));
                copies.get(name).edit(document -> document.map("guests").set(name, true));
            });
        }
        simulation.runWithFaults(Duration.ofMinutes(1));
        simulation.eventually("both copies list both guests", Duration.ofMinutes(2),
                () -> copies.values().stream().allMatch(copy ->
                        copy.withLock(document -> document.map("guests").toMap().size() == 2)));
    }
}
