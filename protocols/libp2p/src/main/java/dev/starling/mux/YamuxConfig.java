package dev.starling.mux;

import static dev.starling.util.Nanos.SECOND;

/**
 * The configuration of yamux. Sizes are in bytes and times in nanoseconds. "Spec" refers to {@code yamux/README.md} in
 * libp2p/specs.
 *
 * @param windows the receive windows
 * @param sending the frame sizes and send buffers
 * @param streams the limits on the number of streams
 * @param pings the keep-alive and RTT measurement
 */
public record YamuxConfig(Windows windows, Sending sending, Streams streams, Pings pings) {
    /** The values from the specification. Where it has none, go-yamux's values are used if they are sound. */
    public static final YamuxConfig DEFAULT =
            new YamuxConfig(Windows.DEFAULT, Sending.DEFAULT, Streams.DEFAULT, Pings.DEFAULT);

    public YamuxConfig windows(Windows value) {
        return new YamuxConfig(value, sending, streams, pings);
    }

    public YamuxConfig sending(Sending value) {
        return new YamuxConfig(windows, value, streams, pings);
    }

    public YamuxConfig streams(Streams value) {
        return new YamuxConfig(windows, sending, value, pings);
    }

    public YamuxConfig pings(Pings value) {
        return new YamuxConfig(windows, sending, streams, value);
    }

    /**
     * The receive windows, which limit what the remote peer may send before the application reads.
     *
     * @param bytesMax the maximum window of a stream; 16 MiB as in go-libp2p and js-libp2p. The initial window is
     *     always {@link #FIRST_BYTES}
     * @param totalBytesMax a window grows only while the sum of all windows stays within this limit
     * @param growWithinRtts a window doubles if the previous window update is less than this many RTTs old; 4 as in
     *     go-libp2p and js-libp2p
     */
    public record Windows(int bytesMax, long totalBytesMax, int growWithinRtts) {
        /** The initial window that both sides assume for a new stream, 256 KiB (spec, Flow Control). */
        public static final int FIRST_BYTES = YamuxCodec.FIRST_WINDOW;

        static final Windows DEFAULT = new Windows(16 << 20, 64 << 20, 4);

        /** Checks the bounds. */
        public Windows {
            if (bytesMax < YamuxCodec.FIRST_WINDOW || growWithinRtts < 0) {
                throw new IllegalArgumentException("the maximum window must be at least 262144 bytes and growWithinRtts"
                        + " must not be negative, but they are "
                        + bytesMax + " and " + growWithinRtts);
            }
        }

        /** Returns a configuration whose windows never grow. */
        public static Windows fixed() {
            return new Windows(YamuxCodec.FIRST_WINDOW, DEFAULT.totalBytesMax, DEFAULT.growWithinRtts);
        }
    }

    /**
     * The frame sizes and send buffers.
     *
     * @param frameBytesMax the maximum size of a frame including its header; 65,519 bytes and the 16-byte AEAD tag fill
     *     one Noise message
     * @param turnBytes the maximum body size of a frame while other streams are waiting to send
     * @param bufferBytes the size of a stream's buffer for written data that cannot be sent yet
     * @param lowBufferBytes the buffer size of streams that are opened when full-size buffers would exceed
     *     {@code totalBytesMax}
     * @param totalBytesMax the total buffer size above which new streams get small buffers
     * @param resetsMax the maximum number of queued resets
     */
    public record Sending(
            int frameBytesMax, int turnBytes, int bufferBytes, int lowBufferBytes, long totalBytesMax, int resetsMax) {
        static final Sending DEFAULT = new Sending(65_519, 16 << 10, 256 << 10, 16 << 10, 8 << 20, 1024);

        /** Checks the bounds. */
        public Sending {
            if (frameBytesMax <= 2 * YamuxCodec.HEADER_BYTES
                    || turnBytes < 1
                    || lowBufferBytes < 1
                    || bufferBytes < lowBufferBytes
                    || resetsMax < 1) {
                throw new IllegalArgumentException(
                        "invalid yamux send limits: they must satisfy frameBytesMax > 24, turnBytes >= 1, 1 <="
                                + " lowBufferBytes <= bufferBytes and resetsMax >= 1, but they are frameBytesMax "
                                + frameBytesMax + ", turnBytes " + turnBytes + ", lowBufferBytes " + lowBufferBytes
                                + ", bufferBytes " + bufferBytes + ", resetsMax " + resetsMax);
            }
        }

        /** Returns a copy with the given send buffer sizes. */
        public Sending buffers(int bytes, int lowBytes, long totalBytes) {
            return new Sending(frameBytesMax, turnBytes, bytes, lowBytes, totalBytes, resetsMax);
        }
    }

    /**
     * The limits on the number of streams.
     *
     * @param inboundMax the maximum number of open inbound streams; further ones are reset
     * @param outboundMax the maximum number of open outbound streams; further ones wait. The default is what Starling
     *     and go-libp2p accept by default. rust-libp2p closes a connection that has more than 512 streams in total
     * @param unackedMax the maximum number of unacknowledged outbound streams, 256 (spec, ACK backlog); further ones
     *     wait
     * @param waitingMax the maximum number of streams that wait to be opened
     * @param lingerNs the time after which a stream that is locally closed in both directions is reset, counted from
     *     the last time that the remote peer accepted data
     */
    public record Streams(int inboundMax, int outboundMax, int unackedMax, int waitingMax, long lingerNs) {
        static final Streams DEFAULT = new Streams(256, 256, 256, 4096, 60 * SECOND);

        /** Returns a copy with the given limit on inbound streams. */
        public Streams inboundMax(int value) {
            return new Streams(value, outboundMax, unackedMax, waitingMax, lingerNs);
        }

        /** Returns a copy with the given limit on outbound streams. */
        public Streams outboundMax(int value) {
            return new Streams(inboundMax, value, unackedMax, waitingMax, lingerNs);
        }
    }

    /**
     * The keep-alive and RTT measurement.
     *
     * @param periodNs the silence before a ping, and the interval under load; 30 s as in go-libp2p and js-libp2p. The first ping is sent
     *     immediately
     * @param answerNs the time without a response or any other input after which the connection counts as dead; 10 s as
     *     in go-libp2p
     * @param unansweredMax the maximum number of our pings in flight
     * @param pongsMax the maximum number of queued ping responses
     * @param pongsPerSecond the rate limit for responding to pings
     * @param pongsBurst the burst size of that rate limit
     */
    public record Pings(
            long periodNs, long answerNs, int unansweredMax, int pongsMax, int pongsPerSecond, int pongsBurst) {
        static final Pings DEFAULT = new Pings(30 * SECOND, 10 * SECOND, 16, 16, 50, 100);
    }
}
