package dev.starling.platforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Endpoint;
import dev.starling.internal.host.platform.CommandShell;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.host.platform.Renames;
import dev.starling.internal.sockets.socket.BindErrors;
import dev.starling.internal.sockets.tcp.LinkFault;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.net.BindException;
import java.net.NoRouteToHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the product does differently on each system. */
final class PlatformTest {
    private final String actualSystem = System.getProperty("os.name");

    private static void on(String system) {
        System.setProperty("os.name", system);
    }

    @AfterEach
    void restore() {
        on(actualSystem);
    }

    private static Path oldFile(int scannedAttempts) throws IOException {
        return Files.writeString(ForeignVolume.windows(scannedAttempts).getPath("C:\\work\\contacts"), "old");
    }

    private static void replace(Path file) throws IOException {
        StagedFile.replace(file, "new".getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
    }

    @Test
    void on_windows_a_file_is_replaced_when_the_virus_scanner_has_released_it() throws IOException {
        on("Windows 11");
        Path file = oldFile(8);
        replace(file);
        assertThat(file).hasContent("new");
    }

    @Test
    @Tag("system")
    void on_windows_a_file_that_stays_open_is_reported_after_two_seconds_and_keeps_its_content() throws IOException {
        on("Windows 11");
        Path file = oldFile(0);
        long beganNs = System.nanoTime();
        try (var _ = Files.newInputStream(file)) {
            assertThatThrownBy(() -> replace(file)).isInstanceOf(AccessDeniedException.class);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - beganNs)).isGreaterThan(Duration.ofSeconds(2));
        assertThat(file).hasContent("old");
    }

    @Test
    void elsewhere_a_failed_rename_is_not_repeated() throws IOException {
        on("Linux");
        Path file = oldFile(1);
        assertThatThrownBy(() -> replace(file)).isInstanceOf(FileSystemException.class);
    }

    @Test
    void a_rename_to_an_unused_name_replaces_nothing() throws IOException {
        on("Windows 11");
        Path file = oldFile(1);
        Path other = Files.createFile(file.resolveSibling("other"));
        assertThatThrownBy(() -> Renames.toUnusedName(other, file.resolveSibling("CONTACTS")))
                .isInstanceOf(FileAlreadyExistsException.class);
    }

    @ParameterizedTest
    @CsvSource({"Mac OS X, 1", "Linux, 41"})
    @Tag("system")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot sync a folder.")
    void on_macos_a_folder_of_many_files_flushes_the_drive_once(String system, int flushes, @TempDir Path folder)
            throws IOException {
        for (int i = 0; i < 40; i++) {
            Files.writeString(folder.resolve("file" + i), "data");
        }
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            on(system);
            FileSync.tree(folder);
            recording.dump(folder.resolve("events"));
        }
        assertThat(RecordingFile.readAllEvents(folder.resolve("events"))).hasSize(flushes);
    }

    @ParameterizedTest
    @CsvSource({
        "Linux, ss -lunp, ip addr, privileges",
        "Mac OS X, lsof -nP -iUDP, ifconfig, privileges",
        "Windows 11, netstat -ano, ipconfig, excludedportrange"
    })
    void a_failed_bind_names_the_tools_of_the_system(String system, String taken, String foreign, String denied) {
        on(system);
        Map.of("Address already in use", taken, "Cannot assign requested address", foreign, "Permission denied", denied)
                .forEach((error, advice) -> assertThat(
                                BindErrors.udp(Endpoint.parse("192.0.2.1:53"), new BindException(error + ": bind")))
                        .hasMessageContaining(advice));
    }

    @Test
    void only_on_macos_a_missing_route_names_the_permission_for_the_local_network() {
        on("Mac OS X");
        assertThat(LinkFault.explain(new NoRouteToHostException())).contains("Local Network");
        on("Linux");
        assertThat(LinkFault.explain(new NoRouteToHostException())).doesNotContain("Local Network");
    }

    @Test
    void a_command_has_the_syntax_of_each_shell_and_leaves_no_variable_behind() {
        assertThat(CommandShell.values())
                .extracting(shell -> shell.line(
                        Map.of("CODE", "2,none"), List.of(shell.local("gradlew"), "--tests", "A$B", "-Da.b=1,2")))
                .containsExactly(
                        "CODE=2,none ./gradlew --tests 'A$B' -Da.b=1,2",
                        "$env:CODE=\"2,none\"; .\\gradlew --tests \"A`$B\" \"-Da.b=1,2\"; $env:CODE=$null",
                        "set \"CODE=2,none\" & .\\gradlew --tests \"A$B\" \"-Da.b=1,2\" & set \"CODE=\"");
    }

    @Test
    void a_quoted_word_cannot_end_its_quotes() {
        assertThat(CommandShell.values())
                .extracting(shell -> shell.quote("'\"\u201d`&\\"))
                .containsExactly("''\\''\"\u201d`&\\'", "\"'\"\"`\u201d``&\\\"", "\"'\"\"\u201d`&\\\\\"");
        for (CommandShell shell : CommandShell.values()) {
            assertThat(List.of("", "a b", "a&b", "a|b", "a;b", "a>b", "$a", "(a)", "@a", "a*", "~"))
                    .noneMatch(word -> shell.quote(word).equals(word));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Mac OS X", "Windows 11"})
    void files_whose_names_the_system_folds_or_reserves_all_arrive(String system) throws IOException {
        on(system);
        Path folder = (system.startsWith("Mac") ? ForeignVolume.macOs() : ForeignVolume.windows(1))
                .getPath("")
                .toAbsolutePath();
        List<String> names = List.of("README", "readme", "\u00e9", "e\u0301", "what?", "a:b", "a\\b", "NUL", "end ");
        Listing listing = new Listing(
                "all",
                true,
                names.stream()
                        .map(name -> new Listing.Entry(name, false, 1, 0600, 1000))
                        .toList());
        try (Store.Part part = DownloadFolder.of(folder, "all").part(listing)) {
            part.write(0, "123456789".getBytes(StandardCharsets.UTF_8), 0, names.size());
            part.finish();
        }
        try (var files = Files.list(folder.resolve("all"))) {
            assertThat(files.toList())
                    .map(file -> Files.readString(file))
                    .containsExactlyInAnyOrder("123456789".split(""));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Linux, DISPLAY, true",
        "Linux, WAYLAND_DISPLAY, true",
        "Linux, TERM, false",
        "Linux, SSH_CONNECTION, false",
        "Mac OS X, TERM, true",
        "Mac OS X, SSH_CONNECTION, false",
        "Windows 11, TERM, true",
        "Windows 11, SSH_CONNECTION, false"
    })
    void a_desktop_needs_a_display_or_a_local_login(String system, String variable, boolean desktop) {
        assertThat(Platform.named(system).hasDesktop(Map.of(variable, "set"))).isEqualTo(desktop);
    }
}
