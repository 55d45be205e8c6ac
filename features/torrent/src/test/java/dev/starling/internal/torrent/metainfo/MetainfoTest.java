package dev.starling.internal.torrent.metainfo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** BEP 3, 9, 12, 47, 52. */
class MetainfoTest {
    private static Bencoded read(String text) {
        return Bencoded.read(text.getBytes(StandardCharsets.ISO_8859_1), 100);
    }

    @Test
    void a_bare_percent_sign_in_the_name_does_not_spoil_a_magnet_link() {
        Magnet link = Magnet.parse("magnet:?xt=urn:btih:" + "ab".repeat(20) + "&dn=100%+free%21");

        assertThat(link.name()).isEqualTo("100% free!");
    }

    @Test
    void values_are_numbers_bytes_lists_and_tables() {
        Bencoded table = read("d3:cow3:moo4:spaml1:ai-3eee");

        assertThat(table.text("cow", "")).isEqualTo("moo");
        assertThat(table.items("spam").get(1).number()).contains(-3L);
        assertThat(table.bytes("nothing").isEmpty()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"i-0e", "i03e", "ie", "i1", "5:abc", "l", "d1:a", "x", "i1ei2e", "i99999999999999999999e", "-1:a"
            })
    void what_is_no_value_is_refused_with_the_place(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at byte");
    }

    @Test
    void neither_depth_nor_number_costs_more_than_is_allowed() {
        assertThatThrownBy(() -> read("l".repeat(10_000))).hasMessageContaining("levels");
        assertThatThrownBy(() -> read("l" + "0:".repeat(200) + "e")).hasMessageContaining("too many");
    }

    private static Map<String, byte[]> info() {
        Map<String, byte[]> info = new TreeMap<>();
        info.put("name", Bencode.text("notes"));
        info.put("piece length", Bencode.number(16_384));
        info.put("length", Bencode.number(20_000));
        info.put("pieces", Bencode.bytes(new byte[40]));
        return info;
    }

    private static Metainfo torrent(Map<String, byte[]> info) {
        return Metainfo.read(Bencode.table(Map.of("info", Bencode.table(info))));
    }

    private static byte[] file(long length, String... path) {
        List<byte[]> names = new ArrayList<>();
        for (String name : path) {
            names.add(Bencode.text(name));
        }
        return Bencode.table(Map.of("length", Bencode.number(length), "path", Bencode.list(names)));
    }

    private static Map<String, byte[]> folder(byte[]... files) {
        Map<String, byte[]> info = info();
        info.remove("length");
        info.put("files", Bencode.list(List.of(files)));
        return info;
    }

    @Test
    void a_file_has_pieces_of_which_the_last_is_shorter() {
        Metainfo torrent = torrent(info());

        assertThat(torrent.pieces()).isEqualTo(2);
        assertThat(torrent.bytesOf(1)).isEqualTo(20_000 - 16_384);
        assertThat(torrent.files()).extracting(Metainfo.File::path).containsExactly("notes");
    }

    @Test
    void what_it_is_known_by_is_the_hash_of_the_bytes_as_they_were_written() {
        // Its keys stand in no order; written anew it would be another torrent.
        String info = "d6:lengthi1e4:name1:x12:piece lengthi16384e6:pieces20:aaaaaaaaaaaaaaaaaaaa3:cow3:mooe";
        Metainfo torrent = Metainfo.read(("d4:info" + info + "e").getBytes(StandardCharsets.ISO_8859_1));

        assertThat(torrent.info().text()).isEqualTo(info);
        assertThat(Metainfo.read(torrent.encode()).infoHash()).isEqualTo(torrent.infoHash());
    }

    @Test
    void paths_are_confined_to_the_folder() {
        Map<List<String>, String> expected = Map.of(
                List.of("..", "x"), "x",
                List.of("", "a"), "a",
                List.of("/etc/../passwd"), "etc/passwd",
                List.of("a\0b"), "a_b",
                List.of("."), "_",
                List.of(""), "_",
                List.of(), "_");
        expected.forEach((path, confined) -> {
            Metainfo torrent = torrent(folder(file(20_000, path.toArray(String[]::new))));
            assertThat(torrent.files().getFirst().path()).isEqualTo(confined);
            assertThat(torrent.attributes().getFirst().originalPath()).contains(String.join("/", path));
        });
    }

    @ParameterizedTest
    @CsvSource({"System R1/beta2,System R1/beta2", "/etc/passwd,etc/passwd", "..,_"})
    void the_name_is_confined_too(String written, String expected) {
        Map<String, byte[]> info = info();
        info.put("name", Bencode.text(written));

        assertThat(torrent(info).name()).isEqualTo(expected);
        assertThat(torrent(info).originalName().orElse(expected)).isEqualTo(written);
    }

