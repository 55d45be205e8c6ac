package dev.starling.filesharing.gnutella.handshake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.core.Bytes;
import dev.starling.filesharing.gnutella.GnutellaCodec;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.GnutellaMessage.Other;
import dev.starling.filesharing.gnutella.GnutellaMessage.Query;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The messages of a link as two streams of zlib. */
class DeflatedMessagesTest {
    private static GnutellaMessage message(int length, RandomGenerator random) {
        byte[] payload = new byte[length];
        random.nextBytes(payload);
        return new Other(Guid.random(random), 1, 0, 0x31, Bytes.wrap(payload));
    }

    @Seeds(20)
    void each_message_arrives_with_its_last_byte_however_it_is_cut(RandomGenerator random) {
        try (DeflatedMessages one = new DeflatedMessages();
                DeflatedMessages other = new DeflatedMessages()) {
            for (int i = 0; i < 30; i++) {
                GnutellaMessage sent = message(random.nextInt(i == 7 ? 65_535 : 500), random);
                byte[] bytes = one.deflate(GnutellaCodec.encode(sent).toArray());
                List<GnutellaMessage> came = new ArrayList<>();
                for (int at = 0; at < bytes.length; ) {
                    int length = Math.min(bytes.length - at, 1 + random.nextInt(1000));
                    other.inflate(ByteBuffer.wrap(bytes, at, length), came::add);
                    at += length;
                }
                assertThat(came).containsExactly(sent);
            }
        }
    }

    @Test
    void the_second_of_two_equal_messages_is_smaller_than_the_first() {
        try (DeflatedMessages link = new DeflatedMessages()) {
            byte[] query = GnutellaCodec.encode(
                            new Query(new Guid(1, 2), 4, 0, Query.FLAGS, Bytes.utf8("a starling sings"), Bytes.EMPTY))
                    .toArray();
            assertThat(link.deflate(query).length).isGreaterThan(2 * link.deflate(query).length);
        }
    }

    @Test
    void what_is_no_stream_of_zlib_ends_the_link() {
        try (DeflatedMessages link = new DeflatedMessages()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> link.inflate(ByteBuffer.wrap(new byte[100]), message -> {}))
                    .withMessageContaining("invalid zlib stream");
        }
    }
}
