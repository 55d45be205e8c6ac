package dev.starling.internal.nat.behavior;

import dev.starling.core.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * The result of NAT behaviour discovery for one socket. It is only advisory: a traversal may succeed even if the report
 * predicts otherwise.
 *
 * @param asked the number of reflectors queried, counted by IP address
 * @param answered the number that responded; if it is 0, the other components carry no information
 * @param kind the NAT type; {@link Kind#TCPONLY} if no reflector responded
 * @param mapping the mapping behaviour, or empty if no reflector responded
 * @param filtering the filtering behaviour, or empty if no reflector could test it
 * @param allocation the port assignment behaviour, or empty if there were too few responses
 * @param hairpin whether the NAT supports hairpinning, or empty if our external endpoint is unknown
 * @param addresses our observed addresses, the most frequently observed one first
 * @param confidence the reliability of the report
 */
public record NatReport(
        int asked,
        int answered,
        Kind kind,
        Optional<Mapping> mapping,
        Optional<Filtering> filtering,
        Optional<Allocation> allocation,
        Optional<Boolean> hairpin,
        List<IpAddress> addresses,
        Confidence confidence) {
    /** The reliability of a report. */
    public enum Confidence {
        /** Part of the report is a guess, because the reflectors disagreed or could not run a test. */
        LOW,
        /** Everything was tested, but one faulty or malicious reflector could have decided the result. */
        MEDIUM,
        /** At least three reflectors at different addresses responded, and most of them agree. */
        HIGH
    }

    public NatReport {
        addresses = List.copyOf(addresses);
    }

    /** Returns whether UDP works, which means that at least one reflector responded. */
    public boolean udp() {
        return answered > 0;
    }
}
