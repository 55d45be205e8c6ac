package dev.starling.internal.sockets.quic;

import dev.starling.internal.quic.QuicConfig;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.SegmentedDatagramPacket;
import java.nio.channels.ClosedChannelException;
import java.util.Set;

/**
 * Counts the sends that the kernel refuses, and stops using segmentation offload once it has refused that. Linux does so
 * on IPsec routes and on some devices, where only single packets would pass. QUIC retransmits what was lost.
 */
final class SendFailures extends ChannelOutboundHandlerAdapter {
    /** Linux's EIO, which Netty reports as a negative number. It means that the route cannot segment. */
    private static final int EIO = -5;

    /** Larger segments also get EINVAL or EMSGSIZE if the MTU has shrunk. The sender then returns to the base size. */
    private static final Set<Integer> BASE_SIZE_ERRORS = Set.of(EIO, -22, -90);

    private final ChannelFutureListener afterPacket;
    private final ChannelFutureListener afterBaseSegments;
    private final ChannelFutureListener afterLargerSegments;
    private boolean offloadRefused;

    SendFailures(boolean offload, Runnable count) {
        offloadRefused = !offload;
        afterPacket = sent -> {
            if (!sent.isSuccess() && !(sent.cause() instanceof ClosedChannelException)) {
                count.run();
            }
        };
        afterBaseSegments = endingOffloadAfter(BASE_SIZE_ERRORS);
        afterLargerSegments = endingOffloadAfter(Set.of(EIO));
    }

    private ChannelFutureListener endingOffloadAfter(Set<Integer> errors) {
        return sent -> {
            afterPacket.operationComplete(sent);
            offloadRefused |=
                    sent.cause() instanceof Errors.NativeIoException error && errors.contains(error.expectedErr());
        };
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!(message instanceof SegmentedDatagramPacket several)) {
            context.write(message, promise.unvoid().addListener(afterPacket));
        } else if (!offloadRefused) {
            boolean baseSize = several.segmentSize() <= QuicConfig.SEND_BYTES_MIN;
            context.write(message, promise.unvoid().addListener(baseSize ? afterBaseSegments : afterLargerSegments));
        } else {
            ByteBuf rest = several.content();
            while (rest.readableBytes() > several.segmentSize()) {
                ByteBuf segment = rest.readRetainedSlice(several.segmentSize());
                write(context, new DatagramPacket(segment, several.recipient()), context.newPromise());
            }
            write(context, new DatagramPacket(rest, several.recipient()), promise);
        }
    }
}
