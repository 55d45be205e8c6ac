package dev.starling.simulation;

import static dev.starling.simulation.Waves.TIMEOUT;
import static dev.starling.simulation.Waves.assertReached;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RendezvousLimits;
import dev.starling.config.RoomConfig;
import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.documents.Browser;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.BrowserSession;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.rooms.SyncMessages;
import dev.starling.net.tunnel.Exposure;
import dev.starling.net.tunnel.Forwarding;
import dev.starling.net.tunnel.MemoryUdpSockets;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.fleet.Membership;
import dev.starling.node.host.FleetService;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.reach.Ticket;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.Accounts;
import dev.starling.testing.accounts.Accounts.Stage;
import dev.starling.topics.Gossip;
import dev.starling.topics.RendezvousPoint;
import dev.starling.topics.Topic;
import dev.starling.webrtc.ChannelOptions;
import dev.starling.webrtc.DataChannel;
import dev.starling.webrtc.PeerConnection;
import dev.starling.webrtc.WebRtc;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the services that a peer offers to other peers and to browsers at ten times their limits. */
@Tag("large")
class ServiceWavesTest {
    private final Waves waves = new Waves();
    private final SimulatedWorld world = waves.world;

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    @Test
    void a_udp_tunnel_keeps_the_number_of_its_sockets_and_releases_them() throws Exception {
        int sessionsMax = 512;
        Peer server = waves.peer();
        Peer client = waves.peer();
        Set<Integer> answered = new HashSet<>();
        MemoryUdpSockets target = MemoryUdpSockets.install(world, Tunnels.on(server), ofSeconds(3), (_, _) -> {});
        MemoryUdpSockets local = MemoryUdpSockets.install(world, Tunnels.on(client), ofSeconds(3), (to, payload) -> {
            assertThat(new String(payload, UTF_8)).isEqualTo("from " + to.getPort());
            answered.add(to.getPort());
        });
        TunnelAddress address = TunnelAddress.udp("127.0.0.1", 5300);
        Exposure exposure = Tunnels.on(server).expose("echo", address, _ -> true);
        RemoteService service = Tunnels.on(client).service(server.addresses().getFirst(), "echo");
        waves.run(wave -> {
            answered.clear();
            exposure.allow(_ -> true);
            try (Forwarding forwarding = Tunnels.on(client).forward(service, address)) {
                for (int port = 1; port <= sessionsMax + 8; port++) {
                    local.sendFrom(port, ("from " + port).getBytes(UTF_8));
                    world.run(ofMillis(port % 40 == 0 ? 150 : 0));
                }
                world.run(ofMillis(500));
                assertThat(answered).hasSize(sessionsMax + 8);
                assertThat(target.held()).as("the reader and the sockets").isEqualTo(1 + sessionsMax);
                switch (wave % 3) {
                    case 0 -> forwarding.close();
                    case 1 -> exposure.allow(_ -> false);
                    default -> world.host(client).disconnect(ofSeconds(5));
                }
                world.run(TIMEOUT);
                assertThat(target.held()).isOne();
            }
        });
        assertReached(server, "tunnel-udp-sessions");
    }

    @Test
    void browser_rooms_regain_their_rooms_their_visitors_and_their_memory() throws Exception {
        Peer peer = waves.peer();
        BrowserRooms rooms = BrowserRooms.on(
                peer,
                options -> options.openRooms()
                        .roomsMax(2)
                        .memoryBytesMax(50_000)
                        .limits(RoomConfig.DEFAULT.browsersMax(2)));
        waves.run(
                wave -> {
                    List<Page> pages = new ArrayList<>();
                    // The third browser exceeds the limit of its room, and the last one that of the rooms.
                    for (int room : new int[] {0, 0, 0, 1, 2}) {
                        pages.add(new Page(rooms, "room " + (2 * wave + room) % 4));
                    }
                    assertThat(pages).map(page -> page.dismissed).containsExactly(false, false, true, false, true);
                    // The first edit fits only if the earlier rooms have returned their memory, and the second never
                    // does.
                    pages.get(0).type(2 * wave + 1, 15_000);
                    pages.get(3).type(2 * wave + 2, 60_000);
                    world.run(ofSeconds(1));
                    assertThat(pages.get(1).document.text("text").toString()).hasSize(15_000);
                    pages.forEach(page -> page.visit.onClose());
                    assertThat(rooms.browserCount()).isZero();
                },
                "internal.libp2p.gossipsub.SeenMessages");
        List.of("rooms", "room-evictions", "room-browsers", "room-document")
                .forEach(limit -> assertReached(peer, limit));
    }

    /** A client of y-websocket. */
    private static final class Page implements Browser {
        final Document document = new Document(1_000);
        final BrowserSession visit;
        boolean dismissed;

        Page(BrowserRooms rooms, String room) {
            visit = rooms.joinRoom(room, "", this);
        }

        void type(long client, int characters) {
            Document edited = new Document(client);
            edited.onUpdate((update, _) ->
                    visit.onMessage(Bytes.concat(Bytes.of((byte) 0), Bytes.wrap(SyncMessages.update(update)))));
            edited.text("text").insert(0, "x".repeat(characters));
        }

