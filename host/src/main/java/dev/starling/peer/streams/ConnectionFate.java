package dev.starling.peer.streams;

/** What the host learns of a connection; on the link's loop. */
interface ConnectionFate {
    void secured(HostedConnection connection);

    void over(HostedConnection connection, String code, String reason);

    /** It came into use, or fell out of it. */
    void used(HostedConnection connection);

    /** One of the sides is closing it: no new streams. From any thread. */
    void closing(HostedConnection connection);

    /** It is about to be over, and what was written is still leaving. */
    void leaving(HostedConnection connection);

    /** Nothing of it is left. */
    void gone(HostedConnection connection);
}
