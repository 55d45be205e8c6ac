package dev.starling.config;

import static dev.starling.internal.core.util.Nanos.SECOND;

/**
 * The configuration of yamux. Sizes are in bytes and times in nanoseconds. "Spec" refers to {@code yamux/README.md} in
 * libp2p/specs.
 */
public final class YamuxConfig extends ImmutableSettings<YamuxConfig> {
    /** The values from the specification. Where it has none, go-yamux's values are used if they are sound. */
    public static final YamuxConfig DEFAULT = new YamuxConfig();

    private Windows windows = Windows.DEFAULT;
    private Sending sending = Sending.DEFAULT;
    private Streams streams = Streams.DEFAULT;
    private Pings pings = Pings.DEFAULT;

    private YamuxConfig() {}

    /** Returns the receive windows. */
    public Windows windows() {
        return windows;
    }

    /** Returns a copy with another value for {@link #windows()}. */
    public YamuxConfig windows(Windows value) {
        return with(copy -> copy.windows = value);
    }

    /** Returns the frame sizes and send buffers. */
    public Sending sending() {
        return sending;
    }

    /** Returns a copy with another value for {@link #sending()}. */
    public YamuxConfig sending(Sending value) {
        return with(copy -> copy.sending = value);
    }

    /** Returns the limits on the number of streams. */
    public Streams streams() {
        return streams;
    }

    /** Returns a copy with another value for {@link #streams()}. */
    public YamuxConfig streams(Streams value) {
        return with(copy -> copy.streams = value);
    }

    /** Returns the keep-alive and RTT measurement. */
    public Pings pings() {
        return pings;
    }

    /** Returns a copy with another value for {@link #pings()}. */
    public YamuxConfig pings(Pings value) {
        return with(copy -> copy.pings = value);
    }

    /** The receive windows, which limit what the remote peer may send before the application reads. */
    public static final class Windows extends ImmutableSettings<Windows> {
        /** The initial window that both sides assume for a new stream, 256 KiB (spec, Flow Control). */
        public static final int INITIAL_BYTES = 256 << 10;

        private static final Windows DEFAULT = new Windows();

        private int bytesMax = 16 << 20;
        private long totalBytesMax = 64 << 20;
        private int growWithinRtts = 4;

        private Windows() {}

        @Override
        protected void validate() {
            if (bytesMax < INITIAL_BYTES || growWithinRtts < 0) {
                throw new IllegalArgumentException("the maximum window must be at least 262144 bytes and growWithinRtts"
                        + " must not be negative, but they are "
                        + bytesMax + " and " + growWithinRtts);
            }
        }

        /**
         * Returns the maximum window of a stream; 16 MiB as in go-libp2p and js-libp2p. The initial window is always
         * {@link #INITIAL_BYTES}.
         */
        public int bytesMax() {
            return bytesMax;
        }

        /** Returns a copy with another value for {@link #bytesMax()}. */
        public Windows bytesMax(int value) {
            return with(copy -> copy.bytesMax = value);
        }

        /** Returns the limit on the sum of all windows, beyond which none grows. */
        public long totalBytesMax() {
            return totalBytesMax;
        }

        /** Returns a copy with another value for {@link #totalBytesMax()}. */
        public Windows totalBytesMax(long value) {
            return with(copy -> copy.totalBytesMax = value);
        }

        /**
         * Returns the age in RTTs below which the previous window update makes a window double; 4 as in go-libp2p and
         * js-libp2p.
         */
        public int growWithinRtts() {
            return growWithinRtts;
        }

        /** Returns a copy with another value for {@link #growWithinRtts()}. */
        public Windows growWithinRtts(int value) {
            return with(copy -> copy.growWithinRtts = value);
        }

        /** Returns a configuration whose windows never grow. */
        public static Windows fixed() {
            return DEFAULT.bytesMax(INITIAL_BYTES);
        }
    }

    /** The frame sizes and send buffers. */
    public static final class Sending extends ImmutableSettings<Sending> {
        private static final Sending DEFAULT = new Sending();

        private int frameBytesMax = 65_519;
        private int quantumBytes = 16 << 10;
        private int bufferBytes = 256 << 10;
        private int lowBufferBytes = 16 << 10;
        private long totalBytesMax = 8 << 20;
        private int resetsMax = 1024;

        private Sending() {}

        @Override
        protected void validate() {
            if (frameBytesMax <= 24
                    || quantumBytes < 1
                    || lowBufferBytes < 1
                    || bufferBytes < lowBufferBytes
                    || resetsMax < 1) {
                throw new IllegalArgumentException(
                        "invalid yamux send limits: they must satisfy frameBytesMax > 24, quantumBytes >= 1, 1 <="
                                + " lowBufferBytes <= bufferBytes and resetsMax >= 1, but they are frameBytesMax "
                                + frameBytesMax + ", quantumBytes " + quantumBytes + ", lowBufferBytes "
                                + lowBufferBytes
                                + ", bufferBytes " + bufferBytes + ", resetsMax " + resetsMax);
            }
        }

        /**
         * Returns the maximum size of a frame including its header; 65,519 bytes and the 16-byte AEAD tag fill one
         * Noise message.
         */
        public int frameBytesMax() {
            return frameBytesMax;
        }

        /** Returns a copy with another value for {@link #frameBytesMax()}. */
        public Sending frameBytesMax(int value) {
            return with(copy -> copy.frameBytesMax = value);
        }

        /** Returns the maximum body size of a frame while other streams are waiting to send. */
        public int quantumBytes() {
            return quantumBytes;
        }

