package dev.starling.document;

/** Thrown for an invalid update or message. A document applies no part of such an update. */
public sealed class MalformedUpdate extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** Creates the exception with a human-readable reason. */
    public MalformedUpdate(String reason) {
        super(reason);
    }

    /** Thrown for an update or an edit that would make a document exceed its memory limit. */
    public static final class DocumentFull extends MalformedUpdate {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param weightMax the memory limit in bytes
         */
        public DocumentFull(long weightMax) {
            super("the document would take more than " + weightMax
                    + " bytes of memory; delete content, or raise the limit (Document.memoryBytesMax, and -Xmx for an"
                    + " OpenDocument)");
        }
    }
}
