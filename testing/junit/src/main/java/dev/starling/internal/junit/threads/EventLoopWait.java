package dev.starling.internal.junit.threads;

/** Code on the event loop would have to wait for a task. A periodic check is then repeated later, and any other code fails the run. */
public final class EventLoopWait extends Error {
    private static final long serialVersionUID = 1L;

    EventLoopWait(String awaited) {
        super("a listener or a callback has to wait for " + awaited
                + ", which would stall the event loop of its peer; pass its work to a thread or an executor");
    }
}
