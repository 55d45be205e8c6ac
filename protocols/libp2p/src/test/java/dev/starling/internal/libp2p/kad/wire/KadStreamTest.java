package dev.starling.internal.libp2p.kad.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lengths that no question or answer has. */
final class KadStreamTest {
    @Test
    void a_huge_padded_or_endless_length_ends_the_stream_of_either_side() {
        for (String hex : List.of("ffffffffffffffff3f", "8100", "ff".repeat(20))) {
            for (KadStream stream :
                    List.of(KadStream.serving(), KadStream.asking(KadMessage.Type.FIND_NODE, ByteBuffer.allocate(0)))) {
                List<Object> out = new ArrayList<>();
                stream.handle(
                        new LayerInput.FromBelow(
                                ByteBuffer.wrap(Bytes.fromHex(hex).backingArray())),
                        new TestEnv<>(0, out::add));
                assertThat(out).as(hex).singleElement().isInstanceOf(LayerOutput.Fail.class);
            }
        }
    }
}
