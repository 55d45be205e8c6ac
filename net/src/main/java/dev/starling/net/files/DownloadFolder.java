package dev.starling.net.files;

import dev.starling.net.FileProblems;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A folder of this machine into which files are taken. Until all is there it stands under {@code NAME.part}, with {@code NAME.part.has} beside it; an attempt that was
 * broken off goes on from these. Nothing that exists is replaced.
 */
public final class DownloadFolder implements Store {
    static final String PART = ".part";

    private final Path folder;
    private final String name;

    private DownloadFolder(Path folder, String name) {
        this.folder = folder;
        this.name = name;
    }

    /** Under the sender's name for it, as far as that is one. */
    public static DownloadFolder of(Path folder, String offered) {
        return new DownloadFolder(folder, SafeNames.own(offered));
    }

    /** Exactly there, whatever the sender calls it. */
    public static DownloadFolder at(Path target) {
        Path whole = target.toAbsolutePath().normalize();
        Path parent = whole.getParent();
        Path last = whole.getFileName();
        if (parent == null || last == null) {
            throw new PeerException(PeerException.Code.STORAGE, target + " is no place for a file");
        }
        return new DownloadFolder(parent, last.toString());
    }

    /** Where it will be. */
    public Path target() {
        return folder.resolve(name);
    }

    /** Whether something is there already. */
    public boolean exists() {
        return Files.exists(target(), LinkOption.NOFOLLOW_LINKS);
    }

    /** Whether an earlier attempt has left a part. */
    public boolean begun() {
        return Files.exists(folder.resolve(name + PART), LinkOption.NOFOLLOW_LINKS);
    }

    /** Whether something stands where this would be on its way, and is nothing that it could go on with. */
    public boolean inTheWay(Listing listing) {
        return FolderPart.inTheWay(folder, name, listing);
    }

    /** The same under a name that is free: {@code photo (2).jpg}. */
    public DownloadFolder beside() {
        int dot = name.lastIndexOf('.');
        String stem = dot > 0 ? name.substring(0, dot) : name;
        String end = dot > 0 ? name.substring(dot) : "";
        for (int number = 2; ; number++) {
            DownloadFolder next = new DownloadFolder(folder, stem + " (" + number + ")" + end);
            if (!next.exists()) {
                return next;
            }
        }
    }

    /** What an earlier attempt has taken counts as free: the next one goes on in it. */
    @Override
    public OptionalLong free() {
        long taken = 0;
        Path part = folder.resolve(name + PART);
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

    private void refuseIfThere() {
        if (exists()) {
            throw new PeerException(PeerException.Code.STORAGE, target() + " exists, and is not replaced");
        }
        if (!Files.exists(folder.toAbsolutePath())) {
            throw new PeerException(PeerException.Code.STORAGE, "there is no folder " + folder);
        }
    }

    @Override
    public Part part(Listing listing) {
        return part(listing, listing.pieceBytes());
    }

    @Override
    public Part part(Listing listing, int pieceBytes) {
        refuseIfThere();
        try {
            return FolderPart.open(folder, name, listing, pieceBytes);
        } catch (IOException e) {
            throw cannotWrite(target(), e);
        }
    }

    @Override
    public Part zipped(String offered, long bytes, long contentBytes) {
        refuseIfThere();
        Listing zip = Listing.file(name + ".zip", bytes, 0, 0);
        try {
            return new ZippedPart(
                    FolderPart.open(folder, name + ".zip", zip, zip.pieceBytes()), target(), contentBytes);
        } catch (IOException e) {
            throw cannotWrite(target(), e);
        }
    }

    static PeerException cannotWrite(Path path, IOException e) {
        return new PeerException(PeerException.Code.STORAGE, "cannot write " + path + ": " + FileProblems.text(e), e);
    }
}
