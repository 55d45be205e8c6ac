package dev.starling.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.http.site.ListeningSocket;
import dev.starling.internal.http.site.LocalServer;
import dev.starling.internal.store.disk.FileTrees;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gate also runs this class with the C library's German texts, as an application without the launcher has them. */
@Tag("system")
class TranslatedErrorsTest {
    @Test
    void a_path_below_a_file_does_not_exist(@TempDir Path folder) throws IOException {
        Path file = Files.createFile(folder.resolve("file"));
        assertThat(FileTrees.exists(file.resolve("below").resolve("further"))).isFalse();
    }

    @Test
    void a_port_that_is_in_use_is_recognized() throws IOException {
        try (ServerSocket taken = ListeningSocket.open("127.0.0.1", 0)) {
            assertThatThrownBy(() -> ListeningSocket.open("127.0.0.1", taken.getLocalPort())
                            .close())
                    .isInstanceOf(LocalServer.PortTaken.class);
        }
    }
}
