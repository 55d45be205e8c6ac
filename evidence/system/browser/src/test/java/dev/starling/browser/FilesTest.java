package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.internal.transfer.web.FilePage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of {@code starling send --page}, as somebody with a phone meets it. */
final class FilesTest {
    private static final String CODE = "7-crossover-clockwork";

    @TempDir
    private Path folder;

    private final List<String> told = new CopyOnWriteArrayList<>();

    private FilePage serve(Path into) throws IOException {
        Path holiday = Files.createDirectories(folder.resolve("holiday"));
        Files.writeString(holiday.resolve("<img src=x onerror=alert(1)>.txt"), "still text");
        Files.write(holiday.resolve("song.ogg"), new byte[3_000_000]);
        FilePage.Listener watch = new FilePage.Listener() {
            @Override
            public void entered(String who) {}

            @Override
            public void downloaded(String what, long bytes, String who) {
                told.add("gave " + what);
            }

            @Override
            public void hasAll(String who) {}

            @Override
            public void uploaded(String where, long bytes, String who) {
                told.add("took " + bytes);
            }

            @Override
            public void problem(String what) {
                told.add("problem " + what);
            }
        };
        return FilePage.open(
                new FilePage.Settings("127.0.0.1", 0, CODE, "laptop", into, watch), LocalContents.of(holiday), "");
    }

