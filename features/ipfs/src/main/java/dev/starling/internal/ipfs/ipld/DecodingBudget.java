package dev.starling.internal.ipfs.ipld;

/** Limits the memory and the stack that the decoding of one block takes. One byte of a block can become a hundred in memory. */
public final class DecodingBudget {
    private static final int VALUES_MAX = 1 << 18;
    private static final int DEPTH_MAX = 256;

    /** Thrown for a block that exceeds a limit, although it may be valid. */
    public static final class ExceededException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        ExceededException(String message) {
            super(message);
        }
    }

    private int values;

    DecodingBudget() {}

    /** Counts a value that is nested in {@code depth} others. */
    void count(int depth) {
        if (++values > VALUES_MAX) {
            throw new ExceededException("it has more than " + VALUES_MAX + " values");
        }
        if (depth > DEPTH_MAX) {
            throw new ExceededException("its values are nested more than " + DEPTH_MAX + " levels deep");
        }
    }
}
