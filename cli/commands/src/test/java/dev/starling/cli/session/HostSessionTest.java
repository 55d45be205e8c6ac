package dev.starling.cli.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A command tries for as long as its --timeout says, which may be longer than one attempt takes. */
class HostSessionTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SimulatedWorld world = SimulatedWorld.seeded(14);
    private final Peer host = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer caller = world.peer(options -> options.srp(false));
    private final Multiaddr there = host.addresses().getFirst();

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void a_host_that_answers_only_after_the_first_attempt_is_reached_by_the_next() {
        Rule mute = passing -> passing.data().length > 0 ? Rule.Verdict.DROP : Rule.Verdict.PASS;
        SimulatorAccess.simulator(world).add(mute.during(Duration.ZERO, Duration.ofSeconds(15)));

        assertThat(caller.connect(there, MINUTE).remote()).isEqualTo(host.peerId());
    }

    @Test
    void attempts_end_with_the_timeout_and_say_why_nobody_answered() {
        SimulatorAccess.simulator(world).add(Rule.always(Rule.Verdict.DROP));
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> caller.connect(there, MINUTE))
                .withMessageContaining("is offline");
        assertThat(world.elapsed()).isBetween(MINUTE.minusSeconds(5), MINUTE.plusSeconds(1));
    }

    @Test
    void a_refusal_is_not_tried_again() {
        Multiaddr shut =
                Multiaddr.parse("/ip4/" + there.endpoint().orElseThrow().ip() + "/tcp/4002");
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> caller.connect(shut, MINUTE))
                .withMessageContaining("refused");
        assertThat(world.elapsed()).isLessThan(Duration.ofSeconds(1));
    }
}
