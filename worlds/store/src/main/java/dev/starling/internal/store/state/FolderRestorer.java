package dev.starling.internal.store.state;

import java.io.IOException;

/** Restores the folder of a store if it is removed. */
interface FolderRestorer {
    /** An implementation that does nothing. */
    FolderRestorer NONE = () -> false;

    /**
     * Recreates the folder if it has been removed.
     *
     * @return whether it was recreated, in which case all earlier data is lost
     * @throws IOException if it cannot be created or another process has locked it
     */
    boolean renewed() throws IOException;
}
