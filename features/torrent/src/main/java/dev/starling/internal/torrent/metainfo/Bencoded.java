package dev.starling.internal.torrent.metainfo;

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
 * A decoded bencode value: an integer, a byte string, a list or a dictionary (BEP 3). Unsorted keys are accepted,
 * because some programs write them, and the first of two equal keys wins. An accessor returns an empty result if the
 * value is missing or has another type.
 */
public final class Bencoded {
    private final BencodeIndex outline;
    private final byte[] source;
    private final int from;
    private final int to;
    /** The offsets of a list's items or a dictionary's keys, computed on first use. */
    private volatile int @Nullable [] parts;

    private Bencoded(BencodeIndex outline, int from) {
        this.outline = outline;
        this.from = from;
        source = outline.source();
        to = outline.endOf(from);
    }

    /**
     * Decodes a value. Only line breaks, which some editors append, may follow it.
     *
     * @param source the encoded value, which must not be modified afterwards
     * @param valuesMax the limit on nested values, since each list or dictionary takes eight bytes of memory
     * @throws IllegalArgumentException with the offset, if the input is invalid
     */
    public static Bencoded read(byte[] source, int valuesMax) {
        Bencoded value = first(source, valuesMax);
        for (int at = value.to; at < source.length; at++) {
            if (source[at] != '\n' && source[at] != '\r') {
                throw new IllegalArgumentException("unexpected data after the value, at byte " + at);
            }
        }
        return value;
    }

    /** Decodes the first value of the source. {@link #end} returns where it ends. */
    public static Bencoded first(byte[] source, int valuesMax) {
        return new Bencoded(BencodeIndex.of(source, valuesMax), 0);
    }

    /** Returns the offset after this value. */
    public int end() {
        return to;
    }

    /** Returns the encoded form of this value. */
    public Bytes raw() {
        return Bytes.of(source, from, to - from);
    }

    public Optional<Long> number() {
        return source[from] == 'i' ? Optional.of(outline.numberAt(from)) : Optional.empty();
    }

    /** Returns the bytes of a string. */
    public Optional<Bytes> bytes() {
        return isBytes() ? Optional.of(Bytes.of(source, content(), to - content())) : Optional.empty();
    }

    private boolean isBytes() {
        return source[from] <= '9';
    }

    /** Returns the offset of a string's content. */
    private int content() {
        return outline.contentOf(from);
    }

    /** Decodes a string as UTF-8 or, if that fails, as ISO 8859-1, which old programs wrote. */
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

    /** Returns a lazy view of a list's items, or an empty list for other types. */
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

    /** Returns the number of keys in a dictionary, including duplicates, or 0 for other types. */
    public int keys() {
        return isTable() ? parts().length : 0;
    }

    /**
     * Returns a dictionary's entries in source order, or an empty map for other types. It allocates for each of the
     * {@link #keys}.
     */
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

    /** Looks up a key by linear search. For many lookups, use {@link #table}. */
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
