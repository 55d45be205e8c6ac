package commit;

/** The coordinator's decision about a transaction. */
public enum Outcome {
    UNDECIDED,
    COMMITTED,
    ABORTED
}
