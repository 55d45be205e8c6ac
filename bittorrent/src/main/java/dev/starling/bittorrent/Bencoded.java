package dev.starling.bittorrent;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Arrays;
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
    private final Outline outline;
    private final byte[] source;
    private final int from;
    private final int to;
    /** Where the values of a list begin, or the keys of a table; found when one is first asked for. */
    private volatile int @Nullable [] parts;

    private Bencoded(Outline outline, int from) {
        this.outline = outline;
        this.from = from;
        source = outline.source();
        to = outline.endOf(from);
    }

    /**
     * Reads a value, with nothing behind it but ends of lines, which some editors leave.
     *
     * @param source not changed afterwards
     * @param valuesMax more than so many are refused, since a list or a table takes eight bytes of memory, however short it is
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
        return new Bencoded(Outline.of(source, valuesMax), 0);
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
        return source[from] == 'i' ? Optional.of(outline.numberAt(from)) : Optional.empty();
    }

    /** The bytes of a string. */
    public Optional<Bytes> bytes() {
        return isBytes() ? Optional.of(Bytes.of(source, content(), to - content())) : Optional.empty();
    }

    private boolean isBytes() {
        return source[from] <= '9';
    }

    /** Where the bytes of a string begin. */
    private int content() {
        return outline.contentOf(from);
    }

    /** A string as text: UTF-8 or, where it is not that, the Western letters that old programs wrote. */
    public Optional<String> text() {
        return text(StandardCharsets.ISO_8859_1);
    }

    /** Decodes a string as UTF-8 or, if it is not valid UTF-8, in the declared encoding. ISO 8859-1 is the last resort. */
    Optional<String> text(Charset declared) {
        if (!isBytes()) {
            return Optional.empty();
        }
        return decoded(StandardCharsets.UTF_8)
                .or(() -> decoded(declared))
                .or(() -> decoded(StandardCharsets.ISO_8859_1));
    }

    private Optional<String> decoded(Charset charset) {
        int content = content();
        try {
            return Optional.of(charset.newDecoder()
                    .decode(ByteBuffer.wrap(source, content, to - content))
                    .toString());
        } catch (CharacterCodingException otherEncoding) {
            return Optional.empty();
        }
    }

    /** The values of a list, each made when it is asked for; none for anything else. */
    public List<Bencoded> items() {
        if (source[from] != 'l') {
            return List.of();
        }
        int[] items = parts();
        return new AbstractList<>() {
            @Override
            public Bencoded get(int index) {
                return new Bencoded(outline, items[index]);
            }

            @Override
            public int size() {
                return items.length;
            }
        };
    }

    /** How many keys a table has, also those that stand twice; 0 for anything else. */
    public int keys() {
        return isTable() ? parts().length : 0;
    }

    /** The values of a table, in the order of the source; none for anything else. Takes memory for each of its {@link #keys}. */
    public Map<String, Bencoded> table() {
        Map<String, Bencoded> table = new LinkedHashMap<>();
        for (int i = 0; i < keys(); i++) {
            int content = outline.contentOf(parts()[i]);
            int end = outline.endOf(parts()[i]);
            table.putIfAbsent(
                    new String(source, content, end - content, StandardCharsets.ISO_8859_1),
                    new Bencoded(outline, end));
        }
        return table;
    }

    public boolean isTable() {
        return source[from] == 'd';
    }

    /** A value of a table. Goes through all keys: who asks for many takes the {@link #table}. */
    public Optional<Bencoded> get(String key) {
        byte[] wanted = key.getBytes(StandardCharsets.ISO_8859_1);
        for (int i = 0; i < keys(); i++) {
            int end = outline.endOf(parts()[i]);
            if (Arrays.equals(source, outline.contentOf(parts()[i]), end, wanted, 0, wanted.length)) {
                return Optional.of(new Bencoded(outline, end));
            }
        }
        return Optional.empty();
    }

    private int[] parts() {
        int[] known = parts;
        if (known == null) {
            known = outline.partsOf(from);
            parts = known;
        }
        return known;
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
}
