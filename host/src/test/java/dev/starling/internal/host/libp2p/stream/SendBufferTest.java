package dev.starling.internal.host.libp2p.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.libp2p.swarm.ConnectionInput;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SendBufferTest {
    /** A frame of 65,519 bytes without its header: with the tag one Noise message. */
    private static final int FULL = 65_507;

    private final SendBuffer buffer = new SendBuffer();
    private final ByteArrayOutputStream taken = new ByteArrayOutputStream();

    /** The lengths of all chunks, each taken and given back. */
    private List<Integer> drain() {
        return drain(Integer.MAX_VALUE);
    }

    private List<Integer> drain(int credit) {
        int left = credit;
        List<Integer> lengths = new ArrayList<>();
        for (SendBuffer.Chunk chunk = buffer.poll(left); chunk != null; chunk = buffer.poll(left)) {
            ConnectionInput.Write write = chunk.to(7);
            assertThat(write.headroomBytes()).isEqualTo(12);
            assertThat(write.data().position()).isGreaterThanOrEqualTo(12);
            ByteBuffer data = write.data();
            byte[] bytes = new byte[data.remaining()];
            data.get(bytes);
            taken.writeBytes(bytes);
            lengths.add(bytes.length);
            left -= bytes.length;
            // The multiplexer may overwrite all that it was given.
            Arrays.fill(data.array(), 0, data.limit(), (byte) 0);
            chunk.release();
        }
        return lengths;
    }

    @Test
    void the_ends_of_large_writes_make_full_frames_with_what_follows() {
        for (int i = 0; i < 4; i++) {
            buffer.put(ByteBuffer.wrap(new byte[64 << 10]));
        }
        assertThat(drain()).containsExactly(FULL, FULL, FULL, FULL, 4 * 29);
    }

    @Test
    void small_writes_share_a_chunk() {
        for (int i = 0; i < 3; i++) {
            buffer.put(ByteBuffer.wrap(new byte[100]));
        }
        assertThat(drain()).containsExactly(300);
        for (int i = 0; i < 20; i++) {
            buffer.put(ByteBuffer.wrap(new byte[100]));
        }
        assertThat(drain()).containsExactly(2000);
    }

    @Test
    void no_more_is_taken_than_the_credit_allows() {
        buffer.put(ByteBuffer.wrap(new byte[FULL + 500]));
        assertThat(drain(0)).isEmpty();
        assertThat(drain(FULL + 100)).containsExactly(FULL, 100);
        assertThat(buffer.size()).isEqualTo(400);
        buffer.put(ByteBuffer.wrap(new byte[50]));
        assertThat(drain(1000)).containsExactly(450);
    }

    @Test
    void bytes_come_out_in_order_however_they_were_written() {
        Random random = new Random(3);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < 200; i++) {
            byte[] bytes = new byte[random.nextInt(i % 10 == 0 ? 200_000 : 2_000)];
            random.nextBytes(bytes);
            buffer.put(ByteBuffer.wrap(bytes));
            all.writeBytes(bytes);
            if (random.nextInt(4) == 0) {
                drain(random.nextInt(100_000));
            }
            assertThat(buffer.size()).isEqualTo(all.size() - taken.size());
        }
        drain();
        assertThat(taken.toByteArray()).isEqualTo(all.toByteArray());
    }
}
