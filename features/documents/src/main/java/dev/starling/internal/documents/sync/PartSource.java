package dev.starling.internal.documents.sync;

import java.util.ArrayList;
import java.util.List;

/**
 * A document's insertions as a sequence of updates of bounded size, in format 1 and without delete sets. Each part depends only on earlier
 * ones, so a receiver integrates it at once, and its state vector tells where to resume. Deleted items come without their content. The
 * document may change between two calls, but not during one.
 */
public interface PartSource {
    /** Returns whether a further part follows. */
    boolean hasNext();

    /** Returns the next part, which has about {@code bytesMax} or fewer bytes. Texts and lists are split, but a single value is not. */
    byte[] next(int bytesMax);

    /** Returns all remaining parts in a new, modifiable list. */
    default List<byte[]> rest(int bytesMax) {
        List<byte[]> parts = new ArrayList<>();
        while (hasNext()) {
            parts.add(next(bytesMax));
        }
        return parts;
    }
}
