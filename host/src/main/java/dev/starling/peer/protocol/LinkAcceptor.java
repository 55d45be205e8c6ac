package dev.starling.peer.protocol;

/** The callback for a newly established link, whether dialed or accepted. */
public interface LinkAcceptor {
    /**
     * Called on the link's event loop before any data is read. Must not block.
     *
     * @return the handler for the link's events
     */
    LinkHandler accepted(Link link);
}
