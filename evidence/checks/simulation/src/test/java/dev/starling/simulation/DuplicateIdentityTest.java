package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.identity.Identity;
import dev.starling.internal.host.spi.LogRedirection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log names an identity that two live processes use, and no other. */
@Tag("large")
class DuplicateIdentityTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final List<String> lines = new ArrayList<>();
    private final Seed seed = Seed.start(world, options -> options.peer(logAs("seed")));
    private final Identity key = world.newIdentity();

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    private Consumer<PeerOptions> logAs(String name) {
        return options -> options.protocol(new LogRedirection((level, line) -> {
            if (line.contains("identity")) {
                lines.add(name + ": " + line);
            }
        }));
    }

    private Peer open(String name, Consumer<PeerOptions> more) {
        return world.peer(
                key,
                logAs(name).andThen(more).andThen(options -> options.srp(false).bootstrap(seed.address())));
    }

    private Peer openBehindNat(String name) {
        world.nextNat(NatKind.PRC);
        return open(name, options -> {});
    }

    private void assertAllThreeWarnOnce() {
        world.run(Duration.ofSeconds(13));
        assertThat(lines)
                .allMatch(line -> line.contains(key.peerId().toString()))
                .map(line -> line.split(":", 2)[0])
                .containsExactlyInAnyOrder("seed", "first", "second");
        world.run(ofMinutes(15));
        assertThat(lines).hasSize(3);
    }

    @Test
    void both_processes_and_their_seed_name_the_identity() {
        openBehindNat("first");
        openBehindNat("second");
        assertAllThreeWarnOnce();
    }

    @Test
    void a_later_copy_behind_the_same_nat_is_noticed() {
        Peer first = openBehindNat("first");
        world.run(ofMinutes(5));
        world.nextInSameLan(first);
        open("second", options -> {});
        assertAllThreeWarnOnce();
    }

    @Test
    void a_restart_a_move_and_a_short_overlap_are_no_duplicates() {
        Peer peer = openBehindNat("first");
        world.run(ofSeconds(10));
        peer = world.restart(world.crash(peer));
        world.run(ofMinutes(1));
        world.crash(peer);
        peer = openBehindNat("moved");
        world.run(ofMinutes(1));
        openBehindNat("successor");
        world.run(ofSeconds(10));
        peer.close();
        world.run(ofMinutes(2));
        assertThat(lines).isEmpty();
    }

    @Test
    void a_second_process_that_only_dials_is_no_duplicate() {
        openBehindNat("first");
        world.nextNat(NatKind.PRC);
        open("client", options -> options.reservesRelays(false));
        world.run(ofMinutes(2));
        assertThat(lines).isEmpty();
    }
}
