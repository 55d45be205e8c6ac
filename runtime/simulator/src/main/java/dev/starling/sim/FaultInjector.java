package dev.starling.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Applies the active fault injection rules to each packet and combines their verdicts. */
final class FaultInjector {
    /**
     * The combined verdict of all rules.
     *
     * @param data the payload, which is a modified copy if a rule has corrupted it
     */
    record Outcome(boolean dropped, boolean reset, long delayNs, int copies, byte[] data) {}

    private final List<Rule> rules = new ArrayList<>();
    private final SplittableRandom random;

    FaultInjector(SplittableRandom random) {
        this.random = random;
    }

    void add(Rule rule) {
        rules.add(rule);
    }

    void remove(Rule rule) {
        rules.remove(rule);
    }

    boolean isEmpty() {
        return rules.isEmpty();
    }

    /** Returns the random stream for rules. */
    RandomGenerator random() {
        return random;
    }

    Outcome apply(Rule.Passing what) {
        byte[] data = what.data();
        long delayNs = 0;
        int copies = 1;
        for (int i = 0; i < rules.size(); i++) {
            switch (rules.get(i).judge(what.with(data))) {
                case Rule.Verdict.Pass() -> {}
                case Rule.Verdict.Drop() -> {
                    return new Outcome(true, false, 0, 0, data);
                }
                case Rule.Verdict.Reset() -> {
                    return new Outcome(false, true, 0, 0, data);
                }
                case Rule.Verdict.Delay(java.time.Duration by) -> delayNs += by.toNanos();
                case Rule.Verdict.Duplicate() -> copies++;
                case Rule.Verdict.Corrupt() -> data = corrupt(data);
            }
        }
        return new Outcome(false, false, delayNs, copies, data);
    }

    private byte[] corrupt(byte[] data) {
        byte[] changed = data.clone();
        if (changed.length > 0) {
            changed[random.nextInt(changed.length)] ^= (byte) (1 + random.nextInt(255));
        }
        return changed;
    }
}
