package dev.starling.internal.libp2p.discovery;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import java.util.List;

/** An input of a {@link DnsaddrMachine}. */
public sealed interface DnsaddrInput {
    /** Starts the resolution of {@code address}. This is the first input. */
    record Ask(Multiaddr address) implements DnsaddrInput {}

    /** The TXT records that a lookup returned, each with its strings concatenated. */
    record Texts(int lookup, List<String> texts) implements DnsaddrInput {
        public Texts {
            texts = List.copyOf(texts);
        }
    }

    /** The A or AAAA records that a lookup returned. */
    record Addresses(int lookup, List<IpAddress> ips) implements DnsaddrInput {
        public Addresses {
            ips = List.copyOf(ips);
        }
    }

    /** A lookup failed, because the name does not exist or no name server responded. */
    record NoAnswer(int lookup, String reason) implements DnsaddrInput {
        static final String SILENCE = "the name servers do not answer";
        static final String DEADLINE = "no answer in time";

        /** Returns the result of a lookup that got no usable response, so that the name may still exist. */
        public static NoAnswer unanswered(int lookup) {
            return new NoAnswer(lookup, SILENCE);
        }
    }

    /** Cancels the resolution. No {@link DnsaddrOutput.Done} follows. */
    record Cancel() implements DnsaddrInput {}

    /** The machine's deadline has been reached. */
    record Tick() implements DnsaddrInput {}
}
