package dev.starling.internal.libp2p.discovery.wire;

import java.util.List;

/**
 * A DNS message (RFC 1035 §4.1), as used by multicast DNS.
 *
 * @param id the query identifier, which is 0 in multicast messages
 * @param flags the second 16-bit word of the header; see the constants
 * @param answers the answer section; in a query, the querier's known answers (RFC 6762 §7.1)
 * @param additionals the additional section, with the records that a querier would request next
 */
public record DnsMessage(
        int id, int flags, List<Question> questions, List<DnsRecord> answers, List<DnsRecord> additionals) {
    public static final int RESPONSE = 0x8000;
    public static final int AUTHORITATIVE = 0x0400;
    public static final int TRUNCATED = 0x0200;
    public static final int OPCODE = 0x7800;
    public static final int RCODE = 0x000f;

    /**
     * An entry of the question section.
     *
     * @param unicast whether the querier accepts a unicast response (RFC 6762 §5.4)
     */
    public record Question(DnsName name, int type, boolean unicast) {
        public boolean matchesType(int wanted) {
            return type == wanted || type == DnsRecord.ANY;
        }
    }

    public DnsMessage {
        questions = List.copyOf(questions);
        answers = List.copyOf(answers);
        additionals = List.copyOf(additionals);
    }

    public static DnsMessage query(List<Question> questions, List<DnsRecord> known) {
        return new DnsMessage(0, 0, questions, known, List.of());
    }

    public static DnsMessage response(List<DnsRecord> answers, List<DnsRecord> additionals) {
        return new DnsMessage(0, RESPONSE | AUTHORITATIVE, List.of(), answers, additionals);
    }

    public boolean isResponse() {
        return (flags & RESPONSE) != 0;
    }

    public boolean truncated() {
        return (flags & TRUNCATED) != 0;
    }
}
