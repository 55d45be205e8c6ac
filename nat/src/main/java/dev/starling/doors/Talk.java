package dev.starling.doors;

import dev.starling.core.Env;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One way of asking the router, and the question that it waits with. */
final class Talk {
    /** What is known of the router. */
    enum Standing {
        UNKNOWN,
        SPEAKS,
        SILENT
    }

    final Way way;
    Standing standing = Standing.UNKNOWN;
    /** Why it is of no use, for people. */
    String reason = "not asked";

    Step.@Nullable Ask ask;
    /** What the end of the talk is told to. */
    private Consumer<Step> end = step -> {};

    int tries;
    long waitNs;
    long dueNs = Env.NEVER;
    /** The number of the call that is waited for. */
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

    /** Waits for nothing any more. */
    void stop() {
        ask = null;
        dueNs = Env.NEVER;
    }

    void over(Step with) {
        stop();
        end.accept(with);
    }
}
