package dev.starling.node.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.PowerCuts;
import dev.starling.net.disk.FileSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StagedTransferSyncTest {
    @Test
    void a_record_that_an_earlier_attempt_has_deleted_does_not_outlive_its_data() throws IOException {
        PowerCuts.check(
                root -> {
                    Path folder = Files.createDirectories(root.resolve("a/b"));
                    Files.writeString(folder.resolve("record"), "record");
                    Files.writeString(folder.resolve("data"), "data");
                    FileSync.tree(root);
                    Files.delete(folder.resolve("record"));
                    new StagedTransfer(folder).discard();
                },
                root -> assertThat(Files.exists(root.resolve("a/b/record"))).isFalse());
    }
}
