package dev.starling.internal.core.collections;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;

/**
 * A token bucket rate limiter. Tokens are added at a constant rate, up to the burst size. The bucket counts in
 * fractions of a token that accumulate in whole nanoseconds, so there are no rounding errors. A clock that steps
 * backwards neither adds nor removes tokens. This class is not thread-safe.
 */
public final class TokenBucket {
    private final long tokens;
    private final long periodNs;
    private final long burst;
    /** The number of tokens multiplied by {@link #periodNs}. */
    private long level;

    private long lastNs;

    /**
     * Creates a full bucket.
     *
     * @param tokens the number of tokens added per period, at least 1
     * @param periodNs the period in nanoseconds
     * @param burst the capacity of the bucket
     */
    public TokenBucket(long tokens, long periodNs, long burst) {
        requireRate(tokens, periodNs, burst);
        this.tokens = tokens;
        this.periodNs = periodNs;
        this.burst = burst;
        level = burst * periodNs;
    }

    /**
     * Validates the parameters of a bucket.
     *
     * @throws IllegalArgumentException if a parameter is not positive, or {@code burst * periodNs} overflows
     */
    public static void requireRate(long tokens, long periodNs, long burst) {
        if (tokens < 1 || periodNs < 1 || burst < 1 || burst > Long.MAX_VALUE / periodNs) {
            throw new IllegalArgumentException(
                    "invalid rate limit of " + tokens + " tokens in " + periodNs + " ns with a burst of " + burst
                            + "; all three must be positive, and burst times period must fit a long");
        }
    }

    /** Returns a full bucket that adds {@code tokens} per second. */
    public static TokenBucket perSecond(long tokens, long burst) {
        return new TokenBucket(tokens, SECOND, burst);
    }

    /** Returns whether the bucket has {@code count} tokens. */
    public boolean has(long count, long nowNs) {
        fill(nowNs);
        return count <= burst && count * periodNs <= level;
    }

    /** Takes {@code count} tokens and returns true, or takes nothing if the bucket has too few. */
    public boolean take(long count, long nowNs) {
        if (!has(count, nowNs)) {
            return false;
        }
        level -= count * periodNs;
        return true;
    }

    /**
     * Returns the earliest time at which the bucket has {@code count} tokens, if no tokens are taken until then. The
     * time may be in the past. It is {@link Env#NEVER} if {@code count} exceeds the burst size.
     */
    public long nextNs(long count) {
        return count > burst ? Env.NEVER : timeAtLevel(count * periodNs);
    }

    /** Returns the time at which the bucket is full, if no tokens are taken until then. The time may be in the past. */
    public long fullNs() {
        return timeAtLevel(burst * periodNs);
    }

    private long timeAtLevel(long wanted) {
        if (wanted <= level) {
            return lastNs;
        }
        long wait = Math.ceilDiv(wanted - level, tokens);
        return lastNs > Env.NEVER - wait ? Env.NEVER : lastNs + wait;
    }

    private void fill(long nowNs) {
        if (nowNs <= lastNs) {
            return;
        }
        long elapsed = nowNs - lastNs;
        long missing = burst * periodNs - level;
        // Comparing first bounds the product by the missing amount, so it cannot overflow after a long idle period.
        level = elapsed >= Math.ceilDiv(missing, tokens) ? level + missing : level + elapsed * tokens;
        lastNs = nowNs;
    }
}
