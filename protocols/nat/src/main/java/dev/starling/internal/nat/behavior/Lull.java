package dev.starling.internal.nat.behavior;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Env;

/**
 * A silence detector, which suspects a path failure when a steady flow of packets stops or an expected response does
 * not arrive. Paths fail without notice when mappings expire, routers restart or hosts change networks. A suspicion is
 * a reason to probe the path, not to close it.
 *
 * <pre>heard, asked … → deadlineNs → begins returns true → probe the peer → wasReal, if the path had failed</pre>
 */
public final class Lull {
    private static final long LONG_AGO = Long.MIN_VALUE / 2;
    /**
     * Traffic counts as steady after {@code FLOWING} consecutive intervals of this length with at least one packet
     * each.
     */
    private static final long SLOT_NS = 250 * MS;

    private static final int FLOWING = 6;
    /** The duration of silence after which a failure is suspected. */
    public static final long SILENCE_NS = 400 * MS;

    private final long backoffMinNs;
    private final long backoffMaxNs;
    private long backoffNs;
    private long notBeforeNs = LONG_AGO;
    private long receivedNs = LONG_AGO;
    private long slotNs = LONG_AGO;
    private int slots;
    private long awaitingSinceNs = Env.NEVER;
    private long checkNs = Env.NEVER;

    /**
     * Creates a detector.
     *
     * @param backoffMinNs the initial backoff between two suspicions, which doubles after each false alarm
     * @param backoffMaxNs the maximum backoff
     */
    public Lull(long backoffMinNs, long backoffMaxNs) {
        this.backoffMinNs = backoffMinNs;
        this.backoffMaxNs = backoffMaxNs;
        backoffNs = backoffMinNs;
    }

    /** Records that a packet has arrived. */
    public void heard(long nowNs) {
        awaitingSinceNs = Env.NEVER;
        if (nowNs - receivedNs > SLOT_NS) {
            slots = 0;
            slotNs = nowNs;
        } else if (nowNs - slotNs >= SLOT_NS) {
            slots++;
            slotNs = nowNs;
        }
        receivedNs = nowNs;
        if (slots >= FLOWING) {
            scheduleCheck(nowNs + SILENCE_NS);
        }
    }

    /** Returns the time at which the last packet arrived. */
    public long heardNs() {
        return receivedNs;
    }

    /** Records that a packet was sent to which the peer may respond. */
    public void asked(long nowNs) {
        if (awaitingSinceNs == Env.NEVER) {
            awaitingSinceNs = nowNs;
            scheduleCheck(nowNs + SILENCE_NS);
        }
    }

    private void scheduleCheck(long ns) {
        if (checkNs == Env.NEVER) {
            checkNs = Math.max(ns, notBeforeNs);
        }
    }

    /** Returns the time at which to call {@link #begins}, or {@code Env.NEVER} while no traffic is expected. */
    public long deadlineNs() {
        return checkNs;
    }

    /** Returns whether a silence has begun. Each silence is reported once. */
    public boolean begins(long nowNs) {
        if (nowNs < checkNs) {
            return false;
        }
        checkNs = Env.NEVER;
        long sinceNs = awaitingSinceNs != Env.NEVER ? awaitingSinceNs : slots >= FLOWING ? receivedNs : Env.NEVER;
        if (sinceNs == Env.NEVER) {
            return false;
        }
        if (nowNs - sinceNs < SILENCE_NS) {
            scheduleCheck(sinceNs + SILENCE_NS);
            return false;
        }
        slots = 0;
        awaitingSinceNs = Env.NEVER;
        notBeforeNs = nowNs + backoffNs;
        backoffNs = Math.min(2 * backoffNs, backoffMaxNs);
        return true;
    }

    /** Confirms that the path had failed, which resets the backoff. */
    public void wasReal() {
        backoffNs = backoffMinNs;
    }
}
