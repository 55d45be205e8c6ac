package dev.starling.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.Cli;
import dev.starling.identity.Identity;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.TomlFile;
import dev.starling.node.profile.UserFolders;
import dev.starling.reach.Ticket;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Access can be withdrawn while the disk is full. */
final class FullDiskTest {
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final SimulatedHost host = world.newHost("desktop");
    private final UserFolders folders = new UserFolders(host.folder(), host.folder());

    @AfterEach
    void close() {
        world.close();
    }

    private Ticket newTicket() {
        return Ticket.parse(Identity.generate(random).peerId().toString());
    }

    private void onFullDisk(Runnable change) {
        AtomicBoolean done = new AtomicBoolean();
        host.fillDisk(Duration.ofHours(1));
        host.spawn("command", () -> {
            change.run();
            done.set(true);
        });
        world.run(Duration.ofSeconds(1));
        assertThat(done).isTrue();
    }

    @Test
    void a_contact_is_removed_and_the_other_entries_stay_where_they_are() throws IOException {
        List.of("ann", "anna", "bob").forEach(name -> Contacts.add(folders, name, newTicket(), false));
        String before = Files.readString(folders.contactsFile());

        onFullDisk(() -> Contacts.remove(folders, "anna"));

        assertThat(Contacts.read(folders).all()).containsOnlyKeys("ann", "bob");
        assertThat(Contacts.read(folders).problems()).isEmpty();
        assertThat(Files.readString(folders.contactsFile()).indexOf("bob =")).isEqualTo(before.indexOf("bob ="));
    }

    @Test
    void an_allow_list_is_narrowed_whether_its_text_shrinks_or_grows() throws IOException {
        Files.writeString(folders.configFile(), "[up]\ninbox-allow = [\"*\"]\nrelay = true\n");
        for (List<String> allowed : List.of(List.of("ann", "bob"), List.of("ann"))) {
            onFullDisk(() -> {
                TomlFile file = TomlFile.read(folders.configFile());
                file.set(List.of("up", "inbox-allow"), allowed);
                file.writeEvenIfFull(StagedFile.Access.DEFAULT);
            });

            assertThat(TomlFile.read(folders.configFile()).settings())
                    .map(Setting::values)
                    .containsExactly(allowed, List.of("true"));
        }
    }

    @Test
    void a_change_that_needs_a_new_block_leaves_the_file_as_it_was() throws IOException {
        Files.writeString(folders.configFile(), "private = true\n");

        onFullDisk(() -> {
            TomlFile file = TomlFile.read(folders.configFile());
            file.set("bootstrap", "x".repeat(5000));
            assertThatThrownBy(() -> file.writeEvenIfFull(StagedFile.Access.DEFAULT))
                    .hasMessageContaining("cannot write");
        });

        assertThat(Files.readString(folders.configFile())).isEqualTo("private = true\n");
    }

    @Test
    void a_removal_from_the_fleet_is_stored() {
        Identity key = Identity.generate(random);
        Ticket desktop = newTicket();
        Ticket laptop = newTicket();
        FleetFile file = new FleetFile(folders);
        file.update(state -> state.join(desktop.peerId(), Membership.create(key, "desktop", desktop))
                .add(key, "laptop", laptop));

        onFullDisk(() -> file.update(
                state -> state.merge(state.active().orElseThrow().remove(key, desktop.peerId(), laptop.peerId()))));

        assertThat(file.read().revoked()).containsExactly(laptop.peerId());
    }

    @Test
    void a_withdrawal_that_fails_says_that_the_access_continues(@TempDir Path home) throws IOException {
        UserFolders profile = new UserFolders(home, home);
        Contacts.add(profile, "ann", newTicket(), false);
        Files.writeString(profile.configFile(), "[expose.web]\ntarget = \"8000\"\nallow = [\"ann\"]\n");
        // A folder in the place of a lock fails each change.
        Files.delete(profile.running().resolve("contacts.lock"));
        Files.createDirectory(profile.running().resolve("contacts.lock"));
        Files.createDirectory(profile.running().resolve("config.lock"));

        assertThat(call(home, "contacts remove ann").err()).contains("ann is not removed, and its access continues");
        assertThat(call(home, "config --unset expose.web").err()).contains("all access that they grant");
    }

    private static Cli.Result call(Path home, String command) {
        return new Cli().variable("STARLING_HOME", home.toString()).call(command.split(" "));
    }
}
