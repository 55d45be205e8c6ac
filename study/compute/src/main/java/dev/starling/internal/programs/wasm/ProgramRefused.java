package dev.starling.internal.programs.wasm;

/** Thrown when a program is rejected. The message is a human-readable clause about the program. */
public final class ProgramRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ProgramRefused(String why) {
        super(why);
    }
}
