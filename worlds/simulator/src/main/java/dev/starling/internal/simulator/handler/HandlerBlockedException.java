package dev.starling.internal.simulator.handler;

/** The watchdog's report of a handler that waits outside the simulator. Its stack trace is that of the handler. */
public final class HandlerBlockedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    HandlerBlockedException(String message) {
        super(message);
    }
}
