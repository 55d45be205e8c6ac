package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.fleet.FleetSeeds;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Membership;
import dev.starling.node.host.AppliedSettings;
import dev.starling.node.host.InvalidExposure;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FleetAccessTest {
    private static final TunnelAddress TARGET = TunnelAddress.parse("22");

    private final SplittableRandom random = new SplittableRandom(1);
    private final Identity key = Identity.generate(random);
    private final Ticket self = machine();
    private final Ticket laptop = machine();
    private final Ticket nas = machine();
    private final Ticket friend = machine();
    private final FleetState alone = FleetState.NONE.join(self.peerId(), Membership.create(key, "desktop", self));
    private final FleetState fleet = alone.add(key, "laptop", laptop).add(key, "nas", nas);
    private final FleetState lost =
            fleet.merge(fleet.active().orElseThrow().remove(key, self.peerId(), laptop.peerId()));

    private Ticket machine() {
        return Ticket.parse(Identity.generate(random).peerId().toString());
    }

    private List<Ticket> admitted(Contacts contacts, String... entries) {
        Predicate<PeerId> rule =
                new TunnelDeclaration("ssh", TARGET, List.of(entries), entries.length == 0).rule(contacts);
        return List.of(laptop, nas, friend).stream()
                .filter(one -> rule.test(one.peerId()))
                .toList();
    }

    @Test
    void a_member_has_only_the_access_that_names_it_or_the_fleet() {
        Contacts contacts = Contacts.of(Map.of("fleet", friend)).with(fleet);
        assertThat(admitted(contacts, "*", "fleet")).containsExactly(friend);
        assertThat(admitted(contacts, "nas")).containsExactly(nas);
        assertThat(admitted(contacts, "fleet:all")).containsExactly(laptop, nas);
    }

    @Test
    void no_rule_admits_a_removed_machine() {
        Contacts contacts = Contacts.of(Map.of("old", laptop)).with(lost);
        assertThat(admitted(
                        contacts,
                        "*",
                        "old",
                        "laptop",
                        "fleet:all",
                        laptop.peerId().toString()))
                .containsExactly(nas);
        assertThat(admitted(contacts)).containsExactly(nas, friend);
        assertThat(contacts.all()).containsOnlyKeys("nas");
    }

    @Test
    void a_member_does_not_take_the_name_of_another_peer() {
        Contacts paired = Contacts.of(Map.of("nas", friend)).with(fleet);
        assertThat(admitted(paired, "nas")).containsExactly(friend);
        assertThat(paired.nameOf(nas.peerId()).orElseThrow()).matches("nas-[a-z0-9]{8}");
        assertThat(admitted(
                        Contacts.NONE.with(fleet), paired.nameOf(nas.peerId()).orElseThrow()))
                .containsExactly(nas);
        Contacts forked = Contacts.NONE.with(
                fleet.merge(alone.add(key, "nas", friend).active().orElseThrow()));
        assertThat(admitted(forked, "nas")).isEmpty();
        assertThat(forked.all()).hasSize(3);
    }

    @Test
    void a_change_that_keeps_all_names_is_still_a_change() {
        Contacts paired = Contacts.of(Map.of("laptop", laptop, "nas", nas));
        assertThat(paired.with(fleet).isEquivalent(paired.with(alone))).isFalse();
        assertThat(paired.with(fleet).isEquivalent(Contacts.NONE.with(fleet))).isFalse();
        assertThat(Contacts.NONE.with(lost).isEquivalent(Contacts.NONE.with(alone.add(key, "nas", nas))))
                .isFalse();
    }

    @Test
    void an_invalid_table_does_not_widen_to_the_fleet() {
        TunnelDeclaration before = new TunnelDeclaration("ssh", TARGET, List.of("nas"), false);
        assertThat(new InvalidExposure("ssh", List.of(), List.of("fleet:all"), false)
                        .narrow(before, Contacts.NONE.with(fleet)))
                .contains(before);
    }

    @Test
    void a_damaged_file_admits_no_contact_because_it_may_have_removed_one(@TempDir Path folder) throws IOException {
        UserFolders folders = new UserFolders(folder, folder);
        Contacts.add(folders, "old", laptop, false);
        WatchedContacts watched = new WatchedContacts(Map.of("STARLING_HOME", folder.toString()), _ -> {});
        assertThat(watched.current().all()).containsOnlyKeys("old");
        FleetFile file = new FleetFile(folders);
        file.update(_ -> lost);
        assertThat(watched.current().all()).containsOnlyKeys("nas");

        Files.delete(folders.contactsFile());
        Files.createDirectory(folders.contactsFile());
        assertThat(admitted(watched.current(), "fleet:all", laptop.peerId().toString()))
                .containsExactly(nas);
        Files.delete(folders.contactsFile());

        // The rest is a valid message, without the removal.
        byte[] whole = Files.readAllBytes(file.path());
        Files.write(file.path(), Arrays.copyOf(whole, whole.length - 40));
        Files.write(folder.resolve("fleet.spare"), new byte[0]);
        Files.write(folder.resolve("fleet.anchor"), new byte[0]);
        watched = new WatchedContacts(Map.of("STARLING_HOME", folder.toString()), _ -> {});
        assertThat(watched.current().all()).isEmpty();
        assertThat(admitted(watched.current(), laptop.peerId().toString())).isEmpty();
        assertThatThrownBy(() -> file.update(_ -> fleet)).hasMessageContaining("damaged");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_damaged_list_is_restored_with_its_removals(boolean fromMemory, @TempDir Path folder) throws IOException {
        FleetFile file = new FleetFile(new UserFolders(folder, folder));
        List<String> notes = new ArrayList<>();
        WatchedContacts watched = new WatchedContacts(Map.of("STARLING_HOME", folder.toString()), notes::add);
        file.update(_ -> fleet);
        watched.current();
        file.update(_ -> lost);
        if (fromMemory) {
            watched.current();
            Files.delete(folder.resolve("fleet.spare"));
            Files.delete(folder.resolve("fleet.anchor"));
        }

        Files.write(file.path(), new byte[0]);

        assertThat(watched.current().all()).containsOnlyKeys("nas");
        assertThat(notes).singleElement().asString().contains("has been restored");
        Files.delete(folder.resolve("fleet.spare"));
        assertThat(file.read()).isEqualTo(lost);
    }

    @Test
    void the_anchor_keeps_the_removals_if_both_files_are_damaged_while_nothing_runs(@TempDir Path folder)
            throws IOException {
        FleetFile file = new FleetFile(new UserFolders(folder, folder));
        file.update(_ -> fleet);
        file.update(_ -> lost);
        Files.write(file.path(), new byte[0]);
        Files.write(folder.resolve("fleet.spare"), new byte[0]);

        assertThat(file.repair(FleetState.NONE)).isTrue();

        assertThat(file.update(state -> state.merge(fleet.active().orElseThrow())))
                .isEqualTo(lost);
    }

    @Test
    void a_damaged_contact_keeps_its_ssh_name_and_does_not_hold_up_the_others(@TempDir Path folder) throws IOException {
        UserFolders folders = new UserFolders(folder, folder);
        SshConfig ssh = new SshConfig(folders);
        ssh.write(Contacts.of(Map.of("ann", friend)), Map.of());
        Files.writeString(folders.contactsFile(), "ann = \"damaged\"\nben = \"damaged\"\n");

        ssh.update(Contacts.read(folders).with(fleet), Map.of());

        assertThat(ssh.path()).content().contains("forward ann ssh", "forward ben ssh", "Host nas\n");
    }

    @Test
    void the_ssh_configuration_is_included_again_after_the_last_alias(@TempDir Path home) throws IOException {
        SshConfig ssh = new SshConfig(new UserFolders(home, home));
        String include = ssh.includeLine() + "\n";
        Path own = Files.writeString(home.resolve("config"), "Host n\n  hostname=NAS");
        ssh.write(Contacts.NONE.with(fleet), Map.of());

        ssh.install(own);
        String installed = Files.readString(own);
        ssh.install(own);

        assertThat(own).content().isEqualTo(installed);
        assertThat(installed).startsWith(include + "Host n\n  hostname=NAS\n").endsWith("\nHost *\n" + include);
        assertThat(ssh.path()).content().contains("Match host nas\n").doesNotContain("Match final");

        Files.writeString(own, installed + "Include config.d/*\n");
        ssh.install(own);
        assertThat(own).content().startsWith(installed + "Include config.d/*\n").endsWith("\nHost *\n" + include);
    }

    @Test
    void the_spare_copy_follows_a_removal_that_an_earlier_release_has_stored(@TempDir Path folder) throws IOException {
        FleetFile file = new FleetFile(new UserFolders(folder, folder));
        file.update(_ -> fleet);
        byte[] outdated = Files.readAllBytes(file.path());
        file.update(_ -> lost);
        Files.write(folder.resolve("fleet.spare"), outdated);
        assertThat(file.repair(FleetState.NONE)).isFalse();

        Files.write(file.path(), new byte[0]);

        assertThat(file.read()).isEqualTo(lost);
    }

    @Test
    void an_outdated_spare_copy_does_not_undo_a_remembered_removal(@TempDir Path folder) throws IOException {
        FleetFile file = new FleetFile(new UserFolders(folder, folder));
        file.update(_ -> fleet);
        Files.write(file.path(), new byte[0]);

        assertThat(file.repair(lost)).isTrue();

        assertThat(file.read()).isEqualTo(lost);
    }

    @Test
    void a_removal_is_remembered_while_the_contacts_file_is_unreadable(@TempDir Path folder) throws IOException {
        FleetFile file = new FleetFile(new UserFolders(folder, folder));
        WatchedContacts watched = new WatchedContacts(Map.of("STARLING_HOME", folder.toString()), _ -> {});
        file.update(_ -> fleet);
        watched.current();
        Files.createDirectory(file.folders().contactsFile());
        file.update(_ -> lost);
        watched.current();

        Files.write(file.path(), new byte[0]);
        Files.write(folder.resolve("fleet.spare"), new byte[0]);
        Files.write(folder.resolve("fleet.anchor"), new byte[0]);

        assertThat(watched.current().fleet()).isEqualTo(lost);
    }

    @Test
    void a_seed_that_was_reinstalled_at_its_address_replaces_its_earlier_identity() {
        Multiaddr place = Multiaddr.parse("/ip4/192.0.2.1/tcp/9001");
        Multiaddr earlier = Multiaddr.parse(place + "/p2p/" + machine().peerId());
        Multiaddr later = Multiaddr.parse(place + "/p2p/" + machine().peerId());

        FleetSeeds seeds = fleet.active()
                .orElseThrow()
                .replaceSeeds(key, self.peerId(), List.of(earlier), List.of(later))
                .seeds();

        assertThat(List.of(earlier, later)).filteredOn(seeds::isRetired).containsExactly(earlier);
        assertThat(seeds.missingFrom(List.of(earlier))).containsExactly(later);
        assertThat(seeds.missingFrom(List.of(place))).isEmpty();
    }

    @Test
    void the_backup_stays_readable_with_many_long_seeds(@TempDir Path folder) {
        List<Multiaddr> seeds = IntStream.range(0, 16)
                .mapToObj(i -> Multiaddr.parse("/dns/" + "subdomain.".repeat(20) + "example/tcp/" + (9000 + i)))
                .toList();
        FleetState large = alone;
        for (int i = 0; i < 23; i++) {
            large = large.add(key, "machine-" + i, machine());
        }
        Path backup = folder.resolve("fleet.key");

        FleetBackup.write(backup, key, large.active().orElseThrow().replaceSeeds(key, self.peerId(), List.of(), seeds));

        assertThat(KeyFile.read(backup, false).peerId()).isEqualTo(key.peerId());
        assertThat(FleetBackup.members(backup)).isNotEmpty();
    }

    @Test
    void a_copy_of_a_member_cannot_join_under_another_name() {
        assertThatThrownBy(() -> fleet.add(key, "pi", nas)).hasMessageContainingAll("member nas", "--new-identity");
        assertThat(fleet.add(key, "nas", nas).others()).hasSize(2);
    }

    @Test
    void the_seeds_are_signed_and_outlast_other_changes() {
        Multiaddr first = Multiaddr.parse("/ip4/192.0.2.1/tcp/9001");
        Multiaddr second = Multiaddr.parse("/ip4/192.0.2.2/tcp/9001");
        FleetState moved = fleet.merge(
                fleet.active().orElseThrow().replaceSeeds(key, self.peerId(), List.of(first), List.of(second)));
        FleetSeeds expected = new FleetSeeds(List.of(second), List.of(first));

        assertThat(FleetState.decode(moved.add(key, "pi", friend).encode()).seeds())
                .isEqualTo(expected);
        // A restored key has signed a later list without them.
        assertThat(moved.merge(lost.add(key, "pi", friend)
                                .active()
                                .orElseThrow()
                                .remove(key, self.peerId(), nas.peerId()))
                        .seeds())
                .isEqualTo(expected);
        assertThat(Contacts.NONE.with(moved).isEquivalent(Contacts.NONE.with(fleet)))
                .isFalse();
    }

    @Test
    void the_backup_is_a_key_file_that_names_the_members(@TempDir Path folder) {
        Path backup = folder.resolve("fleet.key");
        FleetBackup.write(backup, key, lost.active().orElseThrow());
        assertThat(KeyFile.read(backup, false).peerId()).isEqualTo(key.peerId());
        assertThat(FleetBackup.members(backup)).containsExactlyInAnyOrder(self, nas);
    }

    @Test
    void the_ssh_configuration_follows_the_fleet_and_keeps_its_program(@TempDir Path folder) {
        SshConfig ssh = new SshConfig(new UserFolders(folder, folder));
        ssh.update(Contacts.NONE.with(fleet), Map.of());
        assertThat(ssh.path()).doesNotExist();
        ssh.write(Contacts.NONE.with(fleet), Map.of("STARLING_LAUNCHER", "/my 100%/starling"));

        ssh.update(Contacts.UNREADABLE, Map.of());
        assertThat(ssh.path()).content().contains("Host laptop\n");
        ssh.update(Contacts.NONE.with(lost), Map.of());

        assertThat(ssh.path())
                .content()
                .contains("Match originalhost laptop\n", "starling' forward nas ssh --stdio", "my 100%%")
                .doesNotContain("Host laptop\n", "127.0.0.1");
        assertThat(Contacts.NONE.with(lost).unknown("Laptop")).contains("has been removed");
    }

    @Test
    void a_renamed_member_keeps_the_access_of_its_former_name(@TempDir Path folder) {
        FleetState renamed = fleet.rename(
                key, fleet.active().orElseThrow().entry(nas.peerId()).orElseThrow(), "attic");
        Contacts contacts = Contacts.NONE.with(FleetState.decode(renamed.encode()));
        assertThat(contacts.all()).containsOnlyKeys("attic", "laptop");
        assertThat(admitted(contacts, "nas")).containsExactly(nas);
        assertThat(admitted(Contacts.of(Map.of("nas", friend)).with(renamed), "nas"))
                .containsExactly(friend);
        assertThatThrownBy(() -> renamed.add(key, "nas", friend)).hasMessageContaining("was named nas");
        assertThatThrownBy(() -> lost.rename(key, lost.others().getFirst(), "laptop"))
                .hasMessageContaining("would gain");
        SshConfig ssh = new SshConfig(new UserFolders(folder, folder));
        ssh.write(contacts, Map.of());
        assertThat(ssh.path()).content().contains("Host attic\n", "Host nas\n");
    }

    @Test
    void an_invalid_table_admits_its_member_again_after_the_contacts_were_unreadable() {
        AppliedSettings applied = new AppliedSettings(Optional.empty());
        List<TunnelDeclaration> valid = List.of(new TunnelDeclaration("ssh", TARGET, List.of("nas"), false));
        List<InvalidExposure> invalid = List.of(new InvalidExposure("ssh", List.of(), List.of("nas"), false));
        applied.grant(valid, List.of(), Contacts.NONE.with(fleet));
        applied.grant(List.of(), invalid, Contacts.UNREADABLE.with(fleet));
        assertThat(applied.grant(List.of(), invalid, Contacts.NONE.with(fleet))).isEqualTo(valid);
    }
}
