package dev.starling.node.profile;

import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Deletes the stored secrets of groups. Every failure is a {@link PeerException} with {@code STORAGE}. */
public final class GroupSecrets {
    private GroupSecrets() {}

    /**
     * Deletes one secret of a name, even if it is damaged. With the last one, it deletes the name, so that the next use generates another.
     *
     * @param file one of {@link NameFolder#secretFiles}, or empty if the name's secret is lost
     */
    public static void delete(NameFolder group, Optional<Path> file) {
        try {
            if (file.isPresent() && group.secretFiles().size() > 1) {
                group.forget(List.of(file.get()));
                FileSync.folder(group.path());
            } else {
                FileTrees.delete(group.path());
                FileSync.folder(group.kind().folderIn(group.profile()));
            }
        } catch (IOException e) {
            throw NameFolder.failure("delete", group.path(), e);
        }
    }

    /** Like {@link #delete}, and also deletes the same secret from a profile, from which a state folder would otherwise take it again. */
    public static void deleteWithCopy(NameFolder group, Optional<Path> file, UserFolders profile) {
        NameFolder inProfile = new NameFolder(profile, group.kind(), group.name());
        file.map(NameFolder::content)
                .filter(_ -> !inProfile.path().equals(group.path()))
                .flatMap(secret -> inProfile.secretFiles().stream()
                        .filter(copy -> NameFolder.content(copy).equals(secret))
                        .findFirst())
                .ifPresent(copy -> delete(inProfile, Optional.of(copy)));
        delete(group, file);
    }
}
