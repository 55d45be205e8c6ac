package dev.starling.transfer;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * Generates the zip file of a folder while it is read. Nothing is compressed, so the size is known in advance, as
 * magic-wormhole requires. Permissions are stored in the external attributes, where its programs expect them.
 */
final class FolderZipStream {
    private static final int LOCAL = 0x04034b50;
    private static final int DESCRIPTOR = 0x08074b50;
    private static final int CENTRAL = 0x02014b50;
    private static final int LARGE_END = 0x06064b50;
    private static final int LARGE_LOCATOR = 0x07064b50;
    private static final int END = 0x06054b50;
    private static final long LARGE = 0xffff_ffffL;
    private static final int MANY = 0xffff;
    /** The flag for UTF-8 names. The next flag means that checksum and size follow the content. */
    private static final int FLAG_UTF8 = 0x0800;

    private static final int FLAG_DESCRIPTOR = 0x0008;
    private static final int FOLDER_MODE = 0040755;
    private static final int FILE_MODE = 0100000;
    private static final int USUAL_MODE = 0644;
    private static final int FIRST_YEAR = 1980;

    private final Contents contents;
    private final List<Listing.Entry> entries;
    private final List<byte[]> names = new ArrayList<>();
    private final long[] offsets;
    private final int[] checksums;

    private ByteBuffer head = ByteBuffer.allocate(0);
    private int entry = -1;
    private long contentAt;
    private long left;
    private final CRC32 checksum = new CRC32();
    private long written;
    private boolean ended;

    FolderZipStream(Contents contents) {
        this.contents = contents;
        entries = withoutFullFolders(contents.listing().entries());
        entries.forEach(
                one -> names.add((one.folder() ? one.path() + "/" : one.path()).getBytes(StandardCharsets.UTF_8)));
        offsets = new long[entries.size()];
        checksums = new int[entries.size()];
    }

    /**
     * Omits the entries of non-empty folders. Their contents create them, and wormhole-william would turn such an entry
     * into a file.
     */
    private static List<Listing.Entry> withoutFullFolders(List<Listing.Entry> all) {
        Set<String> full = new HashSet<>();
        all.forEach(entry ->
                full.add(entry.path().substring(0, Math.max(0, entry.path().lastIndexOf('/')))));
        return all.stream()
                .filter(entry -> !entry.folder() || !full.contains(entry.path()))
                .toList();
    }

    private static boolean large(Listing.Entry one) {
        return one.bytes() >= LARGE;
    }

    /** Returns the size of the whole zip file. */
    long bytes() {
        long all = 0;
        long directory = 0;
        for (int i = 0; i < entries.size(); i++) {
            Listing.Entry one = entries.get(i);
            directory += central(i, all, 0).length;
            all += local(i).length + one.bytes() + descriptor(i, 0).length;
        }
        return all + directory + end(all, directory).length;
    }

    /** Reads the next bytes, and returns their number or −1 at the end. */
    int read(byte[] into, int offset, int length) {
        while (true) {
            if (head.hasRemaining()) {
                int count = Math.min(length, head.remaining());
                head.get(into, offset, count);
                written += count;
                return count;
            }
            if (left > 0) {
                int count = (int) Math.min(length, left);
                contents.read(contentAt, into, offset, count);
                checksum.update(into, offset, count);
                contentAt += count;
                left -= count;
                written += count;
                if (left == 0) {
                    head = ByteBuffer.wrap(finished());
                }
                return count;
            }
            if (ended) {
                return -1;
            }
            nextEntry();
        }
    }

    private byte[] finished() {
        checksums[entry] = (int) checksum.getValue();
        return descriptor(entry, checksums[entry]);
    }

    private void nextEntry() {
        entry++;
        if (entry < entries.size()) {
            offsets[entry] = written;
            checksum.reset();
            left = entries.get(entry).bytes();
            ByteBuffer begin = ByteBuffer.wrap(local(entry));
            // An empty file has no content, so its descriptor follows at once.
            head = left > 0 ? begin : joined(begin.array(), finished());
            return;
        }
        ended = true;
        long from = written;
        List<byte[]> parts = new ArrayList<>();
        int length = 0;
        for (int i = 0; i < entries.size(); i++) {
            byte[] part = central(i, offsets[i], checksums[i]);
            parts.add(part);
            length += part.length;
        }
        ByteBuffer all = ByteBuffer.allocate(length + end(from, length).length);
        parts.forEach(all::put);
        head = all.put(end(from, length)).flip();
    }

    private static ByteBuffer joined(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .flip();
    }

    // ---- zip records

