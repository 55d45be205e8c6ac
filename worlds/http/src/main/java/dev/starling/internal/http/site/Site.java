package dev.starling.internal.http.site;

/** The application that a {@link LocalServer} serves. It is called on many virtual threads at once and may block. */
@FunctionalInterface
public interface Site {
    /**
     * Handles a request that has passed all checks. An exception becomes a 500 response without details. GET and HEAD
     * must not change state.
     */
    WebAnswer answer(WebRequest request);
}
