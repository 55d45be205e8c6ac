package dev.starling.document;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the items that a transaction has inserted or deleted, so that a delta need not visit the others. */
final class TouchedItems {
    private record Ordered(long order, Item item) {}

    private final Transaction transaction;
    private @Nullable Map<TypeNode, List<Item>> byList;

    TouchedItems(Transaction transaction) {
        this.transaction = transaction;
    }

    /**
     * Returns items of a list in their order. All its other items are as they were before the transaction. If the list is short, or an
     * observer has edited the document since, these are all its items.
     */
    List<Item> of(TypeNode list) {
        ItemTree tree = transaction.isLatest() ? list.tree() : null;
        List<Item> items = new ArrayList<>();
        if (tree == null) {
            for (Item item = list.first; item != null; item = item.right) {
                items.add(item);
            }
            return items;
        }
        List<Item> touched = byList().getOrDefault(list, List.of());
        if (touched.size() < 2) {
            return touched;
        }
        List<Ordered> ordered = new ArrayList<>(touched.size());
        touched.forEach(item -> ordered.add(new Ordered(tree.order(item), item)));
        ordered.sort(Comparator.comparingLong(Ordered::order));
        ordered.forEach(each -> items.add(each.item));
        return items;
    }

    private Map<TypeNode, List<Item>> byList() {
        if (byList == null) {
            Map<TypeNode, List<Item>> all = new HashMap<>();
            for (Transaction.ClockAdvance growth : transaction.grown()) {
                for (int i = growth.client.find(growth.before); i < growth.client.size(); i++) {
                    add(all, growth.client.at(i));
                }
            }
            for (ClientStructs client : transaction.deleted().clients()) {
                transaction.deleted().forEachStruct(client, struct -> {
                    if (!transaction.adds(struct)) {
                        add(all, struct);
                    }
                });
            }
            byList = all;
        }
        return byList;
    }

    private static void add(Map<TypeNode, List<Item>> all, Struct struct) {
        if (struct instanceof Item item && item.key == null) {
            all.computeIfAbsent(item.parentType(), any -> new ArrayList<>(2)).add(item);
        }
    }
}
