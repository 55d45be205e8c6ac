package dev.starling.ipfs;

import static dev.starling.ipfs.HandmadeDag.named;
import static dev.starling.peer.PeerException.Code.PROTOCOL;
import static dev.starling.peer.PeerException.Code.TOO_LARGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Malformed and oversized DAGs are refused quickly, and unusual ones are read. */
class UntrustedDagTest extends SimulatedPeers {
    private final HandmadeDag dag = new HandmadeDag();
    private final MemoryDestination saved = new MemoryDestination();

    private Ipfs holder(DagLimits limits) {
        return Ipfs.on(newPeer(), DIRECT.store(dag.store()).limits(limits));
    }

    private void get(Link root) {
        holder(DagLimits.DEFAULT).get(IpfsPath.of(root.cid()), saved);
    }

    private Link repeatedFile(int levels) {
        Link link = dag.raw("x");
        for (int level = 0; level < levels; level++) {
            link = dag.file(Collections.nCopies(128, link), 1L << (7 * level));
        }
        return link;
    }

    @Test
    void a_file_that_expands_to_terabytes_is_refused_before_anything_is_written() {
        Link bomb = repeatedFile(6);
        assertFails(TOO_LARGE, "at least 4398046511104 bytes", () -> get(bomb));
        assertFails(
                TOO_LARGE,
                "at least 4398046511104 bytes",
                () -> cat(holder(DagLimits.DEFAULT), IpfsPath.of(bomb.cid())));
        assertThat(saved.files).isEmpty();
    }

    @Test
    @Tag("large")
    void a_file_of_endless_tiny_blocks_is_refused() {
        Link link = dag.raw("x");
        for (int level = 0; level < 35; level++) {
            link = dag.file(List.of(link, link), 1L << level);
        }
        IpfsPath narrow = IpfsPath.of(link.cid());
        IpfsPath wide = IpfsPath.of(repeatedFile(5).cid());
        Ipfs ipfs = holder(DagLimits.DEFAULT);
        assertFails(TOO_LARGE, "too many tiny blocks", () -> cat(ipfs, narrow));
        assertFails(TOO_LARGE, "open links", () -> cat(ipfs, wide));
    }

    @Test
    void directories_that_multiply_are_refused_after_their_distinct_blocks() {
        Link left = dag.raw("left");
        Link right = dag.raw("right");
        for (int level = 0; level < 100; level++) {
            Link next = dag.directory(named("a", left), named("b", right));
            right = dag.directory(named("c", left), named("d", right));
            left = next;
        }
        Link root = left;
        assertFails(TOO_LARGE, "entries, more than the limit of 1000000", () -> get(root));
        assertThat(saved.directories).hasSizeLessThan(200);
    }

    /** Returns a directory that contains the entry 2^levels times. */
    private Link doubled(Link entry, int levels) {
        Link link = dag.directory(entry);
        for (int level = 0; level < levels; level++) {
            link = dag.directory(named("a", link), named("b", link));
        }
        return link;
    }

    private Link symlink(int targetBytes) {
        return dag.node(new ProtoWriter().varint(1, 4).text(2, "t".repeat(targetBytes)), List.of());
    }

    @Test
    void repeated_long_names_and_link_targets_are_refused_before_they_fill_the_memory() {
        Link names = doubled(named("n".repeat(100_000), dag.raw("x")), 12);
        Link prefixes = dag.directory(named("n".repeat(100_000), doubled(named("f", dag.raw("x")), 12)));
        Link targets = doubled(named("link", symlink(4096)), 16);
        for (Link root : List.of(names, prefixes, targets)) {
            assertFails(TOO_LARGE, "longer than the 256000000 bytes", () -> get(root));
        }
        assertThat(saved.directories).hasSizeLessThan(50);
    }

    @Test
    void the_link_targets_of_a_listing_are_limited() {
        Link link = symlink(4096);
        IpfsPath path = IpfsPath.of(dag.directory(IntStream.range(0, 4097)
                        .mapToObj(n -> named("l" + n, link))
                        .toArray(Link[]::new))
                .cid());
        assertFails(
                TOO_LARGE,
                "longer than the 16777216 bytes",
                () -> holder(DagLimits.DEFAULT.entriesMax(5000)).list(path));
    }

    @Test
    void the_small_blocks_of_a_pin_are_limited() {
        IpfsPath path = IpfsPath.of(dag.directory(IntStream.range(0, 20)
                        .mapToObj(n -> named("f" + n, dag.raw("x" + n)))
                        .toArray(Link[]::new))
                .cid());
        assertFails(
                TOO_LARGE,
                "has 13 blocks",
                () -> holder(DagLimits.DEFAULT
                                .bytesMax(1 << 20)
                                .entriesMax(5)
                                .depthMax(2)
                                .linksMax(100))
                        .pin(path));
        assertThat(holder(DagLimits.DEFAULT.entriesMax(20)).pin(path))
                .isEqualTo(path.cid().orElseThrow());
    }

