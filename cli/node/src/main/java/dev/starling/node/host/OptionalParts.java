package dev.starling.node.host;

import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The parts of a host that it can run without. One that cannot start is tried again with each update. This class is thread-safe. */
public final class OptionalParts implements AutoCloseable {
    /**
     * One part.
     *
     * @param name its name in a message, such as "the inbox"
     * @param settings a value whose change restarts the part
     */
    public record Part(String name, Object settings, Supplier<Subscription> start) {
        private List<Object> key() {
            return List.of(name, settings);
        }
    }

    /** A part on a hung disk must not hold up the host, which also withdraws access on the calling thread. */
    private static final Duration START_WAIT = Duration.ofSeconds(2);

    private final Map<List<Object>, CompletableFuture<Subscription>> running = new LinkedHashMap<>();

    private final World world;

    public OptionalParts(World world) {
        this.world = world;
    }

    /** Ends the parts that are not listed. */
    public synchronized void retain(List<Part> wanted) {
        List<List<Object>> keys = wanted.stream().map(Part::key).toList();
        running.forEach((key, part) -> {
            if (!keys.contains(key)) {
                part.thenAccept(Subscription::close);
            }
        });
        running.keySet().retainAll(keys);
    }

    /** Starts the parts that are not running, and returns a message for each that fails or is still starting. */
    public synchronized List<String> start(List<Part> wanted) {
        List<String> problems = new ArrayList<>();
        for (Part part : wanted) {
            CompletableFuture<Subscription> started = running.computeIfAbsent(part.key(), _ -> launch(part));
            if (!started.isDone()) {
                problems.add(part.name() + " is not running yet: it is still starting, perhaps on a slow disk");
            } else if (started.isCompletedExceptionally()) {
                running.remove(part.key());
                problems.add(part.name() + " is not running yet: " + describe(started.exceptionNow()));
            }
        }
        return problems;
    }

    private CompletableFuture<Subscription> launch(Part part) {
        CompletableFuture<Subscription> started = new CompletableFuture<>();
        Pending<Boolean> ended = world.pending();
        world.spawn("start of " + part.name(), () -> {
            try {
                started.complete(part.start().get());
            } catch (RuntimeException | LinkageError e) {
                started.completeExceptionally(e);
            }
            ended.complete(true);
        });
        ended.await(START_WAIT);
        return started;
    }

    private static String describe(Throwable failure) {
        return failure instanceof PeerException ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    /** Runs a step whose failure, even by a defect, must not affect the other steps. */
    public static void attempt(Runnable step, Consumer<String> failure) {
        try {
            step.run();
        } catch (RuntimeException | LinkageError e) {
            failure.accept(describe(e));
        }
    }

    @Override
    public void close() {
        retain(List.of());
    }
}
