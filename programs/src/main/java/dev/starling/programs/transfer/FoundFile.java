package dev.starling.programs.transfer;

import dev.starling.core.Bytes;
import java.util.Optional;

/**
 * A file that somebody has.
 *
 * @param name without a path
 * @param owner for people
 * @param sha1 of the whole; empty where nobody tells
 */
public record FoundFile(String name, long bytes, String owner, Optional<Bytes> sha1, FileFetch.Source source) {
    /** Says the same whenever the file is found again. */
    public String key() {
        return owner + "/" + source.file().number() + "/" + source.file().name();
    }
}
