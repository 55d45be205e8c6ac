package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.reach.RelayService;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A ticket is one word from which a peer can be reached. */
@NullMarked
class TicketTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final PeerId ID = PeerId.parse("12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq");
    private static final Ticket TICKET = Ticket.of(
            ID,
            List.of(Multiaddr.parse("/ip4/192.0.2.7/tcp/4001/p2p/" + ID)),
            List.of(Multiaddr.parse("/dns/seed.example.org/tcp/9001")));

    private final SimulatedWorld world = SimulatedWorld.seeded(7);

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void the_text_of_format_1_is_fixed() {
        String text =
                "starlingaefcmabebaareia62hupvyweufclrpup2s2hx46twnfyohb4vt3acdyoilkhj7hcpyjaqbgaaabaobqpuenbkniqon"
                        + "swkzbomv4gc3lqnrss433sm4dcgkibizxxa";
        assertThat(TICKET).hasToString(text);
        assertThat(Ticket.parse(text).addresses()).containsExactly(Multiaddr.parse("/ip4/192.0.2.7/tcp/4001"));
    }

    @Test
    void quotes_capitals_and_line_breaks_from_copying_are_ignored() {
        String text = TICKET.toString();
        String wrapped = "\"" + text.substring(0, 60) + "\r\n  " + text.substring(60) + "\"\n";
        assertThat(List.of(wrapped, text.toUpperCase(Locale.ROOT)))
                .map(Ticket::parse)
                .containsOnly(TICKET);
    }

    @Test
    void every_wrong_character_and_every_truncation_is_noticed() {
        String text = TICKET.toString();
        for (int at = 41; at < text.length(); at++) {
            String changed = text.substring(0, at) + (text.charAt(at) == 'q' ? 'a' : 'q') + text.substring(at + 1);
            for (String damaged : List.of(changed, text.substring(0, at))) {
                assertThatExceptionOfType(PeerException.class)
                        .as(damaged)
                        .isThrownBy(() -> Ticket.parse(damaged))
                        .withMessageEndingWith("is incomplete or has a wrong character; copy it again");
            }
        }
    }

    @Test
    void a_peer_id_and_a_multiaddr_with_an_id_are_tickets_too() {
        assertThat(Ticket.parse(ID.toString())).isEqualTo(Ticket.of(ID, List.of(), List.of()));
        assertThat(Ticket.parse("/ip4/192.0.2.7/tcp/4001/p2p/" + ID).addresses())
                .isEqualTo(TICKET.addresses());
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> Ticket.parse("/ip4/192.0.2.7/tcp/4001"))
                .withMessageContaining("does not end with /p2p/ID");
    }

    private Multiaddr relay() {
        Peer relay = world.peer(options ->
                options.srp(false).listen("/ip4/0.0.0.0/tcp/9001").protocol(new RelayService(RelayLimits.DEFAULT)));
        return relay.addresses().getFirst().withoutPeerId().orElseThrow();
    }

    @Test
    void a_peer_without_bootstrap_peers_reaches_one_behind_a_nat_although_the_addresses_are_outdated() {
        Multiaddr relay = relay();
        Peer server =
                world.nextNat(NatKind.PRC).peer(options -> options.srp(false).bootstrap(relay.toString()));
        assertThat(server.awaitReachable(TIMEOUT)).isTrue();
        Ticket ticket = Ticket.of(
                server.peerId(),
                List.of(Multiaddr.parse("/ip4/203.0.113.9/tcp/4001")),
                Ticket.of(server).bootstrap());
        Peer client =
                world.nextNat(NatKind.PRC).peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/0"));
        Duration began = world.elapsed();

        Connection connection = Ticket.parse(ticket.toString()).connect(client, TIMEOUT);

        assertThat(connection.remote()).isEqualTo(server.peerId());
        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void a_host_that_only_dials_does_not_take_the_calls_for_a_server_with_the_same_identity() {
        Multiaddr relay = relay();
        Peer server =
                world.nextNat(NatKind.SYM).peer(options -> options.srp(false).bootstrap(relay.toString()));
        server.handle("/hello/1.0.0", stream -> stream.write(new byte[] {42}));
        assertThat(server.awaitReachable(TIMEOUT)).isTrue();
        Peer sibling = world.nextNat(NatKind.SYM)
                .peer(
                        server.identity(),
                        options -> options.srp(false).reservesRelays(false).bootstrap(relay.toString()));
        world.run(Duration.ofSeconds(10));
        assertThat(sibling.connections()).isNotEmpty();
        Peer client = world.peer(options -> options.srp(false));

        Connection connection = Ticket.of(server).connect(client, TIMEOUT);

        assertThat(connection.open("/hello/1.0.0").readAll(1)).containsExactly(42);
    }
}
