package dev.starling.node.rooms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.Documents;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two members behind symmetric NATs, without a relay. */
class RoomTunnelsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String ECHO = "/echo/1.0.0";

    private final SimulatedWorld world = SimulatedWorld.seeded(4);
    private final Set<PeerId> members = new HashSet<>();
    private final List<Peer> peers = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private Peer peer(boolean atHome) {
        if (atHome) {
            world.nextNat(NatKind.SYM);
        }
        Peer peer = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        peers.add(peer);
        return peer;
    }

    /** Builds a chain of public members with a home at each end, and returns the dialer of the last peer. */
    private MemberDialer chain(int publicMembers) {
        List<RoomTunnels> tunnels = new ArrayList<>();
        for (int i = 0; i < publicMembers + 2; i++) {
            Peer peer = peer(i == 0 || i > publicMembers);
            members.add(peer.peerId());
            tunnels.add(RoomTunnels.on(peer, members::contains));
        }
        peers.getFirst().connect(peers.get(1).addresses(), TIMEOUT);
        for (int i = 2; i < peers.size(); i++) {
            peers.get(i).connect(peers.get(i - 1).addresses(), TIMEOUT);
        }
        return new MemberDialer(peers.getLast(), tunnels.getLast());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @StillUses(accounts = StillUses.OPEN_STREAM, reason = "streams carry the tunnelled connection")
    void the_members_in_between_carry_more_than_a_relay_would(int publicMembers) {
        MemberDialer dialer = chain(publicMembers);
        byte[] sent = new byte[300_000];
        new Random(1).nextBytes(sent);
        peers.getFirst().handle(ECHO, stream -> stream.write(stream.readExactly(sent.length)));

        Connection connection =
                dialer.connect(peers.getFirst().peerId(), TIMEOUT).orElseThrow();

        assertThat(connection.relayLimit()).isEmpty();
        try (Stream stream = connection.open(ECHO)) {
            stream.timeout(TIMEOUT);
            stream.write(sent);
            assertThat(stream.readExactly(sent.length)).isEqualTo(sent);
        }
    }

    @Test
    void nothing_is_forwarded_for_a_peer_outside_the_room() {
        MemberDialer dialer = chain(1);
        members.remove(peers.getLast().peerId());

        assertThat(dialer.connect(peers.getFirst().peerId(), TIMEOUT)).isEmpty();
    }

    @Test
    @StillUses(accounts = StillUses.OPEN_STREAM, reason = "streams carry the tunnelled connection")
    void the_presence_of_a_chat_makes_its_peers_members() {
        Peer between = peer(false);
        List<ChatRoom> rooms = new ArrayList<>();
        List<RoomTunnels> tunnels = new ArrayList<>();
        for (Peer peer : List.of(between, peer(true), peer(true))) {
            rooms.add(new ChatRoom(Documents.on(peer).open("kitchen", "secret"), "name", peer));
            tunnels.add(RoomTunnels.on(peer, rooms.getLast()::isMember));
            if (!peer.equals(between)) {
                peer.connect(between.addresses(), TIMEOUT);
            }
        }

        assertThat(new MemberDialer(peers.getLast(), tunnels.getLast())
                        .connect(peers.get(1).peerId(), TIMEOUT))
                .isPresent();
        assertThat(rooms.getFirst().isMember(world.newIdentity().peerId())).isFalse();
    }
}
