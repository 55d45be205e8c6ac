package dev.starling.node.profile;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Notices changes of a file by polling, which also works for links and network file systems. An editor may write a file in several steps,
 * so a change counts when two polls in a row find the same version. This class is not thread-safe.
 */
public final class FileChanges {
    private final Optional<Path> file;
    private Optional<ProfileFiles.Version> polled = Optional.empty();

    /** The caller has read the file a moment earlier, so the first stable version is reported too. */
    private boolean pending = true;

    public FileChanges(Optional<Path> file) {
        this.file = file;
    }

    /** Returns whether the file should be read again. A version is reported until it has been {@linkplain #applied applied}. */
    public boolean poll() {
        Optional<ProfileFiles.Version> before = polled;
        polled = file.flatMap(ProfileFiles::version);
        boolean stable = polled.equals(before);
        pending |= !stable;
        return stable && pending;
    }

    /** Reports the current version again. */
    public void repeat() {
        pending = true;
    }

    /** Records that the version of the last poll is in force. */
    public void applied() {
        pending = false;
    }
}
