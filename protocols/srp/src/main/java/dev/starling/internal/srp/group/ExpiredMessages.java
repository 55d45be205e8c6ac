package dev.starling.internal.srp.group;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.util.Nanos;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Holds authentic messages of strict groups that have expired by the wall clock, in case that clock is ahead. No peer would send them again,
 * because their packets are in the cache. A message is released only once it is unexpired, so holding it admits no replay that would
 * otherwise be refused. At the limits, the message that expired first is dropped, so replays cannot displace current messages.
 */
public final class ExpiredMessages {
    static final int MESSAGES_MAX = 4096;
    private static final long BYTES_MAX = 8_000_000;
    private static final long CHECK_INTERVAL_NS = 5 * Nanos.SECOND;

    private record Held(Bytes key, StrictGroupCipher.Content content, long arrival, long untilNs, Runnable deliver) {}

    private final PriorityQueue<Held> held =
            new PriorityQueue<>(1, Comparator.comparingLong(one -> one.content().expiresMs()));
    private final Set<Bytes> keys = new HashSet<>();
    private long arrivals;
    private long bytes;
    private long deadlineNs = Env.NEVER;

    /** Holds a message for as long as it could be valid if it had just been written. */
    public void hold(StrictGroupCipher.SignedContent signed, long nowNs, Runnable deliver) {
        Bytes key = Bytes.concat(signed.author(), signed.nonce());
        if (!keys.add(key)) {
            return;
        }
        long validMs = Math.clamp(signed.content().lifetimeMs(), 0, Integer.MAX_VALUE) + ReplayWindow.CLOCK_SKEW_MS;
        held.add(new Held(key, signed.content(), arrivals++, nowNs + validMs * 1_000_000, deliver));
        bytes += signed.content().payload().length();
        while (held.size() > MESSAGES_MAX || bytes > BYTES_MAX) {
            forget(held.remove());
        }
        deadlineNs = Math.min(deadlineNs, nowNs + CHECK_INTERVAL_NS);
    }

    /** Returns the time at which {@link #tick} is due. */
    public long deadlineNs() {
        return deadlineNs;
    }

    /** Delivers the messages that are no longer expired, in the order of their arrival. */
    public void tick(long nowNs, long epochMs) {
        if (nowNs < deadlineNs) {
            return;
        }
        List<Held> valid = new ArrayList<>();
        for (Held one : held) {
            if (!ReplayWindow.isExpired(one.content(), epochMs)) {
                valid.add(one);
                forget(one);
            } else if (nowNs >= one.untilNs()) {
                forget(one);
            }
        }
        held.removeIf(one -> !keys.contains(one.key()));
        deadlineNs = held.isEmpty() ? Env.NEVER : nowNs + CHECK_INTERVAL_NS;
        valid.sort(Comparator.comparingLong(Held::arrival));
        valid.forEach(one -> one.deliver().run());
    }

    private void forget(Held one) {
        keys.remove(one.key());
        bytes -= one.content().payload().length();
    }
}
