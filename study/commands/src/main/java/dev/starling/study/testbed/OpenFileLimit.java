package dev.starling.study.testbed;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.starling.cli.frame.CommandFailed;
import java.lang.management.ManagementFactory;

/** Checks the process's limit on open files, which includes sockets. */
final class OpenFileLimit {
    /** The allowance for jars, the terminal, event loops and other files that are open before the first socket. */
    private static final long OWN = 100;

    private OpenFileLimit() {}

    /**
     * Fails early if the limit is too low. Once descriptors run out, class loading fails with misleading errors.
     *
     * @throws CommandFailed with the number of files needed
     */
    static void require(long sockets, String what) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                && sockets + OWN > unix.getMaxFileDescriptorCount()) {
            throw new CommandFailed(what + " needs about " + (sockets + OWN) + " open files, and this process may have "
                    + unix.getMaxFileDescriptorCount() + "; allow more with: ulimit -n " + (sockets + OWN)
                    + ", or ask for fewer peers or links");
        }
    }
}
