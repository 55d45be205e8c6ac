package dev.starling.document;

import java.util.List;

/** Cleans up after a transaction: garbage-collects deleted content and merges adjacent structs. */
final class TransactionCleanup {
    private TransactionCleanup() {}

    static void after(Transaction transaction, boolean collecting) {
        StructStore store = transaction.document().store();
        DeleteSet deleted = transaction.deleted();
        List<ClientStructs> clients = deleted.clients();
        if (collecting && transaction.hasDeletedContent()) {
            for (ClientStructs client : clients) {
                collect(client, deleted.of(client));
            }
        }
        for (ClientStructs client : clients) {
            mergeDeleted(client, deleted.of(client), client.before(transaction), store);
        }
        for (Transaction.ClockAdvance growth : transaction.grown()) {
            ClientStructs client = growth.client;
            int first = Math.max(1, client.find(growth.before));
            for (int i = client.size() - 1; i >= first; i--) {
                i -= client.mergeToLeft(i, store);
            }
        }
        for (Item rest : transaction.split().reversed()) {
            ClientStructs client = rest.client;
            int index = client.find(rest.clock);
            if (index + 1 < client.size() && client.mergeToLeft(index + 1, store) > 1) {
                continue;
            }
            if (index > 0) {
                client.mergeToLeft(index, store);
            }
        }
    }

    private static void collect(ClientStructs client, DeleteSet.ClockRanges spans) {
        for (int i = spans.size() - 1; i >= 0; i--) {
            long until = spans.until(i);
            for (int at = client.find(spans.from(i)); at < client.size(); at++) {
                Struct struct = client.at(at);
                if (struct.clock >= until) {
                    break;
                }
                if (struct instanceof Item item && item.isDeleted() && !item.keep) {
                    item.collect(false);
                }
            }
        }
    }

    /**
     * Merges deleted structs from right to left, because merging removes structs from the store.
     *
     * @param newFrom the first clock of this transaction; later structs are merged elsewhere, whether they are deleted
     *     or not
     */
    private static void mergeDeleted(
            ClientStructs client, DeleteSet.ClockRanges spans, long newFrom, StructStore store) {
        int old = 0;
        while (old < spans.size() && spans.from(old) < newFrom) {
            old++;
        }
        for (int i = old - 1; i >= 0; i--) {
            int at = Math.min(client.size() - 1, 1 + client.find(spans.until(i) - 1));
            while (at > 0 && client.at(at).clock >= spans.from(i)) {
                at -= 1 + client.mergeToLeft(at, store);
            }
        }
    }
}
