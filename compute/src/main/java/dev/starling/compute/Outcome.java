package dev.starling.compute;

/**
 * What a run came to. All but the last three kinds are the same on every machine.
 *
 * @param code the program's exit code
 * @param fuel steps that it took
 * @param output what it wrote
 * @param said what it wrote to its error stream, or why there is no result, for people
 */
public record Outcome(Kind kind, int code, long fuel, byte[] output, String said) {
    /** How a run ended. */
    public enum Kind {
        /** By itself; with another exit code than 0 it has failed. */
        ENDED,
        /** By a fault: a division by zero, memory that it does not have. */
        FAULT,
        /** It took more steps than it had. */
        OUT_OF_FUEL,
        /** More calls were within each other than are allowed. */
        TOO_DEEP,
        /** It wrote more than it may. */
        TOO_LONG,
        /** It took too long here. */
        LATE,
        /** Its process had too little memory here, or was killed. */
        GONE,
        /** It cannot be run here at all. */
        REFUSED
    }

    /** Whether there is a result. */
    public boolean isDone() {
        return kind == Kind.ENDED && code == 0;
    }

    /** Whether another try on another machine could end otherwise. */
    public boolean isOfThisMachine() {
        return kind == Kind.LATE || kind == Kind.GONE || kind == Kind.REFUSED;
    }
}
