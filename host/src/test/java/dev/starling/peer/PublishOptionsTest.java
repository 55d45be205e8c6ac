package dev.starling.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PublishOptionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"PT0.001S", "P7D"})
    void a_time_to_live_is_from_a_millisecond_to_seven_days(Duration ttl) {
        assertThat(PublishOptions.DEFAULT.ttl(ttl).ttl()).isEqualTo(ttl);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-PT1H", "PT0S", "P7DT1S"})
    void any_other_is_refused_when_it_is_set(Duration ttl) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PublishOptions.DEFAULT.ttl(ttl))
                .withMessageContaining("7 days, not " + ttl);
    }
}
