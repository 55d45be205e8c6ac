package dev.starling.internal.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FolderProtocolStoreTest {
    private static final Bytes CHANGE = Bytes.utf8("a change");
    private static final Bytes WHOLE = Bytes.utf8("everything, with the change");

    private static FolderProtocolStore open(FaultyFolder folder) {
        FolderProtocolStore shelf = new FolderProtocolStore(folder, () -> {});
        shelf.read(warning -> {});
        return shelf;
    }

    @Test
    void a_record_does_not_go_before_the_whole_is_there_that_takes_its_place() throws IOException {
        boolean written = false;
        for (int operations = 0; !written; operations++) {
            FaultyFolder folder = new FaultyFolder(new SplittableRandom(operations));
            FolderProtocolStore shelf = open(folder);
            shelf.add(CHANGE);
            shelf.write();
            shelf.writeBlob(WHOLE);
            shelf.remove(CHANGE);
            folder.failAfter(operations);
            try {
                shelf.write();
                written = true;
            } catch (IOException crash) {
                assertThat(folder.failed()).isTrue();
            }
            folder.powerFailure();
            FolderProtocolStore next = open(folder);
            assertThat(next.readBlob().equals(WHOLE) || next.records().contains(CHANGE))
                    .as("after %d operations", operations)
                    .isTrue();
        }
    }

    @Test
    void who_asks_again_in_the_same_life_gets_the_whole_as_it_was_given_last() {
        FolderProtocolStore shelf = open(new FaultyFolder(new SplittableRandom(1)));
        shelf.writeBlob(WHOLE);
        assertThat(shelf.readBlob()).isEqualTo(WHOLE);
    }
}
