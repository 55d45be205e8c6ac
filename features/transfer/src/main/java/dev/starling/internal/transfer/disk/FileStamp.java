package dev.starling.internal.transfer.disk;

import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Objects;

/**
 * The attributes that show whether a file has been written. A program can restore the size and the modification time, but not the
 * status change time (ctime), which Unix file systems keep.
 *
 * @param changed the status change time, or the creation time if the file system has none
 * @param metadata a hash of the mode, the owners and the number of hard links; a change of these also sets the status change time
 */
public record FileStamp(long bytes, FileTime modified, FileTime changed, int metadata) {
    public static FileStamp of(Path file) throws IOException {
        if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            BasicFileAttributes basic = Files.readAttributes(file, BasicFileAttributes.class);
            return new FileStamp(basic.size(), basic.lastModifiedTime(), basic.creationTime(), 0);
        }
        Map<String, Object> unix = Files.readAttributes(file, "unix:size,lastModifiedTime,ctime,mode,uid,gid,nlink");
        return new FileStamp(
                (Long) Objects.requireNonNull(unix.get("size")),
                (FileTime) Objects.requireNonNull(unix.get("lastModifiedTime")),
                (FileTime) Objects.requireNonNull(unix.get("ctime")),
                Objects.hash(unix.get("mode"), unix.get("uid"), unix.get("gid"), unix.get("nlink")));
    }

    /** Returns whether the size and the modification time are those of the entry. */
    boolean describes(Listing.Entry entry) {
        return bytes == entry.bytes() && modified.toMillis() == entry.modifiedMs();
    }

    /** Returns whether nothing differs from an earlier stamp except what {@code chmod}, {@code chown} or {@code ln} explains. */
    public boolean hasSameContent(FileStamp earlier) {
        return bytes == earlier.bytes
                && modified.equals(earlier.modified)
                && (changed.equals(earlier.changed) || metadata != earlier.metadata);
    }
}
