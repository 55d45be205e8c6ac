package dev.starling.cli.frame;

import java.io.IOException;

/** Describes file errors in the same words as the state folder does. */
public final class FileErrors {
    private FileErrors() {}

    public static String text(IOException e) {
        return RealEnvironment.problem(e);
    }
}
