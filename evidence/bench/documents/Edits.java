import dev.starling.document.Document;
import dev.starling.document.SharedArray;
import dev.starling.document.SharedMap;
import dev.starling.document.SharedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.zip.CRC32;

/**
 * The edits that edits.mjs has written. Each is three integers: a kind, a position and a value. A text or a key is an index into a second file,
 * in which U+0000 separates the strings.
 */
final class Edits {
    private static final int INSERT = 0, DELETE = 1, SET = 2, PUSH = 3, INSERT_AT = 4, DELETE_AT = 5, BOLD = 6, PLAIN = 7;

    private final int[] numbers;
    private final String[] strings;

    Edits(String file) throws IOException {
        IntBuffer all = ByteBuffer.wrap(Files.readAllBytes(Path.of(file))).order(ByteOrder.LITTLE_ENDIAN).asIntBuffer();
        numbers = new int[all.remaining()];
        all.get(numbers);
        strings = Files.readString(Path.of(file + ".strings")).split("\0");
    }

    int count() {
        return numbers.length / 3;
    }

    /** Returns a function that makes the edit with a given index in a document. */
    IntConsumer on(Document document) {
        SharedText text = document.text("text");
        SharedMap map = document.map("map");
        SharedArray array = document.array("array");
        return index -> {
            int position = numbers[3 * index + 1];
            int value = numbers[3 * index + 2];
            switch (numbers[3 * index]) {
                case INSERT, DELETE, BOLD, PLAIN -> edit(text, index);
                case SET -> map.set(strings[position], value);
                case PUSH -> array.push(value);
                case INSERT_AT -> array.insert(position, List.of(value));
                case DELETE_AT -> array.delete(position, value);
                default -> throw new IllegalArgumentException("edit " + index + " is of an unknown kind");
            }
        };
    }

    /** Makes an edit of a work that has only a text. */
    void edit(SharedText text, int index) {
        int position = numbers[3 * index + 1];
        int value = numbers[3 * index + 2];
        switch (numbers[3 * index]) {
            case INSERT -> text.insert(position, strings[value]);
            case DELETE -> text.delete(position, value);
            case BOLD -> text.format(position, value, Map.of("bold", true));
            case PLAIN -> text.format(position, value, Collections.singletonMap("bold", null));
            default -> throw new IllegalArgumentException("edit " + index + " is not one of a text");
        }
    }

    /** Returns the checksum of bytes, a text, a list or a map, as worker.mjs computes it. */
    static long checksum(Object content) {
        StringBuilder all = new StringBuilder();
        CRC32 crc = new CRC32();
        switch (content) {
            case byte[] bytes -> crc.update(bytes);
            case Map<?, ?> map -> new TreeMap<>(map).forEach((key, value) -> all.append(key).append('=').append(value).append(','));
            case List<?> list -> list.forEach(value -> all.append(value).append(','));
            default -> all.append(content);
        }
        crc.update(all.toString().getBytes(StandardCharsets.UTF_8));
        return crc.getValue();
    }
}
