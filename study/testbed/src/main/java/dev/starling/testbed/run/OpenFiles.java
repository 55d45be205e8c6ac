package dev.starling.testbed.run;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/** The limit of open files, which bounds a run on real sockets. */
public final class OpenFiles {
    /** The allowance for jars, the terminal, event loops and other files that are open before the first socket. */
    private static final long OTHER_FILES = 100;

    private OpenFiles() {}

    /** Returns why this process cannot open so many sockets, as the part of a sentence that precedes the advice of a smaller run. */
    public static Optional<String> shortage(long sockets) {
        long files = OTHER_FILES + sockets;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                && files > unix.getMaxFileDescriptorCount()) {
            return Optional.of("needs about " + files + " open files, and this process may have "
                    + unix.getMaxFileDescriptorCount() + "; allow more with ulimit -n " + files + ", or");
        }
        return Optional.empty();
    }
}
