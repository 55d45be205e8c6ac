package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Membership;
import dev.starling.node.host.AppliedSettings;
import dev.starling.node.host.InvalidExposure;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
        assertThat(watched.current().all()).isEmpty();
        assertThat(admitted(watched.current(), laptop.peerId().toString())).isEmpty();
        assertThatThrownBy(() -> file.update(_ -> fleet)).hasMessageContaining("damaged");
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
