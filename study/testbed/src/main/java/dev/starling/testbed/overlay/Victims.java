package dev.starling.testbed.overlay;

/** The target of a kill command. */
public sealed interface Victims {
    /** Napster's server. */
    record Server() implements Victims {}

    /** The publisher, which is the root of the broadcast tree. */
    record Root() implements Victims {}

    /**
     * A fraction of all peers, drawn with the job's seed.
     *
     * @param share the fraction, above 0 and below 1
     */
    record Share(double share) implements Victims {}

    /** One peer. */
    record One(int peer) implements Victims {}

    /**
     * Parses {@code server}, {@code root}, a share such as {@code 30%}, or the number of a peer.
     *
     * @throws IllegalArgumentException for anything else
     */
    static Victims parse(String text) {
        if (text.equals("server")) {
            return new Server();
        }
        if (text.equals("root")) {
            return new Root();
        }
        if (text.matches("\\d{1,2}(\\.\\d{1,3})?%")) {
            double percent = Double.parseDouble(text.substring(0, text.length() - 1));
            if (percent > 0) {
                return new Share(percent / 100);
            }
        } else if (text.matches("\\d{1,6}")) {
            return new One(Integer.parseInt(text));
        }
        throw new IllegalArgumentException(
                "expected server, root, a percentage such as 30%, or the number of a peer, not \"" + text + "\"");
    }
}
