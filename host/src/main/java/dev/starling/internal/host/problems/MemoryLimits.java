package dev.starling.internal.host.problems;

import dev.starling.internal.host.flow.ByteBudget;

/** Describes the shares of the heap for the log. */
public final class MemoryLimits {
    private MemoryLimits() {}

    public static Limit of(String name, String effect, ByteBudget budget) {
        return of(name, effect, budget.limitBytes());
    }

    public static Limit of(String name, String effect, long limitBytes) {
        return new Limit(
                name, effect, (limitBytes >> 20) + " MiB, a share of the heap", "raise the JVM's heap size (-Xmx)");
    }

    public static Limit stalledStream(ByteBudget backlogs) {
        return new Limit(
                "unread-data",
                "reset a stream whose reader had stalled",
                "at most " + (backlogs.limitBytes() >> 20) + " MiB of unread data, a share of the heap",
                "read streams promptly, or raise the JVM's heap size (-Xmx) and the memory limits (PeerOptions.resources)");
    }
}
