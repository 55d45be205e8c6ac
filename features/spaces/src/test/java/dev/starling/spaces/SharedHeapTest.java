package dev.starling.spaces;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharedHeapTest {
    private final SharedHeap heap = new SharedHeap(256 << 20);
    private final SharedHeap.Share large = heap.new Share();
    private final SharedHeap.Share small = heap.new Share();

    @Test
    void the_spaces_of_a_peer_share_a_quarter_of_the_heap() {
        large.set(50 << 20);
        small.set(4 << 20);
        assertThat(small.bytesMax()).isEqualTo(14 << 20);
        assertThat(large.bytesMax()).isEqualTo(60 << 20);

        large.set(0);
        assertThat(small.bytesMax()).isEqualTo(64 << 20);
    }

    @Test
    void a_space_that_has_taken_all_leaves_each_other_one_a_little() {
        large.set(70 << 20);

        assertThat(small.bytesMax()).isEqualTo(1 << 20);
    }
}
