package dev.starling.internal.core.util;

import static dev.starling.internal.core.util.Nanos.SECOND;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * A bandwidth limit that flows share by generalized processor sharing (Parekh and Gallager, 1993). The flows that have unpaid bytes get equal
 * parts of the rate, so a large message delays only its own sender. Unused bandwidth is saved for a burst of one second's worth.
 * This class is not thread-safe, and the same lock must guard its flows.
 */
public final class FairRate {
    private static final int TURNS_PER_SECOND = 16;
    private static final int QUANTUM_BYTES_MIN = 64;
    /** Smaller amounts would mostly cost timers and packet headers. */
    private static final int EFFICIENT_QUANTUM_BYTES = 1024;
    /** The tolerance for rounding errors. */
    private static final double PAID_BYTES = 0.001;

    private final LongSupplier bytesPerSecond;
    private final long burstBytesMin;
    /** The flows that have unpaid bytes. */
    private final TreeSet<Flow> active =
            new TreeSet<>(Comparator.<Flow>comparingDouble(flow -> flow.finish).thenComparingLong(flow -> flow.number));

    private long rate;
    private long updatedNs;
    private long flows;
    /** The saved bandwidth in bytes. If it is negative, all flows wait until it is paid. */
    private double credit;
    /** The virtual time: the bytes that a flow has paid if it was active since no flow was. */
    private double served;

    /**
     * Creates a limit.
     *
     * @param bytesPerSecond returns the current rate, or 0 or less for no limit
     * @param burstBytesMin the least burst, such as the size of the largest datagram
     */
    public FairRate(LongSupplier bytesPerSecond, long burstBytesMin) {
        this.bytesPerSecond = bytesPerSecond;
        this.burstBytesMin = burstBytesMin;
    }

    /** Returns a new flow. It needs no closing, and what it has not paid keeps occupying one share. */
    public Flow newFlow() {
        return new Flow(flows++);
    }

    private void advance(long nowNs) {
        long current = Math.max(0, bytesPerSecond.getAsLong());
        double capacity = (double) Math.max(0, nowNs - updatedNs) * rate / SECOND;
        if (current != rate) {
            // A debt that was incurred at a lower rate must not outlast that rate.
            while (!active.isEmpty()) {
                active.removeFirst().owes = false;
            }
            credit = Math.max(0, credit);
            capacity = rate == 0 ? Double.MAX_VALUE : 0;
        }
        updatedNs = rate == 0 ? nowNs : Math.max(updatedNs, nowNs);
        rate = current;
        double common = Math.min(capacity, Math.max(0, -credit));
        credit += common;
        capacity -= common;
        while (!active.isEmpty()) {
            double untilFirstHasPaid = (active.getFirst().finish - served) * active.size();
            if (untilFirstHasPaid > capacity + PAID_BYTES) {
                served += capacity / active.size();
                return;
            }
            capacity = Math.max(0, capacity - untilFirstHasPaid);
            served = active.getFirst().finish;
            active.removeFirst().owes = false;
        }
        served = 0;
        credit = Math.min((double) Math.max(rate, burstBytesMin), credit + capacity);
    }

    /** One sender's share of the limit. */
    public final class Flow {
        private final long number;
        private boolean owes;
        /** The virtual time at which this flow has paid. */
        private double finish;

        private Flow(long number) {
            this.number = number;
        }

        /** Returns how many bytes to pass before the next charge, so that no flow pauses long enough for its receiver to give up. */
        public int quantumBytes(long nowNs) {
            advance(nowNs);
            if (rate == 0) {
                return Integer.MAX_VALUE;
            }
            long share = rate / (active.size() + (owes ? 0 : 1));
            long efficient = Math.min(EFFICIENT_QUANTUM_BYTES, Math.min(share, rate / TURNS_PER_SECOND));
            return Math.clamp(Math.max(share / TURNS_PER_SECOND, efficient), QUANTUM_BYTES_MIN, Integer.MAX_VALUE);
        }

        /** Accounts for bytes that have passed. */
        public void charge(long bytes, long nowNs) {
            advance(nowNs);
            double saved = Math.clamp(credit, 0, (double) bytes);
            credit -= saved;
            if (rate > 0 && bytes > saved) {
                addDebt(bytes - saved);
            }
        }

        private void addDebt(double bytes) {
            if (owes) {
                active.remove(this);
            }
            finish = (owes ? finish : served) + bytes;
            owes = true;
            active.add(this);
        }

        /**
         * Like {@link #delayNs}, for a flow that passes only quanta. If the quantum has shrunk since, because many flows have arrived, all
         * flows pay the excess together. Otherwise this one would pause for as many rounds.
         */
        public long delayAfterQuantumNs(long nowNs) {
            int quantum = quantumBytes(nowNs);
            double excess = finish - served - quantum;
            if (owes && excess > 0) {
                addDebt(-excess);
                credit -= excess;
            }
            return delayNs(nowNs);
        }

        /** Returns the time until this flow has paid, or 0. It grows if further flows become active meanwhile. */
        public long delayNs(long nowNs) {
            advance(nowNs);
            double bytes = (finish - served) * active.size() + Math.max(0, -credit);
            return owes ? Math.max(1, (long) Math.ceil(bytes * SECOND / rate)) : 0;
        }

        /** Accounts for a datagram, which cannot wait. Returns false if it must be dropped, because this flow has used up its share. */
        public boolean tryTake(int bytes, long nowNs) {
            int quantum = quantumBytes(nowNs);
            // A flow without a debt may borrow one second of its share, so that a datagram can exceed the quantum.
            boolean fits = owes
                    ? finish - served + bytes <= quantum
                    : rate == 0 || bytes - Math.max(0, credit) <= (double) rate / (active.size() + 1);
            if (!fits) {
                return false;
            }
            charge(bytes, nowNs);
            return true;
        }
    }
}
