package dev.starling.peer.protocol;

import dev.starling.core.Env;
import dev.starling.nat.Lull;
import dev.starling.peer.link.LinkLoop;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What passes on one connection, for whoever minds that its way may be gone. On the connection's loop, unless it says otherwise. */
public final class Traffic {
    private static final long PAUSE_NS = 1_000_000_000L;

    private static final long PATIENCE_MIN_NS = 250_000_000L;
    /** A connection that has just been made is alive: while no application waits on it, the first question only measures. */
    private static final long PATIENCE_FIRST_NS = 10_000_000_000L;

    private static final int PATIENCE_FACTOR = 3;

    private final LinkLoop loop;
    private final Lull lull = new Lull(PAUSE_NS, PAUSE_NS);
    private LinkLoop.@Nullable Timer timer;
    private @Nullable Runnable told;
    private LinkLoop.@Nullable Timer idleTimer;
    private long signs;
    private long unansweredBytes;
    private volatile boolean silent;
    private volatile boolean used;
    private volatile long answerNs;

    /** Nobody minds yet. */
    public Traffic(LinkLoop loop) {
        this.loop = loop;
    }

    /**
     * Has somebody told, at most once a second, that much came and then nothing, or that something was written and nothing came after
     * it. That alone means little: the other side may be busy, or have nothing to say.
     */
    public void watch(Runnable quiet) {
        told = quiet;
        timer = loop.timer(this::look);
    }

    /** Has somebody told whenever nothing has come for so long, on a connection that is {@link #watch}ed; in place of who was before. */
    public void whenIdle(long idleNs, Runnable idle) {
        neverIdle();
        if (told == null) {
            return;
        }
        idleTimer = loop.timer(() -> {
            long nowNs = loop.nowNs();
            long dueNs = lull.heardNs() + idleNs;
            Objects.requireNonNull(idleTimer).at(dueNs > nowNs ? dueNs : nowNs + idleNs);
            if (dueNs <= nowNs) {
                idle.run();
            }
        });
        idleTimer.at(loop.nowNs() + idleNs);
    }

    /** The end of {@link #whenIdle}. */
    public void neverIdle() {
        if (idleTimer != null) {
            idleTimer.at(Env.NEVER);
        }
    }

    /** Something has come from the other side. */
    public void heard() {
        signs++;
        unansweredBytes = 0;
        if (told != null) {
            lull.heard(loop.nowNs());
            arm();
        }
    }

    /** Something was written. */
    public void wrote(int bytes) {
        unansweredBytes += bytes;
        if (told != null) {
            lull.asked(loop.nowNs());
            arm();
        }
    }

    private long armedNs = Env.NEVER;

    private void arm() {
        LinkLoop.Timer present = timer;
        if (present != null && lull.deadlineNs() != armedNs) {
            armedNs = lull.deadlineNs();
            present.at(armedNs);
        }
    }

    private void look() {
        armedNs = Env.NEVER;
        Runnable minds = told;
        if (minds != null && lull.begins(loop.nowNs())) {
            minds.run();
        }
        arm();
    }

    /** The connection is over. */
    public void end() {
        LinkLoop.Timer present = timer;
        neverIdle();
        told = null;
        timer = null;
        if (present != null) {
            present.at(Env.NEVER);
        }
    }

    /** A question on it took so long to be answered. From any thread. */
    public void answeredAfter(long ns) {
        answerNs = Math.max(1, ns);
    }

    /** Whether one was. From any thread. */
    public boolean isMeasured() {
        return answerNs > 0;
    }

    /**
     * How long an answer may take before it is missed. From any thread.
     *
     * @param usualNs how long answers take on other connections at present
     */
    public long patienceNs(long usualNs) {
        long leastNs = isMeasured() ? PATIENCE_MIN_NS : used ? PAUSE_NS : PATIENCE_FIRST_NS;
        return Math.max(leastNs, PATIENCE_FACTOR * Math.max(answerNs, usualNs));
    }

    /** An application has written to it. From any thread. */
    public void used() {
        if (!used) {
            used = true;
        }
    }

    /** How often something has come. */
    public long signs() {
        return signs;
    }

    /** What was written since then: it may still be on its way where that is slow. */
    public long unansweredBytes() {
        return unansweredBytes;
    }

    /** Whether it owes an answer for longer than one takes, so that another connection is better. From any thread. */
    public boolean isSilent() {
        return silent;
    }

    /** From any thread. */
    public void silent(boolean value) {
        silent = value;
    }
}
