package dev.starling.bittorrent;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A value as it was read: a number, bytes, a list or a table (BEP 3). A table's keys may stand in any order, as in files of careless programs; of two that are alike
 * the first counts. What is asked for and is not there, or of another kind, is absent.
 */
public final class Bencoded {
    /** Deeper than anything that is in use. */
    private static final int DEPTH_MAX = 64;

    private static final int DIGITS_MAX = 19;

    private final byte[] source;
    private final int from;
    private final int to;
    private final @Nullable Long number;
    private final @Nullable List<Bencoded> items;
    private final @Nullable Map<String, Bencoded> table;
    /** Where the bytes of a string begin. */
    private final int content;

    private Bencoded(
            byte[] source,
            int from,
            int to,
            int content,
            @Nullable Long number,
            @Nullable List<Bencoded> items,
            @Nullable Map<String, Bencoded> table) {
        this.source = source;
        this.from = from;
        this.to = to;
        this.content = content;
        this.number = number;
        this.items = items;
        this.table = table;
    }

    /**
     * Reads a value, with nothing behind it but ends of lines, which some editors leave.
     *
     * @param source not changed afterwards
     * @param valuesMax more than so many are refused, since each takes far more memory than its two bytes
     * @throws IllegalArgumentException for anything else, with the place
     */
    public static Bencoded read(byte[] source, int valuesMax) {
        Bencoded value = first(source, valuesMax);
        for (int at = value.to; at < source.length; at++) {
            if (source[at] != '\n' && source[at] != '\r') {
                throw new IllegalArgumentException("more behind its end, at byte " + at);
            }
        }
        return value;
    }

    /** Reads the value that the source begins with; {@link #end} says where it ends. */
    public static Bencoded first(byte[] source, int valuesMax) {
        return new Reading(source, valuesMax).value(0, 0);
    }

    /** Where what is behind it begins. */
    public int end() {
        return to;
    }

    /** The bytes of the source that say this. */
    public Bytes raw() {
        return Bytes.of(source, from, to - from);
    }

    public Optional<Long> number() {
        return Optional.ofNullable(number);
    }

    /** The bytes of a string. */
    public Optional<Bytes> bytes() {
        return isBytes() ? Optional.of(Bytes.of(source, content, to - content)) : Optional.empty();
    }

    private boolean isBytes() {
        return number == null && items == null && table == null;
    }

    /** A string as text: UTF-8 or, where it is not that, the Western letters that old programs wrote. */
    public Optional<String> text() {
        if (!isBytes()) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(source, content, to - content);
        try {
            CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(bytes);
            return Optional.of(text.toString());
        } catch (CharacterCodingException old) {
            return Optional.of(new String(source, content, to - content, StandardCharsets.ISO_8859_1));
        }
    }

    /** The values of a list; none for anything else. */
    public List<Bencoded> items() {
        return items == null ? List.of() : items;
    }

    /** The values of a table, in the order of the source; none for anything else. */
    public Map<String, Bencoded> table() {
        return table == null ? Map.of() : table;
    }

    public boolean isTable() {
        return table != null;
    }

    /** A value of a table. */
    public Optional<Bencoded> get(String key) {
        return table == null ? Optional.empty() : Optional.ofNullable(table.get(key));
    }

    public long number(String key, long otherwise) {
        return get(key).flatMap(Bencoded::number).orElse(otherwise);
    }

    public String text(String key, String otherwise) {
        return get(key).flatMap(Bencoded::text).orElse(otherwise);
    }

    public Bytes bytes(String key) {
        return get(key).flatMap(Bencoded::bytes).orElse(Bytes.EMPTY);
    }

    public List<Bencoded> items(String key) {
        return get(key).map(Bencoded::items).orElse(List.of());
    }

    /** One pass over a source. */
    private static final class Reading {
        private final byte[] source;
        private int left;

        Reading(byte[] source, int valuesMax) {
            this.source = source;
            left = valuesMax;
        }

        private IllegalArgumentException wrong(String what, int at) {
            return new IllegalArgumentException(what + " at byte " + at);
        }

        private byte at(int index) {
            if (index >= source.length) {
                throw wrong("it ends too soon,", index);
            }
            return source[index];
        }

        Bencoded value(int from, int depth) {
            if (depth > DEPTH_MAX) {
                throw wrong("more than " + DEPTH_MAX + " levels", from);
            }
            if (--left < 0) {
                throw wrong("too many values", from);
            }
            return switch (at(from)) {
                case 'i' -> {
                    int end = from + 1;
                    long number = digits(end, 'e', true);
                    while (at(end) != 'e') {
                        end++;
                    }
                    yield new Bencoded(source, from, end + 1, 0, number, null, null);
                }
                case 'l' -> list(from, depth);
                case 'd' -> table(from, depth);
                default -> string(from);
            };
        }

        private Bencoded list(int from, int depth) {
            List<Bencoded> items = new ArrayList<>();
            int at = from + 1;
            while (at(at) != 'e') {
                Bencoded item = value(at, depth + 1);
                items.add(item);
                at = item.to;
            }
            return new Bencoded(source, from, at + 1, 0, null, items, null);
        }

        private Bencoded table(int from, int depth) {
            Map<String, Bencoded> table = new LinkedHashMap<>();
            int at = from + 1;
            while (at(at) != 'e') {
                Bencoded key = string(at);
                Bencoded value = value(key.to, depth + 1);
                table.putIfAbsent(
                        new String(source, key.content, key.to - key.content, StandardCharsets.ISO_8859_1), value);
                at = value.to;
            }
            return new Bencoded(source, from, at + 1, 0, null, null, table);
        }

        private Bencoded string(int from) {
            long length = digits(from, ':', false);
            int content = from;
            while (at(content) != ':') {
                content++;
            }
            content++;
            if (length > source.length - content) {
                throw wrong("a string of " + length + " bytes, more than there are,", from);
            }
            return new Bencoded(source, from, content + (int) length, content, null, null, null);
        }

        /** A number in its only form: without zeros before it, and never −0. */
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
                    throw wrong("no number", from);
                }
                number = number * 10 + digit;
                at++;
            }
            if (at == first || number < 0 || (source[first] == '0' && (at > first + 1 || negative))) {
                throw wrong("no number", from);
            }
            return negative ? -number : number;
        }
    }
}
