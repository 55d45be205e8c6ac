package quorum;

import java.util.Comparator;

/**
 * A value with its version.
 *
 * @param nonce a random number, which orders two writes that have chosen the same counter
 */
record Versioned(long counter, long nonce, int value) {
    static final Versioned INITIAL = new Versioned(0, 0, 0);
    static final Comparator<Versioned> ORDER =
            Comparator.comparingLong(Versioned::counter).thenComparingLong(Versioned::nonce);

    static Versioned decode(String text) {
        String[] fields = text.split(" ");
        return new Versioned(Long.parseLong(fields[0]), Long.parseLong(fields[1]), Integer.parseInt(fields[2]));
    }

    String encode() {
        return counter + " " + nonce + " " + value;
    }
}
