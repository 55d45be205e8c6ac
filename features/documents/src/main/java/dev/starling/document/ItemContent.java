package dev.starling.document;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.Json;
import dev.starling.internal.documents.wire.StructWriter;
import dev.starling.internal.documents.wire.Undefined;
import dev.starling.internal.documents.wire.Values;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The content of an item. {@link #ref} returns the number of its kind in the update format. */
abstract sealed class ItemContent
        permits ArrayContent,
                ItemContent.Deleted,
                ItemContent.Binary,
                ItemContent.Embed,
                ItemContent.Format,
                ItemContent.Nested,
                ItemContent.SubDocumentRef {
    abstract int ref();

    long length() {
        return 1;
    }

    /** Returns whether the content is visible to readers and counts towards the length of its type. */
    boolean isCountable() {
        return true;
    }

    /** Removes the units from {@code at} onwards, and returns them as new content. This instance must be {@link #mutable}. */
    ItemContent split(long at) {
        throw new IllegalStateException("document content of length 1 cannot be split");
    }

    /** Returns whether this content can be merged with content of the same kind. */
    boolean isMergeable() {
        return false;
    }

    /** Returns an instance that may be modified: this one, or a copy if many items share it. */
    ItemContent mutable() {
        return this;
    }

    void merge(ItemContent next) {
        throw new IllegalStateException("this kind of content cannot be merged");
    }

    /** Called when the item has been integrated into a document. */
    void onIntegrated(Transaction transaction, Item item) {}

    /** Called when the item has been deleted. */
    void onDeleted(Transaction transaction) {}

    /** Called when the item is garbage-collected. */
    void collect() {}

    abstract void write(StructWriter out, long from);

    /** Returns the value of one unit. */
    @Nullable
    Object value(long at) {
        return null;
    }

    /** Adds the values of all units to a list. */
    final void addTo(List<@Nullable Object> all) {
        int length = (int) length();
        for (int i = 0; i < length; i++) {
            all.add(value(i));
        }
    }

    /** Returns the approximate memory use in bytes. Splitting does not change the sum. */
    long weight() {
        return 0;
    }

    /** Returns a copy, with which an undo restores deleted content. */
    abstract ItemContent copy();

    /** A run of deleted units, of which only the length remains. */
    static final class Deleted extends ItemContent {
        /** Shared instances by length, because about half of a text's items are short deleted runs. */
        private static final Deleted[] SHORT = new Deleted[128];

        static {
            for (int i = 0; i < SHORT.length; i++) {
                SHORT[i] = new Deleted(i);
            }
        }

        private long length;

        private Deleted(long length) {
            this.length = length;
        }

        static Deleted of(long length) {
            return length >= 0 && length < SHORT.length ? SHORT[(int) length] : new Deleted(length);
        }

        @Override
        ItemContent mutable() {
            return length < SHORT.length && SHORT[(int) length] == this ? copy() : this;
        }

        @Override
        int ref() {
            return 1;
        }

        @Override
        long length() {
            return length;
        }

        @Override
        boolean isCountable() {
            return false;
        }

        @Override
        ItemContent split(long at) {
            Deleted right = of(length - at);
            length = at;
            return right;
        }

        @Override
        boolean isMergeable() {
            return true;
        }

        @Override
        void merge(ItemContent next) {
            length += ((Deleted) next).length;
        }

        @Override
        void onIntegrated(Transaction transaction, Item item) {
            transaction.deleted(item);
            item.toggleDeleted();
        }

        @Override
        void write(StructWriter out, long from) {
            out.length(length - from);
        }

        @Override
        ItemContent copy() {
            return new Deleted(length);
        }
    }

    /** A run of values ({@code ContentAny} in Yjs). It uses an int array while all values are 32-bit integers. */
    static sealed class ValueRun extends ArrayContent {
        ValueRun(Object units, int from, int size) {
            super(units, from, size);
        }

        static ValueRun of(List<@Nullable Object> values) {
            int[] numbers = numbers(values);
            return new ValueRun(numbers == null ? values.toArray() : numbers, 0, values.size());
        }

        /** Returns the values as an int array, or null unless all are 32-bit integers. */
        static int @Nullable [] numbers(List<?> values) {
            int[] numbers = new int[values.size()];
            int count = 0;
            for (Object value : values) {
                if (!(value instanceof Long number) || number.longValue() != number.intValue()) {
                    return null;
                }
                numbers[count++] = number.intValue();
            }
            return numbers;
        }

        @Override
        int ref() {
            return 8;
        }

        @Override
        ArrayContent part(int begin, int count) {
            return new ValueRun(units, begin, count);
        }

        @Override
        int unitsWithin(int offset, long weightMax) {
            int end = offset;
            long weight = 0;
            do {
                weight += Values.weight(value(end++));
            } while (end < size && weight < weightMax);
            return end - offset;
        }

        @Override
        Object array(int capacity) {
            return units instanceof int[] ? new int[capacity] : new Object[capacity];
        }

        @Override
        void widen() {
            if (units instanceof int[]) {
                @Nullable Object[] any = new Object[size];
                for (int i = 0; i < size; i++) {
                    any[i] = value(i);
                }
                units = any;
                from = 0;
            }
        }

        @Override
        void release(int begin, int count) {
            if (units instanceof Object[] any) {
                Arrays.fill(any, begin, begin + count, null);
            }
        }

        @Override
        void write(StructWriter out, long first) {
            out.length(size - first);
            for (int i = (int) first; i < size; i++) {
                writeValue(out, value(i));
            }
        }

        void writeValue(StructWriter out, @Nullable Object value) {
            out.any(value);
        }

        @Override
        @Nullable
        Object value(long at) {
            int index = from + (int) at;
            return units instanceof int[] numbers ? (Object) (long) numbers[index] : ((Object[]) units)[index];
        }

        @Override
        long weight() {
            if (units instanceof int[]) {
                // They count as boxed values, because adding one other value would box them all.
                return size * Values.weight(0L);
            }
            long weight = 0;
            for (int i = 0; i < size; i++) {
                weight += Values.weight(value(i));
            }
            return weight;
        }
    }

    /** A run of values in the legacy encoding, in which each value is a JSON string. */
    static final class JsonRun extends ValueRun {
        JsonRun(Object units, int from, int size) {
            super(units, from, size);
        }

        @Override
        int ref() {
            return 2;
        }

        @Override
        ArrayContent part(int begin, int count) {
            return new JsonRun(units, begin, count);
        }

        @Override
        void writeValue(StructWriter out, @Nullable Object value) {
            out.string(value == Undefined.VALUE ? "undefined" : Json.write(value));
        }
    }

    static final class Binary extends ItemContent {
        private final Bytes bytes;

        Binary(Bytes bytes) {
            this.bytes = bytes;
        }

        @Override
        int ref() {
            return 3;
        }

        @Override
        void write(StructWriter out, long from) {
            out.bytes(bytes);
        }

        @Override
        Object value(long at) {
            return bytes;
        }

        @Override
        long weight() {
            return Values.weight(bytes);
        }

        @Override
        ItemContent copy() {
            return new Binary(bytes);
        }
    }

    /** A run of text. It uses one byte per character while all characters are in Latin-1. */
    static final class Text extends ArrayContent {
        private static final char REPLACEMENT = '\ufffd';
        private static final int LATIN_MAX = 0xff;

        /**
         * Shared instances for single characters, because typing at scattered positions creates one item per character.
         */
        private static final Text[] SINGLE_CHARACTERS = new Text[LATIN_MAX + 1];

        static {
            for (int i = 0; i < SINGLE_CHARACTERS.length; i++) {
                SINGLE_CHARACTERS[i] = new Text(new byte[] {(byte) i}, 0, 1);
            }
        }

        private Text(Object units, int from, int size) {
            super(units, from, size);
        }

        static Text of(String text) {
            if (text.length() == 1 && text.charAt(0) <= LATIN_MAX) {
                return SINGLE_CHARACTERS[text.charAt(0)];
            }
            byte[] latin = text.getBytes(StandardCharsets.ISO_8859_1);
            boolean narrow = new String(latin, StandardCharsets.ISO_8859_1).equals(text);
            return new Text(narrow ? latin : text.toCharArray(), 0, text.length());
        }

        @Override
        ItemContent mutable() {
            return size == 1 && units instanceof byte[] latin && SINGLE_CHARACTERS[latin[from] & LATIN_MAX] == this
                    ? copy()
                    : this;
        }

        String chars() {
            return chars(0);
        }

        private String chars(int first) {
            return units instanceof byte[] latin
                    ? new String(latin, from + first, size - first, StandardCharsets.ISO_8859_1)
                    : new String((char[]) units, from + first, size - first);
        }

        @Override
        int ref() {
            return 4;
        }

        @Override
        ArrayContent part(int begin, int count) {
            return new Text(units, begin, count);
        }

        @Override
        int unitsWithin(int offset, long weightMax) {
            int end = offset + Math.clamp(weightMax / 2, 1, size - offset);
            boolean splitsPair =
                    end < size && units instanceof char[] chars && Character.isHighSurrogate(chars[from + end - 1]);
            return end - offset + (splitsPair ? 1 : 0);
        }

        @Override
        Object array(int capacity) {
            return units instanceof byte[] ? new byte[capacity] : new char[capacity];
        }

        @Override
        void widen() {
            if (units instanceof byte[]) {
                units = chars().toCharArray();
                from = 0;
            }
        }

        /**
         * Replaces the halves of a surrogate pair that was split permanently with U+FFFD, as every other replica does.
         */
        void replaceSplitSurrogates() {
            if (size > 0 && units instanceof char[] chars) {
                if (Character.isLowSurrogate(chars[from])) {
                    chars[from] = REPLACEMENT;
                }
                if (Character.isHighSurrogate(chars[from + size - 1])) {
                    chars[from + size - 1] = REPLACEMENT;
                }
            }
        }

        @Override
        void write(StructWriter out, long first) {
            out.string(chars((int) first));
        }

        @Override
        Object value(long at) {
            int index = from + (int) at;
            return String.valueOf(
                    units instanceof byte[] latin ? (char) (latin[index] & LATIN_MAX) : ((char[]) units)[index]);
        }

        @Override
        long weight() {
            return 2L * size;
        }
    }

    /** A value that is embedded in a text. */
    static final class Embed extends ItemContent {
        private final @Nullable Object value;

        Embed(@Nullable Object value) {
            this.value = value;
        }

        @Override
        int ref() {
            return 5;
        }

        @Override
        void write(StructWriter out, long from) {
            out.json(value);
        }

        @Override
        @Nullable
        Object value(long at) {
            return value;
        }

        @Override
        long weight() {
            return Values.weight(value);
        }

        @Override
        ItemContent copy() {
            return new Embed(value);
        }
    }

    /** A formatting marker. The attribute applies from this position onwards, and a null value ends it. */
    static final class Format extends ItemContent {
        final String key;
        final @Nullable Object value;

        Format(String key, @Nullable Object value) {
            this.key = key;
            this.value = value;
        }

        @Override
        int ref() {
            return 6;
        }

        @Override
        boolean isCountable() {
            return false;
        }

        @Override
        void write(StructWriter out, long from) {
            out.key(key);
            out.json(value);
        }

        @Override
        long weight() {
            return Values.weight(key) + Values.weight(value);
        }

        @Override
        ItemContent copy() {
            return new Format(key, value);
        }
    }

    /** A nested shared type. */
    static final class Nested extends ItemContent {
        final TypeNode type;

        Nested(TypeNode type) {
            this.type = type;
        }

        @Override
        int ref() {
            return 7;
        }

        @Override
        void onIntegrated(Transaction transaction, Item item) {
            type.onIntegrated(transaction.document(), item);
        }

        @Override
        void onDeleted(Transaction transaction) {
            type.deleteAll(transaction);
        }

        @Override
        void collect() {
            type.collectAll();
        }

        @Override
        void write(StructWriter out, long from) {
            type.write(out);
        }

        @Override
        Object value(long at) {
            return type.view();
        }

        @Override
        long weight() {
            return type.weight();
        }

        @Override
        ItemContent copy() {
            return new Nested(type.blank());
        }
    }

    /** A reference to a subdocument. */
    static final class SubDocumentRef extends ItemContent {
        private final SubDocument document;

        SubDocumentRef(SubDocument document) {
            this.document = document;
        }

        @Override
        int ref() {
            return 9;
        }

        @Override
        void onIntegrated(Transaction transaction, Item item) {
            transaction.added(document);
        }

        @Override
        void onDeleted(Transaction transaction) {
            transaction.removed(document);
        }

        @Override
        void write(StructWriter out, long from) {
            out.string(document.guid());
            out.any(document.options());
        }

        @Override
        Object value(long at) {
            return document;
        }

        @Override
        long weight() {
            return Values.weight(document.guid()) + Values.weight(document.options());
        }

        @Override
        ItemContent copy() {
            return new SubDocumentRef(document);
        }
    }
}
