package dev.starling.srp.group;

import dev.starling.core.Bytes;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The replay protection of a strict group, which admits each message once (docs/protocol/srp.md §19). Recent messages
 * are remembered individually. For an older message only its expiry time remains, as a floor for the messages with the
 * same author and lifetime. A flood of other authors' messages therefore does not enable a replay.
 */
public final class ReplayWindow {
    private static final int LETTERS_MAX = 16_384;
    private static final int FLOORS_MAX = 16_384;
    /** The tolerated clock skew. */
    private static final long SLACK_MS = 300_000;

    /**
     * The key of a floor. Messages with different lifetimes do not expire in the order in which they were written, so
     * each lifetime has its own floor.
     */
    private record Row(Bytes author, long lifeMs) {}

    private record Ending(Row row, long endsMs) {}

    private static final Ending UNCHECKED = new Ending(new Row(Bytes.EMPTY, 0), Long.MIN_VALUE);

    private final SequencedMap<Bytes, Ending> letters = new LinkedHashMap<>();
    private final SequencedMap<Row, Long> floors = new LinkedHashMap<>();

    /** Returns whether the message has expired. */
    public static boolean isOver(StrictSeal.Letter letter, long nowMs) {
        return letter.endsMs() < nowMs - SLACK_MS;
    }

    /** Records a message, and returns whether it had not been admitted before. */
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

    /**
     * Marks the message with this {@linkplain StrictSeal#name key} as seen. Its signature is unverified, so it does not
     * raise a floor.
     */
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
