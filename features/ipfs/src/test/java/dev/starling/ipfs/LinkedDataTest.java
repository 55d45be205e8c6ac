package dev.starling.ipfs;

import static dev.starling.ipfs.HandmadeDag.named;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException.Code;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Content that is not a plain UnixFS tree with UTF-8 names. */
class LinkedDataTest extends SimulatedPeers {
    private final HandmadeDag dag = new HandmadeDag();
    private final Link photo = dag.raw("photo");
    private final Link folder = dag.directory(named("a.jpg", photo));
    /** The block is {"files": [link]}. */
    private final Link index = dag.block(
            Cid.DAG_CBOR,
            Bytes.fromHex("a16566696c657381d82a582500" + folder.cid().bytes().hex())
                    .toArray());

    private final String json = "{\"name\":\"Ann\",\"in\":{\"dex\":{\"/\":\"" + index.cid() + "\"}}}";
    private final Link metadata = dag.block(Cid.DAG_JSON, Bytes.utf8(json).toArray());
    private final IpfsPath top = IpfsPath.of(metadata.cid());

    private Ipfs client() {
        Peer provider = newPeer();
        start(provider, DIRECT.store(dag.store()));
        return start(newPeer(), DIRECT, provider);
    }

    private static byte[] export(Ipfs ipfs, Link root) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ipfs.exportCar(IpfsPath.of(root.cid()), out);
        return out.toByteArray();
    }

    @Test
    void a_path_leads_through_dag_json_dag_cbor_and_a_directory() throws IOException {
        Ipfs ipfs = client();
        IpfsPath path = top.resolve("in/dex/files/0/a.jpg");
        assertThat(cat(ipfs, path)).asString().isEqualTo("photo");
        assertThat(ipfs.resolve(path).cids()).containsExactly(metadata.cid(), index.cid(), folder.cid(), photo.cid());
        assertFails(Code.NOT_FOUND, "/in/dex/files has no entry \"1\"", () -> ipfs.stat(top.resolve("in/dex/files/1")));
        assertFails(Code.NOT_FOUND, "/name has no entry \"x\"", () -> ipfs.stat(top.resolve("name/x")));
    }

    @Test
    void a_value_inside_a_block_can_be_encoded_but_is_not_a_file() {
        Ipfs ipfs = client();
        IpfsPath files = top.resolve("in/dex/files");
        assertThat(ipfs.resolve(files).cid()).isEqualTo(index.cid());
        assertThat(ipfs.resolve(files).remainder()).containsExactly(Bytes.utf8("files"));
        assertThat(ipfs.encode(files, IpldCodec.DAG_JSON).text()).isEqualTo("[{\"/\":\"" + folder.cid() + "\"}]");
        assertFails(Code.UNSUPPORTED, "cannot be encoded as json", () -> ipfs.encode(files, IpldCodec.JSON));
        assertFails(Code.UNSUPPORTED, "is a value inside the block " + index.cid(), () -> cat(ipfs, files));
    }

    @Test
    void an_export_an_import_and_a_pin_include_everything_that_is_linked() throws IOException {
        Ipfs ipfs = client();
        Ipfs importer = start(newPeer(), DIRECT);
        assertThat(importer.importCar(Source.file(export(ipfs, metadata)))).containsExactly(metadata.cid());
        assertThat(cat(importer, IpfsPath.of(photo.cid()))).asString().isEqualTo("photo");
        ipfs.pin(top);
        assertThat(ipfs.store().size(photo.cid().hash())).isEqualTo(5);
    }

    @Test
    void a_download_saves_a_block_as_a_file_and_reports_the_links_that_it_has_not_followed() {
        MemoryDestination saved = new MemoryDestination();
        Link root = dag.directory(named("meta", metadata));
        GetResult result = client().get(IpfsPath.of(root.cid()), saved);
        assertThat(saved.files.get("/meta")).asString().isEqualTo(json);
        assertThat(result.changes().omitted()).singleElement().asString().contains("behind 1 link");
    }

    @Test
    void an_unknown_codec_is_called_unsupported_and_does_not_hide_the_other_entries() {
        Link root = dag.directory(named("git", dag.block(0x78, new byte[3])), named("meta", metadata));
        Ipfs ipfs = client();
        IpfsPath path = IpfsPath.of(root.cid());
        assertThat(ipfs.list(path)).extracting(IpfsEntry::bytes).containsExactly(3L, (long) json.length());
        assertFails(Code.UNSUPPORTED, "codec 0x78, which is not supported", () -> cat(ipfs, path.resolve("git")));
    }

    @Test
    void names_that_differ_only_in_bytes_that_are_not_utf_8_stay_distinct() throws IOException {
        Bytes name = Bytes.fromHex("6772fc6e");
        Link root = dag.directory(dag.raw("other").named(Bytes.fromHex("6772e46e")), photo.named(name));
        Ipfs ipfs = client();
        IpfsPath path = IpfsPath.of(root.cid());
        try (IpfsRetrieval retrieval = ipfs.retrieve(root.cid())) {
            assertThat(retrieval.links(root.cid(), count -> {})).hasSize(2).containsKey(name);
        }
        assertThat(path.child(name).toUrlPath()).isEqualTo(path + "/gr%FCn");
        assertThat(cat(ipfs, IpfsPath.parseUrlPath(path + "/gr%fcn")))
                .asString()
                .isEqualTo("photo");
    }

    @ParameterizedTest
    @ValueSource(longs = {Multihash.SHA2_256, Multihash.SHA2_512, Multihash.BLAKE2B_256})
    void the_empty_block_needs_no_provider_under_any_hash(long code) throws IOException {
        Ipfs alone = start(newPeer(), DIRECT);
        for (int digestBytes : new int[] {20, 32}) {
            Multihash hash = Objects.requireNonNull(Blocks.hash(code, digestBytes, ByteBuffer.allocate(0)));
            assertThat(cat(alone, IpfsPath.of(Cid.v1(Cid.RAW, hash)))).isEmpty();
        }
    }

    @Test
    void an_export_has_a_section_for_an_identity_block_but_a_pin_does_not_store_it() throws IOException {
        Cid inline = Cid.v1(Cid.RAW, new Multihash(Multihash.IDENTITY, Bytes.utf8("hi")));
        Link root = dag.directory(new Link(inline, Bytes.utf8("small"), 2));
        Ipfs ipfs = client();
        assertThat(Bytes.wrap(export(ipfs, root)).hex())
                .endsWith("08" + inline.bytes().hex() + "6869");
        ipfs.pin(IpfsPath.of(root.cid()));
        assertThat(ipfs.store().size(inline.hash())).isNegative();
    }

    @Test
    void the_roots_of_a_car_file_that_names_none_are_the_blocks_that_nothing_links() {
        Link loose = dag.raw("loose");
        byte[] car = dag.car(metadata);
        Bytes rootless = Bytes.concat(
                Bytes.fromHex("11a265726f6f7473806776657273696f6e01"),
                Bytes.wrap(Arrays.copyOfRange(car, car[0] + 1, car.length)));
        assertThat(start(newPeer(), DIRECT).importCar(Source.file(rootless.toArray())))
                .containsExactly(metadata.cid(), loose.cid());
    }

    @Test
    void a_truncated_car_file_and_an_ordinary_file_get_different_advice() {
        Ipfs ipfs = start(newPeer(), DIRECT);
        byte[] car = dag.car(metadata);
        Source.File truncated = Source.file(Arrays.copyOf(car, car.length - 1));
        assertFails(Code.PROTOCOL, "get a complete copy", () -> ipfs.importCar(truncated));
        Source.File endsInLength =
                Source.file(Bytes.concat(Bytes.wrap(car), Bytes.fromHex("80")).toArray());
        assertFails(Code.PROTOCOL, "get a complete copy", () -> ipfs.importCar(endsInLength));
        assertFails(Code.PROTOCOL, "add it instead", () -> ipfs.importCar(Source.file(randomBytes(500))));
    }
}
