package dev.starling.encoding;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.Excerpt;
import java.util.Arrays;
import java.util.Locale;

/**
 * The text encodings of multiformats multibase, in which a prefix character identifies the base of the digits that
 * follow.
 *
 * <p>Bases whose alphabet has only one letter case are decoded case-insensitively. Otherwise decoding is strict:
 * missing or extra padding and non-zero trailing bits are rejected. The identity base is not supported, because a Java
 * string cannot hold arbitrary bytes. The constants are immutable and thread-safe.
 */
public enum Multibase {
    /** Lower-case hexadecimal, with the prefix {@code f}. */
    BASE16('f', "base16", 4, Alphabet.HEX),
    /** Upper-case hexadecimal, with the prefix {@code F}. */
    BASE16_UPPER('F', "base16upper", 4, Alphabet.upper(Alphabet.HEX)),
    /** Lower-case base32 (RFC 4648) without padding, with the prefix {@code b}. */
    BASE32('b', "base32", 5, Alphabet.LETTERS + "234567"),
    /** Upper-case base32 (RFC 4648) without padding, with the prefix {@code B}. */
    BASE32_UPPER('B', "base32upper", 5, Alphabet.upper(Alphabet.LETTERS) + "234567"),
    /** Lower-case base36, with the prefix {@code k}. */
    BASE36('k', "base36", 0, Alphabet.DIGITS + Alphabet.LETTERS),
    /** Upper-case base36, with the prefix {@code K}. */
    BASE36_UPPER('K', "base36upper", 0, Alphabet.DIGITS + Alphabet.upper(Alphabet.LETTERS)),
    /** Base58 with the Bitcoin alphabet, with the prefix {@code z}. */
    BASE58_BTC('z', "base58btc", 0, "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"),
    /** Base64 (RFC 4648) without padding, with the prefix {@code m}. */
    BASE64('m', "base64", 6, Alphabet.CASES + Alphabet.DIGITS + "+/"),
    /** Base64 (RFC 4648) with padding, with the prefix {@code M}. */
    BASE64_PAD('M', "base64pad", 6, Alphabet.CASES + Alphabet.DIGITS + "+/"),
    /** URL-safe base64 (RFC 4648) without padding, with the prefix {@code u}. */
    BASE64_URL('u', "base64url", 6, Alphabet.CASES + Alphabet.DIGITS + "-_"),
    /** URL-safe base64 (RFC 4648) with padding, with the prefix {@code U}. */
    BASE64_URL_PAD('U', "base64urlpad", 6, Alphabet.CASES + Alphabet.DIGITS + "-_");

    /** The maximum number of digits in base 36 and base 58, whose conversion takes quadratic time. */
    public static final int POSITIONAL_DIGITS_MAX = 2048;

    /** The number of base 58 digits that fit into an int, and so need only one division. */
    private static final int GROUP_DIGITS = 5;

    private static final Multibase[] BY_PREFIX = new Multibase[128];

    static {
        for (Multibase base : values()) {
            BY_PREFIX[base.prefix] = base;
        }
    }

    private final char prefix;
    private final String label;
    /** The bits per digit, or 0 if the base is not a power of two and treats the data as one big number. */
    private final int bits;

    private final String alphabet;
    private final boolean padded;

    @SuppressWarnings("ImmutableEnumChecker") // Only the constructor writes to the array.
    private final byte[] values = new byte[128];

    Multibase(char prefix, String label, int bits, String alphabet) {
        this.prefix = prefix;
        this.label = label;
        this.bits = bits;
        this.alphabet = alphabet;
        padded = label.endsWith("pad");
        boolean anyCase = alphabet.length() <= 36;
        Arrays.fill(values, (byte) -1);
        for (int i = 0; i < alphabet.length(); i++) {
            char c = alphabet.charAt(i);
            values[c] = (byte) i;
            if (anyCase) {
                values[Character.toLowerCase(c)] = (byte) i;
                values[Character.toUpperCase(c)] = (byte) i;
            }
        }
    }

    /** Returns the prefix character that identifies this base. */
    public char prefix() {
        return prefix;
    }

    /** Returns the name in the multibase table, such as {@code base58btc}. */
    public String label() {
        return label;
    }

    /**
     * Decodes {@code text}, whose first character identifies the base.
     *
     * @throws IllegalArgumentException if the prefix is unknown or the digits are not valid in that base
     */
    public static Bytes decode(String text) {
        return of(text).decodeDigits(text.substring(1));
    }

    /**
     * Returns the base that the first character of {@code text} identifies.
     *
     * @throws IllegalArgumentException if the text is empty or the prefix is unknown
     */
    public static Multibase of(String text) {
        char first = text.isEmpty() ? 0 : text.charAt(0);
        Multibase base = first < BY_PREFIX.length ? BY_PREFIX[first] : null;
        if (base == null) {
            throw new IllegalArgumentException(Excerpt.quote(text)
                    + " does not begin with a known multibase prefix, such as b (base32) or z (base58btc)");
        }
        return base;
    }

    /**
     * Encodes {@code data} with the prefix.
     *
     * @throws IllegalArgumentException if base 36 or 58 would need more than {@link #POSITIONAL_DIGITS_MAX} digits
     */
    public String encode(Bytes data) {
        return prefix + encodeDigits(data);
    }

    /**
     * Encodes {@code data} without the prefix.
     *
     * @throws IllegalArgumentException if base 36 or 58 would need more than {@link #POSITIONAL_DIGITS_MAX} digits
     */
    public String encodeDigits(Bytes data) {
        return bits == 0 ? encodePositional(data.backingArray()) : encodeBits(data.backingArray());
    }

