package dev.starling.cli.frame;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import org.junit.jupiter.api.Test;

/** The code in these tests is mistyped, so that {@code get} quotes what it has extracted and stops before it connects. */
class PastedCommandTest {
    private static final String CODE = "209-crossover-clockwerk";
    private static final String EXTRACTED = "\"" + CODE + "\" looks mistyped";
    private static final String URL = "ws://127.0.0.1:4000/v1";

    @Test
    void a_command_is_accepted_if_its_options_were_given_too() {
        String peer = "/ip4/127.0.0.1/tcp/4001/p2p/QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N";
        String pasted =
                "starling get --relay-url '" + URL + "' --bootstrap " + peer + " --transit-helper=none -y " + CODE;

        assertThat(Cli.run("get", pasted, "--relay-url", URL, "--bootstrap", peer, "--transit-helper", "none", "--yes")
                        .err())
                .contains(EXTRACTED);
        assertThat(Cli.run("get", "wormhole --relay-url '" + URL + "' receive " + CODE, "--relay-url", URL)
                        .err())
                .contains(EXTRACTED);
        assertThat(Cli.run("get", "starling get " + CODE, "--relay-url", URL).err())
                .contains(EXTRACTED);
    }

    @Test
    void a_command_is_refused_if_an_option_would_be_lost() {
        String pasted = "starling get --relay-url '" + URL + "' " + CODE;
        String refusal = "is a whole command, and its --relay-url would be lost here; run that command as it stands";

        Result missing = Cli.run("get", pasted);

        assertThat(missing.exitCode()).isEqualTo(2);
        assertThat(missing.err()).contains(refusal);
        assertThat(Cli.run("get", pasted, "--relay-url", "ws://127.0.0.1:4001/v1")
                        .err())
                .contains(refusal);
        assertThat(Cli.run("get", "starling get --verify --unknown " + CODE).err())
                .contains("its --verify, --unknown would be lost");
    }
}
