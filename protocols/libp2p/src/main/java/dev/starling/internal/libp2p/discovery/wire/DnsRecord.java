package dev.starling.internal.libp2p.discovery.wire;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import java.util.List;

/** A DNS resource record of class IN (RFC 1035 §3.2.1). Only the types that mDNS discovery needs are represented. */
public sealed interface DnsRecord {
    int A = 1;
    int PTR = 12;
    int TXT = 16;
    int AAAA = 28;
    int SRV = 33;
    int ANY = 255;

    /** Returns the owner name. */
    DnsName name();

    /** Returns the TTL in seconds, from 0 to 2³¹-1. A TTL of 0 withdraws the record (RFC 6762 §10.1). */
    int ttlS();

    /** Returns the cache-flush bit: whether this record replaces earlier ones (RFC 6762 §10.2). */
    boolean flush();

    /** Returns the numeric record type. */
    int type();

    /** A PTR record, which points from {@code name} to {@code target}. */
    record Ptr(DnsName name, int ttlS, boolean flush, DnsName target) implements DnsRecord {
        @Override
        public int type() {
            return PTR;
        }
    }

    /** A TXT record, which holds strings of at most 255 bytes each. */
    record Txt(DnsName name, int ttlS, boolean flush, List<Bytes> strings) implements DnsRecord {
        public static final int STRING_BYTES_MAX = 255;

        public Txt {
            strings = List.copyOf(strings);
            for (Bytes string : strings) {
                if (string.length() > STRING_BYTES_MAX) {
                    throw new IllegalArgumentException(
                            "a TXT string must have at most 255 bytes, not " + string.length());
                }
            }
        }

        @Override
        public int type() {
            return TXT;
        }
    }

    /** An SRV record, which gives the host and port of a service (RFC 2782). */
    record Srv(DnsName name, int ttlS, boolean flush, int port, DnsName target) implements DnsRecord {
        @Override
        public int type() {
            return SRV;
        }
    }

    /** An A or AAAA record. */
    record Address(DnsName name, int ttlS, boolean flush, IpAddress ip) implements DnsRecord {
        @Override
        public int type() {
            return ip.v4() ? A : AAAA;
        }
    }
}
