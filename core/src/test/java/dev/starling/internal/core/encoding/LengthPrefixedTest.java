package dev.starling.internal.core.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages with their length before them. */
final class LengthPrefixedTest {
    private static final List<Bytes> MESSAGES =
            List.of(Bytes.utf8("hello"), Bytes.EMPTY, Bytes.wrap(new byte[300]), Bytes.utf8("x"));

    private static ByteBuffer stream() {
        ByteBuffer all = ByteBuffer.allocate(1000);
        MESSAGES.forEach(message -> all.put(LengthPrefixed.framed(message)));
        return all.flip();
    }

    @Test
    void what_is_framed_is_read_however_it_is_cut() {
        for (int piece : new int[] {1, 2, 7, 1000}) {
            LengthPrefixed reader = new LengthPrefixed(300);
            List<Bytes> read = new ArrayList<>();
            ByteBuffer all = stream();
            while (all.hasRemaining()) {
                ByteBuffer part = all.slice(all.position(), Math.min(piece, all.remaining()));
                all.position(all.position() + part.remaining());
                for (Bytes next = reader.read(part); next != null; next = reader.read(part)) {
                    read.add(next);
                }
                assertThat(part.hasRemaining()).isFalse();
            }
            assertThat(read).as("%d bytes at a time", piece).isEqualTo(MESSAGES);
        }
    }

    @Test
    void what_follows_a_message_stays_where_it_is() {
        ByteBuffer data = ByteBuffer.wrap(new byte[] {1, 42, 7, 7, 7});
        assertThat(new LengthPrefixed(10).read(data)).isEqualTo(Bytes.of((byte) 42));
        assertThat(data.remaining()).isEqualTo(3);
    }

    @Test
    void lengths_beyond_the_limit_and_such_as_are_none_are_refused() {
        assertThatThrownBy(() -> new LengthPrefixed(127).read(ByteBuffer.wrap(new byte[] {(byte) 0x80, 1})))
                .hasMessageContaining("128 bytes exceeds the limit of 127");
        assertThatThrownBy(() -> new LengthPrefixed(127).read(ByteBuffer.wrap(new byte[] {(byte) 0x80, 0})))
                .hasMessageContaining("minimal form");
    }
}
