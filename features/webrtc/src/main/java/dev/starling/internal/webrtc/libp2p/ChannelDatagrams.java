package dev.starling.internal.webrtc.libp2p;

import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.loop.SessionRunner;
import dev.starling.internal.webrtc.sctp.Delivery;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the frames of datagram flows on unordered data channels without retransmissions. Each side opens its own for its first frame.
 * By then a flow has shown that the remote peer knows such channels; other implementations would take one for a stream.
 */
final class ChannelDatagrams extends DatagramFrames {
    private static final String PROTOCOL = "/starling/datagram/1.0.0";

    /** The data that may wait in SCTP, where it can no longer expire. */
    private static final int QUEUED_BYTES_MAX = 8 * BYTES_MAX;

    private final SessionRunner runner;
    private @Nullable Channel outbound;
    private @Nullable Channel inbound;
    private int queuedBytes;

    ChannelDatagrams(SessionRunner runner) {
        this.runner = runner;
    }

    static boolean owns(Channel channel) {
        return channel.protocol().equals(PROTOCOL);
    }

    @Override
    public boolean isWritable() {
        return queuedBytes < QUEUED_BYTES_MAX;
    }

    @Override
    public boolean send(ByteBuffer frame) {
        if (outbound == null) {
            outbound = runner.session().open("", PROTOCOL, new Delivery(false, 0, Delivery.UNLIMITED));
        }
        byte[] message = new byte[frame.remaining()];
        frame.get(message);
        boolean queued = outbound != null
                && runner.session()
                        .send(
                                outbound,
                                message,
                                /* text= */ false,
                                runner.loop().nowNs());
        if (queued) {
            queuedBytes += message.length;
        }
        runner.wake();
        return queued;
    }

    /** Accepts the remote peer's channel, which replaces its earlier one. */
    void opened(Channel channel) {
        if (inbound != null) {
            runner.session().close(inbound);
        }
        inbound = channel;
    }

    void dequeued(Channel channel, int bytes) {
        if (channel.equals(outbound)) {
            release(bytes);
        }
    }

    void closed(Channel channel) {
        if (channel.equals(inbound)) {
            inbound = null;
        } else if (channel.equals(outbound)) {
            outbound = null;
            release(queuedBytes);
        }
    }

    private void release(int bytes) {
        boolean wasFull = !isWritable();
        queuedBytes -= bytes;
        if (wasFull && isWritable()) {
            // The session is transmitting, and must not be given new messages meanwhile.
            runner.loop().execute(this::notifyWritable);
        }
    }
}
