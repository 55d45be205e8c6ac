package dev.starling.testing;

/** How much memory the present thread has asked for, whether or not it still holds it. */
public final class Allocated {
    private Allocated() {}

    /** By reflection, as our modules do not read the JDK's management modules. */
    public static long bytes() {
        try {
            Object threads = Class.forName("java.lang.management.ManagementFactory")
                    .getMethod("getThreadMXBean")
                    .invoke(null);
            return (Long) Class.forName("com.sun.management.ThreadMXBean")
                    .getMethod("getCurrentThreadAllocatedBytes")
                    .invoke(threads);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this JDK does not count what a thread allocates", e);
        }
    }
}
