package dev.starling.documents;

/** The result of a download or of a whole exchange. The order of the first three gives their numbers on the wire. */
enum SyncResult {
    /** The receiver has everything that the sender had at the start. */
    COMPLETE,
    /** The receiver is already downloading the same updates. */
    BUSY,
    /** The updates are invalid, exceed a limit or cannot be stored, so an early repetition would only waste them again. */
    REFUSED,
    /** The stream broke after data had moved. */
    INTERRUPTED,
    /** The stream could not be opened, or broke before data had moved. */
    FAILED
}
