package dev.starling.cli.seed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.frame.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class SeedOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "--relay --relay-allow laptop, '--relay-allow: \"laptop\" is not'",
        "--transit-allow 192.0.2.0/24, add --transit or --all",
        "--turn --turn-allow QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N, this protocol has no peer ids",
        "--mailbox --mailbox-max-connections 0, 'must be from 1 to 2000, not 0'",
        "--transit --transit-total-rate 12, '--transit-total-rate must be from 1.00 KiB to 8.00 GiB, not 12 bytes'",
        "--metrics 9464, 'such as 127.0.0.1:9464, not \"9464\"'",
        "--log-level loud, loud"
    })
    void an_invalid_option_is_a_usage_error_that_names_the_value_or_the_remedy(String options, String message) {
        Cli.Result result = Cli.run(("seed --listen 127.0.0.1:0 " + options).split(" "));
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.err()).contains(message);
    }

    @Test
    void the_error_for_a_turn_user_does_not_quote_the_password() {
        Cli.Result result = Cli.run("seed", "--turn", "--turn-user", ":hunter2");
        assertThat(result.err()).contains("has no name").doesNotContain("hunter2");
    }
}
