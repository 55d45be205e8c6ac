package dev.starling.reach;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.autonat.AutoNatV1Stream;
import dev.starling.internal.libp2p.autonat.DialBackResult;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The quorum of version 1, whose servers do not prove their dial-backs. */
final class AutoNatClientTest {
    private static final Multiaddr OWN = Multiaddr.parse("/ip4/11.0.1.1/tcp/4001");
    private static final Multiaddr FIRST = Multiaddr.parse("/ip4/12.0.0.1/tcp/4001/p2p/" + ScriptedHost.peer(1));
    private static final Multiaddr SECOND = Multiaddr.parse("/ip4/13.0.0.1/tcp/4001/p2p/" + ScriptedHost.peer(2));

    private final ScriptedHost host = new ScriptedHost();
    private final AutoNatClient client = host.add(new AutoNatClient(new ObservedAddresses(), List::of, () -> {}));
    private final ScriptedConnection first = openServer(FIRST);
    private final ScriptedConnection second = openServer(SECOND);

    AutoNatClientTest() {
        host.publicAddresses.add(OWN);
    }

    private ScriptedConnection openServer(Multiaddr address) {
        return host.open(address, /* outbound= */ true, List.of(), AutoNatV1Stream.PROTOCOL);
    }

    private void confirm(ScriptedConnection server) {
        host.loop.run(ofSeconds(1));
        server.respond(new DialBackResult(DialBackResult.Outcome.REACHED, Optional.of(OWN)));
    }

    @Test
    void the_servers_of_all_available_networks_must_agree() {
        confirm(first);
        assertThat(client.isReachable(OWN)).isFalse();
        confirm(second);
        assertThat(client.isReachable(OWN)).isTrue();
    }

    @Test
    void a_server_whose_direct_connection_was_replaced_by_a_circuit_does_not_count_towards_the_quorum() {
        // The host reports no disconnection if the next connection is established at the same time.
        second.open = false;
        openServer(Multiaddr.parse(FIRST + "/p2p-circuit/p2p/" + ScriptedHost.peer(2)));
        confirm(first);
        assertThat(client.isReachable(OWN)).isTrue();
    }
}
