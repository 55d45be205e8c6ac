package dev.starling.filesharing.gnutella.live;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaMessage.QueryHit;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.filesharing.gnutella.Library;
import dev.starling.filesharing.transfer.ServedFiles;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.Peer;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Networks that are too large for a full mesh, in which every peer knows only the address of the first. */
@Tag("large")
class ServentMeshTest {
    private static final int PORT = 6346;

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final List<SimulatedHost> hosts = new ArrayList<>();
    private final Map<Integer, Servent> servents = new TreeMap<>();
    private final List<QueryHit> hits = new ArrayList<>();

    @Test
    void thirty_peers_in_a_lan_survive_the_loss_of_the_first_and_of_another() {
        Peer resident = world.nextNat(NatKind.PRC).peer(options -> {});
        for (int number = 0; number < 30; number++) {
            world.nextInSameLan(resident);
            add();
        }
        world.run(ofSeconds(5));
        assertAllFindAllWithout(0);
        assertAllFindAllWithout(1);
        assertThat(hits).allMatch(hit -> hit.address().ip().isPrivate());
    }

    @Test
    void forty_peers_behind_nats_find_the_only_other_reachable_peer() {
        add();
        for (int number = 0; number < 40; number++) {
            world.nextNat(NatKind.PRC);
            add();
        }
        add();
        world.run(ofMinutes(1));
        assertAllFindAllWithout(0);
    }

    private void add() {
        int number = hosts.size();
        List<Endpoint> first = hosts.stream()
                .limit(1)
                .map(host -> new Endpoint(host.ip(), PORT))
                .toList();
        hosts.add(world.newHost("peer" + number));
        hosts.getLast().spawn("servent", () -> {
            Servent servent = new Servent(
                    world,
                    number,
                    Role.ULTRAPEER,
                    new Servent.Settings(Multiaddr.parse("/ip4/0.0.0.0/tcp/" + PORT), true, false, false, ofSeconds(2)),
                    Library.of(List.of(new Result(number, 1, Bytes.utf8("song"), Bytes.EMPTY))),
                    ServedFiles.NONE,
                    new SplittableRandom(number),
                    new TrafficCounter(),
                    () -> first,
                    (who, hit) -> hits.add(hit));
            servents.put(number, servent);
            servent.join();
        });
    }

    private void assertAllFindAllWithout(int victim) {
        hosts.get(victim).crash();
        servents.remove(victim);
        hits.clear();
        servents.forEach((number, servent) -> servent.search(new Guid(victim + 1, number), "song"));
        world.run(ofSeconds(2));
        assertThat(hits).doesNotHaveDuplicates().hasSize(servents.size() * (servents.size() - 1));
    }
}
