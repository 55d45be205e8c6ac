package dev.starling.cli.seed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
@Tag("slow")
@Tag("system")
@Timeout(120)
class SeedProblemsTest {
    @Test
    void a_seed_warns_once_about_a_bootstrap_peer_that_does_not_respond() throws IOException, InterruptedException {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            Cli.Running seed =
                    new Cli().start("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--bootstrap", address);
            seed.until("no bootstrap peer for groups responds", Duration.ofSeconds(60));
            assertThat(seed.stop().err()).containsOnlyOnce("no bootstrap peer").contains(address);
        }
    }
}
