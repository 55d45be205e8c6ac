package dev.starling.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.PowerCuts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ChatFolderSyncTest {
    @Test
    void a_folder_that_a_killed_process_has_created_becomes_durable() throws IOException {
        PowerCuts.check(
                root -> {
                    Path folder = Files.createDirectory(root.resolve("a"));
                    ChatCommand.createDownloadFolder(folder, IllegalArgumentException::new);
                },
                root -> assertThat(Files.exists(root.resolve("a"))).isTrue());
    }
}
