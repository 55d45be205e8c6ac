package dev.starling.testbed.check;

/**
 * The result of a checker.
 *
 * @param held whether the invariant held
 * @param detail the measured figures, or the first violation
 */
public record Verdict(boolean held, String detail) {
    static Verdict held(String detail) {
        return new Verdict(true, detail);
    }

    static Verdict broken(String detail) {
        return new Verdict(false, detail);
    }
}
