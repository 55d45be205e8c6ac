package dev.starling.cli;

import static dev.starling.cli.NonsenseValuesTest.EMPTY;
import static dev.starling.cli.NonsenseValuesTest.row;

import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Nonsense for the laboratory. */
final class LabRows {
    private LabRows() {}

    static Stream<Arguments> all() {
        return Stream.of(
                row("lab", "list", "run"),
                row("lab try", "try", "list", "run"),
                row("lab list all", "all"),
                row("lab run", "all"),
                row("lab run everything", "everything"),
                row("lab run all --out " + EMPTY, "--out"),
                row("lab compare --peers 3", "3"),
                row("lab compare --dead 1", "dead", "1"),
                row("lab compare --runs 0", "--runs", "0"),
                row("lab run all --threads 0", "--threads", "0"),
                row("lab run all more", "more"),
                row("lab run all --cluster 127.0.0.1", "--cluster", "127.0.0.1", "HOST:PORT"),
                row("lab run all --cluster /ip4/127.0.0.1/tcp/1", "--cluster", "/ip4/127.0.0.1/tcp/1"),
                row("lab member here", "here"),
                row("lab member --listen 0.0.0.0:5701", "--listen", "0.0.0.0:5701"),
                row("lab member --listen 5701", "--listen", "5701"),
                row("lab manifest", "--"),
                row("lab manifest -- ping", "ping"),
                row("lab manifest -- lab run everything", "everything"),
                row("lab manifest -- simulate", "gossip"),
                row("lab manifest -- simulate nat-matrix", "nat-matrix"),
                row("lab manifest -- simulate gossip --fanout 0", "fanout", "0"),
                row("lab manifest --pods 0 -- simulate gossip", "--pods", "0"),
                row("lab manifest --pods 11 -- simulate gossip", "--pods", "10", "11"),
                row("lab manifest --image " + EMPTY + " -- simulate gossip", "--image"),
                row("lab share -- simulate gossip", "JOB_COMPLETION_INDEX"),
                row("lab gather", "files"),
                row("simulate gossip --cluster 127.0.0.1:x", "--cluster", "127.0.0.1:x"));
    }
}
