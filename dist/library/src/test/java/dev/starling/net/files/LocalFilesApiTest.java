package dev.starling.net.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Cid;
import dev.starling.internal.transfer.disk.WorkingFiles;
import dev.starling.ipfs.BlockStore;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.io.OutputStream;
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

    @Test
    void removed_content_is_erased_unless_another_pin_holds_it() throws IOException {
        Path photo = Files.write(notes.resolve("photo"), new byte[100_000]);
        try (BlockStore store = IpfsFiles.store(root.resolve("blocks"), 1 << 20);
                SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Peer provider = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
            Peer client = world.peer(options -> options.srp(false));
            Ipfs ipfs = Ipfs.on(client, IpfsOptions.defaults().withoutDht().store(store));
            Cid folder = ipfs.pin(IpfsPath.of(ipfs.add(IpfsFiles.source(notes))));
            Cid file = ipfs.pin(IpfsPath.of(ipfs.add(IpfsFiles.source(photo))));

            ipfs.remove(folder);
            assertThat(store.bytes()).isBetween(100_000L, 100_500L);
            ipfs.remove(file);
            assertThat(store.bytes()).isZero();

            Cid fetched = Ipfs.on(provider, IpfsOptions.defaults().withoutDht()).add(IpfsFiles.source(photo));
            client.connect(provider.addresses().getFirst());
            ipfs.exportCar(IpfsPath.of(fetched), OutputStream.nullOutputStream());
            assertThat(store.bytes()).isPositive();
            store.clearCache();
            assertThat(store.bytes()).isZero();
        }
    }

    @Test
    void a_partial_download_can_be_discarded_but_another_programs_files_stay() throws IOException {
        Path target = root.resolve("film");
        Path part = Files.writeString(root.resolve("film.part"), "half");
        assertThat(IpfsFiles.discard(target)).isFalse();
        Path record = Files.writeString(root.resolve("film.part.has"), "the notes of another program");
        assertThatThrownBy(() -> IpfsFiles.discard(target)).hasMessageContaining("not a partial download");
        assertThat(part).exists();

        Files.delete(part);
        Files.delete(record);
        Listing listing = new Listing("film", false, List.of(new Listing.Entry("film", false, 4, 0644, 0)));
        try (WorkingFiles running = new WorkingFiles(target, listing, 1 << 20)) {
            Files.writeString(part, "half");
            assertThatThrownBy(() -> IpfsFiles.discard(target)).hasMessageContaining("is being written");
        }
        assertThat(IpfsFiles.discard(target)).isTrue();
        assertThat(List.of(part, record)).noneMatch(Files::exists);
    }
}
