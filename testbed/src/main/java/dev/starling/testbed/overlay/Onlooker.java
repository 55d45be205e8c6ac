package dev.starling.testbed.overlay;

/** Who looks on while an overlay runs. Called by the thread that drives it; must not block. */
public interface Onlooker {
    /** Whether anybody looks now: painting takes time. */
    boolean isThere();

    /** How it looks now. */
    void sees(OverlayPicture picture);

    /**
     * A round is over, whether anybody has looked or not.
     *
     * @param beganMs when its message or its searches began, in the time of the world
     * @param picture as it looks at its end
     */
    default void roundIsOver(double beganMs, OverlayPicture picture) {}
}
