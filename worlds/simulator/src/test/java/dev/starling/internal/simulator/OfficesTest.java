package dev.starling.internal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerOptions;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Many peers of one network, as in offices, schools, racks and behind carriers, hear what any other does. */
class OfficesTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final List<Peer> seeds = new ArrayList<>();
    private int heard;

    private Peer open(SimulatedWorld world) {
        return world.peer(this::known);
    }

    private void known(PeerOptions options) {
        seeds.forEach(seed -> options.bootstrap(seed.srpEndpoint().toString()));
    }

    /** Two seeds, and peers that arrive a few each second. */
    private List<PeerGroup> office(SimulatedWorld world, int peers) {
        for (int i = 0; i < 2; i++) {
            seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001")));
        }
        List<PeerGroup> office = new ArrayList<>();
        for (int i = 0; i < peers; i++) {
            PeerGroup cluster = open(world).joinGroup("office", "coffee");
            cluster.subscribe(message -> heard++);
            office.add(cluster);
            world.run(Duration.ofMillis(200));
        }
        return office;
    }

    private void everybodyHears(SimulatedWorld world, List<PeerGroup> office) {
        world.sitesPerSubnet(1).peersPerHome(1);
        PeerGroup outside = open(world).joinGroup("office", "coffee");
        world.run(Duration.ofSeconds(15));
        outside.publish("from outside");
        assertThat(world.runUntil(() -> heard >= office.size(), MINUTE))
                .as("%d of %d heard what came from outside", heard, office.size())
                .isTrue();
        heard = 0;
        office.getLast().publish("from the last one");
        assertThat(world.runUntil(() -> heard >= office.size() - 1, MINUTE))
                .as("%d of the %d others heard the last one", heard, office.size() - 1)
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"30,PRCH", "30,SYM", "30,PRC_SYM", "100,PRC"})
    @Tag("slow")
    void everybody_behind_one_router_hears_everything(int peers, NatKind kind) {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            world.natFor(peer -> kind).peersPerHome(peers);
            everybodyHears(world, office(world, peers));
        }
    }

    @ParameterizedTest
    @CsvSource({"30,SYM", "100,OPEN"})
    @Tag("large")
    void everybody_in_one_slash_24_hears_everything(int peers, NatKind kind) {
        try (SimulatedWorld world = SimulatedWorld.seeded(2)) {
            world.sitesPerSubnet(peers + 2).natFor(peer -> kind);
            everybodyHears(world, office(world, peers));
        }
    }

    @Test
    void homes_share_networks_and_routers_as_asked_for() {
        try (SimulatedWorld world = SimulatedWorld.seeded(3)) {
            world.sitesPerSubnet(3).peersPerHome(2).natFor(peer -> NatKind.PRC);
            List<SimHost> hosts = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                hosts.add(SimulatorAccess.node(world, open(world)).host);
            }
            assertThat(hosts.get(0).site).isSameAs(hosts.get(1).site).isNotSameAs(hosts.get(2).site);
            List<String> networks = hosts.stream()
                    .map(host -> host.site.nat == null
                            ? ""
                            : host.site.nat.externals().getFirst().prefix().toString())
                    .toList();
            assertThat(networks.subList(0, 6)).containsOnly(networks.getFirst());
            assertThat(networks.subList(6, 8)).doesNotContain(networks.getFirst());
        }
    }
}
