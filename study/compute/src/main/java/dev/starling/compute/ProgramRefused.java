package dev.starling.compute;

/** Thrown when a program is rejected. The message is a human-readable clause about the program. */
public final class ProgramRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with the reason as its message. */
    public ProgramRefused(String reason) {
        super(reason);
    }
}
