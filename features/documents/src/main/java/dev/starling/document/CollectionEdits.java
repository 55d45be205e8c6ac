package dev.starling.document;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Local edits of arrays and maps. */
final class CollectionEdits {
    private CollectionEdits() {}

    /**
     * Inserts values at an index.
     *
     * @throws IndexOutOfBoundsException if the index is outside the list
     */
    static void insert(Transaction transaction, TypeNode list, long index, List<?> values) {
        if (index < 0 || index > list.length) {
            throw outOfBounds(index, list);
        }
        Item left = null;
        if (index > 0) {
            ListSearch.Place place = ListSearch.unit(list, index - 1);
            left = place.item();
            if (index - place.before() < left.length) {
                StructStore.splitItem(left, index - place.before(), transaction);
            }
        }
        insertAfter(transaction, list, left, values);
    }

    /** Appends values after the last item, even if that item is deleted. */
    static void push(Transaction transaction, TypeNode list, List<?> values) {
        insertAfter(transaction, list, ListSearch.last(list), values);
    }

    private static IndexOutOfBoundsException outOfBounds(long index, TypeNode list) {
        return new IndexOutOfBoundsException(
                "index " + index + " is out of bounds for a list of " + list.length + " elements");
    }

    /** Inserts values after an item. Adjacent plain values share one item. */
    private static void insertAfter(
            Transaction transaction, TypeNode list, @Nullable Item behind, List<?> unconverted) {
        List<@Nullable Object> values = LocalValues.elements(unconverted);
        Item left = behind;
        Item right = behind == null ? list.first : behind.right;
        int[] numbers = ItemContent.ValueRun.numbers(values);
        if (numbers != null && numbers.length > 0) {
            put(transaction, list, left, right, new ItemContent.ValueRun(numbers, 0, numbers.length));
            return;
        }
        List<@Nullable Object> plain = new ArrayList<>(values.size());
        for (Object given : values) {
            ItemContent alone = standaloneContent(given);
            if (alone == null) {
                plain.add(given);
                continue;
            }
            left = put(transaction, list, left, right, plain);
            plain = new ArrayList<>();
            left = put(transaction, list, left, right, alone);
        }
        put(transaction, list, left, right, plain);
    }

    private static @Nullable Item put(
            Transaction transaction,
            TypeNode list,
            @Nullable Item left,
            @Nullable Item right,
            List<@Nullable Object> plain) {
        return plain.isEmpty() ? left : put(transaction, list, left, right, ItemContent.ValueRun.of(plain));
    }

    private static Item put(
            Transaction transaction, TypeNode list, @Nullable Item left, @Nullable Item right, ItemContent content) {
        Item item = new Item(transaction, left, right, list, null, content);
        item.insert(transaction);
        return item;
    }

    /** Returns the content for a value that needs an item of its own, or null for a plain value. */
    private static @Nullable ItemContent standaloneContent(@Nullable Object given) {
        if (given instanceof Number || given instanceof String) {
            return null;
        }
        return switch (given) {
            case SharedType type -> new ItemContent.Nested(type.detachedNode());
            case SubDocument document -> new ItemContent.SubDocumentRef(document);
            case Bytes bytes -> new ItemContent.Binary(bytes);
            case null, default -> null;
        };
    }

    /**
     * Deletes {@code count} elements from an index onwards.
     *
     * @throws IndexOutOfBoundsException if the list has fewer
     */
    static void delete(Transaction transaction, TypeNode list, long index, long count) {
        if (count == 0) {
            return;
        }
        if (index < 0 || index >= list.length) {
            throw outOfBounds(index, list);
        }
        if (count > list.length - index) {
            throw outOfBounds(index + count - 1, list);
        }
        ListSearch.Place place = ListSearch.unit(list, index);
        Item item = place.item();
        if (index > place.before()) {
            item = StructStore.splitItem(item, index - place.before(), transaction);
        }
        for (long rest = count; rest > 0; item = item.right) {
            item = Objects.requireNonNull(ListSearch.liveFrom(item));
            if (item.isVisible()) {
                if (rest < item.length) {
                    StructStore.splitItem(item, rest, transaction);
                }
                rest -= item.length;
                item.delete(transaction);
            }
        }
    }

    static void set(Transaction transaction, TypeNode map, String name, @Nullable Object unconverted) {
        String key = LocalValues.string(name);
        Object given = LocalValues.entry(unconverted);
        ItemContent alone = standaloneContent(given);
        List<@Nullable Object> value = new ArrayList<>(1);
        if (alone == null) {
            value.add(given);
        }
        ItemContent content = alone == null ? ItemContent.ValueRun.of(value) : alone;
        new Item(transaction, map.entry(key), null, map, key, content).insert(transaction);
    }

    static void remove(Transaction transaction, TypeNode map, String key) {
        Item entry = map.entry(LocalValues.string(key));
        if (entry != null) {
            entry.delete(transaction);
        }
    }

    /** Returns the visible values in order. */
    static List<@Nullable Object> values(TypeNode list) {
        List<@Nullable Object> all = new ArrayList<>((int) list.length);
        for (Item item = list.first; item != null; item = item.right) {
            if (item.isVisible()) {
                item.content.addTo(all);
            }
        }
        return all;
    }

    static Map<String, @Nullable Object> entries(TypeNode map) {
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        for (Map.Entry<String, Item> entry : map.entries().entrySet()) {
            Item item = entry.getValue();
            if (!item.isDeleted()) {
                all.put(entry.getKey(), item.content.value(item.length - 1));
            }
        }
        return all;
    }
}
