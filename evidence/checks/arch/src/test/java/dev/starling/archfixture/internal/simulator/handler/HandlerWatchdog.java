package dev.starling.archfixture.internal.simulator.handler;

/** The one class of the simulated world that may start a thread: no rule may report this class. */
final class HandlerWatchdog {
    private HandlerWatchdog() {}

    static Thread thread() {
        return Thread.ofPlatform().unstarted(() -> {});
    }
}