    private static ByteBuffer little(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static void putTime(ByteBuffer into, long modifiedMs) {
        LocalDateTime at = LocalDateTime.ofInstant(Instant.ofEpochMilli(modifiedMs), ZoneOffset.UTC);
        int year = Math.clamp(at.getYear() - FIRST_YEAR, 0, 127);
        into.putShort((short) (at.getHour() << 11 | at.getMinute() << 5 | at.getSecond() / 2));
        into.putShort((short) (year << 9 | at.getMonthValue() << 5 | at.getDayOfMonth()));
    }

    private static short version(boolean large) {
        return (short) (large ? 45 : 20);
    }

    private short flags(int number) {
        return (short) (entries.get(number).folder() ? FLAG_UTF8 : FLAG_UTF8 | FLAG_DESCRIPTOR);
    }

    private byte[] local(int number) {
        Listing.Entry one = entries.get(number);
        byte[] name = names.get(number);
        boolean large = large(one);
        byte[] bytes = new byte[30 + name.length + (large ? 20 : 0)];
        ByteBuffer out = little(bytes);
        out.putInt(LOCAL).putShort(version(large)).putShort(flags(number)).putShort((short) 0);
        putTime(out, one.modifiedMs());
        out.putInt(0).putInt(large ? -1 : 0).putInt(large ? -1 : 0);
        out.putShort((short) name.length).putShort((short) (large ? 20 : 0)).put(name);
        if (large) {
            out.putShort((short) 1).putShort((short) 16).putLong(0).putLong(0);
        }
        return bytes;
    }

    private byte[] descriptor(int number, int crc) {
        Listing.Entry one = entries.get(number);
        if (one.folder()) {
            return new byte[0];
        }
        byte[] bytes = new byte[large(one) ? 24 : 16];
        ByteBuffer out = little(bytes).putInt(DESCRIPTOR).putInt(crc);
        if (large(one)) {
            out.putLong(one.bytes()).putLong(one.bytes());
        } else {
            out.putInt((int) one.bytes()).putInt((int) one.bytes());
        }
        return bytes;
    }

    private byte[] central(int number, long offset, int crc) {
        Listing.Entry one = entries.get(number);
        byte[] name = names.get(number);
        boolean large = large(one);
        boolean far = offset >= LARGE;
        int extra = large || far ? 4 + (large ? 16 : 0) + (far ? 8 : 0) : 0;
        int mode = one.folder() ? FOLDER_MODE : FILE_MODE | (one.mode() == 0 ? USUAL_MODE : one.mode());
        byte[] bytes = new byte[46 + name.length + extra];
        ByteBuffer out = little(bytes);
        out.putInt(CENTRAL).putShort((short) (3 << 8 | version(large || far))).putShort(version(large || far));
        out.putShort(flags(number)).putShort((short) 0);
        putTime(out, one.modifiedMs());
        out.putInt(crc).putInt(large ? -1 : (int) one.bytes()).putInt(large ? -1 : (int) one.bytes());
        out.putShort((short) name.length).putShort((short) extra).putShort((short) 0);
        out.putShort((short) 0).putShort((short) 0).putInt(mode << 16 | (one.folder() ? 0x10 : 0));
        out.putInt(far ? -1 : (int) offset).put(name);
        if (extra > 0) {
            out.putShort((short) 1).putShort((short) (extra - 4));
            if (large) {
                out.putLong(one.bytes()).putLong(one.bytes());
            }
            if (far) {
                out.putLong(offset);
            }
        }
        return bytes;
    }

    private byte[] end(long directoryAt, long directoryBytes) {
        int count = entries.size();
        boolean large = count >= MANY || directoryAt >= LARGE || directoryBytes >= LARGE;
        byte[] bytes = new byte[22 + (large ? 76 : 0)];
        ByteBuffer out = little(bytes);
        if (large) {
            out.putInt(LARGE_END).putLong(44).putShort((short) (3 << 8 | 45)).putShort((short) 45);
            out.putInt(0)
                    .putInt(0)
                    .putLong(count)
                    .putLong(count)
                    .putLong(directoryBytes)
                    .putLong(directoryAt);
            out.putInt(LARGE_LOCATOR)
                    .putInt(0)
                    .putLong(directoryAt + directoryBytes)
                    .putInt(1);
        }
        out.putInt(END).putShort((short) 0).putShort((short) 0);
        out.putShort((short) Math.min(count, MANY)).putShort((short) Math.min(count, MANY));
        out.putInt((int) Math.min(directoryBytes, LARGE)).putInt((int) Math.min(directoryAt, LARGE));
        return bytes;
    }
}
