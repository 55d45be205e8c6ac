package dev.starling.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.transfer.Code;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.TransitAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The commands that {@code send} prints for the receiver. */
class ReceiverCommandsTest {
    private static final Code CODE = new Code("7-our-secret");

    private static ReceiverCommands commands(String mailboxHost, String seedIp) {
        return new ReceiverCommands(
                Optional.of(URI.create("ws://" + mailboxHost + ":4000/v1")),
                Optional.of(new TransitAddress(seedIp, 4001)),
                List.of(Multiaddr.parse("/ip4/" + seedIp + "/tcp/9001")));
    }

    @Test
    void default_servers_are_not_repeated() {
        ReceiverCommands commands =
                new ReceiverCommands(Optional.empty(), Optional.of(TransferOptions.PUBLIC_RELAY), List.of());
        assertThat(commands.starling(CODE)).isEqualTo("starling get 7-our-secret");
        assertThat(commands.wormhole(CODE)).isEqualTo("wormhole receive 7-our-secret");
    }

    @Test
    void each_program_gets_the_options_that_it_has() {
        ReceiverCommands commands = commands("11.0.0.1", "11.0.0.1");
        String shared = "--relay-url ws://11.0.0.1:4000/v1 --transit-helper tcp:11.0.0.1:4001";
        assertThat(commands.starling(CODE))
                .isEqualTo("starling get " + shared + " --bootstrap /ip4/11.0.0.1/tcp/9001 7-our-secret");
        assertThat(commands.wormhole(CODE)).isEqualTo("wormhole " + shared + " receive 7-our-secret");
    }

    @Test
    void a_disabled_transit_relay_is_repeated_only_for_starling() {
        ReceiverCommands commands = new ReceiverCommands(Optional.empty(), Optional.empty(), List.of());
        assertThat(commands.starling(CODE)).isEqualTo("starling get --transit-helper none 7-our-secret");
        assertThat(commands.wormhole(CODE)).isEqualTo("wormhole receive 7-our-secret");
    }

    @Test
    void a_local_server_is_repeated_only_if_the_mailbox_server_is_as_local() {
        assertThat(commands("seed.example", "192.168.1.2").starling(CODE)).doesNotContain("192.168.1.2");
        assertThat(commands("192.168.1.2", "127.0.0.1").starling(CODE)).doesNotContain("127.0.0.1");
        assertThat(commands("192.168.1.2", "192.168.1.2").starling(CODE)).contains("--transit-helper", "--bootstrap");
        assertThat(commands("[::1]", "127.0.0.1").starling(CODE)).contains("--transit-helper", "--bootstrap");
    }
}
