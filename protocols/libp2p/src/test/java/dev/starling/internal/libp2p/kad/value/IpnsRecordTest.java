package dev.starling.internal.libp2p.kad.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.time.Instant;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Names and their records. */
final class IpnsRecordTest {
    private static final Identity SITE = Identity.generate(new SplittableRandom(1));
    private static final Instant UNTIL = Instant.parse("2033-05-18T03:33:20.123456789Z");
    private static final IpnsRecord RECORD = new IpnsRecord("/ipfs/bafy", 7, UNTIL, 300_000_000_000L);

    @Test
    void who_has_the_key_says_what_the_name_stands_for() {
        assertThat(IpnsRecord.open(SITE.peerId(), RECORD.seal(SITE))).isEqualTo(RECORD);
    }

    @Test
    void the_data_is_dag_cbor_in_its_one_order() {
        String data = RECORD.seal(SITE).hex();
        assertThat(data)
                .contains(
                        "a56354544c1b00000045d964b800" // {"TTL": 300000000000
                                + "6556616c75654a2f697066732f62616679" // "Value": '/ipfs/bafy'
                                + "6853657175656e636507" // "Sequence": 7
                                + "6856616c6964697479581e323033332d30352d31385430333a33333a32302e3132333435363738395a"
                                + "6c56616c69646974795479706500");
    }

    @Test
    void nobody_else_can() {
        Bytes sealed = RECORD.seal(SITE);
        PeerId other = Identity.generate(new SplittableRandom(2)).peerId();
        assertThatIllegalArgumentException().isThrownBy(() -> IpnsRecord.open(other, sealed));
        for (int i = 0; i < sealed.length(); i++) {
            byte[] changed = sealed.toArray();
            changed[i] ^= 1;
            assertThatIllegalArgumentException()
                    .as("byte %d", i)
                    .isThrownBy(() -> IpnsRecord.open(SITE.peerId(), Bytes.wrap(changed)));
        }
    }

    @Test
    void a_record_holds_until_its_end_and_for_its_own_name() {
        IpnsValidator validator = new IpnsValidator();
        Bytes key = IpnsName.key(SITE.peerId());
        Bytes sealed = RECORD.seal(SITE);
        validator.check(key, sealed, UNTIL.toEpochMilli() - 1000);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> validator.check(key, sealed, UNTIL.toEpochMilli() + 1000))
                .withMessageContaining("2033");
        assertThatIllegalArgumentException().isThrownBy(() -> validator.check(Bytes.utf8("/ipns/"), sealed, 0));
    }

    @Test
    void the_higher_number_wins_then_the_later_end() {
        IpnsValidator validator = new IpnsValidator();
        Bytes first = RECORD.seal(SITE);
        Bytes next = new IpnsRecord("/x", 8, UNTIL.minusSeconds(5), 0).seal(SITE);
        Bytes longer = new IpnsRecord("/x", 7, UNTIL.plusSeconds(5), 0).seal(SITE);
        assertThat(validator.isBetter(next, first)).isTrue();
        assertThat(validator.isBetter(first, next)).isFalse();
        assertThat(validator.isBetter(longer, first)).isTrue();
        assertThat(validator.isBetter(first, first)).isFalse();
    }

    @Test
    void names_have_two_texts() {
        String text = IpnsName.text(SITE.peerId());
        assertThat(text).startsWith("/ipns/k51qzi5uqu5d");
        assertThat(IpnsName.parse(text)).isEqualTo(SITE.peerId());
        assertThat(IpnsName.parse("/ipns/" + SITE.peerId())).isEqualTo(SITE.peerId());
        assertThat(IpnsName.parse(SITE.peerId().toString())).isEqualTo(SITE.peerId());
    }

    @Test
    void data_that_is_none_is_refused_whatever_it_claims() {
        for (String data : new String[] {"", "a1", "bb7fffffffffffffff", "a0ff", "a161610000", "a16161ff"}) {
            assertThatIllegalArgumentException().isThrownBy(() -> DagCbor.read(Bytes.fromHex(data)));
        }
        String deep = "a16161" + "81".repeat(5000) + "00";
        assertThatIllegalArgumentException().isThrownBy(() -> DagCbor.read(Bytes.fromHex(deep)));
    }

    @Test
    void the_data_allows_16_levels_and_63_bits_but_no_indefinite_length() {
        String key = "a16161";
        assertThat(DagCbor.read(Bytes.fromHex(key + "81".repeat(16) + "00")).numbers())
                .isEmpty();
        assertThat(DagCbor.read(Bytes.fromHex(key + "1b7fffffffffffffff")).number("a"))
                .isEqualTo(Long.MAX_VALUE);
        for (String value :
                new String[] {"81".repeat(17) + "00", "c1".repeat(17) + "00", "1b8000000000000000", "9fff"}) {
            assertThatIllegalArgumentException().isThrownBy(() -> DagCbor.read(Bytes.fromHex(key + value)));
        }
    }

    @Test
    void an_unknown_field_may_hold_a_negative_float() {
        String minusOnePointFive = "fbbff8000000000000";
        for (String value : new String[] {minusOnePointFive, "81" + minusOnePointFive}) {
            assertThat(DagCbor.read(Bytes.fromHex("a2" + "6161" + value + "616207"))
                            .number("b"))
                    .isEqualTo(7);
        }
    }

    @Test
    void fields_of_version_1_have_to_agree_with_what_is_signed() {
        assertThat(IpnsRecord.open(SITE.peerId(), withVersion1(RECORD.value()))).isEqualTo(RECORD);
        assertThatIllegalArgumentException().isThrownBy(() -> IpnsRecord.open(SITE.peerId(), withVersion1("/other")));
    }

    private static Bytes withVersion1(String value) {
        return Bytes.concat(
                new ProtoWriter()
                        .text(1, value)
                        .text(4, UNTIL.toString())
                        .varint(5, RECORD.sequence())
                        .varint(6, RECORD.ttlNs())
                        .toBytes(),
                RECORD.seal(SITE));
    }
}
