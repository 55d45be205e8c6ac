package dev.starling.internal.host.libp2p.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.Allocated;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream's credit counts data, so many streams that write while their event loop is busy must not occupy much more than that. */
final class SendBufferMemoryTest {
    private static final int STREAMS = 1000;
    /** The allowance for the objects of a buffer. */
    private static final int OVERHEAD_BYTES = 512;

    private static void writeToNewBuffer(byte[] data) {
        SendBuffer buffer = new SendBuffer();
        SendBuffer.Chunk whole = SendBuffer.copyLargeChunk(ByteBuffer.wrap(data));
        if (whole == null) {
            buffer.put(ByteBuffer.wrap(data));
        } else {
            buffer.add(whole);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1025, 5000, 16 << 10, 20_000})
    void unsent_data_occupies_at_most_twice_its_size(int bytes) {
        byte[] data = new byte[bytes];
        writeToNewBuffer(data);
        long before = Allocated.bytes();
        for (int i = 0; i < STREAMS; i++) {
            writeToNewBuffer(data);
        }
        assertThat((Allocated.bytes() - before) / STREAMS).isLessThan(2L * bytes + OVERHEAD_BYTES);
    }
}
