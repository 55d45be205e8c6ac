package dev.starling.net.quic.datagram;

import dev.starling.peer.flow.DatagramFrames;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicDatagramExtensionEvent;
import io.netty.util.AttributeKey;

/** Records that the remote peer accepts DATAGRAM frames. Netty reports it before or after the channel is active, depending on its version. */
public final class ExtensionWatch extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<Boolean> NEGOTIATED = AttributeKey.valueOf(ExtensionWatch.class, "negotiated");

    /** Returns whether a watched connection can carry the frames of datagram flows. May be called from any thread. */
    static boolean isNegotiated(QuicChannel channel) {
        return channel.hasAttr(NEGOTIATED);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof QuicDatagramExtensionEvent extension) {
            if (extension.maxLength() >= DatagramFrames.BYTES_MAX) {
                context.channel().attr(NEGOTIATED).set(true);
            }
            context.pipeline().remove(this);
        } else {
            context.fireUserEventTriggered(event);
        }
    }
}
