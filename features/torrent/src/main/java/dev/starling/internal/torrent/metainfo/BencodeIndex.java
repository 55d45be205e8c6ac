package dev.starling.internal.torrent.metainfo;

import java.util.Arrays;

/**
 * Validates bencoded data (BEP 3) and indexes where its lists and dictionaries end. It stores nothing else, so millions
 * of tiny values take little more memory than their encoding.
 */
final class BencodeIndex {
    /** The nesting limit, which is far above real use. */
    private static final int DEPTH_MAX = 64;

    private static final int DIGITS_MAX = 19;

    private final byte[] source;
    /** The start offsets of all lists and dictionaries, ascending. It is empty in the first pass, which counts them. */
    private final int[] begins;

    private final int[] ends;
    private int nested;
    private int valuesLeft;

    private BencodeIndex(byte[] source, int valuesMax, int room) {
        this.source = source;
        valuesLeft = valuesMax;
        begins = new int[room];
        ends = new int[room];
        check(0, 0);
    }

    /**
     * Validates and indexes the first value.
     *
     * @throws IllegalArgumentException with the offset, if it is invalid or contains too many values
     */
    static BencodeIndex of(byte[] source, int valuesMax) {
        return new BencodeIndex(source, valuesMax, new BencodeIndex(source, valuesMax, 0).nested);
    }

    byte[] source() {
        return source;
    }

    /** Returns the offset after a value. */
    int endOf(int from) {
        return switch (source[from]) {
            case 'i' -> after('e', from);
            case 'l', 'd' -> ends[Arrays.binarySearch(begins, from)];
            default -> endOfString(from);
        };
    }

    long numberAt(int from) {
        return digits(from + 1, 'e', true);
    }

    /** Returns the offset of a string's content. */
    int contentOf(int from) {
        return after(':', from);
    }

    /** Returns the offsets of a list's items or a dictionary's keys. */
    int[] partsOf(int from) {
        int count = 0;
        for (int at = from + 1; source[at] != 'e'; at = nextPart(from, at)) {
            count++;
        }
        int[] parts = new int[count];
        for (int i = 0, at = from + 1; i < count; i++, at = nextPart(from, at)) {
            parts[i] = at;
        }
        return parts;
    }

    private int nextPart(int whole, int part) {
        return source[whole] == 'd' ? endOf(endOf(part)) : endOf(part);
    }

    /** Validates a value and returns the offset after it. */
    private int check(int from, int depth) {
        if (depth > DEPTH_MAX) {
            throw invalid("more than " + DEPTH_MAX + " levels", from);
        }
        if (--valuesLeft < 0) {
            throw invalid("too many values", from);
        }
        return switch (at(from)) {
            case 'i' -> {
                numberAt(from);
                yield after('e', from);
            }
            case 'l', 'd' -> checkParts(from, depth);
            default -> endOfString(from);
        };
    }

    private int checkParts(int from, int depth) {
        int index = nested++;
        int at = from + 1;
        while (at(at) != 'e') {
            at = check(source[from] == 'd' ? endOfString(at) : at, depth + 1);
        }
        if (index < begins.length) {
            begins[index] = from;
            ends[index] = at + 1;
        }
        return at + 1;
    }

    private int endOfString(int from) {
        long length = digits(from, ':', false);
        int content = contentOf(from);
        if (length > source.length - content) {
            throw invalid("a string of " + length + " bytes that exceeds the data,", from);
        }
        return content + (int) length;
    }

    private int after(char mark, int from) {
        int at = from;
        while (at(at) != mark) {
            at++;
        }
        return at + 1;
    }

    /** Parses a number in canonical form: without leading zeros, and not −0. */
    private long digits(int from, char end, boolean signed) {
        int at = from;
        boolean negative = signed && at(at) == '-';
        if (negative) {
            at++;
        }
        int first = at;
        long number = 0;
        while (at(at) != end) {
            int digit = source[at] - '0';
            if (digit < 0 || digit > 9 || at - first >= DIGITS_MAX) {
                throw invalid("an invalid number", from);
            }
            number = number * 10 + digit;
            at++;
        }
        if (at == first || number < 0 || (source[first] == '0' && (at > first + 1 || negative))) {
            throw invalid("an invalid number", from);
        }
        return negative ? -number : number;
    }

    private byte at(int index) {
        if (index >= source.length) {
            throw invalid("it ends too soon,", index);
        }
        return source[index];
    }

    private static IllegalArgumentException invalid(String what, int at) {
        return new IllegalArgumentException(what + " at byte " + at);
    }
}
