package dev.starling.internal.torrent.metainfo;

import dev.starling.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The bencode encoder (BEP 3). Each method returns one encoded value, and lists and dictionaries are built from encoded
 * values.
 */
public final class Bencode {
    private Bencode() {}

    public static byte[] number(long number) {
        return ("i" + number + "e").getBytes(StandardCharsets.US_ASCII);
    }

    public static byte[] bytes(byte[] bytes) {
        byte[] length = (bytes.length + ":").getBytes(StandardCharsets.US_ASCII);
        byte[] all = new byte[length.length + bytes.length];
        System.arraycopy(length, 0, all, 0, length.length);
        System.arraycopy(bytes, 0, all, length.length, bytes.length);
        return all;
    }

    public static byte[] bytes(Bytes bytes) {
        return bytes(bytes.backingArray());
    }

    public static byte[] text(String text) {
        return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Encodes a list of encoded values. */
    public static byte[] list(Collection<byte[]> values) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write('l');
        values.forEach(all::writeBytes);
        all.write('e');
        return all.toByteArray();
    }

    /** Encodes a dictionary of encoded values. The keys must be ASCII, and are sorted. */
    public static byte[] table(Map<String, byte[]> values) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write('d');
        new TreeMap<>(values).forEach((key, value) -> {
            all.writeBytes(text(key));
            all.writeBytes(value);
        });
        all.write('e');
        return all.toByteArray();
    }
}
