package dev.starling.cli;

import java.nio.charset.StandardCharsets;

/**
 * Ends the process when a thread dies for lack of memory, because a server would otherwise run on without that thread. This covers a JVM
 * that was started without {@code -XX:+ExitOnOutOfMemoryError}, and has the same exit code.
 */
final class OutOfMemoryExit implements Thread.UncaughtExceptionHandler {
    private static final int EXIT_CODE = 3;

    /** Encoded in advance, because nothing can be allocated later. */
    private final byte[] message =
            "starling: out of memory; reduce the workload, or raise the limit with STARLING_JAVA_OPTS=-Xmx8g\n"
                    .getBytes(StandardCharsets.US_ASCII);

    @Override
    public void uncaughtException(Thread thread, Throwable error) {
        if (error instanceof OutOfMemoryError) {
            try {
                System.err.write(message, 0, message.length);
                System.err.flush();
            } finally {
                Runtime.getRuntime().halt(EXIT_CODE);
            }
        }
        System.err.print("Exception in thread \"" + thread.getName() + "\" ");
        error.printStackTrace(System.err);
    }
}
