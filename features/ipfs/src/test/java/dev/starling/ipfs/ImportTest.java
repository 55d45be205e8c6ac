package dev.starling.ipfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.peer.PeerException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The importer gives Kubo's CIDs, and CAR files have Kubo's bytes. */
class ImportTest extends SimulatedPeers {
    private static final Set<String> LARGE = Set.of(
            "file-zeros",
            "file-1m-less",
            "file-174-chunks",
            "file-174-chunks-more",
            "file-348-chunks-more",
            "file-1024-chunks",
            "file-1024-chunks-more",
            "dir-v0-threshold",
            "dir-v0-threshold-more",
            "dir-v1-threshold",
            "dir-v1-threshold-more",
            "dir-sharded");

    private final Ipfs ipfs = Ipfs.on(newPeer(), DIRECT);

    private void compareWithKubo(boolean large) throws IOException {
        String table;
        try (InputStream in = ImportTest.class.getResourceAsStream("/kubo-cids.csv")) {
            table = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<String[]> rows = table.lines()
                .skip(1)
                .map(line -> line.split(","))
                .filter(row -> LARGE.contains(row[0]) == large)
                .toList();
        assertThat(rows).hasSizeGreaterThanOrEqualTo(10);
        for (String[] row : rows) {
            Source source = Vectors.named(row[0]);
            assertThat(ipfs.computeCid(source, ImportProfile.UNIXFS_V0_2015))
                    .as(row[0])
                    .hasToString(row[1]);
            assertThat(ipfs.computeCid(source, ImportProfile.UNIXFS_V1_2025))
                    .as(row[0])
                    .hasToString(row[2]);
        }
    }

    @Test
    void both_profiles_give_the_cids_of_kubo() throws IOException {
        compareWithKubo(false);
    }

    @Test
    @Tag("slow")
    void so_do_deep_files_and_directories_at_the_sharding_threshold() throws IOException {
        compareWithKubo(true);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 256 << 10, (256 << 10) + 1})
    void a_stream_gets_the_cid_of_the_same_file(int length) throws IOException {
        byte[] content = randomBytes(length);
        for (ImportProfile profile : ImportProfile.values()) {
            Cid cid = ipfs.add(new ByteArrayInputStream(content), profile);
            assertThat(cid).isEqualTo(ipfs.computeCid(Source.file(content), profile));
            assertThat(cat(ipfs, IpfsPath.of(cid))).isEqualTo(content);
        }
    }

    @Test
    void an_exported_car_file_has_the_bytes_of_kubos_export() throws IOException {
        assertThat(Bytes.wrap(Hashes.sha256(exportSample())).hex())
                .isEqualTo("2c6812410a8cd0a66e5c1a2e310d3bf05a59ebf831e90f335e06ed42a1cabbde");
    }

    private byte[] exportSample() throws IOException {
        ByteArrayOutputStream car = new ByteArrayOutputStream();
        ipfs.exportCar(IpfsPath.of(ipfs.add(Vectors.named("dir-symlinks"), ImportProfile.UNIXFS_V0_2015)), car);
        return car.toByteArray();
    }

    @Test
    void car_files_of_both_versions_are_imported() throws IOException {
        byte[] v1 = exportSample();
        ByteBuffer v2 = ByteBuffer.allocate(60 + v1.length + 5).order(ByteOrder.LITTLE_ENDIAN);
        v2.put(HexFormat.of().parseHex("0aa16776657273696f6e02")).position(27);
        v2.putLong(60)
                .putLong(v1.length)
                .putLong(60 + v1.length)
                .position(60)
                .put(v1)
                .put(Bytes.utf8("index").backingArray());
        for (byte[] car : List.of(v1, v2.array())) {
            Ipfs other = Ipfs.on(newPeer(), DIRECT);
            Cid root = other.importCar(Source.file(car)).getFirst();
            assertThat(other.stat(IpfsPath.of(root).resolve("sub/up")).target()).isEqualTo("../file");
        }
    }