    @Test
    void colliding_paths_are_kept_for_web_seeds() {
        assertThat(torrent(folder(file(10_000, "a"), file(5_000, "a"), file(5_000, "a", "b")))
                        .files())
                .extracting(Metainfo.File::path)
                .containsExactly("a", "a", "a/b");
    }

    @Test
    void links_need_no_length_and_an_empty_last_element_means_a_folder() {
        byte[] link = "d4:attr1:l4:pathl6:lateste12:symlink pathl3:lib2:v2ee".getBytes(StandardCharsets.US_ASCII);
        List<Metainfo.Attributes> all = torrent(folder(file(20_000, "lib", "v2"), link, file(0, "empty", "")))
                .attributes();

        assertThat(all).extracting(one -> one.link().orElse("")).containsExactly("", "lib/v2", "");
        assertThat(all).extracting(Metainfo.Attributes::folder).containsExactly(false, false, true);
    }

    @Test
    void names_are_decoded_in_the_declared_encoding_and_trailing_bytes_are_ignored() {
        Map<String, byte[]> info = info();
        info.put("name", Bencode.bytes(Bytes.fromHex("b5dad2bbcad7")));
        byte[] file = Bencode.table(Map.of("info", Bencode.table(info), "encoding", Bencode.text("GBK")));

        assertThat(Metainfo.read(concat(file, new byte[] {' ', 0})).name()).isEqualTo("\u7b2c\u4e00\u9996");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "magnet:?dn=x&amp;xt=urn:btih:HASH&amp;tr=udp%3A%2F%2Fx%3A1",
                "magnet:?xt=urn:btih:HASH&#38;dn=x&amp;amp;tr=udp://x:1",
                "magnet:?xt=urn:btih:HASH\\u0026dn=x\\u0026tr=udp://x:1",
                " <magnet:?xt=urn:btih:HASH&dn=x\n  &tr=udp://x:1>.",
                "MAGNET:?XT=URN:BTIH:HASH&DN=x&TR=UDP://x:1"
            })
    void a_magnet_link_is_read_as_it_is_pasted(String pasted) {
        String hash = "AB".repeat(20);

        assertThat(Magnet.parse(pasted.replace("HASH", hash)))
                .isEqualTo(new Magnet(Bytes.fromHex(hash), "x", List.of("udp://x:1"), List.of()));
    }

    @ParameterizedTest
    @CsvSource({"piece length,0", "piece length,4294967296", "length,-5", "length,2000000"})
    void numbers_that_cannot_be_are_refused(String field, long number) {
        Map<String, byte[]> info = info();
        info.put(field, Bencode.number(number));

        assertThatThrownBy(() -> torrent(info)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void files_that_are_longer_together_than_a_number_can_say_are_refused() {
        assertThatThrownBy(() -> torrent(folder(file(Long.MAX_VALUE, "a"), file(Long.MAX_VALUE, "b"))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static Bytes sha256(byte[]... parts) {
        return Bytes.wrap(Hashes.sha256(parts));
    }

    private static byte[] leaf(long length, Bytes root) {
        return Bencode.table(Map.of(
                "", Bencode.table(Map.of("length", Bencode.number(length), "pieces root", Bencode.bytes(root)))));
    }

    @Test
    void in_version_2_each_piece_ends_with_its_file_and_has_a_tree_of_blocks() {
        byte[] block = new byte[16 << 10];
        byte[] end = new byte[100];
        byte[] nothing = new byte[32];
        // Pieces of two blocks; a file of three blocks and a bit, and one that is shorter than a piece.
        Bytes whole = sha256(sha256(block).backingArray(), sha256(block).backingArray());
        Bytes last = sha256(sha256(block).backingArray(), sha256(end).backingArray());
        Bytes root = sha256(whole.backingArray(), last.backingArray());
        Map<String, byte[]> info = new TreeMap<>();
        info.put("name", Bencode.text("holiday"));
        info.put("piece length", Bencode.number(2 * block.length));
        info.put("meta version", Bencode.number(2));
        info.put(
                "file tree",
                Bencode.table(
                        Map.of("a", leaf(3L * block.length + end.length, root), "b", leaf(end.length, sha256(end)))));
        byte[] layers = Bencode.bytes(Bytes.concat(whole, last));
        byte[] file = concat(
                "d4:info".getBytes(StandardCharsets.US_ASCII),
                Bencode.table(info),
                "12:piece layersd".getBytes(StandardCharsets.US_ASCII),
                Bencode.bytes(root),
                layers,
                "ee".getBytes(StandardCharsets.US_ASCII));
        Metainfo torrent = Metainfo.read(file);

        assertThat(torrent.canBeFetched()).isTrue();
        assertThat(List.of(torrent.bytesOf(0), torrent.bytesOf(1), torrent.bytesOf(2)))
                .containsExactly(2 * block.length, block.length + end.length, end.length);
        assertThat(torrent.bytes()).isEqualTo(3L * block.length + 2 * end.length);
        for (int piece = 0; piece < 3; piece++) {
            PieceHash hash = torrent.hashOf(piece);
            byte[] zeros = new byte[torrent.bytesOf(piece)];
            hash.update(zeros, 0, 7);
            hash.update(zeros, 7, zeros.length - 7);
            assertThat(torrent.isPiece(piece, hash.end().backingArray())).isTrue();
        }
        // A tree has two, four, eight … places; what is missing is zeros.
        assertThat(PieceHash.root(List.of(whole, whole, last), 4, Bytes.wrap(nothing)))
                .isEqualTo(sha256(
                        sha256(whole.backingArray(), whole.backingArray()).backingArray(),
                        sha256(last.backingArray(), nothing).backingArray()));
        file[file.length - 3]++;
        assertThatThrownBy(() -> Metainfo.read(file)).hasMessageContaining("do not match its files");
    }

    private static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    @Test
    void a_torrent_of_version_2_whose_hashes_are_not_there_is_read_and_cannot_be_fetched() {
        Map<String, byte[]> info = new TreeMap<>();
        info.put("name", Bencode.text("holiday"));
        info.put("piece length", Bencode.number(16_384));
        info.put("meta version", Bencode.number(2));
        byte[] leaf = leaf(20_000, Bytes.wrap(new byte[32]));
        info.put("file tree", Bencode.table(Map.of("a", leaf, "b", Bencode.table(Map.of("c", leaf)))));
        Metainfo torrent = torrent(info);

        assertThat(torrent.files())
                .filteredOn(file -> !file.padding())
                .extracting(Metainfo.File::path)
                .containsExactly("a", "b/c");
        assertThat(torrent.infoHash().length()).isEqualTo(20);
        assertThat(torrent.canBeFetched()).isFalse();
    }

    @Test
    void a_magnet_link_names_the_hash_in_either_alphabet() {
        Bytes hash = Bytes.fromHex("c12fe1c06bba254a9dc9f519b335aa7c1367a88a");
        Magnet digits = Magnet.parse(
                "magnet:?xt=urn:btih:C12FE1C06BBA254A9DC9F519B335AA7C1367A88A&dn=a%20b&tr=udp%3A%2F%2Fx%3A1");
        Magnet letters = Magnet.parse("magnet:?dn=x&xt=urn:btih:YEX6DQDLXISUVHOJ6UM3GNNKPQJWPKEK&x.pe=192.0.2.7:80");

        assertThat(digits.infoHash()).isEqualTo(hash);
        assertThat(digits.name()).isEqualTo("a b");
        assertThat(digits.trackers()).containsExactly("udp://x:1");
        assertThat(letters.infoHash()).isEqualTo(hash);
        assertThat(letters.peers()).hasSize(1);
        // A name is a hint that is not followed, and no fault.
        assertThat(Magnet.parse(digits + "&x.pe=peer.example:6881")).isEqualTo(digits);
        assertThat(Magnet.parse(digits.toString())).isEqualTo(digits);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "magnet:?dn=x",
                "magnet:?xt=urn:btih:12",
                "magnet:?xt=urn:btmh:122012",
                "http://x",
                "magnet:?xt=urn:btih:zz2fe1c06bba254a9dc9f519b335aa7c1367a88a"
            })
    void a_link_without_a_hash_is_refused(String text) {
        assertThatThrownBy(() -> Magnet.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("magnet link");
    }

    @Test
    void link_targets_and_original_paths_are_decoded_in_the_declared_encoding_too() {
        String gbk = "\u00b5\u00da";
        String file = "d8:encoding3:GBK4:infod5:filesld6:lengthi1e4:pathl0:2:" + gbk + "eed4:attr1:l4:pathl1:le"
                + "12:symlink pathl2:" + gbk + "eee4:name3:/" + gbk + "12:piece lengthi16384e6:pieces20:"
                + "x".repeat(20) + "ee";
        Metainfo torrent = Metainfo.read(file.getBytes(StandardCharsets.ISO_8859_1));

        assertThat(torrent.originalName()).contains("/\u7b2c");
        assertThat(torrent.attributes().getFirst().originalPath()).contains("/\u7b2c");
        assertThat(torrent.attributes().getLast().link()).contains("\u7b2c");
    }

    @Test
    void any_private_flag_but_zero_makes_a_torrent_private() {
        Map<String, byte[]> info = info();
        info.put("private", Bencode.number(2));

        assertThat(torrent(info).secret()).isTrue();
    }
}
