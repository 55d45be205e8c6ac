package dev.starling.node.profile;

import dev.starling.net.disk.FileSync;
import dev.starling.net.disk.FileTrees;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Deletes the stored secrets of groups. Every failure is a {@link PeerException} with {@code STORAGE}. */
public final class GroupSecrets {
    private GroupSecrets() {}

    /**
     * Deletes the secret of a name, even if it is lost or damaged, so that the next use generates another. It deletes nothing if the name has
     * several, because they belong to different groups.
     */
    public static void delete(NameFolder group) {
        List<Path> files = group.secretFiles();
        if (files.size() > 1) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "there are " + files.size() + " groups of this name, whose secrets are, from the oldest to the"
                            + " newest, in " + files + "; delete the files of those that you have left");
        }
        try {
            FileTrees.delete(group.path());
            FileSync.folder(group.kind().folderIn(group.profile()));
        } catch (IOException e) {
            throw NameFolder.failure("delete", group.path(), e);
        }
    }

    /** Like {@link #delete}, and also deletes the same secret from a profile, from which a state folder would otherwise take it again. */
    public static void deleteWithCopy(NameFolder group, UserFolders profile) {
        NameFolder inProfile = new NameFolder(profile, group.kind(), group.name());
        List<Path> own = group.secretFiles();
        List<Path> copies = inProfile.secretFiles();
        try {
            for (Path copy : own.size() == 1 ? copies : List.<Path>of()) {
                if (Files.mismatch(copy, own.getFirst()) >= 0) {
                    continue;
                }
                if (copies.size() == 1) {
                    delete(inProfile);
                } else {
                    Files.delete(copy);
                    FileSync.folder(inProfile.path());
                }
                break;
            }
        } catch (IOException e) {
            throw NameFolder.failure("delete", inProfile.path(), e);
        }
        delete(group);
    }
}
