package dev.starling.net.quic;

import dev.starling.peer.flow.QuicSettings;
import java.time.Duration;

/**
 * The limits of a peer's QUIC transport.
 *
 * @param streamBytes the initial flow-control window of a stream; it grows for a stream that is read quickly
 * @param connectionBytes the flow-control window of a connection, which bounds the memory that an untrusted peer can
 *     occupy. The default is the size to which a sender can make quiche grow it in any case
 * @param unsentBytes the size of a stream's send buffer
 * @param inboundStreams the number of streams that the remote peer may have open, as in go-libp2p and rust-libp2p
 * @param abandonedMax the limit on streams that did not close cleanly, for each of which Netty retains an object; at
 *     this number the connection closes gracefully, and at twice this number immediately
 * @param idle the idle timeout; the remote peer may negotiate a shorter one
 * @param handshake the handshake timeout
 * @param handshakesMax the limit on concurrent inbound handshakes
 * @param handshakesPerIp the same limit for one IP address
 * @param retryFrom the number of concurrent handshakes from which clients must validate their address (RFC 9000 §8.1.2)
 */
record QuicOptions(
        int streamBytes,
        int connectionBytes,

        int unsentBytes,
        int inboundStreams,
        int abandonedMax,
        Duration idle,
        Duration handshake,
        int handshakesMax,
        int handshakesPerIp,
        int retryFrom) {
    static final QuicOptions DEFAULT = new QuicOptions(
            QuicSettings.STREAM_BYTES,
            QuicSettings.CONNECTION_BYTES,
            QuicSettings.UNSENT_BYTES,
            256,
            20_000,
            QuicSettings.IDLE_TIMEOUT,
            QuicSettings.HANDSHAKE_TIMEOUT,
            512,
            64,
            64);

    QuicOptions handshakes(int max, int perIp, int retry) {
        return new QuicOptions(
                streamBytes,
                connectionBytes,
                unsentBytes,
                inboundStreams,
                abandonedMax,
                idle,
                handshake,
                max,
                perIp,
                retry);
    }

    QuicOptions inboundStreams(int max) {
        return new QuicOptions(
                streamBytes,
                connectionBytes,
                unsentBytes,
                max,
                abandonedMax,
                idle,
                handshake,
                handshakesMax,
                handshakesPerIp,
                retryFrom);
    }

    QuicOptions abandoned(int max) {
        return new QuicOptions(
                streamBytes,
                connectionBytes,
                unsentBytes,
                inboundStreams,
                max,
                idle,
                handshake,
                handshakesMax,
                handshakesPerIp,
                retryFrom);
    }

    QuicOptions times(Duration idleTime, Duration handshakeTime) {
        return new QuicOptions(
                streamBytes,
                connectionBytes,
                unsentBytes,
                inboundStreams,
                abandonedMax,
                idleTime,
                handshakeTime,
                handshakesMax,
                handshakesPerIp,
                retryFrom);
    }
}
