package dev.starling.net.quic;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;

/**
 * An empty buffer with which a FIN can be written more than once. Netty marks the FIN as sent, and rejects further
 * ones, after it has skipped the frame's bytes. This buffer makes that step fail after quiche has received the FIN.
 */
final class RepeatableFin extends UnpooledDirectByteBuf {
    /** The failure of a write whose FIN has reached quiche. */
    static final class FinWritten extends RuntimeException {
        private static final long serialVersionUID = 1;

        private FinWritten() {
            super("the FIN was passed to quiche", null, false, false);
        }
    }

    RepeatableFin() {
        super(UnpooledByteBufAllocator.DEFAULT, 1, 1);
    }

    /** Returns a frame for one write. The empty buffer is shared. */
    DefaultQuicStreamFrame frame() {
        return new DefaultQuicStreamFrame(retain(), true);
    }

    @Override
    public RepeatableFin retain() {
        super.retain();
        return this;
    }

    @Override
    public RepeatableFin skipBytes(int length) {
        throw new FinWritten();
    }
}
