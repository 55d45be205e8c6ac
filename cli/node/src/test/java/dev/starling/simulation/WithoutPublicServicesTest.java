package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.MailboxLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.bootstrap.BootstrapFallback;
import dev.starling.node.network.FleetRelay;
import dev.starling.node.network.LocalMailbox;
import dev.starling.node.network.PublicServices;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.seed.Seed;
import dev.starling.seed.SeedService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Code;
import dev.starling.transfer.IncomingTransfer;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.Offered;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Codes at a peer's own seed and in a local network, and the test of the public services. */
final class WithoutPublicServicesTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer client(String bootstrap) {
        return world.peer(options -> options.srp(false).bootstrap(bootstrap));
    }

    private void servePublicMailbox() {
        world.serve(
                TransferOptions.PUBLIC_SERVER,
                Mailboxes.on(world.peer(options -> options.srp(false)), MailboxLimits.DEFAULT, ""));
    }

    private <T> Pending<T> inTask(Supplier<T> work) {
        Pending<T> result = world.pending();
        world.spawn("task", () -> {
            try {
                result.complete(work.get());
            } catch (PeerException e) {
                result.fail(e);
            }
        });
        return result;
    }

    /** Sends a text with default options, and returns the scheme and host of the mailbox server. */
    private String serverOfTransfer(String bootstrap) {
        try (OutgoingTransfer sending = Transfers.on(client(bootstrap)).sendText("hello", _ -> {});
                IncomingTransfer receiving = Transfers.on(client(bootstrap)).receive(sending.code(), _ -> {})) {
            assertThat(receiving.awaitOffer()).isEqualTo(new Offered.Text("hello"));
            sending.await();
            return sending.server().toString();
        }
    }

    @Test
    void a_peer_with_a_seed_uses_its_mailbox_server() {
        servePublicMailbox();
        Seed seed = Seed.start(world);
        assertThat(serverOfTransfer(seed.address())).isEqualTo(seed.mailboxUrl().toString());
    }

    @Test
    void a_machine_that_relays_for_its_fleet_is_a_mailbox_server_too() {
        Peer relay = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/9001"));
        new FleetRelay(relay).update(true, List.of(relay.peerId()));
        assertThat(serverOfTransfer(relay.addresses().getFirst().toString())).startsWith("libp2p://");
    }

    @Test
    void a_bootstrap_peer_that_is_no_seed_leaves_the_public_server_in_use() {
        servePublicMailbox();
        Peer other = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/9001"));
        assertThat(serverOfTransfer(other.addresses().getFirst().toString()))
                .isEqualTo(TransferOptions.PUBLIC_SERVER.toString());
    }

    @Test
    void a_seed_that_is_down_or_has_no_mailbox_server_is_not_replaced_by_the_public_one() {
        servePublicMailbox();
        Seed relayOnly = Seed.start(world, options -> options.service(SeedService.MAILBOX, false));
        for (String seed : List.of(relayOnly.address(), "/ip4/203.0.113.9/tcp/9001")) {
            Transfers transfers = Transfers.on(client(seed));
            assertThatThrownBy(() -> transfers.sendText("hello", _ -> {}).code())
                    .hasMessageContainingAll("uses no public server", "TransferOptions.server");
            assertThatThrownBy(
                            () -> transfers.receive(new Code("7-a-b"), _ -> {}).awaitOffer())
                    .hasMessageContaining("uses no public server");
            assertThatThrownBy(() -> transfers.exchange("hello", _ -> {}, _ -> {}))
                    .hasMessageContaining("uses no public server");
        }
    }

    @Test
    void the_side_that_enters_a_dead_code_is_told_soon_and_gives_up_after_five_minutes() {
        String seed = Seed.start(world).address();
        Peer inviter = client(seed);
        Pending<Code> code = world.pending();
        var _ = inviter.supplyAsync(() -> Transfers.on(inviter).exchange("", code::complete, _ -> {}), _ -> {});
        Code shown = code.await(ofMinutes(1)).orElseThrow();
        world.crash(inviter);
        List<String> notes = new ArrayList<>();
        Transfers guest = Transfers.on(client(seed));
        Pending<String> killed = inTask(
                () -> guest.exchange("", _ -> {}, options -> options.code(shown).onStatus(notes::add)));
        Pending<String> mistyped =
                inTask(() -> guest.exchange("", _ -> {}, options -> options.code(new Code("99-a-b"))));

        world.run(ofSeconds(5));
        assertThat(notes).singleElement().asString().startsWith("waiting for the other side");
        assertThatThrownBy(() -> killed.await(ofMinutes(6))).isInstanceOf(PeerException.class);
        assertThatThrownBy(() -> mistyped.await(ofMinutes(6))).hasMessageContaining("has not used the code within");
    }

    @Test
    void an_exchange_ends_when_its_peer_closes() {
        Peer peer = client(Seed.start(world).address());
        Pending<String> result = inTask(() -> Transfers.on(peer).exchange("", _ -> {}, _ -> {}));
        world.run(ofSeconds(10));
        peer.close();
        assertThatThrownBy(() -> result.await(ofSeconds(10)))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.CLOSED));
    }

    @Test
    void a_sender_that_was_killed_while_it_waited_can_use_its_code_again() {
        String seed = Seed.start(world).address();
        Code code = new Code("7-crossover-clockwork");
        Peer killed = client(seed);
        Transfers.on(killed).sendText("first", options -> options.code(code));
        world.run(ofSeconds(10));
        world.crash(killed);
        world.run(ofMinutes(3));

        try (OutgoingTransfer sending = Transfers.on(client(seed)).sendText("second", options -> options.code(code))) {
            world.run(ofSeconds(5));
            try (IncomingTransfer receiving = Transfers.on(client(seed)).receive(code, _ -> {})) {
                assertThat(receiving.awaitOffer(ofSeconds(20))).isEqualTo(new Offered.Text("second"));
                sending.await();
            }
        }
    }

    /** Returns a view of the world whose peers are all in one home network. */
    private World home() {
        world.nextNat(NatKind.PRC);
        Peer first = world.peer(options -> options.srp(false));
        return (World) Proxy.newProxyInstance(
                World.class.getClassLoader(), new Class<?>[] {World.class}, (_, method, arguments) -> {
                    if (method.getName().equals("peer")) {
                        world.nextInSameLan(first);
                    }
                    return method.invoke(world, arguments);
                });
    }

    @Test
    void two_machines_in_one_local_network_meet_without_a_server() {
        World home = home();
        Pending<Code> code = world.pending();
        Pending<String> inviter = offer(home, code, "desktop");
        String heard = join(home, code.await(ofMinutes(1)).orElseThrow());

        assertThat(heard).isEqualTo("desktop");
        assertThat(inviter.await(ofSeconds(10))).contains("laptop");
    }

    @Test
    void a_machine_that_finds_no_code_in_its_local_network_says_so() {
        World home = home();
        assertThatThrownBy(() -> join(home, new Code("1234-a-b"))).hasMessageContaining("shows a code");
    }

    private PublicServices testPublicServices(String listOfKubo) {
        return PublicServices.test(
                world,
                (_, _) -> listOfKubo.getBytes(UTF_8),
                List.of(BootstrapFallback.PUBLIC_NETWORK.toString()),
                TransferOptions.PUBLIC_SERVER,
                ofSeconds(10));
    }

    @Test
    void the_test_of_the_public_services_finds_what_works() {
        assertThat(testPublicServices("<html>")).isEqualTo(new PublicServices(false, List.of(), false));

        servePublicMailbox();
        Multiaddr node = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"))
                .addresses()
                .getFirst();
        String list = """
                {"SystemRegistry": {"AminoDHT": {"NativeConfig": {"Bootstrap": ["/later/1", "%s", "%s"]}}}}
                """.formatted(
                        "/ip4/203.0.113.9/tcp/4001/p2p/" + world.newIdentity().peerId(), node);
        assertThat(testPublicServices(list)).isEqualTo(new PublicServices(true, List.of(node), true));

        world.dns().txtRecords("_dnsaddr.bootstrap.libp2p.io", "dnsaddr=" + node);
        assertThat(testPublicServices(list)).isEqualTo(new PublicServices(true, List.of(), true));
    }

    private Pending<String> offer(World home, Pending<Code> code, String text) {
        return inTask(() -> LocalMailbox.offer(
                home, code::complete, (transfers, server) -> transfers.exchange(text, _ -> {}, server)));
    }

    private static String join(World home, Code code) {
        return LocalMailbox.join(home, code, (transfers, server) -> transfers.exchange("laptop", _ -> {}, server));
    }

    @Test
    void several_codes_in_one_local_network_do_not_disturb_each_other() {
        World home = home();
        List<Pending<Code>> codes = List.of(world.pending(), world.pending(), world.pending());
        for (int machine = 0; machine < codes.size(); machine++) {
            var _ = offer(home, codes.get(machine), "machine " + machine);
        }
        world.run(ofMinutes(6));

        for (int machine : List.of(1, 2, 0)) {
            assertThat(join(home, codes.get(machine).await(ofMinutes(1)).orElseThrow()))
                    .isEqualTo("machine " + machine);
        }
    }

    @Test
    void peers_with_the_same_seeds_in_another_order_meet() {
        List<String> seeds =
                List.of(Seed.start(world).address(), Seed.start(world).address());
        Peer inviter = world.peer(options -> options.srp(false).bootstrap(seeds));
        Peer guest = world.peer(options -> options.srp(false).bootstrap(seeds.reversed()));
        try (OutgoingTransfer sending = Transfers.on(inviter).sendText("hello", _ -> {});
                IncomingTransfer receiving = Transfers.on(guest).receive(sending.code(), _ -> {})) {
            assertThat(receiving.awaitOffer(ofSeconds(10))).isEqualTo(new Offered.Text("hello"));
            sending.await();
        }
    }
}
