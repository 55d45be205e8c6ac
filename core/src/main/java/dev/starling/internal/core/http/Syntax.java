package dev.starling.internal.core.http;

/** How closely a received message must follow the grammar of RFC 9112. */
public enum Syntax {
    /**
     * For requests on sockets, which a proxy in front of the server must not be able to read differently. A bad line end or a control
     * character is rejected as it arrives, so that a client that speaks TLS or libp2p gets its error at once.
     */
    STRICT,
    /** For peers. A head may also have lines that end with a bare LF, folded lines, and white space before a colon. */
    LENIENT,
    /**
     * For the responses of web servers, small trackers and routers. In addition, invalid header lines are skipped, a chunked body may have
     * bare LFs and lack its final empty line, and the chunked coding overrides a Content-Length.
     */
    TOLERANT
}
