package dev.starling.compute;

/** A program that is not run, and why: for people, as a part of a sentence about it. */
public final class ProgramRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ProgramRefused(String why) {
        super(why);
    }
}
