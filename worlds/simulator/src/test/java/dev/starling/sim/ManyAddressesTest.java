package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RelayLimits;
import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host with more addresses than fit into a message still identifies itself and grants reservations. */
final class ManyAddressesTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final String IP = "/ip4/11.0.%d.1";
    private static final String LONG_NAME =
            "/dns4/relay-%d.a-long-name-of-a-cluster.in-a-region-of-a-provider.with-an-account.example";
    /** A HopMessage of the type RESERVE, with its length. */
    private static final byte[] RESERVE = {2, 0x08, 0};

    private final SimulatedWorld world = SimulatedWorld.seeded(3);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer relayAt(String hosts) {
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").protocol(new RelayService(RelayLimits.DEFAULT));
            for (String transport : List.of("/tcp/5001", "/udp/5001/quic-v1")) {
                for (int i = 0; i < 250; i++) {
                    options.announce(hosts.formatted(i) + transport);
                }
            }
        });
    }

    private Connection connectToRelayAt(String hosts) {
        return world.peer(options -> options.srp(false)).connect(relayAt(hosts).addresses(), SOON);
    }

    @Test
    void a_client_of_the_relay_is_reachable_through_each_of_its_transports() {
        String relay = relayAt(IP).addresses().getFirst().toString();
        world.nextNat(NatKind.SYM);
        Peer client = world.peer(
                options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").bootstrap(relay));
        world.run(Duration.ofSeconds(5));

        assertThat(client.addresses())
                .filteredOn(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT))
                .anyMatch(address -> address.has(MultiaddrProtocol.TCP))
                .anyMatch(address -> address.has(MultiaddrProtocol.QUIC_V1));
    }

    @Test
    void a_ticket_lists_every_transport() {
        Peer peer = world.peer(options -> {
            for (int i = 0; i < Ticket.ADDRESSES_MAX; i++) {
                options.listen("/ip4/0.0.0.0/tcp/" + (4001 + i));
            }
            options.srp(false).listen("/ip4/0.0.0.0/udp/4001/quic-v1");
        });

        assertThat(Ticket.of(peer).addresses())
                .anyMatch(address -> address.has(MultiaddrProtocol.TCP))
                .anyMatch(address -> address.has(MultiaddrProtocol.QUIC_V1));
    }

    @ParameterizedTest
    @ValueSource(strings = {IP, LONG_NAME})
    void identify_lists_the_last_announced_address_of_every_transport(String hosts) {
        IdentifyMessage message =
                connectToRelayAt(hosts).identified().await(SOON).orElseThrow().message();

        String last = hosts.formatted(249);
        assertThat(message.listenAddresses())
                .contains(Multiaddr.parse(last + "/tcp/5001"), Multiaddr.parse(last + "/udp/5001/quic-v1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {IP, LONG_NAME})
    void a_reservation_fits_into_the_message_that_other_implementations_accept(String hosts) {
        try (Stream hop = connectToRelayAt(hosts).open(RelayCodec.HOP.protocol())) {
            hop.write(RESERVE);
            byte[] framed = hop.readAll(RelayCodec.MESSAGE_BYTES_MAX);

            // The length prefix has two bytes.
            assertThat(RelayCodec.HOP
                            .decode(Bytes.of(Arrays.copyOfRange(framed, 2, framed.length)))
                            .reservation()
                            .orElseThrow()
                            .addresses())
                    .anyMatch(address -> address.has(MultiaddrProtocol.TCP))
                    .anyMatch(address -> address.has(MultiaddrProtocol.QUIC_V1));
        }
    }
}
