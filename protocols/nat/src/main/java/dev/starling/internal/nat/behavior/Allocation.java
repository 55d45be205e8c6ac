package dev.starling.internal.nat.behavior;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The port assignment behaviour of a NAT (RFC 4787, section 4.2.1), which determines how predictable its next external
 * port is.
 */
public sealed interface Allocation {
    /** Port preservation: the NAT uses the internal port if it is free. */
    record Preserved() implements Allocation {}

    /**
     * The NAT assigns ports in sequence.
     *
     * @param step the difference between the ports of consecutive flows; it may be negative
     */
    record Sequential(int step) implements Allocation {}

    /**
     * The NAT assigns random ports from a per-subscriber block, as carrier-grade NATs do (RFC 7422). The range is an
     * estimate.
     *
     * @param low the first port
     * @param high the last port
     */
    record Block(int low, int high) implements Allocation {}

    /** The NAT assigns random ports from the whole range. */
    record Random() implements Allocation {}

    /**
     * The internal and external port of one socket.
     *
     * @param order the socket's position in the order of first transmission
     * @param inner the internal port
     * @param outer the external port that one reflector has observed
     */
    record Sample(int order, int inner, int outer) {}

    /** The range size below which the assignment counts as a block. */
    int BLOCK_MAX = 16_384;

    /**
     * Classifies the ports that one reflector has observed for several sockets.
     *
     * @param samples the samples in order; sixteen distinguish a block from random assignment in 99 of 100 cases
     * @param flows the number of ports that the NAT has assigned between two consecutive samples
     * @return the behaviour, or empty for fewer than four samples
     */
    static Optional<Allocation> of(List<Sample> samples, int flows) {
        int count = samples.size();
        if (count < 4) {
            return Optional.empty();
        }
        long preserved = samples.stream()
                .filter(sample -> sample.inner() == sample.outer())
                .count();
        if (2 * preserved >= count) {
            return Optional.of(new Preserved());
        }
        int step = step(samples, flows);
        return Optional.of(step == 0 ? range(samples) : new Sequential(step));
    }

    /**
     * Returns the step between most consecutive samples, or 0 if there is no such step. Other flows behind the same NAT
     * widen some of the gaps.
     */
    private static int step(List<Sample> samples, int flows) {
        int stepMax = 16;
        Map<Integer, Integer> votes = new LinkedHashMap<>();
        for (int i = 1; i < samples.size(); i++) {
            Sample before = samples.get(i - 1);
            Sample next = samples.get(i);
            int gap = next.outer() - before.outer();
            int chosen = (next.order() - before.order()) * flows;
            if (gap % chosen == 0 && Math.abs(gap / chosen) <= stepMax) {
                votes.merge(gap / chosen, 1, Integer::sum);
            }
        }
        for (Map.Entry<Integer, Integer> vote : votes.entrySet()) {
            if (2 * vote.getValue() >= samples.size() - 1) {
                return vote.getKey();
            }
        }
        return 0;
    }

    /**
     * Estimates the port range, which extends slightly beyond the samples. An aligned block is preferred if one fits.
     */
    private static Allocation range(List<Sample> samples) {
        List<Integer> ports =
                new ArrayList<>(samples.stream().map(Sample::outer).sorted().toList());
        int low = ports.getFirst();
        int high = ports.getLast();
        int count = ports.size();
        int estimate = (high - low) * (count + 1) / (count - 1);
        if (estimate >= BLOCK_MAX) {
            return new Random();
        }
        int size = Math.max(64, Integer.highestOneBit(Math.max(1, high - low)) * 2);
        if (low / size == high / size) {
            return new Block(low / size * size, low / size * size + size - 1);
        }
        int margin = (estimate - (high - low)) / 2;
        return new Block(Math.max(1, low - margin), Math.min(65_535, high + margin));
    }
}
