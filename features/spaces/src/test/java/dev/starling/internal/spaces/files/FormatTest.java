package dev.starling.internal.spaces.files;

import static dev.starling.internal.spaces.files.Layout.CHUNK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.feeds.Pin;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormatTest {
    private final ChunkCipher cipher = new ChunkCipher(Bytes.wrap(new byte[32]));
    private final List<byte[]> chunks = new ArrayList<>();

    /** Seals a file of zeros. */
    private HashTree seal(int size) {
        HashTree.Builder tree = new HashTree.Builder();
        do {
            chunks.add(cipher.seal(chunks.size(), new byte[Math.min(CHUNK_BYTES, size - chunks.size() * CHUNK_BYTES)]));
            tree.add(chunks.getLast());
        } while (chunks.size() * CHUNK_BYTES < size);
        return tree.build();
    }

    @Test
    void the_id_is_that_of_the_specification() {
        int size = 2 * CHUNK_BYTES + 1;

        assertThat(seal(size).pin(size).id().hex())
                .isEqualTo("513bcf833c45d44ab30f1fcf746f20c4c686ab8bb0fc7ec11a54d7c469640c19");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK_BYTES, CHUNK_BYTES + 1, 3 * CHUNK_BYTES, 4 * CHUNK_BYTES, 4 * CHUNK_BYTES + 1})
    void a_chunk_verifies_only_unchanged_at_its_own_place_in_a_file_of_its_size(int size) {
        HashTree tree = seal(size);
        Layout file = new Layout(tree.pin(size));
        Layout longer = new Layout(new Pin(file.pin().id(), size + 1));

        assertThat(file.chunks()).isEqualTo(chunks.size());
        for (int chunk = 0; chunk < chunks.size(); chunk++) {
            byte[] sealed = chunks.get(chunk);
            byte[] proof = tree.proof(chunk);
            assertThat(HashTree.verifies(file, chunk, sealed, proof)).isTrue();
            assertThat(HashTree.verifies(file, chunk ^ 1, sealed, proof)).isFalse();
            assertThat(HashTree.verifies(file, chunk + 8, sealed, proof)).isFalse();
            assertThat(HashTree.verifies(longer, chunk, sealed, proof)).isFalse();
            assertThat(HashTree.verifies(file, chunk, flipLast(sealed), proof)).isFalse();
            assertThat(HashTree.verifies(file, chunk, sealed, flipLast(proof))).isFalse();
        }
    }

    private static byte[] flipLast(byte[] bytes) {
        byte[] changed = bytes.length == 0 ? new byte[1] : bytes.clone();
        changed[changed.length - 1] ^= 1;
        return changed;
    }

    @Test
    void a_chunk_opens_only_with_its_key_and_number() {
        byte[] sealed = cipher.seal(3, new byte[] {7});

        assertThat(cipher.open(3, sealed).orElseThrow()).containsExactly(7);
        assertThat(cipher.open(4, sealed)).isEmpty();
        assertThat(new ChunkCipher(Bytes.utf8("another key")).open(3, sealed)).isEmpty();
    }

    @Test
    void the_largest_file_has_a_layout_and_a_name_and_a_larger_one_has_neither() {
        Bytes id = Bytes.wrap(new byte[32]);
        Pin largest = new Pin(id, Layout.SIZE_MAX);
        Pin larger = new Pin(id, Layout.SIZE_MAX + 1);
        Copy copy = new Copy(largest, /* own= */ true, /* complete= */ false);

        assertThat(new Layout(largest).proofBytes()).isEqualTo(24 * 32);
        assertThat(new Layout(largest).storedBytes()).isBetween(Layout.SIZE_MAX, Layout.SIZE_MAX / 100 * 101);
        assertThat(Copy.parse(copy.name())).contains(copy);
        assertThatIllegalArgumentException().isThrownBy(() -> new Layout(larger));
        assertThat(Copy.parse(new Copy(larger, /* own= */ true, /* complete= */ true).name()))
                .isEmpty();
    }
}
