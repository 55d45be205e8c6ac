package dev.starling.documents;

import dev.starling.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Maps updates to a protocol store's records. A short update is one record. A longer one is split into fragments:
 *
 * <pre>
 *   ten bytes 0xff | the first 16 bytes of the update's SHA-256 | index (4) | count (4) | part of the update
 * </pre>
 *
 * <p>No update starts with that marker, because it would be a count of more than 64 bits.
 */
final class UpdateRecords {
    private static final Bytes MARKER = Bytes.fromHex("ff".repeat(10));
    private static final int ID_BYTES = 16;
    private static final int ID_END = MARKER.length() + ID_BYTES;
    private static final int HEADER_BYTES = ID_END + 2 * Integer.BYTES;

    private UpdateRecords() {}

    /** Returns the updates in the records. An update of which a crash left only some fragments was never durable and is omitted. */
    static List<Bytes> join(List<Bytes> records) {
        List<Bytes> updates = new ArrayList<>();
        Map<Bytes, Map<Integer, Bytes>> partial = new HashMap<>();
        for (Bytes record : records) {
            if (record.length() <= HEADER_BYTES
                    || !Bytes.of(record.backingArray(), 0, MARKER.length()).equals(MARKER)) {
                updates.add(record);
                continue;
            }
            ByteBuffer header = ByteBuffer.wrap(record.backingArray()).position(ID_END);
            Map<Integer, Bytes> fragments =
                    partial.computeIfAbsent(Bytes.of(record.backingArray(), 0, ID_END), id -> new TreeMap<>());
            fragments.put(header.getInt(), record);
            if (fragments.size() == header.getInt()) {
                ByteArrayOutputStream update = new ByteArrayOutputStream();
                fragments
                        .values()
                        .forEach(each -> update.write(each.backingArray(), HEADER_BYTES, each.length() - HEADER_BYTES));
                updates.add(Bytes.wrap(update.toByteArray()));
            }
        }
        return updates;
    }
}
