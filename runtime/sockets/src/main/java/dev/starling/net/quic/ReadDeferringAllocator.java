package dev.starling.net.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.BooleanSupplier;

/**
 * Defers reading from a stream until its FIN has been sent, because quiche drops a pending FIN once it has delivered
 * the remote peer's. Netty cannot cancel a requested read. A read that gets no buffer is retried with the next packet,
 * however, and the remote peer acknowledges the FIN with one.
 */
final class ReadDeferringAllocator extends RecvByteBufAllocator.DelegatingHandle
        implements RecvByteBufAllocator.ExtendedHandle {
    /** Thrown to defer a read. */
    static final class ReadDeferred extends RuntimeException {
        private static final long serialVersionUID = 1;

        private ReadDeferred() {
            super("the local FIN must be sent first", null, false, false);
        }
    }

    private final BooleanSupplier waits;

    ReadDeferringAllocator(RecvByteBufAllocator.ExtendedHandle pieces, BooleanSupplier waits) {
        super(pieces);
        this.waits = waits;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator buffers) {
        if (waits.getAsBoolean()) {
            throw new ReadDeferred();
        }
        return super.allocate(buffers);
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
        return ((RecvByteBufAllocator.ExtendedHandle) delegate()).continueReading(maybeMore);
    }
}
