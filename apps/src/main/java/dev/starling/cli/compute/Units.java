package dev.starling.cli.compute;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** What is to be computed, one piece after another, and where the results go. */
interface Units {
    /** Their names, in order. */
    List<String> names();

    /** All that a change of the inputs changes. */
    String edition();

    byte[] input(String name) throws IOException;

    /**
     * Keeps a result, so that another run finds it even if this one is killed.
     *
     * @throws IllegalArgumentException for one that has no place there, with the reason
     */
    void keep(String name, byte[] result) throws IOException;

    /** A result does not hold after all. */
    void forget(String name) throws IOException;

    /** Whether a result is there from an earlier run. */
    boolean has(String name);

    /** Where a {@link Journal} of them has its place. */
    Path journal();

    /** What lies beside the inputs, and is none. */
    default List<String> others() {
        return List.of();
    }

    /** All that can be had is there. */
    default void finish() throws IOException {}
}
