package dev.starling.peer.serving;

import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;

/** A connection that can open a stream, write a request and send the FIN in one task of its event loop, and so in one packet. */
public interface RequestSender extends HostConnection {
    /**
     * Sends a request without blocking, and returns its stream, which is closed for writing. If the stream cannot be opened, a read throws
     * what {@code open} would have thrown. The caller must reset the stream after its own timeout.
     *
     * @param request a short message, which the stream takes over and does not count against memory limits
     */
    Stream sendRequest(String protocol, byte[] request);
}
