package dev.starling.internal.core.util;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.util.Arrays;

/**
 * The named timers of one state machine, with at most one deadline for each name. The timers are polled and have no
 * callbacks: the machine returns {@link #nextNs()} from {@link Machine#deadlineNs()}, and on each tick it calls
 * {@link #pollExpired} to find the timers that have expired. This class is not thread-safe.
 *
 * @param <T> the enum that names the timers
 */
public final class Deadlines<T extends Enum<T>> {
    private final T[] names;
    private final long[] atNs;

    public Deadlines(Class<T> type) {
        names = type.getEnumConstants();
        atNs = new long[names.length];
        Arrays.fill(atNs, Env.NEVER);
    }

    /** Sets or moves a deadline, on the clock of {@link Env#nowNs()}. */
    public void set(T name, long deadlineNs) {
        atNs[name.ordinal()] = deadlineNs;
    }

    /** Sets a deadline unless the timer already has an earlier one. */
    public void setNoLaterThan(T name, long deadlineNs) {
        atNs[name.ordinal()] = Math.min(atNs[name.ordinal()], deadlineNs);
    }

    public void clear(T name) {
        atNs[name.ordinal()] = Env.NEVER;
    }

    public boolean isSet(T name) {
        return atNs[name.ordinal()] != Env.NEVER;
    }

    public long at(T name) {
        return atNs[name.ordinal()];
    }

    /** Returns whether the timer {@code name} has expired, and clears it if so. */
    public boolean pollExpired(T name, long nowNs) {
        if (atNs[name.ordinal()] > nowNs) {
            return false;
        }
        clear(name);
        return true;
    }

    /** Returns the earliest deadline, or {@link Env#NEVER} if no timer is set. */
    public long nextNs() {
        long next = Env.NEVER;
        for (long at : atNs) {
            next = Math.min(next, at);
        }
        return next;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        for (T name : names) {
            if (isSet(name)) {
                text.append(text.length() > 1 ? ", " : "")
                        .append(name)
                        .append('=')
                        .append(at(name));
            }
        }
        return text.append('}').toString();
    }
}
