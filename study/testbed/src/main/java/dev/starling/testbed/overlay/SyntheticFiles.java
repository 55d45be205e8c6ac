package dev.starling.testbed.overlay;

import dev.starling.core.Bytes;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.gnutella.transfer.UploadMachine.Offered;
import dev.starling.filesharing.napster.NapsterMessage.Tune;
import dev.starling.filesharing.transfer.Downloads.RemoteFile;
import dev.starling.filesharing.transfer.ServedFiles;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * The synthetic files of a job. A file's index in query hits is its number here, and its content is derived from that
 * number, so that a download can be verified.
 */
final class SyntheticFiles {
    /** A transfer takes two seconds, which is long enough to be in progress when a peer is killed. */
    private static final int FILE_BYTES = 128 << 10;
    /** The rate limit of each upload. */
    private static final int UPLOAD_BYTES_PER_SECOND = 64 << 10;

    private static final int FILES_A_PEER = 4;

    private final int files;

    /** Creates one file per peer, with a minimum for small networks. */
    SyntheticFiles(int peers) {
        // There are more files than one peer shares, so every peer has something to search for.
        files = Math.max(2 * FILES_A_PEER, peers);
    }

    int files() {
        return files;
    }

    /**
     * Returns the files that a peer shares: one assigned by its number, so that all files are covered, and random
     * others.
     */
    List<Integer> share(int peer, SplittableRandom random) {
        TreeSet<Integer> chosen = new TreeSet<>();
        chosen.add(peer % files);
        while (chosen.size() < FILES_A_PEER) {
            chosen.add(random.nextInt(files));
        }
        return List.copyOf(chosen);
    }

    String name(int file) {
        return "band" + file / 10 + " song" + file + ".mp3";
    }

    /** Returns a query that matches only this file. */
    String query(int file) {
        return "song" + file;
    }

    /** Returns the number of the file with this name, or −1 if there is no such file. */
    int file(String name) {
        String digits = name.replaceFirst("^band\\d+ song(\\d{1,6})\\.mp3$", "$1");
        return digits.matches("\\d{1,6}") && name(Integer.parseInt(digits)).equals(name)
                ? Integer.parseInt(digits)
                : -1;
    }

    Result result(int file) {
        return new Result(file, FILE_BYTES, Bytes.utf8(name(file)), Bytes.EMPTY);
    }

    Tune tune(int file) {
        return new Tune(name(file), "0".repeat(32), FILE_BYTES, 128, 44_100, 210);
    }

    /** Returns these files as the content that a peer uploads. */
    ServedFiles shared(List<Integer> some) {
        Map<Long, Offered> all = new LinkedHashMap<>();
        some.forEach(file -> all.put((long) file, new Offered(name(file), FILE_BYTES)));
        return new ServedFiles() {
            @Override
            public Map<Long, Offered> offered() {
                return all;
            }

            @Override
            public byte[] content(long file, long from, int length) {
                return SyntheticFiles.content(file, from, length);
            }

            @Override
            public int bytesPerSecond() {
                return UPLOAD_BYTES_PER_SECOND;
            }
        };
    }

    /** Returns the download request for a file. */
    RemoteFile wanted(int file) {
        return new RemoteFile(file, name(file), FILE_BYTES);
    }

    /** Verifies received data against the file's content. */
    static void compare(RemoteFile file, long offset, ByteBuffer data) {
        if (!isContent(file.number(), offset, data)) {
            throw new IllegalArgumentException(
                    "the downloaded data does not match the content of " + file.name() + " at offset " + offset);
        }
    }

    /** Returns a byte range of a file. */
    private static byte[] content(long file, long from, int length) {
        byte[] part = new byte[length];
        for (int i = 0; i < length; i++) {
            part[i] = at(file, from + i);
        }
        return part;
    }

    /** Returns whether the data equals the file's content at this offset. */
    private static boolean isContent(long file, long from, ByteBuffer data) {
        for (int i = data.position(); i < data.limit(); i++) {
            if (data.get(i) != at(file, from + i - data.position())) {
                return false;
            }
        }
        return true;
    }

    private static byte at(long file, long position) {
        return (byte) ((file * 0x9e37_79b9L + position * 31) >>> 7);
    }
}
