package dev.starling.node.profile;

import dev.starling.net.StateFolder;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The state folders of the seeds in a user's profile. A seed on a fixed port has {@code seeds.d/PORT}, so that it finds its state again
 * when the machine's address changes. A seed on port 0 has the first of {@code seeds.d/any-0}, {@code any-1} and so on that is not in use.
 */
public final class SeedFolders {
    private static final int ANY_PORT_FOLDERS_MAX = 256;

    private SeedFolders() {}

    /**
     * Locks the folder of a seed, and creates it if necessary.
     *
     * @throws PeerException with {@code STORAGE} if it cannot be created, or if another seed has the same port
     */
    public static StateFolder open(UserFolders profile, int port, Consumer<String> warnings) {
        Path parent = profile.data().resolve("seeds.d");
        profile.create(parent);
        for (int index = 0; ; index++) {
            try {
                return StateFolder.open(parent.resolve(port == 0 ? "any-" + index : Integer.toString(port)), warnings);
            } catch (PeerException inUse) {
                if (port != 0 || index == ANY_PORT_FOLDERS_MAX - 1) {
                    throw inUse;
                }
            }
        }
    }
}
