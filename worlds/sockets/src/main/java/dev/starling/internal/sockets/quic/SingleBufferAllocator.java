package dev.starling.internal.sockets.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import org.jspecify.annotations.Nullable;

/** Gives all reads of a socket the same buffer, so its handler must be done with each datagram when it returns. */
final class SingleBufferAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    private final int bytes;
    private @Nullable ByteBuf buffer;

    SingleBufferAllocator(int bytes, int readsPerBurst) {
        super(readsPerBurst);
        this.bytes = bytes;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return bytes;
            }

            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                if (buffer == null) {
                    buffer = allocator.directBuffer(bytes);
                }
                return buffer.clear().retain();
            }
        };
    }

    void release() {
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
    }
}
