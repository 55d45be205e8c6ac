package dev.starling.internal.torrent.metainfo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.internal.torrent.wire.StreamEncryption;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Message stream encryption. */
class StreamEncryptionTest {
    private static final Bytes TORRENT = Bytes.fromHex("c12fe1c06bba254a9dc9f519b335aa7c1367a88a");
    private static final byte[] FIRST = "what the stream begins with".getBytes(StandardCharsets.US_ASCII);

    /** Gives it in parts, as networks do. */
    private static byte[] give(StreamEncryption to, byte[] data, int part) {
        Bytes answer = Bytes.EMPTY;
        for (int at = 0; at < data.length; at += part) {
            answer = Bytes.concat(
                    answer, Bytes.wrap(to.received(ByteBuffer.wrap(data, at, Math.min(part, data.length - at)))));
        }
        return answer.toArray();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 96, 100_000})
    void both_sides_find_the_beginning_among_bytes_by_chance(int part) {
        SplittableRandom random = new SplittableRandom(part);
        for (int i = 0; i < 5; i++) {
            StreamEncryption a = StreamEncryption.dialing(TORRENT, FIRST, random);
            StreamEncryption b = StreamEncryption.accepting(() -> List.of(Bytes.wrap(new byte[20]), TORRENT), random);
            byte[] fromA = a.key();
            byte[] fromB = b.key();
            byte[] head = give(a, fromB, part);
            give(b, fromA, part);
            byte[] answer = give(b, head, part);
            give(a, answer, part);

            assertThat(a.isDone()).isTrue();
            assertThat(b.isDone()).isTrue();
            assertThat(b.rest()).isEqualTo(FIRST);
            assertThat(a.rest()).isEmpty();
            assertThat(a.isCiphered()).isEqualTo(b.isCiphered());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void who_asks_for_another_torrent_or_speaks_otherwise_is_refused(int kind) {
        SplittableRandom random = new SplittableRandom(9);
        StreamEncryption a = StreamEncryption.dialing(TORRENT, FIRST, random);
        StreamEncryption b = StreamEncryption.accepting(List::of, random);
        byte[] fromA = a.key();
        byte[] head = give(a, b.key(), 1000);
        give(b, fromA, 1000);

        assertThatThrownBy(() -> give(b, kind == 0 ? head : new byte[2000], 1000))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
