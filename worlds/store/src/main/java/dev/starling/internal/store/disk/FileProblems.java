package dev.starling.internal.store.disk;

import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;

/** Describes file errors for users. This class is thread-safe. */
public final class FileProblems {
    private FileProblems() {}

    /** Returns the cause of an error, such as "permission denied", without the file's name. */
    public static String text(IOException e) {
        return FileErrors.text(e);
    }

    /** Returns {@code INTERRUPTED} if an interrupt has ended the operation, and otherwise {@code STORAGE}. */
    public static PeerException.Code code(IOException e) {
        return e instanceof ClosedByInterruptException ? PeerException.Code.INTERRUPTED : PeerException.Code.STORAGE;
    }
}
