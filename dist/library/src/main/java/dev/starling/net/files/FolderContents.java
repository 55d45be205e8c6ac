package dev.starling.net.files;

import dev.starling.core.Bytes;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Local files and folders as the contents of a transfer or a torrent. It is thread-safe, and its methods block on the disk. Close it to
 * release the open files.
 */
public final class FolderContents implements Contents {
    private final LocalContents contents;

    private FolderContents(LocalContents contents) {
        this.contents = contents;
    }

    /**
     * Lists a file, or a folder with everything in it. A receiver that the sender has chosen gets the hidden entries too, but they are not
     * {@linkplain #published published}. A link that leads out of the folder is an {@linkplain #omissions omission}.
     *
     * @throws PeerException with {@code STORAGE} if anything cannot be read
     */
    public static FolderContents of(Path path) {
        return new FolderContents(LocalContents.of(path));
    }

    /**
     * Like {@link #of(Path)}, but lists several files and folders as one folder, which is named after their common parent.
     *
     * @throws PeerException with {@code STORAGE} if anything cannot be read
     */
    public static FolderContents of(List<Path> paths) {
        return new FolderContents(LocalContents.of(paths));
    }

    /**
     * Lists what the rules include, for chosen receivers and for publication alike.
     *
     * @throws PeerException with {@code STORAGE} if something cannot be read that the rules do not skip
     */
    public static FolderContents of(List<Path> paths, FolderWalk rules) {
        return new FolderContents(LocalContents.of(paths, rules));
    }

    /** Returns the paths of the hidden entries that the rules have left out. They are not omissions. */
    public List<String> hiddenEntries() {
        return contents.hiddenEntries();
    }

    @Override
    public Listing listing() {
        return contents.listing();
    }

    @Override
    public int folderMode() {
        return contents.folderMode();
    }

    @Override
    public List<String> omissions() {
        return contents.omissions();
    }

    @Override
    public Contents published() {
        return contents.published();
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        contents.read(position, into, offset, length);
    }

    @Override
    public Optional<String> changed() {
        return contents.changed();
    }

    @Override
    public Optional<String> changed(Listing.Entry entry) {
        return contents.changed(entry);
    }

    @Override
    public Bytes fingerprint() {
        return contents.fingerprint();
    }

    @Override
    public void close() {
        contents.close();
    }
}
