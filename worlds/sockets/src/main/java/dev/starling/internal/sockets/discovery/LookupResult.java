package dev.starling.internal.sockets.discovery;

import dev.starling.internal.libp2p.discovery.DnsaddrInput;
import java.time.Duration;

/**
 * The result of one DNS query.
 *
 * @param conclusive false if no name server has given a usable response
 * @param expiresNs the end of the records' time to live, by {@link System#nanoTime}
 */
record LookupResult(DnsaddrInput input, boolean conclusive, long expiresNs) {
    static LookupResult of(DnsaddrInput input, Duration ttl) {
        return new LookupResult(input, true, System.nanoTime() + ttl.toNanos());
    }

    static LookupResult failed(int lookup, String reason) {
        return of(new DnsaddrInput.NoAnswer(lookup, reason), Duration.ZERO);
    }

    static LookupResult unanswered(int lookup) {
        return new LookupResult(DnsaddrInput.NoAnswer.unanswered(lookup), false, System.nanoTime());
    }

    Duration remainingTtl() {
        return Duration.ofNanos(Math.max(0, expiresNs - System.nanoTime()));
    }
}
