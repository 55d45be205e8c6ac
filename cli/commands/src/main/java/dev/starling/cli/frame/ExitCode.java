package dev.starling.cli.frame;

import java.util.LinkedHashMap;
import java.util.Map;

/** The program's exit codes. */
public final class ExitCode {
    /** Success, or the reader of the output closed the pipe. */
    public static final int DONE = 0;
    /** Failure, with the reason on stderr. */
    public static final int FAILED = 1;
    /** The command line is invalid. */
    public static final int USAGE = 2;
    /** The heap is too small. The JVM exits with the same code when it runs out of memory. */
    public static final int OUT_OF_MEMORY = 3;

    /** Added to a signal's number after an orderly shutdown by that signal. */
    public static final int SIGNAL = 128;

    private ExitCode() {}

    /** Returns the codes and their descriptions, in order, for the help pages. */
    public static Map<String, String> documented() {
        Map<String, String> codes = new LinkedHashMap<>();
        codes.put(" 0", "done");
        codes.put(" 1", "failed: the reason is on stderr");
        codes.put(" 2", "invalid command line");
        codes.put(" 3", "out of memory");
        codes.put("130", "interrupted by Ctrl-C (143 by SIGTERM, 129 by SIGHUP)");
        return codes;
    }
}
