package dev.starling.peer.protocol;

/** Serves the streams that others open for a protocol. */
@FunctionalInterface
public interface StreamService {
    /** What one stream is given to; on the connection's loop. */
    StreamUse<?> serve(HostConnection connection);
}
