package dev.starling.resumable;

import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.host.libp2p.StreamExceptions;
import dev.starling.internal.host.protocol.CircuitQuota;
import dev.starling.internal.libp2p.resume.CloseReason;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.protocol.HostConnection;
import java.time.Duration;

/** Creates the exceptions of resumable streams that have ended. */
final class ResumeFailures {
    private ResumeFailures() {}

    /** Returns the exception for an end that the local application has not caused. */
    static PeerException of(CloseReason reason, String protocol, long timeoutNs, HostConnection connection) {
        String stream = "the stream for " + protocol;
        return switch (reason) {
            case FINISHED -> StreamExceptions.ended(protocol);
            // A peer whose write exceeds the relay's limit resets the stream.
            case RESET ->
                new PeerException(
                        Code.RESET,
                        stream + " was reset by the other side"
                                + (connection.relayLimit().orElse(null) instanceof CircuitQuota quota
                                        ? "; " + quota.text() + ", which may be the reason"
                                        : ""));
            case STOPPING ->
                new PeerException(
                        Code.RESET, stream + " was reset by the other side, because Starling is stopping there");
            case CLOSED ->
                new PeerException(
                        Code.CLOSED, stream + " was closed by the other side, which has exited or stopped reading");
            case UNKNOWN ->
                new PeerException(
                        Code.RESET,
                        stream
                                + " cannot be resumed, because the other side does not know it: that side has restarted,"
                                + " has ended the stream, or never received its beginning");
            case DENIED ->
                new PeerException(
                        Code.RESET,
                        stream + " cannot be resumed, because the peer that opened it no longer has access");
            case VIOLATION ->
                new PeerException(
                        Code.PROTOCOL,
                        stream + " has failed, because a peer violated the protocol for resumable streams");
            case BUSY ->
                new PeerException(
                        Code.RESET,
                        stream + " was reset by the other side, which has reached a limit on streams or memory");
            case EXPIRED ->
                new PeerException(
                        Code.CLOSED,
                        stream + " has lost its connection, and could not be resumed within "
                                + Timeouts.text(Duration.ofNanos(timeoutNs)));
        };
    }
}
