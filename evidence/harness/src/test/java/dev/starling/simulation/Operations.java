package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs blocking operations in a node's task, and checks that they keep their timeouts. */
final class Operations {
    /** The time for the event loops to deliver a timeout. It is waited in steps, because a pause of the node can swallow one. */
    private static final Duration GRACE_STEP = Duration.ofMillis(100);

    private static final int GRACE_STEPS = 3;

    private final World world;
    private final Node node;

    Operations(Simulation simulation, Node node) {
        world = simulation.world();
        this.node = node;
    }

    /** Returns the result, or logs the {@link PeerException} and returns empty. */
    <T> Optional<T> attempt(String name, Duration timeout, Function<Duration, T> operation) {
        Duration began = world.elapsed();
        Pending<Boolean> ended = world.pending();
        world.spawn("deadline", () -> {
            ended.await(timeout);
            for (int step = 0; step < GRACE_STEPS; step++) {
                ended.await(GRACE_STEP);
            }
            assertThat(ended.isDone())
                    .withFailMessage("%s: %s outlived its timeout of %s", node, name, timeout)
                    .isTrue();
        });
        try {
            return Optional.of(operation.apply(timeout));
        } catch (PeerException e) {
            Duration took = world.elapsed().minus(began);
            node.log(name + " failed after " + took.toMillis() + " ms with " + e.code() + ": " + e.getMessage());
            if (e.code() == PeerException.Code.TIMEOUT) {
                assertThat(took.plusMillis(1))
                        .withFailMessage("%s: %s timed out after %s instead of %s", node, name, took, timeout)
                        .isGreaterThanOrEqualTo(timeout);
            }
            return Optional.empty();
        } finally {
            ended.complete(true);
        }
    }

    /** Sleeps for a random time of up to twice the mean. */
    void pause(Duration mean) {
        world.sleep(Duration.ofMillis(node.random().nextLong(1, 2 * mean.toMillis())));
    }

    /** Opens the node's peer with a state folder on its disk. */
    static Peer openWithState(Node node) {
        return node.openPeer(withState(node));
    }

    /** Opens a state folder on the node's disk, and returns the option that gives it to a peer. */
    static Consumer<PeerOptions> withState(Node node) {
        StateFolder folder = StateFolder.open(node.folder(), warning -> {
            node.log(warning);
            assertThat(warning).doesNotContain("bug in Starling");
        });
        return options -> options.store(folder.store());
    }
}
