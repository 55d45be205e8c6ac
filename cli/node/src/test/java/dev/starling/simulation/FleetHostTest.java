package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.bootstrap.NoticeBoard;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.net.tunnel.Exposure;
import dev.starling.net.tunnel.Forwarding;
import dev.starling.net.tunnel.MemoryUdpSockets;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.fleet.CallerProof;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.fleet.SealedState;
import dev.starling.node.host.CloneWarnings;
import dev.starling.node.host.ContactLinks;
import dev.starling.node.host.FleetRestorer;
import dev.starling.node.host.FleetService;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.host.RestartNotices;
import dev.starling.node.host.ServiceRequest;
import dev.starling.node.network.ContactAddresses;
import dev.starling.node.network.HostNetwork;
import dev.starling.node.network.LocalContacts;
import dev.starling.node.network.LocalSearch;
import dev.starling.node.network.NetworkSettings;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.PortMappingSupport;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single events in the life of a fleet, in virtual time. */
final class FleetHostTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Seed seed = Seed.start(world);
    private final Identity key = world.newIdentity();
    private final Machine desktop = new Machine(world.newIdentity());
    private final Machine laptop = new Machine(world.newIdentity());
    private final Machine nas = new Machine(world.newIdentity());
    private final List<Runnable> udpEnds = new ArrayList<>();

    private final class Machine {
        final Peer peer;
        final Ticket ticket;
        final ProfileHost host;
        final FleetService service;
        FleetState state = FleetState.NONE;
        boolean diskFull;
        int sessions;

        Machine(Identity identity) {
            this(identity, seed);
        }

        Machine(Identity identity, Seed bootstrap) {
            peer = world.peer(
                    identity, options -> options.listen("/ip4/0.0.0.0/tcp/4001").bootstrap(bootstrap.address()));
            ticket = Ticket.parse(identity.peerId().toString());
            host = new ProfileHost(peer, () -> Contacts.NONE.with(state), _ -> {});
            service = new FleetService(host, this::store, _ -> {});
            host.serve("ssh", List.of("fleet:all"), (_, stream) -> {
                sessions++;
                try {
                    stream.write(new byte[1]);
                    stream.read();
                } finally {
                    sessions--;
                }
            });
            ContactLinks links = new ContactLinks(host, ofSeconds(10));
            world.spawn(peer, "poll", () -> {
                while (true) {
                    service.poll();
                    links.update(host.refresh());
                    world.sleep(ofMillis(500));
                }
            });
        }

        private FleetState store(UnaryOperator<FleetState> change) {
            if (diskFull) {
                throw new PeerException(PeerException.Code.STORAGE, "the disk is full");
            }
            state = change.apply(state);
            return state;
        }

        Membership fleet() {
            return state.membership().orElseThrow();
        }

        Stream login(Machine to) {
            Stream stream = host.open(new ServiceRequest(to.ticket.toString(), "ssh", ofSeconds(10)), _ -> {}).stream();
            stream.timeout(ofSeconds(5));
            stream.readExactly(1);
            return stream;
        }
    }

    @BeforeEach
    void createFleet() {
        desktop.state = FleetState.NONE.join(desktop.peer.peerId(), Membership.create(key, "desktop", desktop.ticket));
        add("laptop", laptop);
        add("nas", nas);
        world.run(ofSeconds(15));
    }

    @AfterEach
    void close() {
        udpEnds.forEach(Runnable::run);
        // The logins stay open with unread data, and a removed machine keeps trying to resume its own through the
        // relay.
        Baseline.close(
                world, Baseline.OPEN_TUNNEL, "internal.host.libp2p.stream.ReceiveBuffer", "reach.RelayAssistedPunch");
    }

    private void add(String name, Machine machine) {
        desktop.state = desktop.state.add(key, name, machine.ticket);
        machine.state = FleetState.NONE.join(machine.peer.peerId(), desktop.fleet());
    }

    private void removeLaptop() {
        desktop.state = desktop.state.merge(desktop.fleet().remove(key, desktop.peer.peerId(), laptop.peer.peerId()));
    }

    @Test
    void a_removal_cuts_both_directions_at_once_and_is_confirmed_only_when_stored() {
        laptop.login(nas);
        Stream outbound = nas.login(laptop);
        nas.diskFull = true;
        removeLaptop();
        world.run(ofSeconds(2));
        assertThat(nas.sessions).isZero();
        assertThatThrownBy(outbound::read).hasMessageContaining("removed from the fleet");
        assertThatThrownBy(() -> laptop.login(nas)).isInstanceOf(PeerException.class);
        assertThat(nas.service.problem().orElseThrow()).contains("disk is full");
        assertThat(desktop.fleet().unconfirmed(laptop.peer.peerId())).containsExactly("nas");

        nas.diskFull = false;
        world.run(ofSeconds(3));
        assertThat(desktop.fleet().unconfirmed(laptop.peer.peerId())).isEmpty();
        assertThat(nas.service.problem()).isEmpty();
    }

    /** Starts the NAS again with the state that it had, and lets the laptop log in at once. */
    private void assertRefusedByRestarted(Identity identity, FleetState stored) {
        Machine again = new Machine(identity);
        again.state = stored;
        String address = again.peer.addresses().getFirst().toString();
        laptop.peer.connect(Multiaddr.parse(address), ofSeconds(10));
        assertThatThrownBy(() -> Tunnels.on(laptop.peer)
                        .service(Multiaddr.parse(address), "ssh")
                        .open())
                .hasMessageNotContaining("timed out");
        assertThat(again.peer.status().counters()).doesNotContainKey("host.tunnel-opened");
        world.run(ofSeconds(2));
        assertThat(again.state.revoked()).containsExactly(laptop.peer.peerId());
    }

    @Test
    void a_machine_that_was_off_learns_of_a_removal_from_the_seed_before_it_admits_anyone() {
        Identity identity = nas.peer.identity();
        world.crash(nas.peer);
        removeLaptop();
        world.run(ofSeconds(2));
        world.crash(desktop.peer);
        // The removed machine can neither replace that notice nor read it.
        Connection toSeed = laptop.peer.connect(seed.peer().peerId(), ofSeconds(10));
        NoticeBoard.post(
                toSeed,
                laptop.peer.peerId(),
                laptop.peer.identity(),
                List.of(identity.peerId()),
                SealedState.seal(laptop.fleet()));
        assertThat(NoticeBoard.fetch(
                        toSeed, laptop.peer.peerId(), laptop.peer.identity(), List.of(desktop.peer.peerId())))
                .isEmpty();

        assertRefusedByRestarted(identity, nas.state);
    }

    @Test
    void a_stream_without_an_access_request_also_waits_for_the_news_of_a_removal() {
        Identity identity = nas.peer.identity();
        world.crash(nas.peer);
        removeLaptop();
        world.run(ofSeconds(2));
        world.crash(desktop.peer);
        // The connection to the previous run must time out, or the stream would use it.
        world.run(ofMinutes(2));
        // The removed machine is faster than the seed.
        world.host(seed.peer()).disconnect(ofMillis(500));
        Machine again = new Machine(identity);
        again.state = nas.state;
        again.host.refresh();

        assertThatThrownBy(() -> laptop.peer
                        .open(again.peer.addresses().getFirst(), Tunnels.protocol("ssh"))
                        .readExactly(1))
                .hasMessageContaining("reset");
        world.run(ofSeconds(2));
        assertThat(again.state.revoked()).containsExactly(laptop.peer.peerId());
    }

    /** Removes the laptop during an outage of the NAS, after which only the seed knows of that, and is slower than the laptop. */
    private void removeLaptopDuringOutage(Duration outage, Runnable meanwhile) {
        world.host(nas.peer).disconnect(outage);
        removeLaptop();
        world.run(ofSeconds(2));
        world.crash(desktop.peer);
        meanwhile.run();
        IpAddress slow =
                seed.peer().addresses().getFirst().endpoint().orElseThrow().ip();
        IpAddress to = nas.peer.addresses().getFirst().endpoint().orElseThrow().ip();
        Instant back = world.clock().instant().plus(outage);
        SimulatorAccess.simulator(world)
                .add(packet -> packet.from().ip().equals(slow)
                                && packet.to().ip().equals(to)
                                && world.clock().instant().isBefore(back.minusMillis(500))
                        ? Rule.Verdict.DROP
                        : Rule.Verdict.PASS);
        world.run(outage.plusMinutes(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 20, 60})
    @Tag("large")
    void an_open_tunnel_does_not_continue_after_an_outage_in_which_its_caller_was_removed(int seconds) {
        List<Integer> received = new ArrayList<>();
        nas.host.serve("shell", List.of("fleet:all"), (_, stream) -> {
            while (true) {
                received.add((int) stream.readExactly(1)[0]);
            }
        });
        Stream session =
                laptop.host.open(new ServiceRequest(nas.ticket.toString(), "shell", ofSeconds(10)), _ -> {}).stream();
        session.write(new byte[] {1});
        world.run(ofSeconds(1));

        removeLaptopDuringOutage(ofSeconds(seconds), () -> session.write(new byte[] {2}));

        assertThat(received).containsExactly(1);
        assertThat(nas.state.revoked()).containsExactly(laptop.peer.peerId());
    }

    /** Opens a UDP tunnel from the laptop to an echo server on the NAS, and returns the laptop's sockets. */
    private MemoryUdpSockets openUdpTunnel(List<Byte> requests, List<Byte> responses) {
        TunnelAddress address = TunnelAddress.udp("127.0.0.1", 5300);
        MemoryUdpSockets.install(world, Tunnels.on(nas.peer), ofMinutes(2), (_, data) -> requests.add(data[0]));
        MemoryUdpSockets client = MemoryUdpSockets.install(
                world, Tunnels.on(laptop.peer), ofMinutes(2), (_, data) -> responses.add(data[0]));
        Exposure exposure = Tunnels.on(nas.peer)
                .expose("dns", address, id -> !nas.host.refresh().isRevoked(id));
        Forwarding forwarding = Tunnels.on(laptop.peer).forward(nas.ticket, "dns", address);
        udpEnds.addAll(List.of(exposure::close, forwarding::close));
        client.sendFrom(1000, new byte[] {1});
        world.run(ofSeconds(2));
        return client;
    }

    @Test
    void a_udp_flow_does_not_continue_after_a_pause_in_which_its_caller_was_removed() {
        List<Byte> requests = new ArrayList<>();
        MemoryUdpSockets client = openUdpTunnel(requests, new ArrayList<>());
        world.host(nas.peer).disconnect(ofSeconds(3));
        removeLaptop();
        world.run(ofSeconds(2));
        world.crash(desktop.peer);
        world.run(ofSeconds(30));
        assertThat(nas.state.revoked()).isEmpty();

        client.sendFrom(1000, new byte[] {2});
        world.run(ofSeconds(10));

        assertThat(requests).containsExactly((byte) 1);
        assertThat(nas.state.revoked()).containsExactly(laptop.peer.peerId());
    }

    @Test
    void the_datagrams_of_a_member_arrive_in_order_after_a_pause() {
        List<Byte> responses = new ArrayList<>();
        MemoryUdpSockets client = openUdpTunnel(new ArrayList<>(), responses);
        world.run(ofSeconds(40));
        client.sendFrom(1000, new byte[] {2});
        client.sendFrom(1000, new byte[] {3});
        world.run(ofSeconds(2));
        assertThat(responses).containsExactly((byte) 1, (byte) 2, (byte) 3);
    }

    @Test
    void the_tunnel_of_a_member_resumes_after_the_inquiry() {
        Stream session = laptop.login(nas);
        world.host(nas.peer).disconnect(ofSeconds(20));
        world.run(ofSeconds(30));
        session.write(new byte[1]);
        assertThat(session.readAll(1)).isEmpty();
    }

    @Test
    void a_removed_contact_loses_a_running_service_that_allows_its_peer_id() {
        AtomicReference<Contacts> contacts = new AtomicReference<>(Contacts.of(Map.of("laptop", laptop.ticket)));
        Peer friend = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
        ProfileHost host = new ProfileHost(friend, contacts::get, _ -> {});
        host.serve("web", List.of(laptop.peer.peerId().toString()), (_, stream) -> stream.read());
        RemoteService service =
                Tunnels.on(laptop.peer).service(friend.addresses().getFirst(), "web");
        Stream open = service.open();
        world.run(ofSeconds(1));

        contacts.set(Contacts.NONE);
        host.refresh();

        assertThatThrownBy(open::read).isInstanceOf(PeerException.class);
        assertThatThrownBy(() -> service.open().read()).isInstanceOf(PeerException.class);
    }

    @Test
    void a_new_machine_brings_its_own_admission_and_a_removal_while_the_key_holder_is_offline() {
        world.crash(desktop.peer);
        removeLaptop();
        Machine next = new Machine(world.newIdentity());
        add("next", next);
        world.run(ofSeconds(10));
        next.login(nas);
        assertThat(nas.peer.status().counters()).doesNotContainKey("host.fleet-caller-refused");
        assertThat(nas.state.revoked()).containsExactly(laptop.peer.peerId());
    }

    @Test
    void a_new_machine_can_log_in_at_once_where_its_admission_is_not_known_yet() {
        world.crash(desktop.peer);
        Machine next = new Machine(world.newIdentity());
        add("next", next);
        next.service.poll();
        String address = nas.peer.addresses().getFirst().toString();

        next.host.check(new ServiceRequest(address, "ssh", ofSeconds(10)));

        assertThat(nas.host.refresh().memberIds()).contains(next.peer.peerId());
    }

    @Test
    void a_removed_machine_learns_nothing_under_a_new_identity() {
        Peer thief = world.peer(_ -> {});
        Membership stolen = laptop.fleet();
        removeLaptop();
        Stream stream = thief.open(desktop.peer.addresses().getFirst(), FleetService.PROTOCOL);
        stream.write(Hashes.hmacSha256(
                key.publicKey().toArray(), thief.peerId().bytes().toArray()));
        stream.write(new byte[32]);
        stream.readExactly(1);
        stream.write(stolen.encode().toArray());
        stream.closeWrite();
        assertThatThrownBy(stream::read).hasMessageContaining("reset");

        Stream withoutTag = thief.open(desktop.peer.peerId(), FleetService.PROTOCOL);
        withoutTag.write(new byte[64]);
        assertThatThrownBy(withoutTag::read).hasMessageContaining("reset");
    }

    /** Runs the fleet's service on a temporary identity, as a command without {@code up} does, and returns what it has stored. */
    private FleetState dialAs(Identity member, FleetState before, Machine to) {
        FleetState[] stored = {before};
        Peer dialer = world.peer(_ -> {});
        FleetService service = new FleetService(
                new ProfileHost(dialer, () -> Contacts.NONE.with(stored[0]), _ -> {}),
                member,
                change -> stored[0] = change.apply(stored[0]),
                _ -> {});
        dialer.connect(to.peer.addresses(), ofSeconds(5));
        for (int polls = 0; polls < 6; polls++) {
            world.run(ofMillis(500));
            service.pollAsDialer();
        }
        return stored[0];
    }

    @Test
    void a_command_with_a_temporary_identity_learns_of_a_removal_and_confirms_it_unless_it_was_removed() {
        world.crash(nas.peer);
        world.crash(laptop.peer);
        removeLaptop();

        assertThat(dialAs(nas.peer.identity(), nas.state, desktop).revoked()).containsExactly(laptop.peer.peerId());
        assertThat(desktop.fleet().unconfirmed(laptop.peer.peerId())).isEmpty();
        assertThat(dialAs(laptop.peer.identity(), laptop.state, desktop)).isEqualTo(laptop.state);
    }

    /** A command without {@code up} on the laptop, which is otherwise off. */
    private final class Command {
        final Peer peer;
        final ProfileHost host;
        final List<String> notes = new ArrayList<>();

        Command() {
            peer = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/0").bootstrap(seed.address()));
            host = new ProfileHost(peer, () -> Contacts.NONE.with(laptop.state), _ -> {});
            host.prepareServices(service -> service.onBehalfOf(laptop.peer.identity(), () -> laptop.peer));
            FleetService service = new FleetService(host, laptop.peer.identity(), laptop::store, notes::add);
            service.pollAsDialer();
            world.spawn(peer, "poll", () -> {
                while (true) {
                    world.sleep(ofMillis(500));
                    service.pollAsDialer();
                }
            });
        }

        Stream login(Machine to) {
            return host.open(new ServiceRequest(to.ticket.toString(), "ssh", ofSeconds(10)), _ -> {}).stream();
        }

        Duration timeToLogIn(Machine to) {
            Instant began = world.clock().instant();
            login(to);
            return Duration.between(began, world.clock().instant());
        }
    }

    private Membership withoutNas() {
        return desktop.fleet().remove(key, desktop.peer.peerId(), nas.peer.peerId());
    }

    @Test
    void a_command_does_not_reach_a_machine_whose_removal_it_has_missed() {
        world.crash(laptop.peer);
        Command command = new Command();
        desktop.state = desktop.state.merge(withoutNas());

        assertThatThrownBy(() -> command.login(nas)).hasMessageContaining("nas has been removed from your fleet");

        world.run(ofSeconds(1));
        assertThat(laptop.state.revoked()).containsExactly(nas.peer.peerId());
        assertThat(nas.sessions).isZero();
    }

    @Test
    void a_removal_ends_the_open_login_of_a_command() {
        world.crash(laptop.peer);
        Stream session = new Command().login(nas);
        session.readExactly(1);
        world.run(ofSeconds(5));
        desktop.state = desktop.state.merge(withoutNas());
        world.run(ofSeconds(30));
        assertThatThrownBy(session::read).hasMessageContaining("removed from the fleet");
    }

    @Test
    void a_silent_member_delays_only_the_first_login_of_a_command_by_a_second() {
        world.crash(laptop.peer);
        Command first = new Command();
        Duration usual = first.timeToLogIn(nas);
        IpAddress silent =
                desktop.peer.addresses().getFirst().endpoint().orElseThrow().ip();
        SimulatorAccess.simulator(world)
                .add(packet -> packet.to().ip().equals(silent) ? Rule.Verdict.DROP : Rule.Verdict.PASS);

        Command second = new Command();
        assertThat(second.timeToLogIn(nas)).isLessThan(usual.plusMillis(1500));
        world.run(ofMinutes(1));
        assertThat(second.timeToLogIn(nas)).isLessThan(usual);
        // It would otherwise still be dialing its seed when the accounts are checked.
        world.crash(desktop.peer);
    }

    @Test
    void a_command_finds_a_member_in_its_lan_and_learns_the_seed_that_it_has_missed() {
        world.nextNat(NatKind.PRC);
        Machine attic = new Machine(world.newIdentity());
        add("attic", attic);
        world.run(ofSeconds(10));
        new LocalContacts(attic.peer, _ -> {}).update(Set.of(laptop.peer.peerId()));
        world.run(ofMinutes(10));
        List.of(laptop.peer, seed.peer()).forEach(world::crash);
        List<Multiaddr> next = List.of(Multiaddr.parse("/ip4/192.0.2.1/tcp/9001"));
        attic.state = attic.state.merge(attic.fleet().replaceSeeds(key, attic.peer.peerId(), List.of(), next));

        world.nextInSameLan(attic.peer);
        Command command = new Command();
        LocalSearch.on(command.peer, laptop.peer.identity(), laptop.fleet()::isMember);

        assertThat(command.timeToLogIn(attic)).isLessThan(ofSeconds(2));
        world.run(ofSeconds(2));
        assertThat(laptop.state.seeds().current()).isEqualTo(next);
    }

    @Test
    void a_key_holder_with_a_full_disk_spreads_a_removal_and_stores_it_later() {
        desktop.diskFull = true;
        Membership signed = withoutNas();
        desktop.host.spreadRemoval(signed, nas.peer.peerId());
        world.run(ofSeconds(3));
        assertThat(laptop.state.revoked()).containsExactly(nas.peer.peerId());
        assertThat(desktop.host.spreadRemoval(signed, nas.peer.peerId()).unconfirmed())
                .containsExactly("desktop");
        assertThat(desktop.service.problem().orElseThrow()).contains("disk is full");

        desktop.diskFull = false;
        world.run(ofSeconds(3));
        assertThat(laptop.fleet().unconfirmed(nas.peer.peerId())).isEmpty();
    }

    @Test
    void a_seed_keeps_its_notices_if_one_copy_is_lost() {
        MemoryStore disk = new MemoryStore();
        Seed durable = Seed.start(world, options -> options.peer(peer -> peer.store(disk)));
        Peer author = world.peer(options -> options.bootstrap(durable.address()));
        Peer reader = world.peer(options -> options.bootstrap(durable.address()));
        PeerId seedId = durable.peer().peerId();
        Bytes notice = Bytes.of((byte) 7);
        NoticeBoard.post(
                author.connect(seedId, ofSeconds(10)),
                author.peerId(),
                author.identity(),
                List.of(reader.peerId()),
                notice);

        var away = world.crash(durable.peer());
        disk.protocolStore("notices").writeBlob(Bytes.EMPTY);
        world.restart(away);
        world.run(ofSeconds(60));

        Connection toSeed = reader.connect(seedId, ofSeconds(10));
        assertThat(NoticeBoard.fetch(toSeed, reader.peerId(), reader.identity(), List.of(author.peerId())))
                .containsExactly(notice);
    }

    @Test
    void only_a_seed_with_a_store_counts_as_having_a_removal() {
        Membership signed = withoutNas();
        desktop.host.spreadRemoval(signed, nas.peer.peerId());
        world.run(ofSeconds(3));
        assertThat(desktop.host.spreadRemoval(signed, nas.peer.peerId()).seeds())
                .isEmpty();

        Seed durable = Seed.start(world, options -> options.peer(peer -> peer.store(new MemoryStore())));
        world.crash(desktop.peer);
        Machine again = new Machine(desktop.peer.identity(), durable);
        again.state = desktop.state;
        world.run(ofSeconds(5));
        assertThat(again.host.spreadRemoval(signed, nas.peer.peerId()).seeds()).hasSize(1);
        assertThat(again.host.spreadRemoval(signed, laptop.peer.peerId()).seeds())
                .isEmpty();
    }

    @Test
    void a_restore_that_ends_before_its_claim_leaves_no_trace() {
        Membership before = nas.fleet();
        Peer fresh = world.peer(options -> options.bootstrap(seed.address()));
        Ticket own = Ticket.parse(fresh.peerId().toString());

        assertThat(new FleetRestorer(fresh, key, own, ofSeconds(10)).fetch(List.of(desktop.ticket, nas.ticket)))
                .isEqualTo(before);
        assertThatThrownBy(() ->
                        new FleetRestorer(fresh, laptop.peer.identity(), own, ofSeconds(10)).fetch(List.of(nas.ticket)))
                .hasMessageContaining("not in this fleet");

        world.run(ofSeconds(5));
        assertThat(nas.fleet()).isEqualTo(before);
    }

    @Test
    void a_restore_on_a_clone_does_not_rename_the_original() {
        Peer clone = world.peer(laptop.peer.identity(), options -> options.bootstrap(seed.address()));
        FleetRestorer restorer = new FleetRestorer(clone, key, laptop.ticket, ofSeconds(10));
        restorer.fetch(List.of(nas.ticket));
        assertThatThrownBy(() -> restorer.claim("pi")).hasMessageContainingAll("member laptop", "--new-identity");
    }

    @Test
    void a_proof_serves_only_the_caller_that_it_names() {
        Bytes fleet = key.publicKey();
        Bytes proof = CallerProof.sign(nas.peer.identity(), fleet, desktop.peer.peerId());
        assertThat(CallerProof.verify(proof, fleet, desktop.peer.peerId())).contains(nas.peer.peerId());
        assertThat(CallerProof.verify(proof, fleet, laptop.peer.peerId())).isEmpty();
        assertThat(CallerProof.verify(proof, nas.peer.identity().publicKey(), desktop.peer.peerId()))
                .isEmpty();
    }

    @Test
    void the_key_and_one_running_member_suffice_to_replace_the_key_holder() {
        world.crash(laptop.peer);
        removeLaptop();
        world.run(ofSeconds(3));
        world.crash(desktop.peer);
        Peer fresh = world.peer(options -> options.bootstrap(seed.address()));
        Ticket own = Ticket.parse(fresh.peerId().toString());
        FleetRestorer restorer = new FleetRestorer(fresh, key, own, ofSeconds(10));
        assertThatThrownBy(() -> restorer.fetch(List.of(desktop.ticket))).hasMessageContaining("no member");

        restorer.fetch(List.of(desktop.ticket, nas.ticket));
        Membership restored = restorer.claim("desktop");
        assertThat(restorer.isClaimDelivered()).isTrue();
        world.run(ofSeconds(2));

        assertThat(restored.members()).map(Member::name).containsExactlyInAnyOrder("desktop", "nas");
        assertThat(nas.state.revoked()).containsExactlyInAnyOrder(desktop.peer.peerId(), laptop.peer.peerId());
        assertThat(Contacts.NONE.with(nas.state).named("desktop")).contains(own);
    }

    @Test
    void a_seed_that_cannot_be_reached_is_named_while_members_are_connected() {
        InternalHost status = InternalPeer.of(nas.peer).protocolHost();
        assertThat(status.unreachableBootstrapPeers()).isEmpty();
        StoppedPeer absent = world.leave(seed.peer());
        world.run(ofMinutes(1));
        assertThat(status.unreachableBootstrapPeers())
                .singleElement()
                .asString()
                .contains("is not connected");
        world.restart(absent);
        world.run(ofMinutes(1));
        assertThat(status.unreachableBootstrapPeers()).isEmpty();
    }

    @Test
    void a_new_run_of_up_ends_only_the_streams_of_the_previous_run() {
        // This stream stands for another command with the same identity.
        laptop.login(nas);
        RestartNotices.announce(laptop.peer);
        world.run(ofSeconds(1));
        laptop.login(nas);
        laptop.peer.dialNewConnection(nas.peer.addresses(), ofSeconds(5));
        world.run(ofSeconds(2));
        world.crash(laptop.peer);
        assertThat(nas.sessions).isEqualTo(2);

        Machine again = new Machine(laptop.peer.identity());
        again.state = laptop.state;
        RestartNotices.announce(again.peer);
        world.run(ofSeconds(5));
        assertThat(nas.sessions).isEqualTo(1);
    }

    @Test
    void the_start_of_a_clone_does_not_end_the_logins_of_its_original() {
        RestartNotices.announce(laptop.peer);
        world.run(ofSeconds(1));
        laptop.login(nas);

        Machine clone = new Machine(laptop.peer.identity());
        clone.state = laptop.state;
        RestartNotices.announce(clone.peer);
        world.run(ofMinutes(1));

        assertThat(nas.sessions).isEqualTo(1);
        assertThat(CloneWarnings.of(nas.host)).singleElement().asString().contains("the identity of laptop;");
        assertThat(CloneWarnings.of(clone.host)).singleElement().asString().contains("this machine, laptop;");
    }

    @Test
    void a_host_that_stops_says_so() {
        Stream session = laptop.login(nas);
        nas.peer.close();
        assertThatThrownBy(session::read).hasMessageContaining("Starling is stopping there");
    }

    @Test
    void a_remembered_address_replaces_the_seed() {
        ContactAddresses book = ContactAddresses.on(laptop.peer, List.of());
        book.update(laptop.host.refresh());
        world.run(ofSeconds(1));
        world.crash(laptop.peer);
        world.crash(seed.peer());
        Machine again = new Machine(laptop.peer.identity());
        ContactAddresses.on(again.peer, book.all());
        again.login(nas);
        assertThat(nas.sessions).isEqualTo(1);
        book.update(Contacts.NONE);
        assertThat(book.all()).isEmpty();
    }

    @Test
    void every_network_option_changes_under_an_open_stream() {
        Stream session = laptop.login(nas);
        world.run(ofMinutes(2));
        Seed second = Seed.start(world);
        Multiaddr moved = Multiaddr.parse("/ip4/0.0.0.0/tcp/4002");
        HostNetwork network = new HostNetwork(
                nas.peer,
                new NetworkSettings(
                        ProtocolHost.of(nas.peer).bootstrap(),
                        new NetworkSettings.Listeners(List.of(), List.of(), false),
                        false,
                        false,
                        Duration.ZERO,
                        List.of("noise")),
                nas.fleet()::isMember);
        assertThat(network.apply(new NetworkSettings(
                        second.relayAddresses().subList(0, 1),
                        new NetworkSettings.Listeners(List.of(moved), List.of(), true),
                        true,
                        true,
                        ofMinutes(5),
                        List.of("tls"))))
                .isEmpty();
        world.run(ofMinutes(2));
        assertThat(nas.peer.connections())
                .map(Connection::remote)
                .contains(second.peer().peerId())
                .doesNotContain(seed.peer().peerId());
        assertThat(ProtocolHost.of(nas.peer).boundAddresses())
                .singleElement()
                .asString()
                .endsWith("/tcp/4002");
        assertThat(world.peer(options -> options.bootstrap(second.address()))
                        .connect(nas.peer.peerId(), ofSeconds(10))
                        .security())
                .contains("tls");
        session.write(new byte[1]);
        assertThat(session.readAll(1)).isEmpty();
    }

    @Test
    void a_running_host_maps_and_releases_its_port() {
        Peer home = world.natPortMapping(PortMappingSupport.GRANTED)
                .nextNat(NatKind.PRC)
                .peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
        Function<Duration, NetworkSettings> withLease = lease -> new NetworkSettings(
                List.of(),
                new NetworkSettings.Listeners(List.of(), List.of(), false),
                false,
                false,
                lease,
                List.of("noise"));
        HostNetwork network = new HostNetwork(home, withLease.apply(Duration.ZERO), _ -> false);
        for (int minutes : new int[] {5, 10, 0, 5}) {
            network.apply(withLease.apply(ofMinutes(minutes)));
            world.run(ofSeconds(20));
            assertThat(home.addresses()).hasSize(minutes == 0 ? 1 : 2);
        }
    }

    @Test
    void a_removed_seed_stays_connected_so_that_its_removal_can_spread() {
        desktop.state = desktop.state.add(key, "server", Ticket.of(seed.peer()));
        desktop.state = desktop.state.merge(
                desktop.fleet().remove(key, desktop.peer.peerId(), seed.peer().peerId()));
        removeLaptop();
        world.run(ofSeconds(3));
        assertThat(nas.state.revoked()).hasSize(2);
        assertThat(nas.peer.connections())
                .map(Connection::remote)
                .containsOnly(seed.peer().peerId(), desktop.peer.peerId());
    }

    @Test
    void the_searches_for_an_absent_member_share_one_connection_to_its_seed() {
        Seed other = Seed.start(world);
        Multiaddr withoutId = other.relayAddresses().getFirst().withoutPeerId().orElseThrow();
        desktop.state = desktop.state.add(
                key, "absent", Ticket.of(world.newIdentity().peerId(), List.of(), List.of(withoutId)));
        world.run(ofMinutes(3));
        assertThat(desktop.peer.connections())
                .filteredOn(one -> one.remote().equals(other.peer().peerId()))
                .hasSize(1);
    }
}
