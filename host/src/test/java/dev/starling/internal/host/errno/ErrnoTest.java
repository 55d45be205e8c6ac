package dev.starling.internal.host.errno;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrnoTest {
    @ParameterizedTest
    @CsvSource({
        "Connection refused: no further information, ECONNREFUSED",
        "a.txt (Permission denied), EACCES",
        "Too many open files in system, ENFILE",
        "site.example: Name does not resolve, EAI_NONAME",
        "recv(..) failed with error(-104): ?, ECONNRESET",
        "notes on a Broken pipe, OTHER"
    })
    void the_additions_of_the_jdk_and_of_netty_are_ignored(String text, Errno expected) {
        assertThat(Errno.of(new IOException(text))).isEqualTo(expected);
    }

    @Test
    void a_file_name_is_not_mistaken_for_an_error() {
        assertThat(Errno.of(new NoSuchFileException("Broken pipe"))).isEqualTo(Errno.OTHER);
    }

    /** The gate runs the system tests in a German locale, with the variable that the launcher sets. */
    @Test
    @Tag("system")
    @EnabledOnOs(OS.LINUX)
    void real_errors_are_recognized_in_the_locale_of_this_process(@TempDir Path folder) throws IOException {
        Path file = Files.createFile(folder.resolve("file"));
        assertThat(Errno.of(catchThrowable(() -> Files.readString(file.resolve("below")))))
                .isEqualTo(Errno.ENOTDIR);
        assertThat(Errno.describe(catchThrowable(() -> Files.readString(folder))))
                .isEqualTo("Is a directory");
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket taken = new ServerSocket(0, 1, loopback)) {
            assertThat(Errno.of(catchThrowable(() -> new ServerSocket(taken.getLocalPort(), 1, loopback).close())))
                    .isEqualTo(Errno.EADDRINUSE);
        }
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (Pipe.SinkChannel sink = pipe.sink()) {
            assertThat(Errno.of(catchThrowable(() -> sink.write(ByteBuffer.allocate(1)))))
                    .isEqualTo(Errno.EPIPE);
        }
    }
}
