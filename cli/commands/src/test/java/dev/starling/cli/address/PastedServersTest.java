package dev.starling.cli.address;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import org.junit.jupiter.api.Test;

final class PastedServersTest {
    @Test
    void a_mailbox_url_may_be_quoted_and_name_a_container() {
        assertThat(MailboxUrl.parse(" <ws://my_host:4000/v1>.").map(MailboxUrl::host))
                .contains("my_host");
        assertThat(MailboxUrl.parse("http://my_host:4000/v1")).isEmpty();
    }

    @Test
    void a_turn_server_may_be_quoted_and_name_its_transport() {
        TurnServerAddress server =
                new TurnServerAddress.Converter().convert("\"turn:ann:pw@192.0.2.7:3478?transport=udp\",");

        assertThat(server.user()).isEqualTo("ann");
        assertThat(server.password()).isEqualTo("pw");
        assertThat(server.at().known()).isEqualTo(Endpoint.parse("192.0.2.7:3478"));
    }
}
