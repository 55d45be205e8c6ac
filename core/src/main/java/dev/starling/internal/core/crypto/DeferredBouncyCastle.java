package dev.starling.internal.core.crypto;

/**
 * Decides whether an operation uses {@link JdkAlgorithms}. The JVM verifies the signature of BouncyCastle's jar when it loads the first class
 * from it, which costs more than several handshakes with the JDK's slower curves (docs/adr/0003).
 *
 * <p>Any thread may call this class. A race only changes which of two equivalent implementations runs, so it needs no synchronization.
 */
public final class DeferredBouncyCastle {
    /** With the JDK, this many curve operations take about as long as the verification of the jar. */
    private static final int CURVE_OPERATIONS_MAX = 128;

    private static boolean begun;
    private static boolean ended;
    private static int curveOperations;

    private DeferredBouncyCastle() {}

    /** Begins to use the JDK, unless {@link #end} has been called. */
    public static void begin() {
        begun = true;
    }

    /** Uses BouncyCastle for the rest of the process. */
    public static void end() {
        ended = true;
    }

    /** Loads BouncyCastle's curves and then uses them. Other threads use the JDK meanwhile, so none waits for the jar's verification. */
    public static void load() {
        org.bouncycastle.math.ec.rfc8032.Ed25519.precompute();
        BouncyCastle.initialize();
    }

    /** Returns whether the caller should avoid loading BouncyCastle. */
    public static boolean isActive() {
        return begun && !ended;
    }

    /** Counts a curve operation, and returns whether the JDK should perform it. */
    public static boolean useJdkCurve() {
        if (isActive() && ++curveOperations > CURVE_OPERATIONS_MAX) {
            end();
        }
        return isActive();
    }
}
