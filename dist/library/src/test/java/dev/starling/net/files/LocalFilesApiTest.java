package dev.starling.net.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Cid;
import dev.starling.ipfs.BlockStore;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The public entry points reach the disk code, whose details the features' own tests cover. */
class LocalFilesApiTest {
    @TempDir
    Path root;

    private Path notes;

    @BeforeEach
    void createNotes() throws IOException {
        notes = Files.createDirectory(root.resolve("notes"));
        Files.writeString(notes.resolve("plan.txt"), "soup");
        Files.writeString(notes.resolve(".secret"), "salt");
    }

    @Test
    void folder_contents_list_and_read_what_the_rules_include() {
        try (FolderContents contents = FolderContents.of(List.of(notes), FolderWalk.DEFAULT)) {
            byte[] data = new byte[4];
            contents.read(0, data, 0, data.length);

            assertThat(data).asString(StandardCharsets.UTF_8).isEqualTo("soup");
            assertThat(contents.listing().entries())
                    .extracting(Listing.Entry::path)
                    .containsExactly("plan.txt");
            assertThat(contents.hiddenEntries()).containsExactly(".secret");
        }
    }

    @Test
    void ipfs_copies_a_folder_through_a_block_store_on_the_disk() {
        try (BlockStore store = IpfsFiles.store(root.resolve("blocks"), 1 << 20);
                SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Ipfs ipfs = Ipfs.on(
                    world.peer(options -> options.srp(false)),
                    IpfsOptions.defaults().withoutDht().store(store));
            Cid added = ipfs.add(IpfsFiles.source(notes));
            ipfs.get(IpfsPath.of(added), IpfsFiles.destination(root.resolve("copy")));
        }

        assertThat(root.resolve("copy/plan.txt")).hasContent("soup");
        assertThat(root.resolve("copy/.secret")).doesNotExist();
    }
}
