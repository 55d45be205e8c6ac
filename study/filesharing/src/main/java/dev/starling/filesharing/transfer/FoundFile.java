package dev.starling.filesharing.transfer;

import dev.starling.core.Bytes;
import java.util.Optional;

/**
 * A search result.
 *
 * @param name the file's name without a path
 * @param owner a human-readable name of the source
 * @param sha1 the file's hash, or empty if it is unknown
 */
public record FoundFile(String name, long bytes, String owner, Optional<Bytes> sha1, FileDownload.Source source) {
    /** Returns a key that is equal whenever the same file is found again. */
    public String key() {
        return owner + "/" + source.file().number() + "/" + source.file().name();
    }
}
