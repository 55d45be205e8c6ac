package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.internal.ipfs.unixfs.Hamt;
import dev.starling.internal.ipfs.unixfs.TarWriter;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import dev.starling.peer.PeerException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes a file or a directory as a TAR archive. One walk covers all entries, so small files are fetched ahead like the parts of a large one. */
final class TarExport {
    private static final Bytes SLASH = Bytes.utf8("/");

    private final UnixFs fs;
    private final TarWriter tar;
    private long entries;
    private long pathBytes;

    private TarExport(UnixFs fs, TarWriter tar) {
        this.fs = fs;
        this.tar = tar;
    }

    /** The top entry is named after its CID. */
    static void run(UnixFs fs, Cid root, OutputStream out) {
        TarExport export = new TarExport(fs, new TarWriter(out));
        DagWalk.run(
                fs, new Link(root, Bytes.EMPTY, 0), /* keep= */ true, export.entry(null, Bytes.utf8(root.toString())));
        export.tar.finish();
    }

    private DagWalk.Visitor entry(@Nullable Folder parent, Bytes name) {
        fs.checkEntries(entries++);
        pathBytes += name.length() + (parent == null ? 0L : parent.path.length());
        fs.checkPathBytes(pathBytes);
        return (cid, block) -> {
            Bytes path = parent == null ? name : Bytes.concat(parent.path, name);
            UnixFsNode node = fs.decode(cid, block);
            if (node instanceof UnixFsNode.File file) {
                fs.checkBytes(file.bytes());
                tar.beginFile(path, file.bytes());
                return content(file);
            } else if (node instanceof UnixFsNode.Symlink(Bytes target)) {
                tar.symlink(path, target);
                return List.of();
            }
            Folder folder = new Folder(Bytes.concat(path, SLASH));
            tar.directory(folder.path);
            return folder.children(node);
        };
    }

    private List<DagWalk.Child> content(UnixFsNode.File part) {
        tar.write(part.data());
        List<DagWalk.Child> children = new ArrayList<>();
        for (int child = 0; child < part.childBytes().length; child++) {
            long bytes = part.childBytes()[child];
            if (bytes > 0) {
                children.add(new DagWalk.Child(
                        part.links().get(child), (cid, block) -> content(fs.filePart(cid, block, bytes))));
            }
        }
        return children;
    }

    /** Programs for Windows treat a backslash as a separator. A name such as {@code a\b} stays inside the folder even there. */
    private static boolean climbsOnWindows(String name) {
        return ("\\" + name + "\\").contains("\\..\\");
    }

    private final class Folder {
        /** The path, which ends with a slash. */
        private final Bytes path;

        private final Set<Bytes> names = new HashSet<>();

        Folder(Bytes path) {
            this.path = path;
        }

        List<DagWalk.Child> children(UnixFsNode node) {
            int prefix = node instanceof UnixFsNode.Shard shard ? Hamt.prefixLength(shard.fanout()) : 0;
            List<DagWalk.Child> children = new ArrayList<>();
            for (Link link : node.links()) {
                Bytes name = link.name().slice(prefix, link.name().length());
                children.add(new DagWalk.Child(
                        link,
                        prefix > 0 && name.isEmpty()
                                ? (cid, block) -> children(UnixFs.asShard(cid, fs.decode(cid, block)))
                                : entry(this, checked(name))));
            }
            return children;
        }

        /** With a repeated name, an archive could create a symbolic link and then write through it. */
        private Bytes checked(Bytes name) {
            String text = name.text();
            if (!UnixFs.isValidName(text) || climbsOnWindows(text) || text.indexOf('\0') >= 0 || !names.add(name)) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        "the directory " + path.text() + " has an entry \"" + text
                                + "\" that is repeated or is not a plain name, so unpacking it would not be safe;"
                                + " export the content as a CAR file instead");
            }
            return name;
        }
    }
}
