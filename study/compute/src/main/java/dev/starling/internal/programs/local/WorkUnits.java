package dev.starling.internal.programs.local;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The inputs of a job and the storage for their results. */
public interface WorkUnits {
    /** Returns the names of the units, in order. */
    List<String> names();

    /** Returns a text that changes whenever the inputs do. */
    String edition();

    byte[] input(String name) throws IOException;

    /**
     * Stores a result so that a later run finds it, even if this process is killed.
     *
     * @throws IllegalArgumentException if the output format cannot hold the result
     */
    void store(String name, byte[] result) throws IOException;

    /** Returns whether {@link #store} gives a result its final name, which otherwise only {@link #finish} does. */
    default boolean publishesEachResult() {
        return false;
    }

    /** Deletes a result that turned out to be invalid. */
    void forget(String name) throws IOException;

    /** Returns whether a result is stored for the unit. */
    boolean has(String name) throws IOException;

    /** Returns the file that holds the unit's stored result, if no run of this job has written it. */
    Optional<Path> foreignFile(String name, Journal journal) throws IOException;

    /** Returns the path of the {@link Journal}. */
    Path journal();

    /** Returns the entries that were skipped because they are not inputs. */
    default List<String> skipped() {
        return List.of();
    }

    /** Completes the output after the last result. */
    default void finish() throws IOException {}

    /** Makes the earlier calls of {@link #store} and {@link #forget} durable. */
    default void sync() throws IOException {}
}
