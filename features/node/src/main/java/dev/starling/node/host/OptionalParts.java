package dev.starling.node.host;

import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    private final Map<List<Object>, Subscription> running = new LinkedHashMap<>();

    public OptionalParts() {}

    /** Ends the parts that are not listed. */
    public synchronized void retain(List<Part> wanted) {
        List<List<Object>> keys = wanted.stream().map(Part::key).toList();
        running.forEach((key, part) -> {
            if (!keys.contains(key)) {
                part.close();
            }
        });
        running.keySet().retainAll(keys);
    }

    /** Starts the parts that are not running, and returns a message for each that fails. */
    public synchronized List<String> start(List<Part> wanted) {
        List<String> problems = new ArrayList<>();
        for (Part part : wanted) {
            attempt(
                    () -> running.computeIfAbsent(part.key(), _ -> part.start().get()),
                    reason -> problems.add(part.name() + " is not running yet: " + reason));
        }
        return problems;
    }

    /** Runs a step whose failure, even by a defect, must not affect the other steps. */
    public static void attempt(Runnable step, Consumer<String> failure) {
        try {
            step.run();
        } catch (PeerException e) {
            failure.accept(String.valueOf(e.getMessage()));
        } catch (RuntimeException | LinkageError e) {
            failure.accept(e.toString());
        }
    }

    @Override
    public void close() {
        retain(List.of());
    }
}
