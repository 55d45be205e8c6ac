package dev.starling.internal.srp.body;

/** The kinds of JSON bodies, named after their packet types. */
public enum BodyType {
    PING,
    PONG,
    INTRO,
    JOIN,
    /** The body of a QUERY request. Responses are binary. */
    QUERY
}
