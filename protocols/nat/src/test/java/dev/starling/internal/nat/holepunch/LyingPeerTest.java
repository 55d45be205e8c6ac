package dev.starling.internal.nat.holepunch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatBehavior;
import dev.starling.internal.nat.stun.Bench;
import dev.starling.internal.nat.stun.StunServerMachine;
import dev.starling.internal.nat.traversal.NatProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A peer that says it is where somebody else is, and a relay that says the same: both want many datagrams to go there. They can also send
 * datagrams in the victim's name, but do not get what arrives there.
 */
class LyingPeerTest {
    private static final long MS = 1_000_000L;
    private static final int HEADERS_BYTES = 28;
    private static final Endpoint VICTIM = Endpoint.parse("11.0.9.9:40000");
    private static final Endpoint LIAR = Endpoint.parse("11.0.6.6:6000");
    private static final Endpoint OWN = Endpoint.parse("11.0.1.1:32768");
    private static final List<Endpoint> REFLECTORS =
            List.of(Endpoint.parse("11.0.0.1:3478"), Endpoint.parse("11.0.0.1:3479"));

    private final Bench<PathEvent> bench = new Bench<>();
    private final PathMachine machine = new PathMachine(/* selectsPath= */ true, REFLECTORS, PathConfig.DEFAULT);
    private final Bench<Void> reflecting = new Bench<>();
    private final StunServerMachine reflector = new StunServerMachine(StunServerMachine.Config.DEFAULT);
    private final List<PathEvent> told = new ArrayList<>();
    private final List<PathCheck> toLiar = new ArrayList<>();
    private int socketsOpen;
    private long paid;
    private long arrived;

    private void handle(DatagramInput<PathCommand> input) {
        machine.handle(input, bench);
        for (DatagramOutput.OpenSocket<PathEvent> wanted : bench.wanted()) {
            open(wanted.socket());
        }
        told.addAll(bench.told());
        for (DatagramOutput.Send<PathEvent> send : bench.sent()) {
            if (send.to().ip().equals(VICTIM.ip())) {
                assertThat(send.to().port()).isGreaterThanOrEqualTo(1024);
                arrived += send.data().length + HEADERS_BYTES;
            } else if (send.to().equals(LIAR)) {
                toLiar.add(PathCheck.of(send.data()));
            } else if (REFLECTORS.contains(send.to())) {
                reflect(send);
            }
        }
    }

    private void open(int socket) {
        handle(new DatagramInput.SocketOpened<>(socket, new Endpoint(OWN.ip(), OWN.port() + socketsOpen++)));
    }

    private void reflect(DatagramOutput.Send<PathEvent> request) {
        int at = REFLECTORS.indexOf(request.to());
        reflector.handle(new DatagramInput.Received<>(at, OWN, request.data()), reflecting);
        for (DatagramOutput.Send<Void> answer : reflecting.sent()) {
            handle(new DatagramInput.Received<>(request.socket(), request.to(), answer.data()));
        }
    }

    private void say(PathMessage message) {
        Bytes encoded = message.encoded();
        paid += encoded.length();
        handle(new DatagramInput.Command<>(new PathCommand.MessageReceived(encoded)));
    }

    private void send(Endpoint inTheNameOf, PathCheck check) {
        paid += check.encoded().length + HEADERS_BYTES;
        handle(new DatagramInput.Received<>(0, inTheNameOf, check.encoded()));
    }

    private void pass(long ms) {
        for (long end = bench.nowNs + ms * MS; bench.nowNs < end; bench.nowNs += MS / 2) {
            if (machine.deadlineNs() <= bench.nowNs) {
                handle(new DatagramInput.Tick<>());
            }
        }
    }

    /** Both lie, and pretend to have a NAT that takes as many datagrams as there can be. */
    private long lie() {
        return lie(new Allocation.Random());
    }

    private long lie(Allocation ports) {
        for (int at = 0; at < REFLECTORS.size(); at++) {
            reflector.handle(new DatagramInput.SocketOpened<>(at, REFLECTORS.get(at)), reflecting);
        }
        open(0);
        pass(100);
        PathMessage.NatInfo own =
                (PathMessage.NatInfo) PathMessage.of(((PathEvent.SendMessage) told.getFirst()).message());
        NatBehavior hard = new NatBehavior(Mapping.ADDRESS_AND_PORT_DEPENDENT, Filtering.ADDRESS_AND_PORT_DEPENDENT);
        NatProfile facing = new NatProfile(hard, Optional.of(ports), 0);
        handle(new DatagramInput.Command<>(new PathCommand.AddressConfirmed(VICTIM.ip())));
        say(new PathMessage.NatInfo(66, VICTIM, facing, /* ambiguous= */ false));
        return own.tag();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 8, 40})
    void a_victim_gets_at_most_three_times_what_the_liars_have_spent(int payments) {
        long tag = lie();
        for (int i = 0; i < payments; i++) {
            pass(20);
            say(new PathMessage.Padding(1_000));
            assertThat(arrived).isLessThanOrEqualTo(3 * paid);
        }
        pass(1_500);
        assertThat(arrived).isLessThanOrEqualTo(3 * paid).isGreaterThan(Math.min(2 * paid, 20_000));
        for (int i = 0; i < 700; i++) {
            send(new Endpoint(VICTIM.ip(), 2000 + i), new PathCheck(true, tag, i, i, 0));
            assertThat(arrived).isLessThanOrEqualTo(3 * paid);
        }
        pass(10_000);
        assertThat(arrived).isLessThanOrEqualTo(3 * paid);
        assertThat(told).last().isEqualTo(new PathEvent.Failed("no-way"));
    }

    @Test
    void who_has_stopped_paying_gets_nothing_more() {
        lie();
        pass(200);
        long before = arrived;
        pass(2_000);
        assertThat(arrived).isEqualTo(before);
    }

    @Test
    void nobody_answers_in_the_name_of_an_address_where_he_is_not() {
        long tag = lie();
        send(LIAR, new PathCheck(true, tag, 5, 1, 0));
        assertThat(toLiar).hasSizeGreaterThanOrEqualTo(2);
        for (PathCheck had : List.copyOf(toLiar)) {
            send(VICTIM, new PathCheck(false, had.tag(), 0, 1, 0));
            send(VICTIM, new PathCheck(false, had.responseTag(), 0, 1, 0));
        }
        send(VICTIM, new PathCheck(false, tag, 0, 1, 0));
        assertThat(told).noneMatch(PathEvent.Found.class::isInstance);
        // Where he is, he may.
        send(LIAR, new PathCheck(false, toLiar.getFirst().responseTag(), 0, 1, 0));
        assertThat(told).anyMatch(PathEvent.Found.class::isInstance);
    }

    @Test
    void a_block_of_ports_leads_to_no_service_of_a_machine() {
        lie(new Allocation.Block(1, 2048));
        pass(500);
        assertThat(arrived).isPositive();
    }
}
