package dev.starling.internal.spaces.acts;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The values of which the formats of spaces consist, in lib0's encoding. Readers throw {@link IllegalArgumentException} for invalid input. */
public final class Wire {
    /** The length of an id, a hash and a key. */
    public static final int ID_BYTES = 32;

    private Wire() {}

    public static Bytes encode(Consumer<ByteWriter> writing) {
        ByteWriter out = new ByteWriter();
        writing.accept(out);
        return Bytes.wrap(out.toBytes());
    }

    /** Throws with the message unless the condition holds. */
    public static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    public static void write(ByteWriter out, Bytes value) {
        out.block(value.backingArray());
    }

    public static void write(ByteWriter out, Optional<Bytes> id) {
        write(out, id.orElse(Bytes.EMPTY));
    }

    public static void write(ByteWriter out, Position position) {
        out.varUint(position.length());
        write(out, position.hash());
    }

    public static void writeAll(ByteWriter out, Collection<Bytes> values) {
        writeEach(out, values, value -> write(out, value));
    }

    public static <T> void writeEach(ByteWriter out, Collection<T> values, Consumer<T> writing) {
        out.varUint(values.size());
        values.forEach(writing);
    }

    public static <T> void writeMap(ByteWriter out, Map<Bytes, T> values, Consumer<T> writing) {
        writeEach(out, values.entrySet(), entry -> {
            write(out, entry.getKey());
            writing.accept(entry.getValue());
        });
    }

    public static Bytes bytes(ByteReader in) {
        return Bytes.wrap(in.block());
    }

    public static Bytes id(ByteReader in) {
        return optionalId(in).orElseThrow(() -> new IllegalArgumentException("an id is missing"));
    }

    public static Optional<Bytes> optionalId(ByteReader in) {
        Bytes id = bytes(in);
        require(id.isEmpty() || id.length() == ID_BYTES, "an id has the wrong length");
        return id.isEmpty() ? Optional.empty() : Optional.of(id);
    }

    public static int number(ByteReader in) {
        long number = in.varUint();
        require(number <= Integer.MAX_VALUE, "a number is out of range");
        return (int) number;
    }

    /** Reads the index of one of these values. */
    public static <T> T oneOf(ByteReader in, List<T> values) {
        int index = in.u8();
        require(index < values.size(), "a kind is unknown");
        return values.get(index);
    }

    public static Position position(ByteReader in) {
        return new Position(number(in), id(in));
    }

    public static <T> List<T> list(ByteReader in, Supplier<T> reading) {
        List<T> values = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            values.add(reading.get());
        }
        return values;
    }

    public static Set<Bytes> ids(ByteReader in) {
        return new LinkedHashSet<>(list(in, () -> id(in)));
    }

    public static <T> Map<Bytes, T> map(ByteReader in, Supplier<T> reading) {
        Map<Bytes, T> values = new LinkedHashMap<>();
        for (int left = in.count(); left > 0; left--) {
            values.put(id(in), reading.get());
        }
        return values;
    }
}
