package dev.starling.testbed.observe;

/** An observer of testbed events. It is called from any thread and must not block. */
@FunctionalInterface
public interface Watch {
    /** Discards all observations. */
    Watch NONE = new Watch() {
        @Override
        public void saw(Observation observation) {}

        @Override
        public boolean on() {
            return false;
        }
    };

    /** Receives one observation. */
    void saw(Observation observation);

    /** Returns whether observations are used. Callers check this before doing expensive work. */
    default boolean on() {
        return true;
    }
}
