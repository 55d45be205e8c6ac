package dev.starling.cli.frame;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.Seeds;
import java.util.Locale;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DecimalsTest {
    @ParameterizedTest
    @CsvSource({
        "0, 3, 0.000",
        "0.004, 1, 0.0",
        "0.05, 1, 0.1",
        "9.9995, 3, 10.000",
        "2.5, 0, 3",
        "-1.25, 1, -1.3",
        "1e7, 1, 10000000.0"
    })
    void halves_are_rounded_up(double value, int digits, String text) {
        assertThat(Decimals.text(value, digits)).isEqualTo(text);
    }

    @Seeds(20)
    void it_writes_what_the_formatter_writes(RandomGenerator random) {
        for (int i = 0; i < 200; i++) {
            double value = Math.pow(10, random.nextDouble(-5, 9));
            int digits = random.nextInt(12);
            assertThat(Decimals.text(value, digits)).isEqualTo(String.format(Locale.ROOT, "%." + digits + "f", value));
        }
    }
}