    @Test
    void a_car_file_that_is_cut_anywhere_or_changed_is_refused() throws IOException {
        byte[] car = exportSample();
        for (int length = 0; length < car.length; length++) {
            Source.File cut = Source.file(Arrays.copyOf(car, length));
            assertFails(PeerException.Code.PROTOCOL, "a file in memory is ", () -> ipfs.importCar(cut));
        }
        car[car.length - 1] ^= 1;
        assertFails(PeerException.Code.PROTOCOL, "does not match its CID", () -> ipfs.importCar(Source.file(car)));
    }

    @Test
    void the_links_of_dag_cbor_are_followed() throws IOException {
        HandmadeDag dag = new HandmadeDag();
        Link leaf = dag.raw("leaf");
        // {"a": [1.5, link]}
        Link root = dag.block(
                Cid.DAG_CBOR,
                HexFormat.of()
                        .parseHex("a1616182fb3ff8000000000000d82a582500"
                                + leaf.cid().bytes().hex()));
        ipfs.importCar(Source.file(dag.car(root)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ipfs.exportCar(IpfsPath.of(root.cid()), out);
        assertThat(out.toString(StandardCharsets.ISO_8859_1)).endsWith("leaf");
        assertThat(ipfs.stat(IpfsPath.of(root.cid()).resolve("a/1")).cid()).isEqualTo(leaf.cid());
    }

    @Test
    void paths_are_parsed_and_normalized() {
        String cid = "QmbFMke1KXqnYyBBWxB74N4c5SBnJMVAiMNRcGu6x1AwQH";
        String name = "k51qzi5uqu5dlvj2baxnqndepeb86cbk3ng7n3i46uzyxzyqj2xjonzllnv0v8";
        assertThat(IpfsPath.parse(cid + "//a/./b/../c%20/")).hasToString("/ipfs/" + cid + "/a/c%20");
        assertThat(IpfsPath.parse(name + "/x"))
                .isEqualTo(IpfsPath.parse("/ipns/" + name + "/x"))
                .hasToString("/ipns/" + name + "/x");
        assertThatThrownBy(() -> IpfsPath.parse(cid + "/..")).hasMessageContaining("above the root");
        assertThat(IpfsPath.parse("/ipns/example.org").domain()).contains("example.org");
    }

    @Test
    void a_car_file_whose_root_is_the_placeholder_is_refused() throws IOException {
        byte[] car = exportSample();
        Bytes header = Bytes.fromHex("19a265726f6f747381d82a4500015500006776657273696f6e01");
        byte[] rootless = Bytes.concat(header, Bytes.wrap(Arrays.copyOfRange(car, car[0] + 1, car.length)))
                .toArray();

        assertFails(PeerException.Code.PROTOCOL, "names no content", () -> ipfs.importCar(Source.file(rootless)));
    }

    @Test
    void a_wide_directory_is_decoded_once_for_all_reads_of_its_files() {
        Map<String, Source> files = new HashMap<>();
        for (int i = 0; i < 3_000; i++) {
            files.put("f" + i, Source.file(new byte[1 + i % 7]));
        }
        IpfsPath root = IpfsPath.of(ipfs.add(Source.directory(files)));

        for (IpfsLink link : ipfs.links(root)) {
            assertThat(ipfs.stat(root.resolve(link.name())).cid()).isSameAs(link.cid());
        }
    }

    @Test
    void a_file_that_many_versions_of_a_folder_share_is_served_until_the_last_one_is_removed() {
        Source.File shared = Source.file(new byte[100]);
        IpfsPath path = IpfsPath.of(ipfs.computeCid(shared, ImportProfile.UNIXFS_V1_2025));
        List<Cid> versions = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            versions.add(ipfs.add(Source.directory(Map.of("a" + i, shared, "b", Source.file(new byte[100])))));
        }
        Collections.shuffle(versions, new Random(1));

        try (IpfsRetrieval local = ipfs.retrieveLocally(path.cid().orElseThrow())) {
            for (Cid version : versions) {
                assertThat(local.resolve(IpfsPath.of(version).resolve("b")).cid())
                        .isEqualTo(path.cid().orElseThrow());
                assertThat(ipfs.block(path).length()).isEqualTo(100);
                assertThat(ipfs.remove(version)).isTrue();
            }
            assertThatThrownBy(() -> local.block(path.cid().orElseThrow())).isInstanceOf(PeerException.class);
        }
    }
}
