package dev.starling.net.files;

import dev.starling.internal.ipfs.disk.IpfsDisk;
import dev.starling.internal.transfer.disk.WorkingFiles;
import dev.starling.ipfs.BlockStore;
import dev.starling.ipfs.Destination;
import dev.starling.ipfs.Source;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;

/** Connects {@link dev.starling.ipfs.Ipfs} to the file system. This class is thread-safe, and its methods block on the disk. */
public final class IpfsFiles {
    private IpfsFiles() {}

    /**
     * Returns a file, folder or symbolic link as Kubo sees it: links are not followed, not even at {@code path} itself, and entries whose
     * names begin with a dot are left out.
     *
     * @throws PeerException with {@code STORAGE} if the path cannot be read, or is a device, pipe or socket
     */
    public static Source source(Path path) {
        return IpfsDisk.source(path);
    }

    /**
     * Returns content like {@link #source(Path)}, with a choice of the hidden entries.
     *
     * @param includesHidden is asked about each entry whose name begins with a dot, when its folder is added
     */
    public static Source source(Path path, Predicate<Path> includesHidden) {
        return IpfsDisk.source(path, includesHidden);
    }

    /**
     * Returns a regular file, such as a CAR file. Symbolic links are followed.
     *
     * @throws PeerException with {@code STORAGE} if the path cannot be read or is not a regular file
     */
    public static Source.File file(Path path) {
        return IpfsDisk.file(path);
    }

    /**
     * Returns the destination for one download, which becomes the file or folder {@code target}. Until it is complete, the data is in
     * {@code NAME.part} and its record in {@code NAME.part.has}, from which the same download resumes; {@link #discard} deletes both.
     * A crash can also leave an entry {@code .starling-*}, which the next download into that folder removes. An existing target is never replaced. Names are changed as far as the file
     * system requires, and symbolic links that could lead out of the target are left out.
     *
     * @throws PeerException with {@code STORAGE} if the path is a root directory
     */
    public static Destination destination(Path target) {
        return IpfsDisk.destination(target);
    }

    /**
     * Deletes the partial download of a target, and returns whether there was one. The target itself stays.
     *
     * @throws PeerException with {@code STORAGE} if the download is running, or its files are not Starling's or cannot be deleted
     */
    public static boolean discard(Path target) {
        try {
            return WorkingFiles.discard(target);
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(WorkingFiles.part(target), e);
        }
    }

    /**
     * Opens a block store in a folder, such as {@code state.path().resolve("ipfs")}, and creates the folder if necessary.
     *
     * @param bytesMax the limit for cached and pinned blocks together
     * @throws PeerException with {@code STORAGE} if the folder cannot be used, or if another store has it open
     */
    public static BlockStore store(Path folder, long bytesMax) {
        return IpfsDisk.store(folder, bytesMax);
    }
}
