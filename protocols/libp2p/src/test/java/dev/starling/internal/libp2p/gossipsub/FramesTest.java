package dev.starling.internal.libp2p.gossipsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lengths that no RPC has. */
final class FramesTest {
    private final List<Object> out = new ArrayList<>();
    private final Frames frames = Frames.reading(GossipVersion.newestFirst().getFirst(), 2, () -> out.add("too long"));

    private void comes(String hex) {
        frames.handle(
                new LayerInput.FromBelow(ByteBuffer.wrap(Bytes.fromHex(hex).backingArray())),
                new TestEnv<>(0, out::add));
    }

    @Test
    void a_huge_length_is_counted_and_gets_no_room() {
        comes("ffffffffffffffff3f" + "0107".repeat(1000));
        assertThat(out).containsExactly("too long");
    }

    @Test
    void what_follows_an_rpc_that_is_too_long_is_read() {
        comes("03aabbcc0107");
        assertThat(out).containsExactly("too long", new LayerOutput.Up<>(ByteBuffer.wrap(new byte[] {7})));
    }

    @Test
    void a_length_without_end_ends_the_stream() {
        comes("ff".repeat(20));
        assertThat(out).singleElement().isInstanceOf(LayerOutput.Fail.class);
    }
}