    @Test
    void somebody_with_a_phone_fetches_a_file_and_leaves_another() throws IOException {
        Path into = Files.createDirectories(folder.resolve("into"));
        try (Chromium chromium = Chromium.start();
                FilePage files = serve(into)) {
            String url = "http://localhost:" + files.port() + "/";
            for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
                Page page = chromium.page(390, 844, scheme);
                page.navigate(url);
                page.fill("#code", "7 crossover clokwork");
                page.click("#enter button");
                Chromium.sees(page, "#why", "That is not the code.");
                page.fill("#code", "7 crossover clockwork");
                page.click("#enter button");
                Chromium.sees(page, "#files", "song.ogg", "2.9 MiB", "<img src=x");
                Download song = page.waitForDownload(() -> page.click("text=song.ogg"));
                assertThat(Files.size(song.path())).isEqualTo(3_000_000);
                Path photo = Files.write(folder.resolve("photo ä.jpg"), new byte[2_000_000]);
                page.setInputFiles("#choose", photo);
                Chromium.sees(page, "#sent", "photo ä.jpg", "saved as");
                String name = scheme.name().toLowerCase(Locale.ROOT);
                Chromium.screenshot(page, "files-" + name);
                assertThat(Axe.findings(page, name)).isEmpty();
                assertThat(page.evaluate("() => document.documentElement.scrollWidth"))
                        .as("nothing hangs over the edge")
                        .isEqualTo(390);
                page.context().close();
            }
            // As the QR code has it.
            Page scanned = chromium.page(1280, 800, ColorScheme.LIGHT);
            scanned.navigate(url + "#" + CODE);
            Chromium.sees(scanned, "#title", "Files from laptop");
            Download all = scanned.waitForDownload(() -> scanned.click("#all"));
            assertThat(all.suggestedFilename()).isEqualTo("holiday.zip");
            assertThat(Files.size(all.path())).isGreaterThan(3_000_000);
            Chromium.screenshot(scanned, "files-scanned");
            assertThat(into.resolve("photo ä.jpg")).hasSize(2_000_000);
            scanned.waitForCondition(() -> told.contains("gave holiday.zip"));
            assertThat(told).contains("gave song.ogg", "took 2000000", "gave holiday.zip");
            assertThat(chromium.complaints())
                    .filteredOn(line -> !line.contains("403"))
                    .isEmpty();
        }
    }

    private static void drop(Page page, Path... files) {
        JsonArray paths = new JsonArray();
        List.of(files).forEach(file -> paths.add(file.toString()));
        JsonObject data = new JsonObject();
        data.add("items", new JsonArray());
        data.add("files", paths);
        data.addProperty("dragOperationsMask", 1);
        CDPSession session = page.context().newCDPSession(page);
        for (String type : List.of("dragEnter", "dragOver", "drop")) {
            JsonObject event = new JsonObject();
            event.addProperty("type", type);
            event.addProperty("x", 100);
            event.addProperty("y", 100);
            event.add("data", data);
            session.send("Input.dispatchDragEvent", event);
        }
    }

    @Test
    @Tag("chromium") // WebDriver BiDi cannot drop files.
    void a_folder_cannot_be_dropped_and_who_comes_back_is_the_same() throws IOException {
        Path into = Files.createDirectories(folder.resolve("into"));
        try (Chromium chromium = Chromium.start();
                FilePage files = serve(into)) {
            Page page = chromium.page(390, 844, ColorScheme.LIGHT);
            page.navigate("http://localhost:" + files.port() + "/#" + CODE);
            Chromium.sees(page, "#title", "Files from laptop");
            Path note = Files.writeString(folder.resolve("note.txt"), "blue");
            drop(page, folder.resolve("holiday"), note);
            Chromium.sees(page, "#why", "A folder cannot be uploaded");
            Chromium.sees(page, "#sent", "note.txt", "saved as note.txt");
            assertThat(page.querySelectorAll("#sent li")).hasSize(1);
            Object link = page.getAttribute("#all", "href");
            page.reload();
            Chromium.sees(page, "#title", "Files from laptop");
            assertThat(page.getAttribute("#all", "href")).isEqualTo(link);
        }
    }

    @Test
    @SuppressWarnings("try") // The program ends while the page is open.
    void a_typed_code_and_an_unconfirmed_upload_outlast_a_reload_and_the_page_reports_the_end() throws IOException {
        Path into = Files.createDirectories(folder.resolve("into"));
        try (Chromium chromium = Chromium.start();
                FilePage files = serve(into)) {
            Page page = chromium.page(390, 844, ColorScheme.LIGHT);
            page.navigate("http://localhost:" + files.port() + "/");
            page.fill("#code", CODE);
            page.click("#enter button");
            Chromium.sees(page, "#title", "laptop");
            page.evaluate("() => { XMLHttpRequest.prototype.send = function () { this.onerror(); }; }");
            page.setInputFiles("#choose", Files.writeString(folder.resolve("note.txt"), "blue"));
            Chromium.sees(page, "#sent", "not sent yet: the connection was lost");
            assertThat(page.evaluate("async () => (await (await import('/pending.js')).remembered()).length"))
                    .isEqualTo(1);
            assertThat(page.evaluate("() => dispatchEvent(new Event('beforeunload', { cancelable: true }))"))
                    .isEqualTo(false);

            page.reload();
            Chromium.sees(page, "#sent", "saved as note.txt");
            assertThat(into.resolve("note.txt")).hasContent("blue");
            page.waitForDownload(() -> page.click("#all")).path();
            files.close();
            Chromium.sees(page, "#state", "The transfer is over");
            assertThat(page.locator("#well:visible, a[href]:visible").count()).isZero();
            Chromium.screenshot(page, "files-ended");
        }
    }

    @Test
    void the_page_counts_as_open_until_its_visitor_presses_done_or_leaves() throws IOException {
        try (Chromium chromium = Chromium.start();
                FilePage files = serve(folder.resolve("into"))) {
            String url = "http://localhost:" + files.port() + "/";
            Page page = chromium.page(390, 844, ColorScheme.LIGHT);
            page.navigate(url);
            page.fill("#code", "Open " + url + "#" + CODE + ".");
            page.click("#enter button");
            page.waitForDownload(() -> page.click("#all")).path();
            assertThat(files.isOpenInBrowser()).isTrue();
            assertThat(page.locator("#files a").first().boundingBox().height).isGreaterThanOrEqualTo(44);
            page.click("#done");
            Chromium.sees(page, "#state", "You have finished");
            Scripts.eventually(() -> assertThat(files.isOpenInBrowser()).isFalse());
            page.reload();
            page.waitForSelector("#done");
            assertThat(files.isOpenInBrowser()).isTrue();
            page.navigate("about:blank");
            Scripts.eventually(() -> assertThat(files.isOpenInBrowser()).isFalse());
        }
    }

    @Test
    void files_that_agree_in_name_size_and_time_are_both_saved_and_a_failed_download_is_reported() throws IOException {
        Path into = folder.resolve("into");
        Path[] scans = new Path[2];
        for (int i = 0; i < scans.length; i++) {
            scans[i] = Files.createDirectory(folder.resolve("s" + i)).resolve("scan.txt");
            Files.setLastModifiedTime(Files.writeString(scans[i], "scan" + i), FileTime.fromMillis(1_000_000_000_000L));
        }
        try (Chromium chromium = Chromium.start();
                FilePage files = serve(into)) {
            Page page = chromium.page(390, 844, ColorScheme.LIGHT);
            page.navigate("http://localhost:" + files.port() + "/#" + CODE);
            page.waitForSelector("#done");
            page.setInputFiles("#choose", scans);
            Chromium.sees(page, "#sent", "saved as scan.txt", "saved as scan (2).txt");
            assertThat(into.resolve("scan.txt")).hasContent("scan0");
            assertThat(into.resolve("scan (2).txt")).hasContent("scan1");

            Files.write(folder.resolve("holiday/song.ogg"), new byte[3_000_001]);
            page.click("text=song.ogg");
            Chromium.sees(page, "#why", "The download of song.ogg failed");
            Chromium.screenshot(page, "files-failed");
            assertThat(told).filteredOn(line -> line.contains("a file changed")).hasSize(1);
        }
    }
}
