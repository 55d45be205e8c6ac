package dev.starling.cli.group;

import dev.starling.internal.core.text.Texts;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Parses hexadecimal bytes, with optional quotes, {@code 0x} prefixes, and separators such as spaces, colons or commas.
 */
final class HexText {
    private static final Pattern PREFIX = Pattern.compile("(?i)(?<![0-9a-f])0x|\\\\x");
    private static final Pattern BETWEEN = Pattern.compile("[\\s:,;_-]+");
    /** Matches a line from xxd, hexdump, od or tcpdump, whose leading offset would be misread as bytes. */
    private static final Pattern DUMP =
            Pattern.compile("(?i)(0x)?[0-9a-f]{4,16}:\\s.*|[0-9a-f]{7,8}\\s+([0-9a-f]{2,8}\\s+)*[0-9a-f]{2,8}(\\s.*)?");

    private HexText() {}

    /**
     * Parses the text.
     *
     * @throws IllegalArgumentException if it is not valid hexadecimal
     */
    static byte[] parse(String text) {
        String bare = Texts.stripped(text);
        if (bare.length() >= 2
                && bare.charAt(0) == bare.charAt(bare.length() - 1)
                && "\"'".indexOf(bare.charAt(0)) >= 0) {
            bare = bare.substring(1, bare.length() - 1);
        }
        if (DUMP.matcher(bare).matches()) {
            throw new IllegalArgumentException(
                    "this is a line of a dump, which begins with an address, but only hexadecimal digits"
                            + " are expected; to get only the digits," + " use xxd -p FILE | tr -d '\\n'");
        }
        String digits = BETWEEN.matcher(PREFIX.matcher(bare).replaceAll("")).replaceAll("");
        for (int i = 0; i < digits.length(); i++) {
            if (!HexFormat.isHexDigit(digits.charAt(i))) {
                throw new IllegalArgumentException("character " + (text.indexOf(digits.charAt(i)) + 1) + " is \""
                        + digits.charAt(i) + "\", not a hexadecimal digit");
            }
        }
        if (digits.length() % 2 != 0) {
            throw new IllegalArgumentException(digits.length()
                    + " hexadecimal digits are not a whole number of bytes; each byte needs two digits");
        }
        return HexFormat.of().parseHex(digits);
    }
}
