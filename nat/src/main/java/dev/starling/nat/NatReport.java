package dev.starling.nat;

import dev.starling.core.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * What a check has found out about the NATs in front of a socket. It is no gate: others may still get through where it says that they
 * will not.
 *
 * @param asked how many reflectors were asked, counted by address
 * @param answered how many have answered; with none of them there is nothing more to tell
 * @param kind what all of it amounts to; {@link Kind#TCPONLY} where nobody has answered
 * @param mapping empty where nobody has answered
 * @param filtering empty where no reflector could test it
 * @param allocation empty where too few have answered
 * @param hairpin empty where the own outer endpoint is not known
 * @param addresses where others see us, the one that most see first
 * @param confidence how much it rests on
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
    /** How much a report rests on. */
    public enum Confidence {
        /** Something was guessed: reflectors contradict each other, or cannot test it. */
        LOW,
        /** All was tested, but one reflector that errs or lies would have decided. */
        MEDIUM,
        /** At least three reflectors at different addresses, of which most agree. */
        HIGH
    }

    public NatReport {
        addresses = List.copyOf(addresses);
    }

    /** Whether datagrams get out and their answers in. */
    public boolean udp() {
        return answered > 0;
    }
}
