package dev.starling.internal.libp2p.resources;

import java.util.Optional;

/**
 * The result of reserving a resource.
 *
 * @param <T> the type of the reservation
 */
public sealed interface Reserved<T> {
    /**
     * The resource is reserved until it is released.
     *
     * @param <T> the type of the reservation
     */
    record Granted<T>(T value) implements Reserved<T> {}

    /**
     * A limit was reached, and nothing was reserved in any scope.
     *
     * @param <T> the type of the requested reservation
     */
    record Refused<T>(Refusal refusal) implements Reserved<T> {}

    /** Returns the reservation, or empty if it was refused. */
    default Optional<T> granted() {
        return this instanceof Granted<T>(T value) ? Optional.of(value) : Optional.empty();
    }
}
