package dev.starling.internal.host.problems;

import dev.starling.core.Env;
import dev.starling.peer.protocol.LinkLoop;

/** A {@link Problem} with a timer on an event loop. Use it only on that loop. */
public final class TimedProblem {
    private final LinkLoop loop;
    private final Problem problem;
    private final LinkLoop.Timer timer;
    private boolean cancelled;

    public TimedProblem(LinkLoop loop, Problem problem) {
        this.loop = loop;
        this.problem = problem;
        timer = loop.timer(this::tick);
    }

    /** See {@link Problem#update}. */
    public void update(boolean failing) {
        long beforeNs = problem.deadlineNs();
        problem.update(failing, loop.nowNs());
        if (problem.deadlineNs() != beforeNs) {
            schedule();
        }
    }

    /** Records a failure that waiting cannot cure, which is logged without a grace period. */
    public void failPermanently() {
        problem.update(true, loop.nowNs());
        problem.skipGrace();
        schedule();
    }

    /** Logs nothing further, because the condition no longer matters. */
    public void cancel() {
        cancelled = true;
        schedule();
    }

    private void tick() {
        problem.tick(loop.nowNs());
        schedule();
    }

    private void schedule() {
        timer.at(cancelled ? Env.NEVER : problem.deadlineNs());
    }
}
