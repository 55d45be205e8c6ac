package dev.starling.internal.webrtc.libp2p;

import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.host.flow.ReceiveWindow;
import dev.starling.internal.webrtc.datachannel.Channel;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** The state of one libp2p stream on a data channel. */
final class ChannelStream {
    /** More than the 17 KiB that protocol negotiation may write without waiting for credit. */
    static final int FIRST_CREDIT_BYTES = 32 << 10;
    /** Stands for a message that holds only the length prefix of a frame. */
    static final int PREFIX = -1;

    private static final int CREDIT_BYTES_MAX = 256 << 10;

    final long number;
    final Channel channel;
    final boolean outbound;
    /** Frames may span messages: js-libp2p sends the length prefix on its own. */
    final LengthPrefixed frames = new LengthPrefixed(Frame.BYTES_MAX);
    /** The data bytes of each queued message, or {@link #PREFIX}. */
    final ArrayDeque<Integer> queued = new ArrayDeque<>(2);

    /** The written data beyond {@link #sendLimit}. A FIN waits behind it. */
    final ArrayDeque<ByteBuffer> held = new ArrayDeque<>(0);

    final ReceiveWindow window;

    /** The offset up to which a remote peer that sends limits accepts data. */
    long sendLimit = ReceiveWindow.INITIAL_BYTES;

    long sentBytes;
    /** The unread bytes that count against the association's receive window. */
    long chargedBytes;

    long unreadBytes;
    long discardedBytes;
    /** Whether the application has closed its direction. */
    boolean finishing;

    boolean finSent;
    boolean finAcknowledged;
    boolean finReceived;
    boolean readingStopped;
    /** Whether the remote peer has sent STOP_SENDING or has closed the channel. */
    boolean remoteStopped;

    boolean channelClosed;
    /** Whether a length prefix has been sent without its frame. */
    boolean midFrame;
    /** Whether {@code Gone} has been reported. The channel may remain open until the FIN has been acknowledged. */
    boolean gone;

    private int creditBytes = FIRST_CREDIT_BYTES;

    ChannelStream(long number, Channel channel, boolean outbound, ReceiveWindow window) {
        this.window = window;
        this.number = number;
        this.channel = channel;
        this.outbound = outbound;
    }

    /** Returns the credit for bytes that were sent. Only a stream that makes progress gets a larger buffer. */
    int creditFor(int sentBytes) {
        int growth = Math.min(sentBytes, CREDIT_BYTES_MAX - creditBytes);
        creditBytes += growth;
        return sentBytes + growth;
    }

    /** Returns whether the remote peer expects nothing more. After STOP_SENDING, it need not acknowledge the FIN. */
    boolean isDelivered() {
        return finAcknowledged || remoteStopped;
    }

    /** Returns whether the application neither reads nor writes, and only the remote FIN is missing. */
    boolean isAbandoned() {
        return finSent && readingStopped;
    }
}
