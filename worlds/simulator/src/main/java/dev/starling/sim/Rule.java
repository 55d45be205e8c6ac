package dev.starling.sim;

import dev.starling.core.Endpoint;
import dev.starling.internal.simulator.FaultInjector;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A fault injection rule, which decides what happens to each datagram and each TCP flight between sites. Activate it
 * with {@link SimulatedHost#impair} or {@link SimulatedHost#impairUdp}.
 *
 * <p>Rules are applied in the order in which they were added, until one drops the packet. Delays add up, and corruption
 * is passed on to later rules. TCP retransmits dropped data, so it arrives late, and never delivers duplicates.
 * Corrupted data reaches the reader, because the TCP checksum is not modelled.
 *
 * <p>A rule runs on the simulation's event loop, so it need not be thread-safe and must not block.
 */
@FunctionalInterface
public interface Rule {
    /** The decision for a datagram or a flight. All verdicts are immutable and thread-safe. */
    sealed interface Verdict {
        /** The packet is not affected. */
        record Pass() implements Verdict {}

        /** The packet is delayed by the given duration. */
        record Delay(Duration by) implements Verdict {
            /**
             * Creates a delay.
             *
             * @throws IllegalArgumentException if the duration is negative
             */
            public Delay {
                if (by.isNegative()) {
                    throw new IllegalArgumentException("a delay must not be negative: " + by);
                }
            }
        }

        /** The packet is lost. */
        record Drop() implements Verdict {}

        /** One randomly chosen byte of the packet is changed. */
        record Corrupt() implements Verdict {}

        /** The datagram arrives twice. */
        record Duplicate() implements Verdict {}

        /** The TCP connection is reset at both ends. A datagram is lost. */
        record Reset() implements Verdict {}

        /** The verdict that does not affect the packet. */
        Verdict PASS = new Pass();
        /** The verdict that drops the packet. */
        Verdict DROP = new Drop();
        /** The verdict that changes one byte. */
        Verdict CORRUPT = new Corrupt();
        /** The verdict that duplicates a datagram. */
        Verdict DUPLICATE = new Duplicate();
        /** The verdict that resets a TCP connection. */
        Verdict RESET = new Reset();
    }

    /**
     * A datagram or a TCP flight between two sites, as seen on the internet. Use it only during {@link Rule#judge}.
     *
     * @param nowNs the virtual time in nanoseconds
     * @param fromSite the number of the sending site, as returned by {@link SimulatedHost#site()}
     * @param toSite the number of the site that owns the destination address
     * @param from the source address after the sender's NAT
     * @param to the destination address
     * @param data the payload, which must not be modified. For TCP, it is up to 64 KiB of the stream, and is empty for
     *     control segments
     * @param stream whether the packet belongs to a byte stream
     * @param faults the random stream that rules must use to stay deterministic
     */
    record Packet(
            long nowNs,
            int fromSite,
            int toSite,
            Endpoint from,
            Endpoint to,
            byte[] data,
            boolean stream,
            RandomGenerator faults) {}

    /** Returns the verdict for a packet. Must not modify its data. */
    Verdict judge(Packet packet);

    /**
     * Returns this rule restricted to a period of virtual time since the start of the simulation. {@code from} is
     * inclusive and {@code until} is exclusive.
     */
    default Rule during(Duration from, Duration until) {
        return datagram -> datagram.nowNs() >= from.toNanos() && datagram.nowNs() < until.toNanos()
                ? judge(datagram)
                : Verdict.PASS;
    }

    /**
     * Returns this rule restricted to a random fraction of the packets.
     *
     * @throws IllegalArgumentException if {@code share} is not between 0 and 1
     */
    default Rule forFraction(double share) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("a fraction must be between 0 and 1, not " + share);
        }
        return datagram -> datagram.faults().nextDouble() < share ? judge(datagram) : Verdict.PASS;
    }

    /** Returns this rule restricted to the packets from one site to another. See {@link SimulatedHost#site()}. */
    default Rule onPath(int fromSite, int toSite) {
        return datagram ->
                datagram.fromSite() == fromSite && datagram.toSite() == toSite ? judge(datagram) : Verdict.PASS;
    }

    /** Returns this rule restricted to byte streams. */
    default Rule onStreams() {
        return packet -> packet.stream() ? judge(packet) : Verdict.PASS;
    }

    /** Returns a rule that silently drops the packets with a larger payload. It is meant for {@link SimulatedHost#impairUdp}. */
    static Rule dropLargerThan(int bytes) {
        return packet -> packet.data().length > bytes ? Verdict.DROP : Verdict.PASS;
    }

    /**
     * Returns a rule that limits the rate from each site to each other one. It has state, so use it in one simulation only.
     *
     * @param burstBytes the bytes that pass at once after a pause
     * @param queue the longest wait of a packet above the rate. With zero, such packets are dropped at once, as by a policer
     * @throws IllegalArgumentException if the rate is not positive, or another value is negative
     */
    static Rule throttle(long bytesPerSecond, int burstBytes, Duration queue) {
        return new FaultInjector.Throttle(bytesPerSecond, burstBytes, queue);
    }

    /** Returns a rule that gives the same verdict for every packet. */
    static Rule always(Verdict verdict) {
        return datagram -> verdict;
    }

    /** Returns a rule that drops everything from one site to another, but not in the opposite direction. */
    static Rule dropOneWay(int fromSite, int toSite) {
        return always(Verdict.DROP).onPath(fromSite, toSite);
    }
}