        /** Returns a copy with another value for {@link #quantumBytes()}. */
        public Sending quantumBytes(int value) {
            return with(copy -> copy.quantumBytes = value);
        }

        /** Returns the size of a stream's buffer for written data that cannot be sent yet. */
        public int bufferBytes() {
            return bufferBytes;
        }

        /**
         * Returns the buffer size of streams that are opened when full-size buffers would exceed {@code totalBytesMax}.
         */
        public int lowBufferBytes() {
            return lowBufferBytes;
        }

        /** Returns the total buffer size above which new streams get small buffers. */
        public long totalBytesMax() {
            return totalBytesMax;
        }

        /** Returns the maximum number of queued resets. */
        public int resetsMax() {
            return resetsMax;
        }

        /** Returns a copy with another value for {@link #resetsMax()}. */
        public Sending resetsMax(int value) {
            return with(copy -> copy.resetsMax = value);
        }

        /** Returns a copy with the given send buffer sizes. */
        public Sending buffers(int bytes, int lowBytes, long totalBytes) {
            return with(copy -> {
                copy.bufferBytes = bytes;
                copy.lowBufferBytes = lowBytes;
                copy.totalBytesMax = totalBytes;
            });
        }
    }

    /** The limits on the number of streams. */
    public static final class Streams extends ImmutableSettings<Streams> {
        private static final Streams DEFAULT = new Streams();

        private int inboundMax = 256;
        private int outboundMax = 256;
        private int unackedMax = 256;
        private int waitingMax = 4096;
        private long lingerNs = 60 * SECOND;

        private Streams() {}

        /** Returns the maximum number of open inbound streams; further ones are reset. */
        public int inboundMax() {
            return inboundMax;
        }

        /** Returns a copy with the given limit on inbound streams. */
        public Streams inboundMax(int value) {
            return with(copy -> copy.inboundMax = value);
        }

        /**
         * Returns the maximum number of open outbound streams; further ones wait. The default is what Starling and
         * go-libp2p accept by default. rust-libp2p closes a connection that has more than 512 streams in total.
         */
        public int outboundMax() {
            return outboundMax;
        }

        /** Returns a copy with the given limit on outbound streams. */
        public Streams outboundMax(int value) {
            return with(copy -> copy.outboundMax = value);
        }

        /**
         * Returns the maximum number of unacknowledged outbound streams, 256 (spec, ACK backlog); further ones wait.
         */
        public int unackedMax() {
            return unackedMax;
        }

        /** Returns a copy with another value for {@link #unackedMax()}. */
        public Streams unackedMax(int value) {
            return with(copy -> copy.unackedMax = value);
        }

        /** Returns the maximum number of streams that wait to be opened. */
        public int waitingMax() {
            return waitingMax;
        }

        /** Returns a copy with another value for {@link #waitingMax()}. */
        public Streams waitingMax(int value) {
            return with(copy -> copy.waitingMax = value);
        }

        /**
         * Returns the time after which a stream that is locally closed in both directions is reset, counted from the
         * last time that the remote peer accepted data.
         */
        public long lingerNs() {
            return lingerNs;
        }

        /** Returns a copy with another value for {@link #lingerNs()}. */
        public Streams lingerNs(long value) {
            return with(copy -> copy.lingerNs = value);
        }
    }

    /** The keep-alive and RTT measurement. */
    public static final class Pings extends ImmutableSettings<Pings> {
        private static final Pings DEFAULT = new Pings();

        private long periodNs = 30 * SECOND;
        private long timeoutNs = 10 * SECOND;
        private int unansweredMax = 16;
        private int pongsMax = 16;
        private int pongsPerSecond = 50;
        private int pongsBurst = 100;

        private Pings() {}

        /**
         * Returns the silence before a ping, and the interval under load; 30 s as in go-libp2p and js-libp2p. The first
         * ping is sent immediately.
         */
        public long periodNs() {
            return periodNs;
        }

        /** Returns a copy with another value for {@link #periodNs()}. */
        public Pings periodNs(long value) {
            return with(copy -> copy.periodNs = value);
        }

        /**
         * Returns the time without a response or any other input after which the connection counts as dead; 10 s as in
         * go-libp2p.
         */
        public long timeoutNs() {
            return timeoutNs;
        }

        /** Returns a copy with another value for {@link #timeoutNs()}. */
        public Pings timeoutNs(long value) {
            return with(copy -> copy.timeoutNs = value);
        }

        /** Returns the maximum number of our pings in flight. */
        public int unansweredMax() {
            return unansweredMax;
        }

        /** Returns a copy with another value for {@link #unansweredMax()}. */
        public Pings unansweredMax(int value) {
            return with(copy -> copy.unansweredMax = value);
        }

        /** Returns the maximum number of queued ping responses. */
        public int pongsMax() {
            return pongsMax;
        }

        /** Returns a copy with another value for {@link #pongsMax()}. */
        public Pings pongsMax(int value) {
            return with(copy -> copy.pongsMax = value);
        }

        /** Returns the rate limit for responding to pings. */
        public int pongsPerSecond() {
            return pongsPerSecond;
        }

        /** Returns a copy with another value for {@link #pongsPerSecond()}. */
        public Pings pongsPerSecond(int value) {
            return with(copy -> copy.pongsPerSecond = value);
        }

        /** Returns the burst size of that rate limit. */
        public int pongsBurst() {
            return pongsBurst;
        }

        /** Returns a copy with another value for {@link #pongsBurst()}. */
        public Pings pongsBurst(int value) {
            return with(copy -> copy.pongsBurst = value);
        }
    }
}
