package dev.starling.internal.transfer.disk;

import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns one name that a remote peer chose into a valid local name. {@link LocalPaths} does the same for a whole tree. */
public final class SafeNames {
    /** The limit of common file systems for one name. */
    public static final int LENGTH_MAX = 255;
    /** Leaves room for the suffixes of the {@link WorkingFiles}. */
    public static final int TOP_LEVEL_BYTES_MAX = 240;

    private static final int EXTENSION_BYTES_MAX = 20;
    private static final String RESERVED_ON_WINDOWS = "\\:*?\"<>|";
    private static final Pattern DEVICE =
            Pattern.compile("(?is)(con|prn|aux|nul|conin\\$|conout\\$|(?:com|lpt)[0-9\u00b9\u00b2\u00b3]) *(?:\\..*)?");
    /** A drive, a server or a parent folder. Any other backslash is an ordinary character, as in {@code AC\DC.mp3}. */
    private static final Pattern WINDOWS_PATH = Pattern.compile("(?:[A-Za-z]:|\\\\|\\.\\.?)\\\\");

    /** It covers all that {@link String#strip} removes, because shortening a name strips it again. */
    private static final Pattern HIDING = Pattern.compile("^[.\\p{javaWhitespace}]+");

    /** Unicode's Bidi_Control characters, with which a name can appear to have another extension. */
    private static final Pattern BIDI_CONTROL =
            Pattern.compile("[\\u061c\\u200e\\u200f\\u202a-\\u202e\\u2066-\\u2069]");

    /**
     * An extension. One that wraps another file, such as that of a compressor, a signature or a volume, includes the one before it.
     * A number alone is a part of a version or a date.
     */
    private static final Pattern EXTENSION = Pattern.compile("(?i)(?:(?:\\.pkg)?\\.tar(?:\\.\\w+)?"
            + "|\\.(?:d\\.[cm]?ts|(?:min|user)\\.(?:js|css)|part\\d+\\.rar)|\\.\\d*\\p{L}[\\p{L}\\d+_~]*)"
            + "(?:\\.(?:gz|bz2?|xz|zstd?|lz[4o]?|lzma|br|z|gpg|pgp|age|enc|asc|sig|sha\\d+|md5|map|\\d{3}))*\\z");

    private SafeNames() {}

    /**
     * Returns the name for a file or folder that is saved directly in one of the user's folders. It has no directory part and no control
     * characters. It has no leading dot either: the file would be hidden, and in a home folder a shell might run it.
     */
    public static String topLevel(String offered, NameRules rules) {
        String last = lastElement(offered, WINDOWS_PATH.matcher(offered).lookingAt());
        String visible = HIDING.matcher(last).replaceFirst("");
        return visible.isEmpty() ? "received" : shortened(element(visible, rules), TOP_LEVEL_BYTES_MAX, true);
    }

    /** Returns the name that earlier releases chose, under which they may have left a partial download. */
    public static String formerTopLevel(String offered) {
        return workingName(replaced(lastElement(offered, true), false), TOP_LEVEL_BYTES_MAX);
    }

    private static String lastElement(String path, boolean backslashSeparates) {
        int separator = Math.max(path.lastIndexOf('/'), backslashSeparates ? path.lastIndexOf('\\') : -1);
        return path.substring(separator + 1)
                .codePoints()
                .filter(c -> !Character.isISOControl(c))
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString()
                .strip();
    }

    /** Returns one element of a path, changed only as far as the rules require. */
    public static String element(String name, NameRules rules) {
        String valid =
                replaced(rules.keepsBidi() ? name : BIDI_CONTROL.matcher(name).replaceAll("_"), rules.windows());
        if (rules.windows() && DEVICE.matcher(valid).matches()) {
            valid = "_" + valid;
        }
        valid = shortened(valid, LENGTH_MAX, rules.countsBytes());
        // Windows drops a dot or a space at the end, which would make two names equal.
        boolean dropped = rules.windows() && (valid.endsWith(".") || valid.endsWith(" "));
        return dropped ? valid.substring(0, valid.length() - 1) + "_" : valid;
    }

    public static boolean hasBidiControl(String name) {
        return BIDI_CONTROL.matcher(name).find();
    }

    private static String replaced(String name, boolean windows) {
        StringBuilder valid = new StringBuilder(name.length());
        for (int at = 0; at < name.length(); ) {
            int c = name.codePointAt(at);
            boolean refused = c == 0
                    || (windows && (c < ' ' || RESERVED_ON_WINDOWS.indexOf(c) >= 0))
                    || (c > 0x7f && !isEncodable(c));
            valid.appendCodePoint(refused ? '_' : c);
            at += Character.charCount(c);
        }
        return valid.toString();
    }

    /** False for half of a surrogate pair, and for a character that the locale's encoding of file names lacks. */
    private static boolean isEncodable(int c) {
        try {
            return Path.of(Character.toString(c)).getNameCount() == 1;
        } catch (InvalidPathException unmappable) {
            return false;
        }
    }

    /** Inserts a number before a file's extension, as in {@code backup (2).tar.gz}, or appends it to a folder's name. */
    public static String numbered(String name, boolean folder, int number, int bytesMax) {
        return fitted(name, folder ? name.length() : extensionAt(name), " (" + number + ")", bytesMax, true);
    }

    /** Shortens the name of a working file to a number of UTF-8 bytes. All releases agree on the result, so that downloads resume. */
    static String workingName(String name, int bytesMax) {
        int dot = name.lastIndexOf('.');
        boolean hasExtension = dot > 0 && length(name.substring(dot), true) <= EXTENSION_BYTES_MAX;
        return fitted(name, hasExtension ? dot : name.length(), "", bytesMax, true);
    }

    private static int extensionAt(String name) {
        Matcher extension = EXTENSION.matcher(name);
        return name.length() > 1 && extension.find(Math.max(1, name.length() - EXTENSION_BYTES_MAX))
                ? extension.start()
                : name.length();
    }

    private static String shortened(String name, int lengthMax, boolean countsBytes) {
        return length(name, countsBytes) <= lengthMax
                ? name
                : fitted(name, extensionAt(name), "", lengthMax, countsBytes);
    }

    private static String fitted(String name, int stemEnd, String insertion, int lengthMax, boolean countsBytes) {
        if (insertion.isEmpty() && length(name, countsBytes) <= lengthMax) {
            return name;
        }
        int cut = stemEnd;
        String end = insertion + name.substring(cut);
        int room = lengthMax - length(end, countsBytes);
        cut = Math.min(cut, room);
        while (length(name.substring(0, cut), countsBytes) > room || Character.isHighSurrogate(name.charAt(cut - 1))) {
            cut--;
        }
        String stem = name.substring(0, cut);
        // Without its spaces, a stem of dots could name the parent folder.
        return (stem.chars().allMatch(c -> c == '.' || Character.isWhitespace(c)) ? stem : stem.strip()) + end;
    }

    private static int length(String name, boolean countsBytes) {
        return countsBytes ? name.getBytes(StandardCharsets.UTF_8).length : name.length();
    }

    /** Returns the sentence that reports a rename to the user. */
    public static String renamed(String foreign, String local) {
        return "\"" + foreign + "\" is saved as \"" + local + "\"";
    }
}
