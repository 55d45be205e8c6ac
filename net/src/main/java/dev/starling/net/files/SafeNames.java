package dev.starling.net.files;

import dev.starling.peer.PeerException;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;

/** Names that strangers give to files. None of them leads out of the folder, and none is something else than a file. */
final class SafeNames {
    private static final int CHARS_MAX = 255;
    private static final int BYTES_MAX = 240;
    private static final int ENDING_BYTES_MAX = 20;
    /** Characters that Windows has other uses for. */
    private static final String WINDOWS = "\\:*?\"<>|";

    private static final Set<String> DEVICES = Set.of("con", "prn", "aux", "nul");

    private SafeNames() {}

    /** The last part of a name, without what is no letter. */
    static String own(String name) {
        String last = name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf('\\')) + 1);
        String plain = last.codePoints()
                .filter(c -> !Character.isISOControl(c))
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString()
                .strip();
        String whole = shortened(plain);
        return isOne(whole) ? whole : "received";
    }

    /** With its ending, and so that disks which take 255 bytes have room for what stands behind it meanwhile. */
    private static String shortened(String name) {
        if (bytes(name) <= BYTES_MAX) {
            return name;
        }
        int dot = name.lastIndexOf('.');
        String end = dot > 0 && bytes(name.substring(dot)) <= ENDING_BYTES_MAX ? name.substring(dot) : "";
        int length = Math.min(name.length() - end.length(), BYTES_MAX);
        while (bytes(name.substring(0, length)) + bytes(end) > BYTES_MAX
                || Character.isHighSurrogate(name.charAt(length - 1))) {
            length--;
        }
        return name.substring(0, length).strip() + end;
    }

    private static int bytes(String name) {
        return name.getBytes(StandardCharsets.UTF_8).length;
    }

    private static boolean isOne(String part) {
        boolean windows = File.separatorChar == '\\';
        return !part.isEmpty()
                && part.length() <= CHARS_MAX
                && !part.equals(".")
                && !part.equals("..")
                && part.indexOf(0) < 0
                && (!windows
                        || (part.chars().noneMatch(c -> c < ' ' || WINDOWS.indexOf(c) >= 0)
                                && !DEVICES.contains(part.toLowerCase(Locale.ROOT))));
    }

    /**
     * Checks a path within a folder.
     *
     * @throws PeerException with STORAGE for one that leads elsewhere
     */
    static String path(String path) {
        for (String part : path.split("/", -1)) {
            if (!isOne(part)) {
                throw new PeerException(
                        PeerException.Code.STORAGE, "the sender calls a file \"" + path + "\", which is no name here");
            }
        }
        return path;
    }
}
