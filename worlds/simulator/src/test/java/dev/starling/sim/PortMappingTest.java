package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.portmapping.PortMapping;
import dev.starling.internal.nat.portmapping.PortMappingCommand;
import dev.starling.internal.nat.portmapping.PortMappingConfig;
import dev.starling.internal.nat.portmapping.PortMappingEvent;
import dev.starling.internal.nat.portmapping.PortMappingMachine;
import dev.starling.internal.simulator.NatConfig;
import dev.starling.internal.simulator.SimHost;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The machine that asks for port mappings, on a simulated host behind a box that answers. */
final class PortMappingTest {
    private static final NatConfig SYMMETRIC = NatConfig.of(NatKind.SYM).getFirst();
    private static final int PORT = 9001;

    private final Simulator simulator = new Simulator(21, LinkModel.DEFAULT);
    private final List<PortMappingEvent> events = new ArrayList<>();
    private final Party stranger = Party.open(simulator);
    private Party party = stranger;

    private SimNode<PortMappingCommand, PortMappingEvent> home(PortMappingSupport portMapping) {
        party = Party.behind(simulator, List.of(SYMMETRIC.portMapping(portMapping)));
        party.node().open(1, PORT);
        SimHost host = party.node().host;
        IpAddress router = Objects.requireNonNull(host.site.router());
        SimNode<PortMappingCommand, PortMappingEvent> asker =
                simulator.add(new PortMappingMachine(PortMappingConfig.of(router, host.ip)), host, events::add);
        asker.open(0, 0);
        asker.command(new PortMappingCommand.Open(new PortMapping(PortMapping.Kind.UDP, PORT)));
        simulator.run(Duration.ofSeconds(5));
        return asker;
    }

    private Endpoint outer() {
        return events.stream()
                .filter(PortMappingEvent.Opened.class::isInstance)
                .map(event -> ((PortMappingEvent.Opened) event).outer())
                .reduce((before, last) -> last)
                .orElseThrow(() -> new AssertionError(events));
    }

    private boolean letsIn(Endpoint at) {
        int before = party.heard.size();
        stranger.say(0, at, 1);
        simulator.run(Duration.ofSeconds(1));
        return party.heard.size() > before;
    }

    @Test
    void strangers_reach_a_mapped_port_through_the_hardest_box_and_are_answered_from_there() {
        home(PortMappingSupport.GRANTED);
        assertThat(letsIn(outer())).isTrue();
        party.say(1, party.last().from(), 2);
        simulator.run(Duration.ofSeconds(1));
        assertThat(stranger.last().from()).isEqualTo(outer());
    }

    @Test
    void a_short_lease_is_renewed_and_without_that_it_ends() {
        SimNode<?, ?> asker = home(PortMappingSupport.GRANTED.withoutPcp().leaseMax(Duration.ofSeconds(60)));
        simulator.run(Duration.ofMinutes(10));
        assertThat(letsIn(outer())).isTrue();
        asker.kill();
        simulator.run(Duration.ofSeconds(61));
        assertThat(letsIn(outer())).isFalse();
    }

    @Test
    void a_restarted_box_has_forgotten_and_is_asked_again() {
        home(PortMappingSupport.GRANTED);
        Endpoint before = outer();
        simulator.run(Duration.ofMinutes(5));
        simulator.rebootNat(party.node(), true);
        assertThat(letsIn(before)).isFalse();
        simulator.run(Duration.ofMinutes(3));
        assertThat(outer()).isNotEqualTo(before);
        assertThat(letsIn(outer())).isTrue();
    }

    @Test
    void two_of_one_home_that_want_the_same_port_get_two() {
        home(PortMappingSupport.GRANTED);
        Endpoint first = outer();
        Party other = party.beside();
        SimHost host = other.node().host;
        SimNode<PortMappingCommand, PortMappingEvent> second = simulator.add(
                new PortMappingMachine(PortMappingConfig.of(Objects.requireNonNull(host.site.router()), host.ip)),
                host,
                events::add);
        second.open(0, 0);
        second.command(new PortMappingCommand.Open(new PortMapping(PortMapping.Kind.UDP, PORT)));
        simulator.run(Duration.ofSeconds(5));
        assertThat(outer()).isEqualTo(new Endpoint(first.ip(), first.port() + 1));
    }

    @Test
    void who_leaves_shuts_the_port() {
        SimNode<PortMappingCommand, PortMappingEvent> asker = home(PortMappingSupport.GRANTED);
        asker.command(new PortMappingCommand.Leave());
        simulator.run(Duration.ofSeconds(1));
        assertThat(events).last().isEqualTo(new PortMappingEvent.Left());
        assertThat(letsIn(outer())).isFalse();
    }
}
