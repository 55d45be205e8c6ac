package dev.starling.transfer;

import dev.starling.internal.store.disk.UserPaths;
import dev.starling.internal.transfer.disk.NameRules;
import dev.starling.internal.transfer.disk.PartialDownload;
import dev.starling.internal.transfer.disk.SafeNames;
import dev.starling.internal.transfer.disk.WorkingFiles;
import dev.starling.internal.transfer.disk.ZippedPart;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Saves a download in a local folder. Until it is complete, the data is in {@code NAME.part} and its record in
 * {@code NAME.part.has}, from which an interrupted download resumes. Existing files are never replaced. Names that the
 * file system cannot hold are changed, and {@link Store.Part#reportChanges} reports each change. Instances are
 * immutable, and their methods block on the disk.
 *
 * <p>A long name is shortened and keeps its extension. The limit is 240 bytes at the top level, and that of the file system inside a
 * folder. An underscore replaces a character that the file system refuses, and a bidirectional control, which could disguise an extension.
 * It also precedes a reserved device name. Of two names that the file system does not distinguish, the later one gets a number. In a folder
 * with the setgid bit, all entries inherit its group.
 */
public final class DownloadFolder implements Store {
    private final Path folder;
    private final String name;
    /** The sender's name; equal to {@link #name} if the user chose that. */
    private final String offered;

    private final Map<String, String> links;

    private DownloadFolder(Path folder, String name, String offered, Map<String, String> links) {
        this.folder = folder;
        this.name = name;
        this.offered = offered;
        this.links = links;
    }

    /**
     * Returns a store that saves into a folder under the sender's name, without its directory part, its leading dots
     * and the characters that the file system refuses.
     */
    public static DownloadFolder of(Path folder, String offered) {
        String portable = SafeNames.topLevel(offered, NameRules.STRICTEST);
        String name = portable.equals(offered) ? portable : SafeNames.topLevel(offered, NameRules.probe(folder));
        return new DownloadFolder(folder, name, offered, Map.of());
    }

    /**
     * Returns a store that saves at exactly this path, whatever name the sender uses.
     *
     * @throws PeerException with {@code STORAGE} if the path is a root directory
     */
    public static DownloadFolder at(Path target) {
        Path whole = UserPaths.absolute(target);
        Path parent = whole.getParent();
        Path last = whole.getFileName();
        if (parent == null || last == null) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    target + " is not a valid path for a file; give a path that ends with a file name");
        }
        return new DownloadFolder(parent, last.toString(), last.toString(), Map.of());
    }

    /**
     * Returns a store that saves some empty entries of the listing as symbolic links. A link whose target is not in the listing is left out.
     *
     * @param targets the target of each link by the link's path, both relative to the listing's folder
     */
    public DownloadFolder withLinks(Map<String, String> targets) {
        return new DownloadFolder(folder, name, offered, Map.copyOf(targets));
    }

    /** Returns the path of the completed download. */
    public Path target() {
        return folder.resolve(name);
    }

    /** Returns whether the target already exists. */
    public boolean exists() {
        return Files.exists(target(), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns whether an earlier attempt has left a partial download. */
    public boolean hasPartialDownload() {
        return Files.exists(WorkingFiles.part(target()), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns whether the names of the working files are taken by something that this download cannot resume. */
    public boolean hasConflictingFiles(Listing listing) {
        return WorkingFiles.exist(target()) && !WorkingFiles.belongTo(target(), listing, listing.pieceBytes());
    }

    /** Returns a store with the first free numbered name, such as {@code photo (2).jpg}. If a folder has the name, the number comes last. */
    public DownloadFolder withUnusedName() {
        return withUnusedName(DownloadFolder::exists);
    }

    /** Returns the first numbered name that the caller does not regard as taken. */
    public DownloadFolder withUnusedName(Predicate<DownloadFolder> taken) {
        return numbered(Files.isDirectory(target()), taken);
    }

    /** Like {@link #withUnusedName()}, but places the number according to whether the download itself is a folder. */
    public DownloadFolder withUnusedNameFor(boolean isFolder) {
        return numbered(isFolder, DownloadFolder::exists);
    }

    private DownloadFolder numbered(boolean isFolder, Predicate<DownloadFolder> taken) {
        for (int number = 2; ; number++) {
            String numbered = SafeNames.numbered(name, isFolder, number, SafeNames.TOP_LEVEL_BYTES_MAX);
            DownloadFolder next = new DownloadFolder(folder, numbered, offered, links);
            if (!taken.test(next)) {
                return next;
            }
        }
    }

    /**
     * Returns the free space in bytes. An earlier partial download counts as free, because the next attempt continues
     * in it.
     */
    @Override
    public OptionalLong freeBytes() {
        long taken = 0;
        Path part = WorkingFiles.part(target());
        try {
            if (Files.exists(part)) {
                try (Stream<Path> all = Files.walk(part)) {
                    for (Path file : all.filter(Files::isRegularFile).toList()) {
                        taken += Files.size(file);
                    }
                }
            }
            return OptionalLong.of(Files.getFileStore(folder).getUsableSpace() + taken);
        } catch (IOException | UncheckedIOException unknown) {
            return OptionalLong.empty();
        }
    }

    @Override
    public Part part(Listing listing) {
        return part(listing, listing.pieceBytes());
    }

    @Override
    public Part part(Listing listing, int pieceBytes) {
        WorkingFiles.checkTarget(folder, target());
        try {
            return new PartialDownload(
                    target(), workingName(listing, pieceBytes), listing, pieceBytes, links, renamed());
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(target(), e);
        }
    }

    /** Continues a partial download that an earlier release began under another name. */
    private Path workingName(Listing listing, int pieceBytes) {
        String former = SafeNames.formerTopLevel(offered);
        if (name.equals(former) || WorkingFiles.exist(target())) {
            return target();
        }
        try {
            boolean begun = !former.isEmpty() && WorkingFiles.belongTo(folder.resolve(former), listing, pieceBytes);
            return begun && name.equals(of(folder, offered).name) ? folder.resolve(former) : target();
        } catch (InvalidPathException neverCreated) {
            return target();
        }
    }

    private List<String> renamed() {
        return name.equals(offered) ? List.of() : List.of(SafeNames.renamed(offered, name));
    }

    @Override
    public Part zipped(String folderName, long bytes, long contentBytes) {
        WorkingFiles.checkTarget(folder, target());
        try {
            return new ZippedPart(target(), bytes, contentBytes, renamed());
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(target(), e);
        }
    }
}
