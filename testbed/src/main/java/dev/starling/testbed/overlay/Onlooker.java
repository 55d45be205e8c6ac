package dev.starling.testbed.overlay;

/** Who looks on while an overlay runs. Called by the thread that drives it; must not block. */
public interface Onlooker {
    /** Whether anybody looks now: painting takes time. */
    boolean isThere();

    /** How it looks now. */
    void sees(OverlayPicture picture);
}
