package dev.starling.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The author's copy holds exactly what other copies decode, or the edit is refused. */
class LocalValuesTest {
    private static final String HIGH_SURROGATE = String.valueOf((char) 0xd83d);

    private final Document author = new Document(1);
    private final Document follower = new Document(2);

    LocalValuesTest() {
        author.onUpdate((update, origin) -> follower.apply(update));
    }

    static List<Object> inexactNumbers() {
        return List.of(
                1234567890123456789L,
                (1L << 53) + 1,
                Long.MIN_VALUE,
                Long.MAX_VALUE,
                new AtomicLong((1L << 53) + 1),
                BigInteger.TWO.pow(63),
                new BigInteger("18446744073709551615"),
                new BigDecimal("0.12345678901234567890"),
                new BigDecimal("1e400"));
    }

    @ParameterizedTest
    @MethodSource("inexactNumbers")
    void a_number_that_would_change_is_refused_wherever_it_is_put(Object number) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> author.map("m").set("k", number))
                .withMessageContaining(number.toString());
        assertThatIllegalArgumentException().isThrownBy(() -> author.map("m").set("k", List.of(Map.of("n", number))));
        assertThatIllegalArgumentException().isThrownBy(() -> author.array("a").push("a", new SharedMap(), number));
        assertThatIllegalArgumentException().isThrownBy(() -> author.text("t").embed(0, number, Map.of()));
        assertThatIllegalArgumentException().isThrownBy(() -> new SharedMap().set("k", number));
        assertThatIllegalArgumentException().isThrownBy(() -> new SharedArray(number));
        assertThat(author.encodeState()).isEqualTo(new Document(1).encodeState());
    }

    @Test
    void the_largest_exact_numbers_arrive_unchanged() {
        Map<String, Object> values = Map.of(
                "long", 1L << 53, "negative", -(1L << 53), "big", BigInteger.valueOf(Long.MIN_VALUE), "double", 1e300);
        values.forEach(author.map("m")::set);
        author.map("m").set("decimal", new BigDecimal("19.90"));

        assertThat(follower.map("m").toMap())
                .containsAllEntriesOf(values)
                .containsEntry("decimal", 19.9)
                .isEqualTo(author.map("m").toMap());
    }

    @Test
    void a_surrogate_pair_that_is_inserted_in_halves_reads_the_same_in_every_copy() {
        for (char unit : "a🐈".toCharArray()) {
            author.text("t").insert(author.text("t").length(), String.valueOf(unit));
        }
        author.text("t").insert(3, "🐈");
        Document loaded = new Document(3);
        loaded.apply(author.encodeState());

        for (Document copy : List.of(author, follower, loaded)) {
            assertThat(copy.text("t").toString()).isEqualTo("a\ufffd\ufffd🐈");
        }
    }

    @Test
    void unpaired_surrogates_in_names_keys_and_values_are_replaced_in_every_copy() {
        author.map(HIGH_SURROGATE).set(HIGH_SURROGATE, Map.of(HIGH_SURROGATE, List.of(HIGH_SURROGATE)));

        for (Document copy : List.of(author, follower)) {
            assertThat(copy.map("\ufffd").toMap()).isEqualTo(Map.of("\ufffd", Map.of("\ufffd", List.of("\ufffd"))));
            assertThat(copy.map(HIGH_SURROGATE).has(HIGH_SURROGATE)).isTrue();
        }
    }

    @Test
    void embeds_and_formats_refuse_what_json_cannot_carry() {
        for (Object value : List.of(Double.NaN, BigInteger.ONE, new byte[] {1})) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> author.text("t").embed(0, Map.of("v", value), Map.of()))
                    .withMessageContaining("JSON");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> author.text("t").insert(0, "a", Map.of("f", value)));
        }
        author.text("t").embed(0, Map.of("zero", -0.0), Map.of("size", 1.5));
        assertThat(author.text("t").toDelta())
                .hasSize(1)
                .isEqualTo(follower.text("t").toDelta());
    }

    @Test
    void map_keys_that_become_the_same_string_are_refused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> author.map("m").set("k", Map.of(1, "number", "1", "string")))
                .withMessageContaining("\"1\"");
    }

    @Test
    void the_options_of_a_subdocument_are_converted_like_other_values() {
        author.map("m").set("k", new SubDocument("id", Map.of("meta", 7)));

        assertThat(follower.map("m").get("k")).isEqualTo(author.map("m").get("k"));
    }
}
