package dev.starling.testbed.demo;

import java.util.List;

/** A simulated network that explains one protocol. One thread at a time uses it, and virtual time passes only in its methods. */
interface Demo extends AutoCloseable {
    /** Returns the present state as a frame without packets. */
    Frame frame(String text);

    /**
     * Executes a command that matches one of the {@link DemoKind#forms()}.
     *
     * @param words the command's name and arguments
     * @throws IllegalArgumentException if the command is impossible in the present state
     */
    Outcome execute(List<String> words);

    /** Returns the meaning of the colours, unless the page has a layout for this demonstration that includes it. */
    default List<Scene.Key> legend() {
        return List.of();
    }

    @Override
    default void close() {}
}
