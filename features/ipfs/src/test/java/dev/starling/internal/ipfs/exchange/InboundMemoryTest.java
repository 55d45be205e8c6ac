package dev.starling.internal.ipfs.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.flow.HeapBudgets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class InboundMemoryTest {
    @Test
    void the_incomplete_messages_of_many_providers_fit_into_a_small_heap() {
        InboundMemory memory = new InboundMemory(new HeapBudgets(128 << 20));
        int mebibytes = 0;
        for (int seed = 0; seed < 8; seed++) {
            PeerId provider = Identity.generate(new SplittableRandom(seed)).peerId();
            memory.expectBlocks(provider, true);
            while (memory.begin(provider, 1 << 20)) {
                mebibytes++;
            }
        }
        assertThat(mebibytes).isEqualTo(36);
    }
}
