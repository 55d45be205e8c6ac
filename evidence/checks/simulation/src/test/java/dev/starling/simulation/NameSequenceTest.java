package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.identity.Identity;
import dev.starling.peer.Peer;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One of two DHT servers holds an IPNS record whose sequence number comes from a clock that was an hour ahead. */
class NameSequenceTest {
    private static final String LATEST = "/ipns/example.org/latest";

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Seed seed = Seed.start(world);
    private final Identity name = Identity.generate(world.random());
    private final Peer publisher = client();

    private Peer client() {
        return world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(seed.address()));
    }

    @BeforeEach
    void publishWithAWrongClock() {
        world.host(publisher).shiftClock(ofHours(1));
        publish(publisher, "/ipns/example.org/first");
        world.host(publisher).shiftClock(ofHours(-1));
        Peer server = world.nextNat(NatKind.OPEN)
                .peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001").bootstrap(seed.address()));
        Dht.on(server, DhtOptions.publicIpfs().mode(DhtOptions.Mode.SERVER));
        publisher.connect(server.addresses(), ofMinutes(1));
        world.run(ofMinutes(1));
    }

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    private int publish(Peer peer, String path) {
        return Dht.on(peer).publishName(name, path).await(ofMinutes(2)).size();
    }

    private String resolve() {
        return Dht.on(client()).resolveName(name.peerId()).await(ofMinutes(1));
    }

    @Test
    void a_new_process_overtakes_the_record_although_the_other_server_accepts_a_lower_number() {
        assertThat(publish(client(), LATEST)).isEqualTo(2);
        assertThat(resolve()).isEqualTo(LATEST);
    }

    @Test
    void the_same_process_overtakes_the_record_while_its_server_is_unreachable() {
        world.host(publisher).blockTo(world.host(seed.peer()), ofMinutes(5));
        assertThat(publish(publisher, LATEST)).isOne();
        assertThat(resolve()).isEqualTo(LATEST);
    }

    @Test
    void the_last_of_several_overlapping_publications_wins() {
        Peer peer = client();
        for (int i = 0; i < 3; i++) {
            Dht.on(peer).publishName(name, "/ipns/example.org/outdated" + i);
        }
        publish(peer, LATEST);
        world.run(ofMinutes(1));
        assertThat(resolve()).isEqualTo(LATEST);
    }
}
