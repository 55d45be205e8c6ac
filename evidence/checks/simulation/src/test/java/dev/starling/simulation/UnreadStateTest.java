package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.MailboxLimits;
import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.internal.groups.GroupStore;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerStore;
import dev.starling.peer.protocol.TextServer;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Mailboxes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A peer starts while its disk fails, and uses its stored state once the disk has recovered. */
class UnreadStateTest {
    private static void run(SimulatedWorld world, SimulatedHost host, boolean failing, Consumer<Peer> use) {
        host.spawn("program", () -> {
            try (StateFolder folder = StateFolder.open(host.folder(), warning -> {})) {
                if (failing) {
                    host.failDisk(1, Duration.ofSeconds(2));
                }
                try (Peer peer =
                        world.peer(options -> options.store(folder.store()).listen("/ip4/0.0.0.0/tcp/4001"))) {
                    use.accept(peer);
                    world.sleep(Duration.ofSeconds(20));
                }
            }
        });
        world.run(Duration.ofMinutes(2));
        if (failing) {
            assertThat(host.counters()).containsKey("disk-error");
        }
    }

    private static void request(Peer peer, String request, List<String> responses) {
        TextServer.ClientSession visit = Mailboxes.on(peer, MailboxLimits.DEFAULT, "")
                .accept(new TextServer.ClientConnection() {
                    @Override
                    public void send(String text) {
                        responses.add(text);
                    }

                    @Override
                    public void disconnect(String reason) {}
                });
        visit.received("{\"type\":\"bind\",\"appid\":\"test\",\"side\":\"a\"}");
        visit.received(request);
    }

    @Test
    void stored_mailboxes_are_merged_with_new_ones() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            SimulatedHost host = world.newHost("server");
            List<String> responses = new ArrayList<>();
            run(world, host, false, peer -> request(peer, "{\"type\":\"claim\",\"nameplate\":\"71\"}", responses));
            run(world, host, true, peer -> request(peer, "{\"type\":\"claim\",\"nameplate\":\"72\"}", responses));
            run(world, host, false, peer -> request(peer, "{\"type\":\"list\"}", responses));
            assertThat(responses.getLast()).contains("\"71\"", "\"72\"");
            Baseline.close(world);
        }
    }

    @Test
    void the_join_counter_and_the_peer_store_survive() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            SimulatedHost host = world.newHost("server");
            Peer other = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
            run(world, host, false, peer -> peer.connect(other.addresses().getFirst(), Duration.ofSeconds(5)));
            withStore(world, host, store -> GroupStore.of(store).peers(List.of(), 700));
            run(world, host, true, peer -> {});
            withStore(world, host, store -> {
                assertThat(GroupStore.of(store).load().clock()).isGreaterThanOrEqualTo(700);
                assertThat(GroupStore.of(store).loadPeerBook().hex())
                        .contains(other.peerId().bytes().hex());
            });
            Baseline.close(world);
        }
    }

    private static Dht dht(Peer peer) {
        return Dht.on(peer, DhtOptions.forProtocolPrefix("/test").mode(DhtOptions.Mode.SERVER));
    }

    @Test
    void stored_dht_records_are_served_again() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            SimulatedHost host = world.newHost("server");
            Peer other = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
            Dht provider = dht(other);
            run(world, host, false, peer -> {
                dht(peer);
                peer.connect(other.addresses().getFirst());
                provider.startProviding(Bytes.utf8("key")).await(Duration.ofSeconds(30));
            });
            other.close();
            List<Integer> records = new ArrayList<>();
            run(world, host, true, peer -> {
                Dht dht = dht(peer);
                world.sleep(Duration.ofSeconds(80));
                records.add(dht.status().storedRecords());
            });
            assertThat(records).containsExactly(1);
            Baseline.close(world);
        }
    }

    private static void withStore(SimulatedWorld world, SimulatedHost host, Consumer<PeerStore> use) {
        host.spawn("tool", () -> {
            try (StateFolder folder = StateFolder.open(host.folder())) {
                use.accept(folder.store());
            }
        });
        world.run(Duration.ofSeconds(1));
    }
}
