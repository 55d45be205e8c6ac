package dev.starling.peer.protocol;

/** A handle to a dial in progress. */
public interface Dialing {
    /**
     * Cancels the dial. This method is idempotent and may be called from any thread. Afterwards, neither callback is
     * called on the host's event loop, and a link that is established in the meantime is aborted. It has no effect if a
     * callback has already been called or is running on another event loop; the acceptor then owns the link.
     */
    void cancel();

    /** The callback for a failed dial. It runs on the host's event loop and must not block. */
    interface Failure {
        /**
         * Called when the dial has failed.
         *
         * @param code an identifier for counters, such as {@code refused}, {@code unreachable}, {@code timeout} or
         *     {@code bad-address}
         * @param reason a human-readable description that includes the address
         */
        void failed(String code, String reason);
    }
}
