package dev.starling.doors;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;

/** What is said in PCP, without its options (RFC 6887 §7, §11, §14). */
sealed interface PcpMessage {
    /**
     * A mapping as both sides name it.
     *
     * @param nonce 12 bytes that only the owner knows: who has them may renew and delete
     * @param outerPort wished for or given; 0 for any
     * @param outer likewise
     */
    record Mapping(Bytes nonce, Door door, int outerPort, IpAddress outer) {}

    /** Are you there? Changes nothing. */
    record AnnounceWanted(IpAddress client) implements PcpMessage {}

    /**
     * Map this port.
     *
     * @param client our address as the router sees it
     * @param leaseSeconds 0 deletes
     */
    record MappingWanted(IpAddress client, Mapping mapping, int leaseSeconds) implements PcpMessage {}

    /** @param epochSeconds how long the router has kept its mappings */
    record Announced(long epochSeconds) implements PcpMessage {}

    /** A port is mapped, or no longer where the lease is 0. */
    record Mapped(long epochSeconds, Mapping mapping, int leaseSeconds) implements PcpMessage {}

    /**
     * No.
     *
     * @param opcode of the question: 0 ANNOUNCE, 1 MAP
     * @param result as {@link #reason}
     */
    record Refused(int opcode, int result, long epochSeconds) implements PcpMessage {}

    /** What a result says (RFC 6887 §7.4). */
    static String reason(int result) {
        return switch (result) {
            case 1 -> "it speaks another version";
            case 2 -> "it is set to refuse this";
            case 3 -> "it found the request malformed";
            case 4 -> "it does not know MAP";
            case 7 -> "it has a problem with its network";
            case 8 -> "it has no room for more";
            case 9 -> "it does not map this protocol";
            case 10 -> "this machine has all the ports that it gives to one";
            case 11 -> "it cannot give this port";
            case 12 -> "another router stands between";
            default -> "result " + result;
        };
    }
}
