package dev.starling.cli.frame;

import java.io.IOException;

/** Describes file errors in the same words as the state folder does. */
public final class Problems {
    private Problems() {}

    public static String text(IOException e) {
        return RealWorlds.problem(e);
    }
}
