package dev.starling.document.wire;

/** Bytes that are not what they should be. What had been read before them counts, as with Yjs. */
public sealed class MalformedUpdate extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public MalformedUpdate(String reason) {
        super(reason);
    }

    /** An update that would take more memory than a document may have. */
    public static final class DocumentFull extends MalformedUpdate {
        private static final long serialVersionUID = 1;

        /** @param weightMax the bytes that it may take */
        public DocumentFull(long weightMax) {
            super("it would take more than " + weightMax + " bytes of memory");
        }
    }
}
