package dev.starling.net.quic;

import java.time.Duration;

/**
 * The limits of a peer's QUIC.
 *
 * @param streamBytes what the other side may send on a stream before it is read; grows for a stream that is read quickly
 * @param connectionBytes the same for all streams of a connection together; it bounds what a stranger can make us hold
 * @param unreadBytes what of a stream is handed to the application before it reads
 * @param unsentBytes what is taken from the application for a stream before it can be sent
 * @param inboundStreams streams that the other side may have open, as in go-libp2p and rust-libp2p
 * @param abandonedMax streams that did not end in order, of each of which Netty keeps an object until the connection ends: with so many
 *     it ends once its streams have, with twice as many at once
 * @param idle after so long without a packet the connection is over; the other side may want less
 * @param handshake how long a handshake may take
 * @param handshakesMax handshakes of strangers at a time
 * @param handshakesPerIp those of one IP address
 * @param retryFrom with so many of them under way, further ones have to prove their address first (RFC 9000 §8.1.2)
 */
record QuicOptions(
        int streamBytes,
        int connectionBytes,
        int unreadBytes,
        int unsentBytes,
        int inboundStreams,
        int abandonedMax,
        Duration idle,
        Duration handshake,
        int handshakesMax,
        int handshakesPerIp,
        int retryFrom) {
    static final QuicOptions DEFAULT = new QuicOptions(
            1 << 20,
            3 << 19,
            256 << 10,
            256 << 10,
            256,
            20_000,
            Duration.ofSeconds(30),
            Duration.ofSeconds(10),
            512,
            64,
            64);

    QuicOptions handshakes(int max, int perIp, int retry) {
        return new QuicOptions(
                streamBytes,
                connectionBytes,
                unreadBytes,
                unsentBytes,
                inboundStreams,
                abandonedMax,
                idle,
                handshake,
                max,
                perIp,
                retry);
    }

    QuicOptions abandoned(int max) {
        return new QuicOptions(
                streamBytes,
                connectionBytes,
                unreadBytes,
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
                unreadBytes,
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
