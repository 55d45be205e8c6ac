package dev.starling.document.wire;

/** Thrown for an invalid update or message. As in Yjs, the part before the error may already have been applied. */
public sealed class MalformedUpdate extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public MalformedUpdate(String reason) {
        super(reason);
    }

    /** Thrown for an update that would make a document exceed its memory limit. */
    public static final class DocumentFull extends MalformedUpdate {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param weightMax the memory limit in bytes
         */
        public DocumentFull(long weightMax) {
            super("the document would take more than " + weightMax + " bytes of memory");
        }
    }
}
