package dev.starling.nat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How a NAT chooses outer ports (RFC 4787, section 4.2.1): what others can guess of the next one. */
public sealed interface Allocation {
    /** The inner port, where it is free. */
    record Preserved() implements Allocation {}

    /**
     * One after another.
     *
     * @param step from one flow to the next; may be negative
     */
    record Sequential(int step) implements Allocation {}

    /**
     * Any in a range that belongs to one subscriber, as carriers have it (RFC 7422). The range is an estimate.
     *
     * @param low the first port
     * @param high the last port
     */
    record Block(int low, int high) implements Allocation {}

    /** Any. */
    record Random() implements Allocation {}

    /**
     * One socket's port.
     *
     * @param order which of the sockets, as they first sent
     * @param inner before the NAT
     * @param outer behind it, towards one reflector
     */
    record Sample(int order, int inner, int outer) {}

    /** A range that looks narrower than this is a block. */
    int BLOCK_MAX = 16_384;

    /**
     * What the ports of several sockets towards the same reflector say.
     *
     * @param samples in order; sixteen tell a block from chance in 99 of 100 cases
     * @param flows how many ports the NAT has chosen from one sample to the next
     * @return empty for less than four samples
     */
    static Optional<Allocation> of(List<Sample> samples, int flows) {
        int count = samples.size();
        if (count < 4) {
            return Optional.empty();
        }
        long kept = samples.stream()
                .filter(sample -> sample.inner() == sample.outer())
                .count();
        if (2 * kept >= count) {
            return Optional.of(new Preserved());
        }
        int step = step(samples, flows);
        return Optional.of(step == 0 ? range(samples) : new Sequential(step));
    }

    /** The step that most neighbours are apart; other flows of the household make some wider. Zero for none. */
    private static int step(List<Sample> samples, int flows) {
        int stepMax = 16;
        Map<Integer, Integer> votes = new LinkedHashMap<>();
        for (int i = 1; i < samples.size(); i++) {
            Sample before = samples.get(i - 1);
            Sample next = samples.get(i);
            int apart = next.outer() - before.outer();
            int chosen = (next.order() - before.order()) * flows;
            if (apart % chosen == 0 && Math.abs(apart / chosen) <= stepMax) {
                votes.merge(apart / chosen, 1, Integer::sum);
            }
        }
        for (Map.Entry<Integer, Integer> vote : votes.entrySet()) {
            if (2 * vote.getValue() >= samples.size() - 1) {
                return vote.getKey();
            }
        }
        return 0;
    }

    /** The ends of the range lie a little outside of the samples: at those of an aligned block, where one fits. */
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
