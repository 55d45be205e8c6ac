package dev.starling.document;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The changes of an open transaction since one point, which can be reverted without a trace. That is possible because nothing is
 * garbage-collected, merged or sent before the transaction ends.
 */
final class Rollback {
    /** The first new clock of each client. */
    final Map<ClientStructs, Long> firstClocks = new LinkedHashMap<>();

    final DeleteSet deleted;

    /** The number of steps for {@link Transaction#onRollback} that the transaction had before. */
    final int revertsBefore;

    final int splitsBefore;
    final int changedBefore;

    Rollback(DeleteSet deleted, int revertsBefore, int splitsBefore, int changedBefore) {
        this.changedBefore = changedBefore;
        this.splitsBefore = splitsBefore;
        this.revertsBefore = revertsBefore;
        this.deleted = deleted;
    }

    /** Takes over the changes of a nested edit that has succeeded. */
    void addAll(Rollback inner) {
        inner.firstClocks.forEach(firstClocks::putIfAbsent);
        deleted.addAll(inner.deleted);
    }

    void revert(StructStore store) {
        List<TypeNode> insertedTypes = new ArrayList<>();
        firstClocks.forEach((client, first) -> {
            while (client.nextClock() > first) {
                Struct struct = client.removeLast();
                store.remove(struct);
                if (struct instanceof Item item) {
                    item.unlink();
                    if (item.content instanceof ItemContent.Nested nested) {
                        insertedTypes.add(nested.type);
                    }
                }
            }
        });
        insertedTypes.forEach(TypeNode::detach);
        for (ClientStructs client : deleted.clients()) {
            deleted.forEachStruct(client, struct -> {
                store.removeDeleted(struct);
                ((Item) struct).toggleDeleted();
            });
        }
    }
}
