package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;

/**
 * A file, directory or symbolic link. Instances are immutable and thread-safe.
 *
 * @param name its name, which an untrusted peer may have chosen; bytes that are not UTF-8 become U+FFFD
 * @param cid its CID
 * @param type its type
 * @param bytes the size of a file, and otherwise 0. The size is verified only when the file is read
 * @param target the target of a symbolic link, and otherwise an empty string
 */
public record IpfsEntry(String name, Cid cid, Type type, long bytes, String target) {
    /** The type of an entry. */
    public enum Type {
        /** A regular file. */
        FILE,
        /** A directory, which may be sharded. */
        DIRECTORY,
        /** A symbolic link. */
        SYMLINK
    }

    static IpfsEntry of(String name, Cid cid, UnixFsNode node) {
        return switch (node) {
            case UnixFsNode.File file -> new IpfsEntry(name, cid, Type.FILE, file.bytes(), "");
            case UnixFsNode.Symlink(Bytes target) -> new IpfsEntry(name, cid, Type.SYMLINK, 0, target.text());
            case UnixFsNode.Directory directory -> new IpfsEntry(name, cid, Type.DIRECTORY, 0, "");
            case UnixFsNode.Shard shard -> new IpfsEntry(name, cid, Type.DIRECTORY, 0, "");
        };
    }
}
