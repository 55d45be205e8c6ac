package dev.starling.internal.libp2p.discovery;

import dev.starling.encoding.Multiaddr;
import java.util.List;

/** An output of a {@link DnsaddrMachine}. */
public sealed interface DnsaddrOutput {
    /** A DNS record type. */
    enum Kind {
        TXT,
        A,
        AAAA
    }

    /**
     * Requests a DNS lookup. The driver answers each lookup number once, with {@link DnsaddrInput.Texts},
     * {@link DnsaddrInput.Addresses} or {@link DnsaddrInput.NoAnswer}.
     */
    record Lookup(int lookup, Kind kind, String name) implements DnsaddrOutput {}

    /** Cancels a lookup whose result is no longer needed. */
    record Abandon(int lookup) implements DnsaddrOutput {}

    /**
     * The result of the resolution.
     *
     * @param addresses the resolved addresses, in the order in which they were found. They may be private; the dialer
     *     applies its usual address rules to them
     * @param problems human-readable descriptions of the lookups that failed and the entries that were skipped; there
     *     may be some even if addresses were found
     */
    record Done(List<Multiaddr> addresses, List<String> problems) implements DnsaddrOutput {
        public Done {
            addresses = List.copyOf(addresses);
            problems = List.copyOf(problems);
        }

        /** Returns whether a lookup got no response, so that another resolution may find more. */
        public boolean hasUnanswered() {
            return problems.stream()
                    .anyMatch(problem -> problem.endsWith(DnsaddrInput.NoAnswer.SILENCE)
                            || problem.endsWith(DnsaddrInput.NoAnswer.DEADLINE));
        }
    }
}
