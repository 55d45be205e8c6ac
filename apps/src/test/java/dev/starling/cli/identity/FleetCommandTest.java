package dev.starling.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.node.fleet.FleetSeeds;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.UserFolders;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fleet's commands that need no second machine. */
@Tag("large")
final class FleetCommandTest {
    private final Path home;
    private final FleetFile fleet;

    FleetCommandTest(@TempDir Path home) throws IOException {
        this.home = home;
        fleet = new FleetFile(new UserFolders(home, home));
        Files.writeString(home.resolve("config.toml"), "bootstrap = [\"127.0.0.1:1\", \"127.0.0.1:2\"]\n");
        call("init");
        assertThat(call("fleet create desktop").exitCode()).isZero();
    }

    private Cli.Result call(String command) {
        return user().call(command.split(" "));
    }

    private Cli user() {
        return new Cli().variables(Map.of("STARLING_HOME", home.toString(), "HOME", home.toString()));
    }

    private static Ticket otherMachine() {
        return Ticket.parse(Identity.generate(new SplittableRandom(1)).peerId().toString());
    }

    private static Multiaddr seed(int port) {
        return Multiaddr.parse("/ip4/127.0.0.1/tcp/" + port);
    }

    @Test
    void the_list_shows_this_machine_and_the_key_holder() {
        assertThat(call("fleet list").out().strip()).matches("desktop +12D3\\w+  this one  key");
    }

    @Test
    void a_member_is_offered_a_new_identity_before_it_joins_again() {
        assertThat(call("fleet join 7-crossover-clockwork").err()).contains("as desktop", "--new-identity");
    }

    @Test
    void a_key_without_members_is_recognized_and_the_message_says_what_else_it_needs() throws IOException {
        Files.delete(fleet.path());
        assertThat(call("fleet remove laptop").err()).contains("fleet join --restore");
        assertThat(call("fleet join --name desktop --restore " + fleet.keyPath())
                        .err())
                .contains("add --member");
    }

    @Test
    @Tag("system")
    void a_failed_join_leaves_the_identity() {
        String before = call("id").out();
        String member = " --member " + otherMachine();
        assertThat(call("fleet join --new-identity --name pi --restore " + fleet.keyPath() + member)
                        .exitCode())
                .isEqualTo(1);
        assertThat(call("id").out()).isEqualTo(before);
    }

    @Test
    void a_mistyped_seed_does_not_replace_those_of_the_other_members() {
        assertThat(call("init 127.0.0.1:3 --timeout 200ms").err()).contains("keep their seeds");
        assertThat(fleet.read().seeds().retired()).isEmpty();
    }

    @Test
    void a_seed_in_the_key_holders_lan_does_not_replace_a_public_one() {
        List<Multiaddr> before = List.of(Multiaddr.parse("/dns/seed.example.org/tcp/9001"));
        List<Multiaddr> lan = List.of(Multiaddr.parse("/ip4/192.168.1.2/tcp/9001"));
        assertThat(FleetSeeds.NONE.canReplace(before, lan, lan)).isFalse();
        assertThat(FleetSeeds.NONE.canReplace(lan, before, before)).isTrue();
    }

    @Test
    void commands_use_the_fleets_seeds_in_place_of_the_retired_ones() {
        Identity key = KeyFile.read(fleet.keyPath(), false);
        fleet.update(state -> state.merge(state.active()
                .orElseThrow()
                .replaceSeeds(key, state.self().orElseThrow(), List.of(seed(1)), List.of(seed(3)))));

        String ticket = call("id --json").out().replaceFirst("(?s).*\"ticket\":\"([^\"]*)\".*", "$1");

        assertThat(Ticket.parse(ticket).bootstrap()).containsExactly(seed(2), seed(3));
    }

    @Test
    void a_removal_of_the_last_machine_that_can_log_in_asks_first() {
        fleet.update(state -> state.add(KeyFile.read(fleet.keyPath(), false), "laptop", otherMachine()));
        call("expose 22 --name ssh --allow laptop --save");

        Cli.Result declined = user().onTerminal().types("n\n").call("fleet", "remove", "laptop");

        assertThat(declined.err()).contains("laptop will lose access to ssh");
        assertThat(fleet.read().revoked()).isEmpty();
    }

    @Test
    @Tag("system")
    void a_removal_that_only_this_machine_has_says_so_and_fails() {
        Identity key = KeyFile.read(fleet.keyPath(), false);
        Ticket nas =
                Ticket.parse(Identity.generate(new SplittableRandom(2)).peerId().toString());
        fleet.update(state -> state.add(key, "laptop", otherMachine()).add(key, "nas", nas));

        Cli.Result text = call("fleet remove laptop --timeout 2s");

        assertThat(text.exitCode()).as(text.err()).isEqualTo(1);
        assertThat(text.out()).contains("stored at the seeds: none", "the others still admit laptop", "starling up");
        assertThat(call("fleet remove laptop --timeout 2s --json").out())
                .contains("\"unconfirmed\":[\"nas\"],\"confirmed\":[\"desktop\"],\"seeds\":[]");
    }

    @Test
    @Tag("system")
    void a_removal_ends_at_its_timeout_although_a_member_never_responds() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Identity key = KeyFile.read(fleet.keyPath(), false);
            Ticket nas = Ticket.of(
                    Identity.generate(new SplittableRandom(2)).peerId(),
                    List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/" + silent.getLocalPort())),
                    List.of());
            fleet.update(state -> state.add(key, "laptop", otherMachine()).add(key, "nas", nas));
            long beganNs = System.nanoTime();

            Cli.Result result = call("fleet remove laptop --timeout 1s --bootstrap 127.0.0.1:" + silent.getLocalPort());

            assertThat(result.out()).contains("not confirmed yet: nas");
            assertThat(Duration.ofNanos(System.nanoTime() - beganNs)).isLessThan(Duration.ofSeconds(10));
        }
    }

    @Test
    void the_status_of_fifty_members_fits_a_terminal() {
        Identity key = KeyFile.read(fleet.keyPath(), false);
        SplittableRandom random = new SplittableRandom(2);
        fleet.update(state -> {
            FleetState all = state.add(key, "laptop", otherMachine());
            for (int i = 0; i < 49; i++) {
                all = all.add(
                        key,
                        "machine-" + i,
                        Ticket.parse(Identity.generate(random).peerId().toString()));
            }
            return all.merge(all.active()
                    .orElseThrow()
                    .remove(key, all.self().orElseThrow(), otherMachine().peerId()));
        });

        String status = user().onTerminal().call("status").out();

        assertThat(status).contains("removal of laptop", "machine-48");
        assertThat(status.lines()).allMatch(line -> line.length() <= 80);
    }

    @Test
    void a_missing_backup_does_not_cost_the_machine_its_identity() {
        Path identity = fleet.folders().identityFile();
        Identity before = KeyFile.read(identity, false);

        assertThat(call("fleet join --new-identity --name spare --restore " + home.resolve("missing.key"))
                        .exitCode())
                .isNotZero();

        assertThat(KeyFile.read(identity, false).peerId()).isEqualTo(before.peerId());
    }

    @Test
    void ssh_knows_a_new_name_without_a_running_host() {
        call("contacts ssh");
        call("contacts add ann " + otherMachine());
        assertThat(home.resolve("ssh_config")).content().contains("Match originalhost ann\n");
        call("contacts rename ann anna");
        assertThat(home.resolve("ssh_config")).content().contains("Match originalhost anna\n");
    }
}
