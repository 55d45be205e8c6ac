package dev.starling.srp.group;

import dev.starling.core.Bytes;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Lets each letter of a strict group through once (docs/protocol/srp.md §19). The latest letters are remembered one by one. Of an earlier one only
 * its end stays, as a floor for its author's letters with as long a life: so a flood of others' letters opens nothing to a replay.
 */
public final class ReplayWindow {
    private static final int LETTERS_MAX = 16_384;
    private static final int FLOORS_MAX = 16_384;
    /** Clocks differ. */
    private static final long SLACK_MS = 300_000;

    /** Letters with different lives do not end in the order in which they were written. */
    private record Row(Bytes author, long lifeMs) {}

    private record Ending(Row row, long endsMs) {}

    private static final Ending UNCHECKED = new Ending(new Row(Bytes.EMPTY, 0), Long.MIN_VALUE);

    private final SequencedMap<Bytes, Ending> letters = new LinkedHashMap<>();
    private final SequencedMap<Row, Long> floors = new LinkedHashMap<>();

    /** Whether the letter's time is over. */
    public static boolean isOver(StrictSeal.Letter letter, long nowMs) {
        return letter.endsMs() < nowMs - SLACK_MS;
    }

    /** Whether the letter has not been let through before; it has been from now on. */
    public boolean admit(StrictSeal.Signed signed) {
        StrictSeal.Letter letter = signed.letter();
        Row row = new Row(signed.author(), letter.lifeMs());
        Bytes key = Bytes.concat(signed.author(), signed.nonce());
        if (letter.endsMs() <= floors.getOrDefault(row, Long.MIN_VALUE)
                || letters.putIfAbsent(key, new Ending(row, letter.endsMs())) != null) {
            return false;
        }
        forgetOldest();
        return true;
    }

    /** The letter with this {@linkplain StrictSeal#name name} has been here before. Nobody has checked it, so it raises no floor. */
    public void know(Bytes name) {
        letters.putIfAbsent(name, UNCHECKED);
        forgetOldest();
    }

    private void forgetOldest() {
        if (letters.size() > LETTERS_MAX) {
            Ending oldest = letters.pollFirstEntry().getValue();
            floors.putLast(oldest.row(), Math.max(oldest.endsMs(), floors.getOrDefault(oldest.row(), Long.MIN_VALUE)));
            if (floors.size() > FLOORS_MAX) {
                floors.pollFirstEntry();
            }
        }
    }
}