    /**
     * Decodes text that has no prefix.
     *
     * @throws IllegalArgumentException if {@code digits} is not valid in this base
     */
    public Bytes decodeDigits(String digits) {
        return Bytes.wrap(bits == 0 ? decodePositional(digits) : decodeBits(digits));
    }

    private String encodeBits(byte[] data) {
        StringBuilder text = new StringBuilder(data.length * 8 / bits + 4);
        int pending = 0;
        int held = 0;
        for (byte b : data) {
            pending = pending << 8 | (b & 0xff);
            held += 8;
            while (held >= bits) {
                held -= bits;
                text.append(alphabet.charAt(pending >>> held));
                pending &= (1 << held) - 1;
            }
        }
        if (held > 0) {
            text.append(alphabet.charAt(pending << (bits - held)));
        }
        while (padded && text.length() % 4 != 0) {
            text.append('=');
        }
        return text.toString();
    }

    private byte[] decodeBits(String text) {
        int length = padded ? unpadded(text) : text.length();
        byte[] out = new byte[(int) ((long) length * bits / 8)];
        int at = 0;
        int pending = 0;
        int held = 0;
        for (int i = 0; i < length; i++) {
            pending = pending << bits | value(text, i);
            held += bits;
            if (held >= 8) {
                held -= 8;
                out[at++] = (byte) (pending >>> held);
                pending &= (1 << held) - 1;
            }
        }
        if (held >= bits || pending != 0) {
            throw new IllegalArgumentException("the last character of " + label + " text " + Excerpt.quote(text)
                    + " has leftover bits; is the end cut off?");
        }
        return out;
    }

    private int unpadded(String text) {
        int length = text.length();
        while (length > 0 && text.charAt(length - 1) == '=') {
            length--;
        }
        if (text.length() % 4 != 0 || text.length() - length > 2) {
            throw new IllegalArgumentException("wrong padding of " + label + " text " + Excerpt.quote(text));
        }
        return length;
    }

    /** Encodes each leading zero byte as one zero digit, and the remaining bytes as one big number. */
    private String encodePositional(byte[] data) {
        int zeros = 0;
        while (zeros < data.length && data[zeros] == 0) {
            zeros++;
        }
        if (data.length > POSITIONAL_DIGITS_MAX) {
            throw tooLong();
        }
        int base = alphabet.length();
        long groupBase = 1;
        for (int i = 0; i < GROUP_DIGITS; i++) {
            groupBase *= base;
        }
        // The least significant group comes first. Each group holds more than three bytes.
        int[] groups = new int[data.length / 3 + 1];
        int used = 0;
        for (int i = zeros; i < data.length; i++) {
            long carry = data[i] & 0xff;
            for (int k = 0; k < used; k++) {
                carry += (long) groups[k] << Byte.SIZE;
                groups[k] = (int) (carry % groupBase);
                carry /= groupBase;
            }
            if (carry > 0) {
                groups[used++] = (int) carry;
            }
        }
        StringBuilder backwards = new StringBuilder(zeros + used * GROUP_DIGITS);
        for (int k = 0; k < used; k++) {
            int group = groups[k];
            for (int digit = 0; digit < GROUP_DIGITS && (group > 0 || k < used - 1); digit++) {
                backwards.append(alphabet.charAt(group % base));
                group /= base;
            }
        }
        backwards.repeat(alphabet.charAt(0), zeros);
        if (backwards.length() > POSITIONAL_DIGITS_MAX) {
            throw tooLong();
        }
        return backwards.reverse().toString();
    }

    private byte[] decodePositional(String text) {
        if (text.length() > POSITIONAL_DIGITS_MAX) {
            throw tooLong();
        }
        int zeros = 0;
        while (zeros < text.length() && text.charAt(zeros) == alphabet.charAt(0)) {
            zeros++;
        }
        byte[] number = new byte[text.length() - zeros];
        int used = 0;
        for (int i = zeros; i < text.length(); i++) {
            int carry = value(text, i);
            for (int k = 0; k < used || carry > 0; k++) {
                carry += (number[k] & 0xff) * alphabet.length();
                number[k] = (byte) carry;
                carry >>>= 8;
                used = Math.max(used, k + 1);
            }
        }
        byte[] out = new byte[zeros + used];
        for (int k = 0; k < used; k++) {
            out[out.length - 1 - k] = number[k];
        }
        return out;
    }

    private int value(String text, int index) {
        char c = text.charAt(index);
        int value = c < values.length ? values[c] : -1;
        if (value < 0) {
            throw new IllegalArgumentException(
                    "not " + label + ": '" + c + "' at position " + index + " of " + Excerpt.quote(text));
        }
        return value;
    }

    private IllegalArgumentException tooLong() {
        return new IllegalArgumentException(label + " is limited to " + POSITIONAL_DIGITS_MAX + " digits");
    }

    /** Holds the alphabets, because enum constants cannot use static fields of their own enum. */
    private static final class Alphabet {
        static final String DIGITS = "0123456789";
        static final String HEX = DIGITS + "abcdef";
        static final String LETTERS = "abcdefghijklmnopqrstuvwxyz";
        static final String CASES = upper(LETTERS) + LETTERS;

        private Alphabet() {}

        static String upper(String text) {
            return text.toUpperCase(Locale.ROOT);
        }
    }
}
