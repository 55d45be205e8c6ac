package dev.starling.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.SimulatedWorld;
import java.net.URI;
import org.junit.jupiter.api.Test;

/** The servers that a transfer uses if its options name only some. */
class DefaultServersTest {
    @Test
    void the_public_relay_does_not_replace_that_of_a_seed_that_is_down() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            TransferOptions options = new TransferOptions().server(URI.create("ws://mailbox.example:4000/v1"));
            options.useDefaultsOf(world.peer(peer -> peer.srp(false).bootstrap("/ip4/203.0.113.9/tcp/9001")));

            options.complete();

            assertThat(options.relay()).isEmpty();
        }
    }

    @Test
    void a_peer_with_a_seed_does_not_dial_the_public_relay_that_the_other_side_names() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            TransferOptions withSeed = new TransferOptions();
            withSeed.useDefaultsOf(world.peer(peer -> peer.bootstrap("/ip4/203.0.113.9/udp/9001")));
            TransferOptions inPublicNetwork = new TransferOptions();
            inPublicNetwork.useDefaultsOf(world.peer(
                    peer -> peer.bootstrap("/dnsaddr/bootstrap.libp2p.io").bootstrap("/ip4/203.0.113.9/tcp/4001")));

            assertThat(withSeed.hasServer()).isFalse();
            assertThat(withSeed.allowsRelay(TransferOptions.PUBLIC_RELAY)).isFalse();
            assertThat(withSeed.allowsRelay(new TransitAddress("relay.example", 4001)))
                    .isTrue();
            assertThat(inPublicNetwork.server()).isEqualTo(TransferOptions.PUBLIC_SERVER);
            assertThat(inPublicNetwork.allowsRelay(TransferOptions.PUBLIC_RELAY))
                    .isTrue();
        }
    }
}
