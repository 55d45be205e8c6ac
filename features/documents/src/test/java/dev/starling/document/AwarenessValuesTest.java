package dev.starling.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;

class AwarenessValuesTest {
    private final Awareness author = new Awareness(1, 0);

    @Test
    void other_clients_get_the_numbers_that_the_author_has() {
        Awareness other = new Awareness(2, 0);
        author.setLocalStateField("x", 5, 0);
        author.setLocalStateField("y", 0.5f, 0);
        other.apply(author.encode(List.of(1L)), null, 0);

        assertThat(other.states().get(1L))
                .containsEntry("x", 5L)
                .containsEntry("y", 0.5)
                .isEqualTo(author.states().get(1L));
    }

    @Test
    void a_value_that_json_would_change_is_refused() {
        for (Object value : List.of(1234567890123456789L, BigInteger.TEN, Double.NaN, new byte[1])) {
            assertThatIllegalArgumentException().isThrownBy(() -> author.setLocalStateField("id", value, 0));
        }
        assertThat(author.states().get(1L)).isEmpty();
    }
}
