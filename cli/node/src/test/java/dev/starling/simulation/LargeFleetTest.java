package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.SwarmConfig;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.node.fleet.Enrollment;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Membership;
import dev.starling.node.host.ContactLinks;
import dev.starling.node.host.FleetService;
import dev.starling.node.host.HostStatus;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.host.ServiceRequest;
import dev.starling.node.network.HostNetwork;
import dev.starling.node.network.NetworkSettings;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Code;
import dev.starling.transfer.Transfers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fleet of fifty machines, of which four in five are behind NATs. */
@Tag("slow")
final class LargeFleetTest {
    private static final int MEMBERS = 50;

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Seed seed = Seed.start(world);
    private final Identity key = world.newIdentity();
    private final List<Machine> members = new ArrayList<>();

    private final class Machine {
        final Peer peer;
        final Ticket ticket;
        final ProfileHost host;
        Contacts contacts = Contacts.NONE;

        Machine() {
            world.nextNat(members.size() % 5 == 1 ? NatKind.OPEN : NatKind.PRC);
            peer = world.peer(options -> options.swarm(_ -> SwarmConfig.ofMany(512))
                    .listen("/ip4/0.0.0.0/tcp/4001")
                    .bootstrap(seed.address()));
            ticket = Ticket.parse(peer.peerId().toString());
            host = new ProfileHost(peer, () -> contacts, _ -> {});
        }

        FleetState store(UnaryOperator<FleetState> change) {
            contacts = contacts.with(change.apply(contacts.fleet()));
            return contacts.fleet();
        }

        Membership fleet() {
            return contacts.fleet().membership().orElseThrow();
        }

        void up() {
            members.add(this);
            host.serve("ssh", List.of("fleet:all"), (_, stream) -> stream.write(new byte[1]));
            FleetService service = new FleetService(host, this::store, _ -> {});
            ContactLinks links = new ContactLinks(host, ofSeconds(30));
            HostNetwork network =
                    new HostNetwork(peer, using(ProtocolHost.of(peer).bootstrap()), id -> fleet().isMember(id));
            world.spawn(peer, "up", () -> {
                for (Contacts applied = Contacts.NONE; ; world.sleep(ofMillis(500))) {
                    service.poll();
                    if (!contacts.isEquivalent(applied)) {
                        applied = contacts;
                        links.update(applied);
                        if (!applied.fleet().seeds().current().isEmpty()) {
                            assertThat(network.apply(
                                            using(applied.fleet().seeds().current())))
                                    .isEmpty();
                        }
                    }
                }
            });
        }
    }

    private static NetworkSettings using(List<Multiaddr> seeds) {
        return new NetworkSettings(
                seeds,
                new NetworkSettings.Listeners(List.of(), List.of(), false),
                false,
                false,
                Duration.ZERO,
                List.of("noise"));
    }

    @AfterEach
    void close() {
        Baseline.closeBusy(world);
    }

    private void assertThatAll(String what, Duration within, Predicate<Machine> condition) {
        for (long left = within.toSeconds(); left > 0 && !members.stream().allMatch(condition); left--) {
            world.run(ofSeconds(1));
        }
        assertThat(members.stream().filter(condition).count()).as(what).isEqualTo(members.size());
    }

    private void joinByCode(Machine holder, Machine machine) {
        List<Code> codes = new ArrayList<>();
        world.spawn(
                "add",
                () -> Transfers.on(holder.peer)
                        .exchange(
                                Enrollment.PURPOSE,
                                swap -> Enrollment.invite(
                                        swap,
                                        ticket -> holder.store(state -> state.add(key, "last", ticket))
                                                .active()
                                                .orElseThrow()),
                                codes::add,
                                options -> options.server(seed.mailboxUrl())));
        assertThat(world.runUntil(() -> !codes.isEmpty(), ofSeconds(10))).isTrue();
        Transfers.on(machine.peer)
                .exchange(
                        Enrollment.PURPOSE,
                        swap -> Enrollment.join(swap, machine.ticket, machine::store),
                        _ -> {},
                        options -> options.server(seed.mailboxUrl()).code(codes.getFirst()));
    }

    /** Logs in as a command without {@code up} does, and returns its peer. */
    private Peer login(Machine from, FleetState known, Machine to, Seed at) {
        FleetState[] stored = {known};
        world.nextNat(NatKind.PRC);
        Peer peer = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/0").bootstrap(at.address()));
        ProfileHost host = new ProfileHost(peer, () -> Contacts.NONE.with(stored[0]), _ -> {});
        host.prepareServices(service -> service.onBehalfOf(from.peer.identity(), () -> from.peer));
        new FleetService(host, from.peer.identity(), change -> stored[0] = change.apply(stored[0]), _ -> {})
                .pollAsDialer();
        host.open(new ServiceRequest(to.ticket.toString(), "ssh", ofSeconds(10)), _ -> {}).stream()
                .readExactly(1);
        return peer;
    }

    @Test
    void a_join_a_removal_and_a_new_seed_reach_every_member() {
        Machine holder = new Machine();
        holder.store(state -> state.create(key, "machine-0", holder.ticket));
        holder.up();
        while (members.size() < MEMBERS - 1) {
            Machine next = new Machine();
            holder.store(state -> state.add(key, "machine-" + members.size(), next.ticket));
            next.store(state -> state.join(next.peer.peerId(), holder.fleet()));
            next.up();
        }
        Machine last = new Machine();
        joinByCode(holder, last);
        last.up();
        assertThatAll(
                "know every member", ofSeconds(30), one -> one.contacts.all().size() == MEMBERS - 1);
        assertThatAll(
                "are connected to every member",
                ofMinutes(2),
                one -> one.peer.connections().stream()
                        .map(Connection::remote)
                        .toList()
                        .containsAll(one.contacts.memberIds()));

        Instant asked = world.clock().instant();
        assertThat(HostStatus.of(holder.host).contacts())
                .hasSize(MEMBERS - 1)
                .allMatch(contact -> contact.route().roundTrip().isPresent());
        assertThat(Duration.between(asked, world.clock().instant())).isLessThan(ofSeconds(2));

        Machine lost = members.remove(7);
        FleetState outdated = last.contacts.fleet();
        holder.store(state -> state.merge(holder.fleet().remove(key, holder.peer.peerId(), lost.peer.peerId())));
        assertThatAll("have removed it", ofSeconds(2), one -> one.contacts.isRevoked(lost.peer.peerId()));
        assertThatAll(
                "have every confirmation",
                ofSeconds(8),
                one -> one.fleet().unconfirmed(lost.peer.peerId()).isEmpty());
        assertThatThrownBy(() -> login(last, outdated, lost, seed)).hasMessageContaining("has been removed");

        Seed second = Seed.start(world);
        holder.store(state -> state.merge(holder.fleet()
                .replaceSeeds(
                        key,
                        holder.peer.peerId(),
                        ProtocolHost.of(holder.peer).bootstrap(),
                        second.relayAddresses().subList(0, 1))));
        assertThatAll(
                "use the new seed",
                ofSeconds(10),
                one -> one.peer.connections().stream()
                        .anyMatch(connection ->
                                connection.remote().equals(second.peer().peerId())));
        world.crash(seed.peer());
        world.run(ofSeconds(10));
        Peer command = login(last, last.contacts.fleet(), members.get(20), second);
        assertThat(command.connections().stream().map(Connection::remote).distinct())
                .as("the seed, the target and four other members")
                .hasSizeLessThanOrEqualTo(6);
    }
}
