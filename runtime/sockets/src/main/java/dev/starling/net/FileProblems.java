package dev.starling.net;

import dev.starling.net.store.FileErrors;
import java.io.IOException;

/** Describes file errors for users. This class is thread-safe. */
public final class FileProblems {
    private FileProblems() {}

    /** Returns the cause of an error, such as "permission denied", without the file's name. */
    public static String text(IOException e) {
        return FileErrors.text(e);
    }
}
