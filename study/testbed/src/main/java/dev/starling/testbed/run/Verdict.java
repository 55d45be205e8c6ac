package dev.starling.testbed.run;

/**
 * The result of a check.
 *
 * @param held whether the invariant held
 * @param detail the measured figures, or the first violation
 */
public record Verdict(boolean held, String detail) {
    public static Verdict held(String detail) {
        return new Verdict(true, detail);
    }

    public static Verdict broken(String detail) {
        return new Verdict(false, detail);
    }
}
