package dev.starling.internal.host.spi;

import dev.starling.internal.host.flow.OutgoingMessage;
import dev.starling.internal.host.flow.StreamUsage;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;

/** The parts of a peer's stream that Starling's own protocols use. Methods may be called from any thread. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalStream extends Stream {
    /**
     * Returns the internal view of a stream.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalStream of(Stream stream) {
        return Internals.cast(stream, InternalStream.class);
    }

    /** Returns the state of the message that is being written. */
    OutgoingMessage outgoing();

    StreamUsage usage();
}
