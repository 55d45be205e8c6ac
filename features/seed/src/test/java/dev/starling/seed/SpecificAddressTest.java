package dev.starling.seed;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.reach.Connectivity;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A seed or peer that listens on one IP address opens no UDP port on the others. */
@Tag("system")
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
class SpecificAddressTest {
    /** Binding fails if another socket has the port at the wildcard address. */
    private static void assertFreeAtAnotherAddress(Endpoint used) throws IOException {
        try (DatagramChannel channel = DatagramChannel.open()) {
            InetSocketAddress other = new InetSocketAddress("127.0.0.2", used.port());
            assertThat(channel.bind(other).getLocalAddress()).isEqualTo(other);
        }
    }

    @Test
    void the_stun_sockets_of_a_relay_and_a_quic_dial_use_the_listen_address() throws IOException {
        try (World world = RealWorld.open()) {
            Seed seed = Seed.start(world, options -> options.listen("127.0.0.1:0"));
            Peer target = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1"));
            Peer peer = world.peer(
                    options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0").bootstrap(seed.address()));
            peer.connect(target.addresses(), ofSeconds(30));
            Eventually.holds(() -> !target.connections().isEmpty()
                    && Connectivity.stunServers(peer).size() == 2);

            List<Endpoint> reflectors = Connectivity.stunServers(peer);
            assertFreeAtAnotherAddress(reflectors.get(0));
            assertFreeAtAnotherAddress(reflectors.get(1));
            assertFreeAtAnotherAddress(
                    target.connections().getFirst().remoteAddress().endpoint().orElseThrow());
        }
    }
}
