package dev.starling.internal.ipfs.ipld;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CodecsTest {
    private static final Cid LINK = Cid.parse("bafkqaaa");

    private static ByteBuffer block(Bytes bytes) {
        return ByteBuffer.wrap(bytes.toArray());
    }

    private static Bytes convert(long from, Bytes block, long to) {
        return Codecs.encode(to, Codecs.decode(from, block(block)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            83f6f5f4                | [null,true,false]
            84171818190100 20       | [23,24,256,-1]
            1bffffffffffffffff      | 18446744073709551615
            3bffffffffffffffff      | -18446744073709551616
            fb3ff8000000000000      | 1.5
            fb4059000000000000      | 100.0
            fb8000000000000000      | -0.0
            fb7e37e43c8800759c      | 1e+300
            fbbe7ad7f29abcaf48      | -1e-7
            68 220a1f c3bc e282ac   | "\\"\\n\\u001fü€"
            64f09f90a6              | "🐦"
            420102                  | {"/":{"bytes":"AQI"}}
            d82a450001550000        | {"/":"bafkqaaa"}
            a2 616201 62616102      | {"aa":2,"b":1}
            a1612f01                | {"/":1}
            """)
    void canonical_dag_cbor_and_dag_json_convert_into_each_other(String hex, String json) {
        Bytes cbor = Bytes.fromHex(hex.replace(" ", ""));
        assertThat(convert(Cid.DAG_CBOR, cbor, Cid.DAG_JSON).text()).isEqualTo(json);
        assertThat(convert(Cid.DAG_JSON, Bytes.utf8(json), Cid.DAG_CBOR)).isEqualTo(cbor);
    }

    @ParameterizedTest
    @CsvSource({"190001, 01", "f93e00, fb3ff8000000000000", "f7, f6", "a262616102616201, a261620162616102"})
    void old_dag_cbor_is_accepted_and_encoded_canonically(String old, String canonical) {
        assertThat(convert(Cid.DAG_CBOR, Bytes.fromHex(old), Cid.DAG_CBOR).hex())
                .isEqualTo(canonical);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0101",
                "9f01ff",
                "a10101",
                "a2616101616102",
                "c101",
                "d82a4101",
                "f97e00",
                "f0",
                "5affffffff"
            })
    void malformed_dag_cbor_is_refused(String hex) {
        assertThatThrownBy(() -> Codecs.decode(Cid.DAG_CBOR, block(Bytes.fromHex(hex))))
                .isExactlyInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "1 2", "[1", "{\"a\":1,\"a\":2}", "{\"/\":\"x\"}", "{\"/\":{\"bytes\":\"!\"}}", "1e999"})
    void malformed_dag_json_is_refused(String json) {
        assertThatThrownBy(() -> Codecs.decode(Cid.DAG_JSON, block(Bytes.utf8(json))))
                .isExactlyInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void the_plain_codecs_keep_the_order_of_keys_and_have_no_links() {
        Bytes json = Bytes.utf8("{\"bb\":{\"/\":\"bafkqaaa\"},\"a\":1}");
        assertThat(convert(Cid.CBOR, convert(Cid.JSON, json, Cid.CBOR), Cid.JSON))
                .isEqualTo(json);
        assertThat(Codecs.links(Cid.JSON, block(json))).isEmpty();
        assertThatThrownBy(() -> convert(Cid.DAG_JSON, json, Cid.JSON)).hasMessageContaining("a link");
        assertThatThrownBy(() -> convert(Cid.DAG_JSON, json, Cid.CBOR)).hasMessageContaining("a link");
        assertThatThrownBy(() -> convert(Cid.JSON, json, Cid.DAG_JSON)).hasMessageContaining("read as a link");
    }

    @Test
    void plain_cbor_may_have_indefinite_lengths() {
        assertThat(convert(Cid.CBOR, Bytes.fromHex("bf61619f017f61786179ffffff"), Cid.JSON)
                        .text())
                .isEqualTo("{\"a\":[1,\"xy\"]}");
    }

    @Test
    void only_a_map_with_the_single_key_slash_is_a_link() {
        String json = "[{\"/\":\"bafkqaaa\"},{\"a\":{\"/\":\"bafkqaaa\"}},{\"a\":1,\"/\":\"x\"},{\"/\":[\"x\"]},\"/\"]";
        assertThat(Codecs.links(Cid.DAG_JSON, block(Bytes.utf8(json))))
                .extracting(Link::cid)
                .containsExactly(LINK, LINK);
    }

    @Test
    void dag_pb_has_its_logical_form() {
        ByteBuffer node = DagPb.encode(List.of(new Link(LINK, Bytes.utf8("a"), 7)), new byte[] {8, 1});
        assertThat(Codecs.encode(Cid.DAG_JSON, Codecs.decode(Cid.DAG_PB, node)).text())
                .isEqualTo("{\"Data\":{\"/\":{\"bytes\":\"CAE\"}},"
                        + "\"Links\":[{\"Hash\":{\"/\":\"bafkqaaa\"},\"Name\":\"a\",\"Tsize\":7}]}");
    }

    @Test
    void deep_and_huge_values_exceed_the_budget_but_their_links_are_still_found() {
        for (String prefix : List.of("81".repeat(100_000), "9a000493e1" + "00".repeat(300_000))) {
            ByteBuffer block = block(Bytes.fromHex(prefix + "d82a450001550000"));
            assertThatThrownBy(() -> Codecs.decode(Cid.DAG_CBOR, block))
                    .isInstanceOf(DecodingBudget.ExceededException.class);
            assertThat(Codecs.links(Cid.DAG_CBOR, block)).hasSize(1);
        }
        assertThatThrownBy(() -> Codecs.decode(Cid.DAG_JSON, block(Bytes.utf8("[".repeat(100_000)))))
                .isInstanceOf(DecodingBudget.ExceededException.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {Cid.DAG_CBOR, Cid.DAG_JSON, Cid.CBOR})
    void a_damaged_block_is_refused_or_survives_a_round_trip(long codec) {
        Bytes sample = Bytes.utf8("{\"a\":[1,-2.5,\"ü\",null,{\"/\":{\"bytes\":\"AQI\"}}],\"b\":{\"c\":true}}");
        Random random = new Random(codec);
        for (int round = 0; round < 2000; round++) {
            byte[] damaged = convert(Cid.DAG_JSON, sample, codec).toArray();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            Value value;
            try {
                value = Codecs.decode(codec, ByteBuffer.wrap(damaged));
            } catch (IllegalArgumentException refused) {
                continue;
            }
            assertThat(Codecs.decode(Cid.DAG_CBOR, block(Codecs.encode(Cid.DAG_CBOR, value))))
                    .isEqualTo(value);
        }
    }
}
