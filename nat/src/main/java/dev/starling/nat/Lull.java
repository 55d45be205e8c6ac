package dev.starling.nat;

import dev.starling.core.Env;

/**
 * Notices that a way may be gone: what came all the time has stopped, or an answer is owed. Mappings die, routers restart, machines come
 * into other networks, and nobody says so. It is a reason to ask, and none to give anything up.
 *
 * <pre>heard, asked … → deadlineNs → begins: true → ask the other side → wasReal, if it was</pre>
 */
public final class Lull {
    private static final long MS = 1_000_000L;
    private static final long LONG_AGO = Long.MIN_VALUE / 2;
    /** What comes at least so often, so many times in a row, comes all the time. */
    private static final long SLOT_NS = 250 * MS;

    private static final int FLOWING = 6;
    /** So long after the last sign of life it is one. */
    public static final long SILENCE_NS = 400 * MS;

    private final long shortestPauseNs;
    private final long longestPauseNs;
    private long pauseNs;
    private long notBeforeNs = LONG_AGO;
    private long heardNs = LONG_AGO;
    private long slotNs = LONG_AGO;
    private int slots;
    private long askedNs = Env.NEVER;
    private long lookNs = Env.NEVER;

    /**
     * @param shortestPauseNs after one, before the next; twice as long each time that it was none
     * @param longestPauseNs how far that goes
     */
    public Lull(long shortestPauseNs, long longestPauseNs) {
        this.shortestPauseNs = shortestPauseNs;
        this.longestPauseNs = longestPauseNs;
        pauseNs = shortestPauseNs;
    }

    /** Something has come. */
    public void heard(long nowNs) {
        askedNs = Env.NEVER;
        if (nowNs - heardNs > SLOT_NS) {
            slots = 0;
            slotNs = nowNs;
        } else if (nowNs - slotNs >= SLOT_NS) {
            slots++;
            slotNs = nowNs;
        }
        heardNs = nowNs;
        if (slots >= FLOWING) {
            lookAt(nowNs + SILENCE_NS);
        }
    }

    /** When something came last. */
    public long heardNs() {
        return heardNs;
    }

    /** Something was said that the other side may answer. */
    public void asked(long nowNs) {
        if (askedNs == Env.NEVER) {
            askedNs = nowNs;
            lookAt(nowNs + SILENCE_NS);
        }
    }

    private void lookAt(long ns) {
        if (lookNs == Env.NEVER) {
            lookNs = Math.max(ns, notBeforeNs);
        }
    }

    /** When to ask whether one {@link #begins}; {@code Env.NEVER} while nothing is expected. */
    public long deadlineNs() {
        return lookNs;
    }

    /** Whether there is one; each is told of once. */
    public boolean begins(long nowNs) {
        if (nowNs < lookNs) {
            return false;
        }
        lookNs = Env.NEVER;
        long sinceNs = askedNs != Env.NEVER ? askedNs : slots >= FLOWING ? heardNs : Env.NEVER;
        if (sinceNs == Env.NEVER) {
            return false;
        }
        if (nowNs - sinceNs < SILENCE_NS) {
            lookAt(sinceNs + SILENCE_NS);
            return false;
        }
        slots = 0;
        askedNs = Env.NEVER;
        notBeforeNs = nowNs + pauseNs;
        pauseNs = Math.min(2 * pauseNs, longestPauseNs);
        return true;
    }

    /** The way was gone indeed. */
    public void wasReal() {
        pauseNs = shortestPauseNs;
    }
}
