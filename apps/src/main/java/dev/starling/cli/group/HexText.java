package dev.starling.cli.group;

import dev.starling.text.Texts;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Bytes as people have them in hexadecimal digits: bare, in quotes, behind {@code 0x}, with blanks, colons or commas between
 * them.
 */
final class HexText {
    private static final Pattern PREFIX = Pattern.compile("(?i)(?<![0-9a-f])0x|\\\\x");
    private static final Pattern BETWEEN = Pattern.compile("[\\s:,;_-]+");
    /** xxd, hexdump, od and tcpdump begin each line with an address, which would be read as bytes. */
    private static final Pattern DUMP =
            Pattern.compile("(?i)(0x)?[0-9a-f]{4,16}:\\s.*|[0-9a-f]{7,8}\\s+([0-9a-f]{2,8}\\s+)*[0-9a-f]{2,8}(\\s.*)?");

    private HexText() {}

    /** @throws IllegalArgumentException that says what is no digit, and what to do */
    static byte[] parse(String text) {
        String bare = Texts.stripped(text);
        if (bare.length() >= 2
                && bare.charAt(0) == bare.charAt(bare.length() - 1)
                && "\"'".indexOf(bare.charAt(0)) >= 0) {
            bare = bare.substring(1, bare.length() - 1);
        }
        if (DUMP.matcher(bare).matches()) {
            throw new IllegalArgumentException(
                    "this is a line of a dump, which begins with an address; digits alone are"
                            + " printed by xxd -p FILE | tr -d '\\n'");
        }
        String digits = BETWEEN.matcher(PREFIX.matcher(bare).replaceAll("")).replaceAll("");
        for (int i = 0; i < digits.length(); i++) {
            if (!HexFormat.isHexDigit(digits.charAt(i))) {
                throw new IllegalArgumentException("character " + (text.indexOf(digits.charAt(i)) + 1) + " is \""
                        + digits.charAt(i) + "\", not a hexadecimal digit");
            }
        }
        if (digits.length() % 2 != 0) {
            throw new IllegalArgumentException(digits.length() + " hexadecimal digits are no whole number of bytes");
        }
        return HexFormat.of().parseHex(digits);
    }
}
