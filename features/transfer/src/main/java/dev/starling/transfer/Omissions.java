package dev.starling.transfer;

import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.text.VisibleText;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The wire format and the failure for entries that a transfer has left out. Each entry is described by its path and the reason. */
final class Omissions {
    /** The field in the sender's listing and in the receiver's confirmation. */
    private static final int FIELD = 5;

    private static final int SENT_MAX = 100;
    private static final int CHARS_MAX = 1000;
    private static final int NAMED_MAX = 3;

    private Omissions() {}

    /** Returns Protocol Buffers fields, which can be appended to another message. A last description counts those that do not fit. */
    static byte[] encode(List<String> omissions) {
        ProtoWriter fields = new ProtoWriter();
        for (String one : first(omissions, SENT_MAX - 1)) {
            fields.text(FIELD, one.substring(0, Math.min(one.length(), CHARS_MAX)));
        }
        return fields.toArray();
    }

    /** Returns the descriptions in a message, made safe to print, or throws an {@link IllegalArgumentException}. */
    static List<String> decode(ByteBuffer message) {
        List<String> omissions = new ArrayList<>();
        ProtoReader reader = ProtoReader.wrap(message);
        while (reader.next()) {
            if (reader.field() == FIELD && omissions.size() < SENT_MAX) {
                omissions.add(VisibleText.inline(reader.text(4 * CHARS_MAX)));
            } else {
                reader.skip();
            }
        }
        return List.copyOf(omissions);
    }

    private static List<String> first(List<String> all, int count) {
        List<String> first = new ArrayList<>(all.subList(0, Math.min(count, all.size())));
        if (all.size() > count) {
            first.add("and " + (all.size() - count) + " more");
        }
        return first;
    }

    /** Throws with the subcode {@code incomplete} if there are omissions. */
    static void requireNone(String what, List<String> omissions) {
        if (!omissions.isEmpty()) {
            throw Subcode.INCOMPLETE.exception(
                    PeerException.Code.STORAGE,
                    what + " is incomplete; left out: " + String.join(", ", first(omissions, NAMED_MAX)));
        }
    }
}
