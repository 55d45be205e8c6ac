package dev.starling.document.sync;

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
}
