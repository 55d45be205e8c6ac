package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.AllowList;
import dev.starling.config.MailboxLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Code;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two machines meet by a code, as in {@code fleet join}, at whichever seed they can reach. */
class MailboxSearchTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Seed first = Seed.start(world);
    private final Seed second = Seed.start(world);

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    @Test
    void the_port_of_the_relay_suffices() {
        int blocked = first.mailboxUrl().getPort();
        SimulatorAccess.simulator(world)
                .add(packet -> packet.to().port() == blocked ? Rule.Verdict.DROP : Rule.Verdict.PASS);
        assertThatTheyMeet(using(first), using(first));
    }

    @Test
    void the_allow_list_sees_the_addresses_of_clients_on_the_port_of_the_relay() {
        ServicePolicy policy = ServicePolicy.OPEN.allowed(AllowList.parse(List.of("11.0.0.0/8")));
        Seed restricted = Seed.start(world, options -> options.mailbox(MailboxLimits.DEFAULT, 10, policy));
        int blocked = restricted.mailboxUrl().getPort();
        SimulatorAccess.simulator(world)
                .add(packet -> packet.to().port() == blocked ? Rule.Verdict.DROP : Rule.Verdict.PASS);
        assertThatTheyMeet(using(restricted), using(restricted));
    }

    @Test
    void the_second_seed_replaces_one_that_is_down() {
        Consumer<TransferOptions> both = using(first, second);
        world.crash(first.peer());
        assertThatTheyMeet(both, both);
    }

    @Test
    void the_side_with_the_code_asks_every_seed() {
        assertThatTheyMeet(using(second), using(first, second));
    }

    @Test
    void an_unrelated_client_with_the_same_number_does_not_end_the_search() {
        List<Code> codes = new ArrayList<>();
        Transfers inviting = machine();
        world.spawn("holder", () -> inviting.exchange("list", codes::add, using(second)));
        world.run(ofSeconds(10));
        Code other = Code.parseUserInput(codes.getFirst().nameplate() + "-crossover-clockwork");
        Transfers unrelated = machine();
        world.spawn(
                "unrelated",
                () -> assertThatThrownBy(() -> unrelated.exchange(
                                "other", code -> {}, using(first).andThen(options -> options.code(other))))
                        .hasMessageContaining("different code"));
        world.run(ofSeconds(10));

        assertThat(machine()
                        .exchange(
                                "ticket",
                                code -> {},
                                using(first, second).andThen(options -> options.code(codes.getFirst()))))
                .isEqualTo("list");
    }

    @Test
    void a_wrong_code_fails_after_the_last_seed() {
        List<Code> codes = new ArrayList<>();
        Transfers inviting = machine();
        world.spawn(
                "holder",
                () -> assertThatThrownBy(() -> inviting.exchange("list", codes::add, using(first)))
                        .hasMessageContaining("different code"));
        world.run(ofSeconds(10));
        Code wrong = Code.parseUserInput(codes.getFirst().nameplate() + "-crossover-clockwork");
        assertThatThrownBy(() -> machine()
                        .exchange("ticket", code -> {}, using(first, second).andThen(options -> options.code(wrong))))
                .hasMessageContaining("different code");
    }

    @Test
    void the_failure_names_every_seed() {
        Consumer<TransferOptions> both = using(first, second);
        world.crash(first.peer());
        world.crash(second.peer());
        assertThatThrownBy(() -> machine().exchange("hello", code -> {}, both))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.UNREACHABLE))
                .hasMessageContainingAll("/ip4/11.0.0.1/", "/ip4/11.0.1.1/");
    }

    private static Consumer<TransferOptions> using(Seed... seeds) {
        URI server = seeds[0].mailboxUrl();
        List<Multiaddr> addresses = Stream.of(seeds)
                .map(seed -> Addresses.parseLibp2p(seed.address()))
                .toList();
        return options -> options.server(server).fallbackSeeds(addresses).connectTimeout(ofSeconds(20));
    }

    private Transfers machine() {
        world.nextNat(NatKind.PRC);
        Peer peer = world.peer(options -> {});
        return Transfers.on(peer);
    }

    private void assertThatTheyMeet(Consumer<TransferOptions> holder, Consumer<TransferOptions> joiner) {
        List<Code> codes = new ArrayList<>();
        List<String> received = new ArrayList<>();
        Transfers inviting = machine();
        world.spawn("holder", () -> received.add(inviting.exchange("list", codes::add, holder)));
        assertThat(world.runUntil(() -> !codes.isEmpty(), ofSeconds(15))).isTrue();

        Transfers joining = machine();
        Consumer<TransferOptions> withCode = joiner.andThen(options -> options.code(codes.getFirst()));
        world.spawn("joiner", () -> received.add(joining.exchange("ticket", code -> {}, withCode)));
        world.run(ofMinutes(1));

        assertThat(received).containsExactlyInAnyOrder("list", "ticket");
        assertThat(codes).hasSize(1);
    }
}