        @Override
        public void send(Bytes message) {
            if (message.at(0) == 0) {
                SyncMessages.handle(message.slice(1, message.length()).toArray(), document, this);
            }
        }

        @Override
        public void send(String text) {}

        @Override
        public void disconnect(int code, String why) {
            dismissed = true;
        }
    }

    @Test
    void a_fleet_member_replaces_the_oldest_exchange_with_an_unlisted_caller() throws Exception {
        Peer member = waves.peer();
        Peer caller = waves.peer();
        FleetFile file = new FleetFile(
                new UserFolders(world.host(member).folder(), world.host(member).folder()));
        file.update(state -> state.create(world.newIdentity(), "desktop", Ticket.of(member)));
        new FleetService(new ProfileHost(member, () -> Contacts.NONE.with(file.read()), _ -> {}), file, _ -> {}).poll();
        world.run(TIMEOUT);
        Membership fleet = file.read().membership().orElseThrow();
        waves.run(wave -> {
            List<Stream> streams = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                streams.add(caller.open(member.addresses().getFirst(), FleetService.PROTOCOL));
                streams.getLast()
                        .write(Hashes.hmacSha256(
                                fleet.fleet().toArray(), caller.peerId().bytes().toArray()));
                world.run(ofMillis(500));
            }
            // The server keeps the last four. Of those, one is reset, one stays silent, and two are completed.
            streams.get(2).reset();
            for (int i : new int[] {0, 1, 4, 5}) {
                assertThat(waves.atOnce(1, _ -> {
                            streams.get(i).write(Hashes.sha256(fleet.encode().toArray()));
                            assertThat(streams.get(i).readExactly(1)).containsExactly(0);
                        }))
                        .as("the successes of exchange %d", i)
                        .isEqualTo(i < 2 ? 0 : 1);
            }
            world.run(ofSeconds(30));
            streams.forEach(Stream::close);
        });
    }

    @Test
    void a_webrtc_connection_regains_the_ids_of_refused_and_closed_channels() throws Exception {
        WebRtc client = WebRtc.open(waves.peer(), _ -> {});
        WebRtc server = WebRtc.open(waves.peer(), _ -> {});
        waves.run(wave -> {
            try (PeerConnection offerer = client.offer();
                    PeerConnection answerer = server.answer(offerer.localDescription())) {
                offerer.acceptAnswer(answerer.localDescription());
                // Two rounds need more than the 512 ids of one side.
                openTooManyChannels(offerer, answerer);
                openTooManyChannels(offerer, answerer);
                Accounts.check(world, Stage.BUSY, List.of());
            }
        });
    }

    private void openTooManyChannels(PeerConnection offerer, PeerConnection answerer) {
        int unacceptedMax = 256;
        List<DataChannel> opened = IntStream.range(0, unacceptedMax + 4)
                .mapToObj(i -> offerer.open("channel " + i, ChannelOptions.RELIABLE))
                .toList();
        opened.forEach(channel -> channel.send(channel.label()));
        world.run(TIMEOUT);
        assertThat(opened).filteredOn(DataChannel::isOpen).hasSize(unacceptedMax);
        for (int i = 0; i < unacceptedMax; i++) {
            try (DataChannel accepted = answerer.accept(TIMEOUT).orElseThrow()) {
                if (i % 2 == 0) {
                    assertThat(accepted.receive(TIMEOUT).orElseThrow().data().text())
                            .isEqualTo(accepted.label());
                }
                if (i % 3 == 0) {
                    opened.get(i).close();
                }
            }
        }
        world.run(TIMEOUT);
        assertThat(opened).noneMatch(DataChannel::isOpen);
    }

    @Test
    void a_rendezvous_point_regains_the_registrations_of_closed_topics_and_of_absent_peers() throws Exception {
        Peer point = waves.peer(options -> options.protocol(new RendezvousPoint(RendezvousLimits.DEFAULT
                .registrations(4)
                .registrationsPerPeer(3)
                .ttlSeconds(7200, 7200))));
        Consumer<PeerOptions> client =
                options -> options.bootstrap(point.addresses().getFirst().toString());
        Peer resident = waves.peer(client);
        waves.run(
                wave -> {
                    List<Topic> topics = IntStream.range(0, 4)
                            .mapToObj(i -> Gossip.on(resident).topic(wave + "/" + i))
                            .toList();
                    world.run(TIMEOUT);
                    Peer visitor = waves.peer(client);
                    Gossip.on(visitor).topic("second " + wave);
                    Gossip.on(visitor).topic("third " + wave);
                    assertThat(Gossip.on(visitor)
                                    .topic(topics.getFirst().name())
                                    .awaitPeers(1, TIMEOUT))
                            .isTrue();
                    topics.forEach(Topic::close);
                    world.crash(visitor);
                    world.run(ofMinutes(4));
                },
                "internal.libp2p.peerstore.");
        List.of("rendezvous-of-peer", "rendezvous-evicted", "rendezvous-full")
                .forEach(limit -> assertReached(point, limit));
    }
}
