package dev.starling.internal.quic.stream;

/**
 * The limits on the streams of one connection.
 *
 * @param inboundStreams the number of streams that the remote peer may have open
 * @param streamBytes the initial receive limit of a stream, which the application raises
 * @param connectionBytes the limit for unread data, and also for sent data that is retained for retransmission
 * @param unsentBytes the limit for a stream's data that is written but not yet sent
 */
public record StreamLimits(int inboundStreams, int streamBytes, int connectionBytes, int unsentBytes) {
    public static final StreamLimits DEFAULT = new StreamLimits(256, 256 << 10, 24 << 20, 256 << 10);

    public StreamLimits {
        if (inboundStreams < 0 || streamBytes < 1 || connectionBytes < 1 || unsentBytes < 1) {
            throw new IllegalArgumentException(
                    "the buffer sizes must be positive, and the stream limit must not be negative");
        }
    }
}
