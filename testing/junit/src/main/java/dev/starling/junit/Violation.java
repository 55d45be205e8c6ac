package dev.starling.junit;

import org.jspecify.annotations.Nullable;

/** The failure of a named check or program. Its message is the same in all runs, and its cause has the details. */
final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    Violation(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
