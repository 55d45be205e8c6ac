package dev.starling.core;

/**
 * The trace span of the input that a state machine is processing. Machines never log. They add events to the span, and
 * the world turns these into logs, metrics and exported spans. Use a span only during {@link Machine#handle}, on the
 * calling thread.
 */
public interface Span {
    /** A span that records nothing. */
    Span NONE = new Span() {
        @Override
        public boolean recording() {
            return false;
        }

        @Override
        public void event(String name, String detail) {}
    };

    /** Returns whether events are recorded. Check this before building an expensive detail string. */
    boolean recording();

    /**
     * Adds an event at the time of the current input. {@code name} should be a constant, and {@code detail} may vary.
     */
    void event(String name, String detail);
}
