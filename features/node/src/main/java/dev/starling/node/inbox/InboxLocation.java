package dev.starling.node.inbox;

import dev.starling.net.FileProblems;
import dev.starling.net.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Remembers where a profile's inbox was opened last. A new inbox gets its parent folders created. If those of a known one are missing,
 * its disk is probably absent, and would later hide the files that were received meanwhile.
 */
public final class InboxLocation {
    private final Path file;
    private final Path inbox;

    public InboxLocation(Path profileData, Path inbox) {
        file = profileData.resolve("up.inbox");
        this.inbox = inbox.toAbsolutePath().normalize();
    }

    /** Throws with {@code STORAGE} if the inbox has been opened before and its parent folder is missing. */
    public void requireDisk() {
        Path parent = inbox.getParent();
        if (parent != null && Files.notExists(parent) && isKnown()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the folder " + parent + " is missing; connect its disk, or create it again");
        }
    }

    /** Records that the inbox has been opened. */
    public void remember(Consumer<String> warnings) {
        try {
            if (!isKnown()) {
                StagedFile.replace(
                        file, inbox.toString().getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
            }
        } catch (IOException e) {
            warnings.accept("cannot write " + file + ": " + FileProblems.text(e)
                    + "; the next start will not notice if the inbox's disk is absent");
        }
    }

    private boolean isKnown() {
        try {
            return Files.readString(file).equals(inbox.toString());
        } catch (IOException none) {
            return false;
        }
    }
}
