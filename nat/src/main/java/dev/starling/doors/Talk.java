package dev.starling.doors;

import dev.starling.core.Env;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state of one port mapping protocol: whether the router supports it, and the request in flight. */
final class Talk {
    /** Whether the router supports the protocol. */
    enum Standing {
        UNKNOWN,
        SPEAKS,
        SILENT
    }

    final Way way;
    Standing standing = Standing.UNKNOWN;
    /** The human-readable reason why the protocol is unusable. */
    String reason = "not tried";

    Step.@Nullable Ask ask;
    /** The callback for the result of the current exchange. */
    private Consumer<Step> end = step -> {};

    int tries;
    long waitNs;
    long dueNs = Env.NEVER;
    /** The number of the HTTP request in flight. */
    long call;

    Talk(Way way) {
        this.way = way;
    }

    boolean busy() {
        return ask != null;
    }

    void begins(Consumer<Step> whenOver) {
        end = whenOver;
    }

    /** Abandons the request in flight. */
    void stop() {
        ask = null;
        dueNs = Env.NEVER;
    }

    void over(Step with) {
        stop();
        end.accept(with);
    }
}
