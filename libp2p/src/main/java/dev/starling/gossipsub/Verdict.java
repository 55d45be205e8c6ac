package dev.starling.gossipsub;

/** What a validator says of a message. */
public enum Verdict {
    /** It is good: delivered, and passed on. */
    ACCEPT,
    /** Nobody should have passed it on: counts against whoever did. */
    REJECT,
    /** Neither delivered nor passed on, and nobody's fault. */
    IGNORE
}
