package dev.starling.srp.body;

/** The kinds of JSON bodies, by the names of the packet types that have them. */
public enum BodyType {
    PING,
    PONG,
    INTRO,
    JOIN,
    /** Of a QUERY that is a question; answers are binary. */
    QUERY
}
