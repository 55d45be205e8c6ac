package dev.starling.internal.host.platform;

/** Waits that must finish, such as those of a shutdown. An interrupt is restored afterwards. */
public final class Uninterruptibly {
    /** A blocking call that can be repeated. */
    public interface Wait {
        void run() throws InterruptedException;
    }

    private Uninterruptibly() {}

    public static void await(Wait wait) {
        boolean interrupted = false;
        while (true) {
            try {
                wait.run();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
