package dev.starling.internal.host.libp2p.identify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.libp2p.PeerRecord;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Which addresses a host tells of, and to whom. */
class LocalIdentifyInfoTest {
    private static final Multiaddr LAN = Multiaddr.parse("/ip4/192.168.1.7/tcp/4001");
    private static final Multiaddr LOOPBACK = Multiaddr.parse("/ip4/127.0.0.1/tcp/4001");
    private static final Multiaddr NAMED = Multiaddr.parse("/dns4/peer.example/tcp/443/tls/ws");

    private final LocalIdentifyInfo self = new LocalIdentifyInfo(Identity.generate(new SplittableRandom(1)), "test/1");

    private void tells(String observed, Multiaddr... expected) {
        IdentifyMessage message = self.message(Multiaddr.parse(observed));
        assertThat(message.listenAddresses()).containsExactly(expected);
        assertThat(PeerRecord.open(message.record().orElseThrow()).addresses())
                .as("signed: rust-libp2p takes these only")
                .containsExactly(expected);
    }

    @Test
    void loopback_addresses_are_told_on_the_same_machine_only() {
        self.addresses(List.of(LAN, NAMED, LOOPBACK), 1000);
        tells("/ip4/127.0.0.1/tcp/50000", LAN, NAMED, LOOPBACK);
        tells("/ip6/::1/tcp/50000/ws", LAN, NAMED, LOOPBACK);
        tells("/ip4/192.168.1.9/tcp/50000", LAN, NAMED);
    }

    @Test
    void a_private_network_and_a_containers_bridge_are_told_in_themselves_only() {
        Multiaddr container = Multiaddr.parse("/ip4/172.17.0.1/tcp/4001");
        Multiaddr open = Multiaddr.parse("/ip4/198.51.100.7/tcp/4001");
        self.addresses(List.of(LAN, container, LOOPBACK, open), 1000);
        tells("/ip4/192.168.20.9/tcp/50000", LAN, open);
        tells("/ip4/172.17.0.5/tcp/50000", container, open);
        tells("/ip4/203.0.113.5/tcp/50000", open);
        tells("/ip4/127.0.0.1/tcp/50000", LAN, container, LOOPBACK, open);
    }

    @Test
    void over_a_relay_the_other_side_may_be_anywhere() {
        String relay = "/p2p/" + Identity.generate(new SplittableRandom(2)).peerId() + "/p2p-circuit";
        Multiaddr far = Multiaddr.parse("/ip4/198.51.100.1/tcp/4001" + relay);
        Multiaddr here = Multiaddr.parse("/ip4/127.0.0.1/tcp/4002" + relay);
        self.addresses(List.of(LAN, LOOPBACK, far, here), 1000);
        tells("/ip4/127.0.0.1/tcp/4001" + relay, far);
        tells("/ip4/127.0.0.1/tcp/50000", LAN, LOOPBACK, far, here);
    }

    @Test
    void an_unchanged_list_of_protocols_causes_no_push() {
        LocalIdentifyInfo own = new LocalIdentifyInfo(Identity.ofSeed(Bytes.wrap(new byte[32])), "test");
        own.protocols(List.of("/a"));
        int version = own.version();
        own.protocols(List.of("/a"));
        assertThat(own.version()).isEqualTo(version);
    }
}
