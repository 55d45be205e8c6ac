package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.programs.local.FolderUnits;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.torrent.disk.DownloadTarget;
import dev.starling.internal.torrent.disk.FileSelection;
import dev.starling.internal.torrent.metainfo.Metainfo;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultSyncTest {
    @Test
    void a_withdrawn_result_in_a_subfolder_stays_deleted() throws IOException {
        PowerCuts.check(
                root -> {
                    FolderUnits units = FolderUnits.of(Files.createDirectory(root.resolve("in")), root.resolve("out"));
                    units.store("a/b", new byte[1]);
                    FileSync.tree(root);
                    units.forget("a/b");
                    units.sync();
                },
                root -> assertThat(Files.exists(root.resolve("out/a/b"))).isFalse());
    }

    @Test
    void the_name_of_a_torrent_that_a_killed_process_has_completed_becomes_durable() throws IOException {
        PowerCuts.check(
                root -> {
                    FileSync.file(Files.writeString(root.resolve("a"), "x"));
                    Bytes info =
                            Bytes.utf8("d6:lengthi1e4:name1:a12:piece lengthi16384e6:pieces20:" + "h".repeat(20) + "e");
                    new DownloadTarget(root, null, FileSelection.ALL)
                            .open(Metainfo.ofInfo(info, List.of()))
                            .close();
                },
                root -> assertThat(Files.exists(root.resolve("a"))).isTrue());
    }
}
