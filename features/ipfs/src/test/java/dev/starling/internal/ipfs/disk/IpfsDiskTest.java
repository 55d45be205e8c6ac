package dev.starling.internal.ipfs.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.ipfs.BlockStore;
import dev.starling.ipfs.DagLimits;
import dev.starling.ipfs.Destination;
import dev.starling.ipfs.GetResult;
import dev.starling.ipfs.ImportProfile;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.Source;
import dev.starling.net.RealWorld;
import dev.starling.peer.World;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** IPFS content on the disk. */
class IpfsDiskTest {
    private static final IpfsOptions LOCAL = IpfsOptions.defaults().withoutDht().timeout(Duration.ofMillis(1));

    private final World world = RealWorld.open();
    private final Ipfs ipfs = start(LOCAL);

    @TempDir
    private Path folder;

    private Ipfs start(IpfsOptions options) {
        return Ipfs.on(world.peer(peer -> peer.srp(false).listenByDefault(false)), options);
    }

    @AfterEach
    void close() {
        world.close();
    }

    private static Source link(String target) {
        return new Source.Symlink(Bytes.utf8(target));
    }

    private static Source text(String content) {
        return Source.file(Bytes.utf8(content).toArray());
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void a_saved_tree_has_its_cid_again_and_hidden_entries_are_left_out() throws IOException {
        Cid root = ipfs.add(Source.directory(Map.of(
                "zeros", Source.file(new byte[(1 << 20) + 40_000]),
                "empty", text(""),
                "sub", Source.directory(Map.of("up", link("../zeros"), "dangling", link("no/such"))))));
        Path target = folder.resolve("tree");
        GetResult result = ipfs.get(IpfsPath.of(root), IpfsDisk.destination(target));
        assertThat(result.changes()).isEqualTo(new Destination.Changes(List.of(), List.of()));
        assertThat(folder.toFile().list()).containsExactly("tree");
        Files.writeString(target.resolve("sub/.hidden"), "x");
        assertThat(ipfs.add(IpfsDisk.source(target))).isEqualTo(root);
        assertThat(ipfs.add(IpfsDisk.source(target, hidden -> true))).isNotEqualTo(root);
        assertThatThrownBy(() -> ipfs.get(IpfsPath.of(root), IpfsDisk.destination(target)))
                .hasMessageContaining("exists, and is not replaced");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void links_that_could_leave_the_folder_are_left_out_and_names_are_mapped() {
        Cid root = ipfs.add(Source.directory(Map.of(
                "absolute",
                link("/etc"),
                "above",
                link("../x"),
                "here",
                link("."),
                "through",
                link("here/.."),
                "a\0b",
                text("1"),
                "a_b",
                text("2"),
                "n".repeat(300),
                text("3"))));
        Path target = folder.resolve("tree");
        Destination.Changes changes =
                ipfs.get(IpfsPath.of(root), IpfsDisk.destination(target)).changes();
        assertThat(target.toFile().list()).containsExactlyInAnyOrder("here", "a_b", "a_b (2)", "n".repeat(255));
        assertThat(changes.renamed()).hasSize(3);
        assertThat(changes.omitted()).hasSize(3).contains("the link \"above\" to \"../x\" leads out of the folder");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void a_link_that_loses_its_final_slash_is_reported() {
        Cid root = ipfs.add(Source.directory(Map.of("link", link("sub/"))));
        assertThat(ipfs.get(IpfsPath.of(root), IpfsDisk.destination(folder.resolve("tree")))
                        .changes()
                        .renamed())
                .containsExactly(
                        "the link \"link\" points to \"sub\" instead of \"sub/\", because Java removes redundant slashes");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void a_link_whose_target_is_changed_is_reported() {
        Cid root = ipfs.add(Source.directory(Map.of("link", link("a\0b"))));
        assertThat(ipfs.get(IpfsPath.of(root), IpfsDisk.destination(folder.resolve("tree")))
                        .changes()
                        .renamed())
                .containsExactly("the link \"link\" points to \"a_b\", because its target is not a valid name here");
    }

    @Test
    void a_changed_file_is_not_read_and_a_download_resumes_from_its_part() throws IOException {
        byte[] content = new byte[700_000];
        new Random(1).nextBytes(content);
        Path file = Files.write(folder.resolve("file"), content);
        IpfsPath path = IpfsPath.of(ipfs.add(IpfsDisk.source(file), ImportProfile.UNIXFS_V0_2015));
        Path target = folder.resolve("copy");
        Files.write(file, Arrays.copyOf(content, 600_000));
        assertThatThrownBy(() -> ipfs.get(path, IpfsDisk.destination(target))).hasMessageContaining("did not arrive");
        assertThat(target).doesNotExist();
        assertThatThrownBy(() -> ipfs.get(IpfsPath.of(ipfs.add(text("other"))), IpfsDisk.destination(target)))
                .hasMessageContaining("belongs to another download");

        Files.write(file, content);
        assertThat(ipfs.get(path, IpfsDisk.destination(target)).progress().resumedBytes())
                .isEqualTo(512 << 10);
        assertThat(Files.mismatch(file, target)).isEqualTo(-1);
    }

    @Test
    void refused_content_leaves_nothing_behind() {
        Ipfs strict = start(LOCAL.limits(DagLimits.DEFAULT.bytesMax(5)));
        Cid root = strict.add(Source.directory(Map.of("a", text("1234"), "b", text("5678"))));
        assertThatThrownBy(() -> strict.get(IpfsPath.of(root), IpfsDisk.destination(folder.resolve("tree"))))
                .hasMessageContaining("limit of 5");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void damage_to_a_large_block_is_found_after_it_has_been_read() throws IOException {
        byte[] content = new byte[300_000];
        try (BlockStore store = IpfsDisk.store(folder, 64 << 20)) {
            Ipfs cached = start(LOCAL.store(store));
            IpfsPath path = IpfsPath.of(cached.add(new ByteArrayInputStream(content), ImportProfile.UNIXFS_V1_2025));
            assertThat(cached.block(path).toArray()).isEqualTo(content);
            assertThat(cached.block(path).toArray()).isEqualTo(content);

            content[200_000] = 1;
            try (Stream<Path> files = Files.walk(folder.resolve("blocks"))) {
                Files.write(files.filter(Files::isRegularFile).findFirst().orElseThrow(), content);
            }

            assertThatThrownBy(() -> cached.block(path)).hasMessageContaining("did not arrive");
        }
    }

    @Test
    void pins_survive_a_restart_and_a_damaged_block_is_reported() throws IOException {
        Cid cid;
        try (BlockStore store = IpfsDisk.store(folder, 1 << 20)) {
            cid = start(LOCAL.store(store))
                    .add(new ByteArrayInputStream(new byte[] {1, 2, 3}), ImportProfile.UNIXFS_V1_2025);
            assertThatThrownBy(() -> IpfsDisk.store(folder, 1)).hasMessageContaining("another peer has it open");
        }
        List<String> warnings = new CopyOnWriteArrayList<>();
        try (BlockStore store = IpfsDisk.store(folder, 0);
                Stream<Path> files = Files.walk(folder.resolve("blocks"))) {
            Ipfs again = start(LOCAL.store(store).onWarning(warnings::add));
            assertThat(store.pins()).containsExactly(cid);
            assertThat(again.block(IpfsPath.of(cid)).hex()).isEqualTo("010203");
            Files.writeString(files.filter(Files::isRegularFile).findFirst().orElseThrow(), "bad");
            assertThatThrownBy(() -> again.block(IpfsPath.of(cid))).hasMessageContaining("did not arrive");
            assertThat(warnings).singleElement().asString().contains("damaged the block " + cid);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void names_and_link_targets_that_are_not_utf_8_are_saved_and_added_with_their_bytes() {
        Bytes latin = Bytes.fromHex("6772fc6e");
        Source.Directory inner = () -> Map.of(Bytes.fromHex("e42b25"), text("a"), Bytes.fromHex("f62b25"), text("b"));
        Source link = new Source.Symlink(Bytes.concat(Bytes.utf8("./"), latin, Bytes.fromHex("2fe42b25")));
        Cid root = ipfs.add((Source.Directory) () -> Map.of(latin, inner, Bytes.utf8("link"), link));
        Path target = folder.resolve("tree");
        assertThat(ipfs.get(IpfsPath.of(root), IpfsDisk.destination(target)).changes())
                .isEqualTo(new Destination.Changes(List.of(), List.of()));
        assertThat(ipfs.add(IpfsDisk.source(target))).isEqualTo(root);
        assertThat(target.resolve("link")).hasContent("a");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has /proc.")
    void a_virtual_file_has_the_size_of_its_content() throws IOException {
        Path virtual = Path.of("/proc/version");
        assertThat(IpfsDisk.file(virtual).bytes()).isEqualTo(Files.readAllBytes(virtual).length);
    }
}
