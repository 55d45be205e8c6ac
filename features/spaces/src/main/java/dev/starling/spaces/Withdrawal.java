package dev.starling.spaces;

import java.util.List;

/**
 * Changes that this replica has taken back or has received too late, usually because their author had been removed or demoted before the remover saw
 * them. They stay stored, and {@link Space#restoreChanges} makes them valid again.
 *
 * @param changes the number of transactions, of which a burst may count as fewer
 * @param documents the documents that the author's run has edited
 */
public record Withdrawal(Author author, int changes, List<String> documents) {
    /** Copies the list. */
    public Withdrawal {
        documents = List.copyOf(documents);
    }
}