    @Test
    void repeated_files_count_against_the_free_space() {
        Link file = dag.raw("x".repeat(100_000));
        saved.capacityBytes = 1_000_000;
        Link root = dag.directory(
                IntStream.range(0, 20).mapToObj(n -> named("f" + n, file)).toArray(Link[]::new));
        assertFails(TOO_LARGE, "only 1000000 are free", () -> get(root));
        assertThat(saved.files).hasSize(1);
    }

    @Test
    void depth_and_fan_out_are_limited() {
        Link directory = dag.directory();
        Link file = dag.raw("x");
        for (int level = 0; level < 513; level++) {
            directory = dag.directory(named("d", directory));
            file = dag.file(List.of(file), 1);
        }
        for (Link deep : List.of(directory, file)) {
            assertFails(TOO_LARGE, "512 levels", () -> get(deep));
        }
        IpfsPath wide =
                IpfsPath.of(dag.file(Collections.nCopies(11, dag.raw("x")), 1).cid());
        assertFails(
                TOO_LARGE,
                "has 11 links",
                () -> holder(DagLimits.DEFAULT
                                .bytesMax(100)
                                .entriesMax(100)
                                .depthMax(100)
                                .linksMax(10))
                        .stat(wide));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "../x", "/etc/passwd", "a/b"})
    void a_name_that_is_a_path_is_refused(String name) {
        Link file = dag.raw("x");
        assertFails(PROTOCOL, "does not name a file", () -> get(dag.directory(named(name, file))));
        assertFails(PROTOCOL, "not valid UnixFS", () -> get(dag.shard(256, named("00" + name, file))));
        assertThat(saved.files).isEmpty();
    }

    @Test
    void sizes_and_types_must_match_the_parent() {
        assertFails(
                PROTOCOL, "holds 3 bytes, but its parent claims 2", () -> get(dag.file(List.of(dag.raw("abc")), 2)));
        assertFails(PROTOCOL, "another type", () -> get(dag.file(List.of(dag.directory()), 2)));
        assertFails(
                PROTOCOL,
                "1 links but 0 sizes",
                () -> get(dag.node(new ProtoWriter().varint(1, 2), List.of(dag.raw("x")))));
        assertFails(
                PROTOCOL,
                "declares 9 bytes",
                () -> get(dag.node(new ProtoWriter().varint(1, 2).varint(3, 9), List.of())));
    }

    @Test
    void malformed_shards_are_refused() {
        Link inner = dag.shard(256, named("00x", dag.raw("x")));
        assertFails(PROTOCOL, "fanout is 1073741824", () -> get(dag.shard(1 << 30)));
        assertFails(PROTOCOL, "twice", () -> get(dag.shard(256, named("00", inner), named("01", inner))));
        Link deep = Stream.iterate(inner, shard -> dag.shard(256, named("00", shard)))
                .skip(8)
                .findFirst()
                .orElseThrow();
        assertFails(PROTOCOL, "64 bits", () -> get(deep));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1a00", "0a000a00", "1200", "120612000a020155", "0a05"})
    void malformed_dag_pb_is_refused(String hex) {
        assertFails(
                PROTOCOL,
                "not valid UnixFS",
                () -> get(dag.block(Cid.DAG_PB, HexFormat.of().parseHex(hex))));
    }

    @Test
    void mixed_depths_own_data_packed_sizes_identity_cids_and_empty_parts_are_read() throws IOException {
        Link inline = new Link(Cid.v1(Cid.RAW, Multihash.identity(Bytes.utf8("b"))), Bytes.EMPTY, 0);
        Link neverFetched = new Link(Cid.v1(Cid.RAW, Multihash.sha2_256(Bytes.wrap(new byte[32]))), Bytes.EMPTY, 0);
        Link oldLeaf = dag.node(new ProtoWriter().varint(1, 0).text(2, "e"), List.of());
        Link root = dag.node(
                new ProtoWriter().varint(1, 2).text(2, "a").bytes(4, new byte[] {1, 0, 2, 1}),
                List.of(inline, neverFetched, dag.file(List.of(dag.raw("c"), dag.raw("d")), 1), oldLeaf));
        assertThat(cat(holder(DagLimits.DEFAULT), IpfsPath.of(root.cid())))
                .asString()
                .isEqualTo("abcde");
        get(root);
        assertThat(saved.files.get("")).asString().isEqualTo("abcde");
    }

    @Test
    void a_hash_that_cannot_be_verified_is_refused_at_once() {
        Cid sha1 = Cid.v1(Cid.RAW, new Multihash(Multihash.SHA1, Bytes.wrap(new byte[20])));
        assertFails(PeerException.Code.UNSUPPORTED, "type sha1", () -> get(new Link(sha1, Bytes.EMPTY, 0)));
    }
}
