package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.group.StrictGroupCipher;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The body of a strict group's query (§19). It is a JSON object, because peers relay no other queries. */
final class SealedQuery {
    private static final String BEFORE = "{\"sealed\":\"";
    private static final String AFTER = "\"}";

    /** The size of the largest query that fits into one packet once it is sealed and encoded. */
    static final int PLAINTEXT_MAX =
            (SrpPacket.MESSAGE_MAX - BEFORE.length() - AFTER.length()) / 4 * 3 - StrictGroupCipher.OVERHEAD;

    private SealedQuery() {}

    static Bytes write(Bytes sealed) {
        return Bytes.utf8(BEFORE + Base64.getEncoder().encodeToString(sealed.backingArray()) + AFTER);
    }

    /** Returns the sealed message, or null if the body has another form. */
    static @Nullable Bytes read(Bytes body) {
        String text = body.text();
        int end = text.length() - AFTER.length();
        if (end < BEFORE.length() || !text.startsWith(BEFORE) || !text.endsWith(AFTER)) {
            return null;
        }
        try {
            return Bytes.wrap(Base64.getDecoder().decode(text.substring(BEFORE.length(), end)));
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }
}
