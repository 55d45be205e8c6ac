package dev.starling.compute;

/**
 * The outcome of a run. All kinds except the last three are deterministic.
 *
 * @param code the program's exit code
 * @param fuel the fuel consumed
 * @param output the standard output
 * @param message the standard error, or a human-readable reason why there is no result
 */
public record Outcome(Kind kind, int code, long fuel, byte[] output, String message) {
    /** The ways in which a run can end. */
    public enum Kind {
        /** The program exited. A non-zero exit code indicates failure. */
        ENDED,
        /** The program trapped, for example on a division by zero or an out-of-bounds access. */
        FAULT,
        /** The program ran out of fuel. */
        OUT_OF_FUEL,
        /** The program exceeded the call depth limit. */
        TOO_DEEP,
        /** The program exceeded the output limit. */
        TOO_LONG,
        /** The program exceeded the time limit on this machine. */
        LATE,
        /** The process ran out of memory or was killed. */
        GONE,
        /** The program cannot run on this machine. */
        REFUSED
    }

    /** Tests whether the program succeeded. */
    public boolean isDone() {
        return kind == Kind.ENDED && code == 0;
    }

    /** Tests whether a retry on another machine could have a different outcome. */
    public boolean isMachineSpecific() {
        return kind == Kind.LATE || kind == Kind.GONE || kind == Kind.REFUSED;
    }
}
