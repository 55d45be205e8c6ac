package dev.starling.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.transfer.wormhole.WormholeKeys;
import dev.starling.peer.PeerException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The records between two Starlings. */
class AesGcmPipeTest {
    private static final WormholeKeys KEYS = new WormholeKeys(new byte[32]);
    private static final int ONE_BYTE_SEALED = 4 + 1 + 16;

    /** Gives these bytes, and keeps what is written. */
    private static final class Tape implements SocketPipe {
        private final ByteArrayInputStream in;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Tape(byte... bytes) {
            in = new ByteArrayInputStream(bytes);
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            return in.read(into, offset, length);
        }

        @Override
        public void write(byte[] from, int offset, int length) {
            out.write(from, offset, length);
        }

        @Override
        public void readTimeout(Duration each) {}

        @Override
        public void keepAlive(byte[] sign, Duration every) {
            out.writeBytes(sign);
        }

        @Override
        public void close() {}

        @Override
        public void abort() {}

        @Override
        public String path() {
            return "on tape";
        }
    }

    /** What a sender writes: a sign of life, then each of these. */
    private static byte[] sent(byte[]... writes) {
        Tape tape = new Tape();
        Pipe pipe = new AesGcmPipe(tape, KEYS, true);
        for (byte[] one : writes) {
            pipe.write(one, 0, one.length);
        }
        return tape.out.toByteArray();
    }

    private static Pipe receiver(byte[] wire) {
        return new AesGcmPipe(new Tape(wire), KEYS, false);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, AesGcmPipe.RECORD_BYTES_MAX, AesGcmPipe.RECORD_BYTES_MAX + 1, 1 << 20})
    void what_is_written_is_read_however_it_is_asked_for(int length) {
        byte[] content = new byte[length];
        new SplittableRandom(length).nextBytes(content);
        Pipe pipe = receiver(sent(content));
        assertThat(pipe.readExactly(1)).containsExactly(content[0]);
        assertThat(pipe.readExactly(length - 1)).isEqualTo(Arrays.copyOfRange(content, 1, length));
    }

    @Test
    void no_byte_of_a_record_can_be_altered() {
        byte[] wire = sent(new byte[] {7}, new byte[300]);
        for (int at = 4; at < 4 + ONE_BYTE_SEALED; at++) {
            byte[] altered = wire.clone();
            altered[at] ^= 1;
            assertThatThrownBy(() -> receiver(altered).readExactly(1)).isInstanceOf(PeerException.class);
        }
    }

    @Test
    void a_record_cannot_be_left_out_or_sent_back() {
        byte[] wire = sent(new byte[] {1}, new byte[] {2});
        byte[] second = Arrays.copyOfRange(wire, 4 + ONE_BYTE_SEALED, wire.length);
        assertThatThrownBy(() -> receiver(second).readExactly(1)).hasMessageContaining("out of order");
        assertThatThrownBy(() -> new AesGcmPipe(new Tape(wire), KEYS, true).readExactly(1))
                .hasMessageContaining("altered");
    }

    @Test
    void both_sides_go_on_to_a_new_key_which_seals_otherwise() {
        byte[][] zeros = new byte[AesGcmPipe.RECORDS_PER_KEY + 1][1];
        byte[] wire = sent(zeros);
        assertThat(Arrays.copyOfRange(wire, wire.length - ONE_BYTE_SEALED, wire.length))
                .isNotEqualTo(Arrays.copyOfRange(wire, 4, 4 + ONE_BYTE_SEALED));
        assertThat(receiver(wire).readExactly(zeros.length)).isEqualTo(new byte[zeros.length]);
    }
}
