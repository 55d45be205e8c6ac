package dev.starling.cli.frame;

/** Ends a command with exit code 1. The message states what failed, with which value, and what to do. */
public final class CommandFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandFailed(String message) {
        super(message);
    }
}
