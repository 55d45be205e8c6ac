package dev.starling.lab.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LabStoreTest {
    private static final Claim CLAIM = Catalogue.find("rumor-traffic").orElseThrow();

    @TempDir
    Path folder;

    private LabStore store;

    @BeforeEach
    void open() {
        store = new LabStore(folder.resolve("made/when/needed"));
    }

    private Path file() {
        return folder.resolve("made/when/needed/rumor-traffic.csv");
    }

    @Test
    void a_finding_comes_back_as_it_was() throws IOException {
        Finding finding = Laboratory.run(CLAIM, 2, (step, done, of) -> {});
        assertThat(store.read(CLAIM)).isEmpty();
        store.write(finding);
        assertThat(store.read(CLAIM)).contains(new Finding(CLAIM, finding.measured(), finding.verdict(), 0));
    }

    @Test
    void what_is_damaged_or_of_other_parameters_is_run_again() throws IOException {
        store.write(Laboratory.run(CLAIM, 2, (step, done, of) -> {}));
        String whole = Files.readString(file());
        for (String other : List.of(
                "",
                whole.substring(0, whole.length() / 2),
                whole.replaceFirst("# .*", "# 0"),
                whole.replaceAll("[0-9]\n", "x\n"),
                whole.replace("\"", ""))) {
            Files.writeString(file(), other);
            assertThat(store.read(CLAIM)).as(other).isEmpty();
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void a_link_goes_on_leading_where_it_did() throws IOException {
        Path real = Files.writeString(folder.resolve("elsewhere.csv"), "before");
        Files.createDirectories(file().getParent());
        Files.createSymbolicLink(file(), real);
        store.keep("rumor-traffic.csv", "after");
        assertThat(file()).isSymbolicLink();
        assertThat(Files.readString(real)).isEqualTo("after");
        assertThat(folder).isDirectoryNotContaining("glob:**.new");
    }

    @Test
    @Tag("slow")
    void the_report_is_one_page_with_a_plot_for_every_curve() throws IOException {
        Claim curve = Catalogue.find("infect-and-die").orElseThrow();
        store.report(List.of(Laboratory.run(curve, 2, (step, done, of) -> {})));
        String page = Files.readString(file().resolveSibling("report.html"));
        assertThat(page)
                .contains(
                        "<img alt=\"Share of live peers reached versus fanout f\" src=\"data:image/svg+xml;base64,",
                        "π = 1 − e^(−fπ)")
                .contains("<h2>Gossip</h2>", "<dt>f<dd>the fanout", "<b class=holds>holds</b>")
                .contains("<code>starling simulate gossip --peers 10000 --mode push --fanout 2 --policy die")
                .doesNotContain("http:", "https:", "<script");
        assertThat(Files.readString(file().resolveSibling("claims.md"))).contains("| infect-and-die |", "| holds |");
    }

    @Test
    void the_next_run_removes_the_temporary_file_of_a_killed_one() throws IOException {
        Path leftover = Files.createFile(folder.resolve(".starling-01234567-89ab-cdef-0123-456789abcdef.new"));
        Path other = Files.createFile(folder.resolve(".starling-notes.new"));
        new LabStore(folder).keep("claims.md", "text");
        assertThat(leftover).doesNotExist();
        assertThat(other).exists();
    }
}
