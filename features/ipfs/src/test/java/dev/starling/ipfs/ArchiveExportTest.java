package dev.starling.ipfs;

import static dev.starling.ipfs.HandmadeDag.named;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.ipld.CarReader;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.internal.ipfs.unixfs.Hamt;
import dev.starling.internal.ipfs.unixfs.TarWriter;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The partial CAR files and the TAR files of a retrieval, whose blocks come from another peer. */
class ArchiveExportTest extends SimulatedPeers {
    private final HandmadeDag dag = new HandmadeDag();
    private final Link a = dag.raw("aaaa");
    private final Link b = dag.raw("bbbb");
    private final Link half = dag.file(List.of(a, b), 4);
    /** The text aaaabbbbaaaabbbb, whose halves are the same block. */
    private final Link file = dag.file(List.of(half, half), 8);

    private final Link root = dag.directory(named("file", file), named("other", b));

    private Ipfs client() {
        Peer provider = newPeer();
        start(provider, DIRECT.store(dag.store()));
        return start(newPeer(), DIRECT, provider);
    }

    private List<Cid> car(Link top, String path, CarSelection selection) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (IpfsRetrieval retrieval = client().retrieve(top.cid())) {
            retrieval.exportCar(IpfsPath.of(top.cid()).resolve(path), selection, out);
        }
        CarReader reader = new CarReader(new ByteArrayInputStream(out.toByteArray()));
        List<Cid> cids = new ArrayList<>();
        for (CarReader.Section section = reader.next(); section != null; section = reader.next()) {
            cids.add(section.cid());
        }
        return cids;
    }

    private static List<Cid> cids(Link... links) {
        return Stream.of(links).map(Link::cid).toList();
    }

    @Test
    void a_car_file_has_the_blocks_of_the_path_and_then_those_of_its_scope() throws IOException {
        assertThat(car(root, "file", CarSelection.block())).isEqualTo(cids(root, file));
        assertThat(car(root, "file", CarSelection.entity())).isEqualTo(cids(root, file, half, a, b));
        assertThat(car(root, "", CarSelection.entity())).isEqualTo(cids(root));
        assertThat(car(root, "", CarSelection.all())).isEqualTo(cids(root, file, half, a, b));
        assertThat(car(root, "", CarSelection.all().withDuplicates(true)))
                .isEqualTo(cids(root, file, half, a, b, half, a, b, b));
    }

    @Test
    void a_byte_range_has_only_its_blocks_even_if_a_repeated_part_is_at_both_edges() throws IOException {
        assertThat(car(file, "", CarSelection.entityBytes(0, 3))).isEqualTo(cids(file, half, a));
        assertThat(car(file, "", CarSelection.entityBytes(7, 8))).isEqualTo(cids(file, half, b, a));
        assertThat(car(file, "", CarSelection.entityBytes(-4, -1))).isEqualTo(cids(file, half, b));
        assertThat(car(file, "", CarSelection.entityBytes(-99, -13))).isEqualTo(cids(file, half, a));
        assertThat(car(file, "", CarSelection.entityBytes(16, Long.MAX_VALUE))).isEqualTo(cids(file));
    }

    private Link sharded(String name, Link entry) {
        long hash = Hamt.hash(Bytes.utf8(name));
        Link inner =
                dag.shard(256, named(Hamt.prefix(Hamt.bucket(hash, 8, 256), 256).text() + name, entry));
        return dag.shard(256, inner.named(Hamt.prefix(Hamt.bucket(hash, 0, 256), 256)));
    }

    @Test
    void the_entity_of_a_sharded_directory_is_its_shards() throws IOException {
        Link directory = sharded("a", a);

        List<Cid> shards = car(directory, "", CarSelection.entity());

        assertThat(shards).hasSize(2);
        assertThat(car(directory, "a", CarSelection.block())).containsExactly(shards.get(0), shards.get(1), a.cid());
    }

    @Test
    void blocks_with_an_identity_hash_are_left_out() throws IOException {
        Cid inline = Cid.v1(Cid.RAW, new Multihash(Multihash.IDENTITY, Bytes.utf8("x")));
        Link directory = dag.directory(new Link(inline, Bytes.utf8("x"), 1));

        assertThat(car(directory, "", CarSelection.all().withDuplicates(true))).isEqualTo(cids(directory));
    }

    @Test
    void a_few_blocks_that_repeat_endlessly_exceed_the_limits() {
        Link top = dag.directory();
        for (int level = 0; level < 40; level++) {
            top = dag.directory(named("a", top), named("b", top));
        }
        Cid cid = top.cid();
        Ipfs ipfs = start(newPeer(), DIRECT.store(dag.store()).limits(DagLimits.DEFAULT.entriesMax(1000)));
        OutputStream nowhere = OutputStream.nullOutputStream();
        try (IpfsRetrieval retrieval = ipfs.retrieve(cid)) {
            assertFails(
                    PeerException.Code.TOO_LARGE,
                    "1000",
                    () -> retrieval.exportCar(
                            IpfsPath.of(cid), CarSelection.all().withDuplicates(true), nowhere));
        }
        try (IpfsRetrieval retrieval = ipfs.retrieve(cid)) {
            assertFails(PeerException.Code.TOO_LARGE, "1000", () -> retrieval.exportTar(cid, nowhere));
        }
    }

    /** Returns each header as its type, its name and the content that follows it. */
    private List<String> tar(Link top) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (IpfsRetrieval retrieval = client().retrieve(top.cid())) {
            retrieval.exportTar(top.cid(), out);
        }
        String archive = out.toString(ISO_8859_1);
        List<String> entries = new ArrayList<>();
        int at = 0;
        while (archive.charAt(at) != 0) {
            int bytes = Integer.parseInt(archive.substring(at + 124, at + 135), 8);
            entries.add((archive.charAt(at + 156) + " " + archive.substring(at, at + 100) + " "
                            + archive.substring(at + 512, at + 512 + bytes))
                    .replace("\0", "")
                    .replace(top.cid().toString(), "CID"));
            at += 512 + Math.ceilDiv(bytes, 512) * 512;
        }
        assertThat(archive.substring(at)).isEqualTo("\0".repeat(1024));
        return entries;
    }

    @Test
    void a_tar_file_has_all_entries_below_one_directory() throws IOException {
        String longName = "n".repeat(120);
        Link top = dag.directory(named("file", file), named("sub", sharded(longName, a)));

        assertThat(tar(top))
                .startsWith(
                        "5 CID/ ", "0 CID/file aaaabbbbaaaabbbb", "5 CID/sub/ ", "L ././@LongLink CID/sub/" + longName)
                .hasSize(5)
                .last()
                .asString()
                .endsWith("n aaaa");
    }

    @Test
    void a_tar_file_refuses_names_that_could_lead_out_of_its_directory() {
        for (Link unsafe : List.of(
                dag.directory(named("..", a)),
                dag.directory(named("x/y", a)),
                dag.directory(named("..\\y", a)),
                dag.directory(named("x\\..\\..", a)),
                dag.directory(named("..\0", a)),
                dag.directory(named("x", a), named("x", root)))) {
            assertFails(PeerException.Code.PROTOCOL, "would not be safe", () -> tar(unsafe));
        }
    }

    @Test
    void a_size_of_eight_gibibytes_or_more_is_written_in_binary() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new TarWriter(out).beginFile(Bytes.utf8("large"), 1L << 33);

        ByteBuffer header = ByteBuffer.wrap(out.toByteArray());
        assertThat(header.getInt(124)).isEqualTo(0x8000_0000);
        assertThat(header.getLong(128)).isEqualTo(1L << 33);
    }

    @Test
    void the_small_files_of_a_tar_file_do_not_each_take_a_round_trip() throws IOException {
        Link[] files = new Link[200];
        for (int index = 0; index < files.length; index++) {
            files[index] = named("file " + index, dag.raw("content " + index));
        }
        Duration began = world.elapsed();

        assertThat(tar(dag.directory(files))).hasSize(201);
        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void exported_blocks_are_cached_and_a_local_retrieval_does_not_fetch() throws IOException {
        Ipfs ipfs = client();
        try (IpfsRetrieval remote = ipfs.retrieve(file.cid());
                IpfsRetrieval local = ipfs.retrieveLocally(file.cid())) {
            remote.exportTar(file.cid(), OutputStream.nullOutputStream());

            assertThat(local.copyRange(file.cid(), 0, 99, OutputStream.nullOutputStream()))
                    .isEqualTo(16);
            assertFails(PeerException.Code.NOT_FOUND, "missing", () -> local.stat(root.cid()));
        }
    }
}
