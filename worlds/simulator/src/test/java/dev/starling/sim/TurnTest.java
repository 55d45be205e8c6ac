package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.TurnLimits;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.turn.TurnClientMachine;
import dev.starling.internal.nat.turn.TurnClientMachine.Command;
import dev.starling.internal.nat.turn.TurnClientMachine.Event;
import dev.starling.internal.nat.turn.TurnServerMachine;
import dev.starling.internal.nat.turn.TurnUsers;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Clients behind the hardest NATs, and a server between them. */
class TurnTest {
    private static final Duration SOON = Duration.ofSeconds(5);

    private final Simulator simulator =
            new Simulator(3, LinkModel.DEFAULT.latency(new Latency.Fixed(Duration.ofMillis(25))));
    private final TurnServerMachine machine = new TurnServerMachine(
            new TurnUsers("starling", Map.of("ann", "secret"), Optional.of("shared")),
            TurnLimits.DEFAULT,
            IpAddress.ANY);
    private final Endpoint server = listening(simulator.add(machine, NatKind.OPEN, nothing -> {}));

    private static Endpoint listening(SimNode<Void, Void> node) {
        node.open(0, 3478);
        return Objects.requireNonNull(node.local(0));
    }

    private final class User {
        final List<Event> events = new ArrayList<>();
        final SimNode<Command, Event> node;

        User(String name, String password) {
            node = simulator.add(new TurnClientMachine(server, name, password), NatKind.SYM, events::add);
            node.open(0, 0);
        }

        <E extends Event> E await(Class<E> kind) {
            assertThat(simulator.runUntil(() -> events.stream().anyMatch(kind::isInstance), SOON))
                    .as("%s of %s", kind.getSimpleName(), events)
                    .isTrue();
            Event first = events.stream().filter(kind::isInstance).findFirst().orElseThrow();
            events.remove(first);
            return kind.cast(first);
        }
    }

    @Test
    void two_whom_nobody_reaches_talk_to_each_other() {
        User ann = new User("ann", "secret");
        User ben = new User("ann", "secret");
        Endpoint annAt = ann.await(Event.Borrowed.class).relayed();
        Endpoint benAt = ben.await(Event.Borrowed.class).relayed();
        assertThat(annAt).isNotEqualTo(benAt);
        assertThat(annAt.ip()).isEqualTo(server.ip());
        ben.node.command(new Command.Allow(annAt));
        ann.node.command(new Command.Send(benAt, Bytes.utf8("hello").toArray()));
        Event.Came came = ben.await(Event.Came.class);
        assertThat(came.from()).isEqualTo(annAt);
        assertThat(came.data()).asString().isEqualTo("hello");
    }

    @Test
    void what_is_borrowed_lasts_as_long_as_it_is_used() {
        User ann = new User("ann", "secret");
        User ben = new User("ann", "secret");
        Endpoint annAt = ann.await(Event.Borrowed.class).relayed();
        Endpoint benAt = ben.await(Event.Borrowed.class).relayed();
        for (int minutes = 0; minutes < 60; minutes += 3) {
            ann.node.command(new Command.Send(benAt, new byte[] {1}));
            ben.node.command(new Command.Send(annAt, new byte[] {2}));
            simulator.run(Duration.ofMinutes(3));
        }
        assertThat(ben.events).filteredOn(Event.Came.class::isInstance).hasSizeGreaterThanOrEqualTo(19);
        assertThat(ann.events).filteredOn(Event.Ended.class::isInstance).isEmpty();
        ann.node.command(new Command.Leave());
        ben.node.kill();
        simulator.run(Duration.ofMinutes(11));
        assertThat(machine.counters()).containsEntry("turn.allocations", 0L);
    }

    @Test
    void a_wrong_password_and_a_stranger_are_refused_and_told_so() {
        assertThat(new User("ann", "wrong").await(Event.Ended.class).code()).isEqualTo(401);
        assertThat(new User("eve", "secret").await(Event.Ended.class).code()).isEqualTo(401);
    }

    @Test
    void credentials_that_end_are_good_until_then() {
        long now = simulator.epochMs() / 1000;
        String good = (now + 60) + ":browser";
        String over = (now - 60) + ":browser";
        new User(good, TurnUsers.password(good, "shared")).await(Event.Borrowed.class);
        assertThat(new User(over, TurnUsers.password(over, "shared"))
                        .await(Event.Ended.class)
                        .code())
                .isEqualTo(401);
    }

    @Test
    void nobody_gets_into_private_networks_by_way_of_the_server() {
        User ann = new User("ann", "secret");
        ann.await(Event.Borrowed.class);
        for (String inside : List.of("10.0.0.1:53", "127.0.0.1:53", "192.168.1.1:80", "224.0.0.251:5353")) {
            ann.node.command(new Command.Send(Endpoint.parse(inside), new byte[1]));
            Event.Refused refused = ann.await(Event.Refused.class);
            assertThat(refused.code()).as(inside).isEqualTo(403);
            assertThat(refused.peer()).isEqualTo(Endpoint.parse(inside));
        }
        // Its own services are none of its clients.
        ann.node.command(new Command.Send(new Endpoint(server.ip(), 53), new byte[1]));
        simulator.run(Duration.ofSeconds(1));
        assertThat(machine.counters()).containsEntry("turn.dropped.no-permission", 1L);
    }

    @Test
    void a_call_outlasts_the_credentials_with_which_it_began() {
        String name = (simulator.epochMs() / 1000 + 60) + ":browser";
        User user = new User(name, TurnUsers.password(name, "shared"));
        user.await(Event.Borrowed.class);
        simulator.run(Duration.ofMinutes(30));
        assertThat(user.events).isEmpty();
        assertThat(machine.counters()).containsEntry("turn.allocations", 1L);
    }
}
