package dev.starling.simulation;

import static dev.starling.spaces.Role.ADMINISTRATOR;
import static dev.starling.spaces.Role.READER;
import static dev.starling.spaces.Role.WRITER;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.document.Document;
import dev.starling.document.SharedText;
import dev.starling.documents.History;
import dev.starling.documents.OpenDocument;
import dev.starling.documents.Presence;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.seed.Seed;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.spaces.Author;
import dev.starling.spaces.Invitation;
import dev.starling.spaces.Member;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import dev.starling.spaces.Withdrawal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What applications see of a space. Each device has a state folder, and finds the others through a seed. */
@Tag("large")
class SpacesTest {
    private static final Duration TIMEOUT = ofSeconds(30);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Seed seed = Seed.start(world);
    private final List<String> problems = new ArrayList<>();
    private final Machine ann = new Machine("ann");
    private final Machine bob = new Machine("bob");
    private final Space family = ann.run(() -> ann.spaces.create("Family", "Ann"));

    private final class Machine {
        final SimulatedHost host;
        final Identity identity = world.newIdentity();
        Spaces spaces;
        Peer peer;

        Machine(String name) {
            host = world.newHost(name);
            spaces = start();
        }

        /** Cuts the power, and starts the peer. */
        Spaces start() {
            host.crash();
            spaces = run(() -> {
                StateFolder folder = StateFolder.open(host.folder(), warning -> {});
                peer = world.peer(
                        identity,
                        options -> options.srp(false).store(folder.store()).bootstrap(seed.address()));
                return Spaces.on(peer).onProblem(problems::add);
            });
            return spaces;
        }

        <T> T run(Callable<T> program) {
            Pending<T> result = world.pending();
            host.spawn("test", () -> {
                try {
                    result.complete(program.call());
                } catch (Exception e) {
                    result.completeExceptionally(e instanceof RuntimeException plain ? plain : new RuntimeException(e));
                }
            });
            return result.await(ofMinutes(10)).orElseThrow();
        }

        PeerId id() {
            return identity.peerId();
        }

        Space space() {
            return spaces.list().getFirst();
        }

        Space join(String invitation) {
            return run(() -> spaces.join(invitation, TIMEOUT));
        }

        long storedBytes() {
            return run(() -> {
                try (Stream<Path> all = Files.walk(host.folder())) {
                    return all.filter(file -> file.toString().contains("space-") && Files.isRegularFile(file))
                            .mapToLong(SpacesTest::sizeOf)
                            .sum();
                }
            });
        }
    }

    private static long sizeOf(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @AfterEach
    void close() {
        Baseline.closeBusy(world);
    }

    @Test
    void an_inviter_does_not_stay_connected_to_all_its_guests_and_changes_still_reach_everyone() {
        List<Machine> guests = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            guests.add(new Machine("guest" + i));
            admit(guests.getLast(), "Guest " + i, Role.WRITER);
        }

        world.run(ofMinutes(20));

        assertThat(family.connected()).hasSizeBetween(2, 10);
        assertThat(guests.stream().filter(guest -> guest.space().connected().contains(ann.id())))
                .hasSameSizeAs(family.connected());
        family.document("list").edit(document -> document.text("text").insert(0, "milk"));
        world.run(TIMEOUT);
        assertThat(guests).allMatch(guest -> guest.space().documents().contains("list"));
    }

    @Test
    void ending_a_session_closes_its_connection_unless_the_peer_is_protected() {
        List<Machine> protecting = new ArrayList<>();
        List<Machine> others = new ArrayList<>();
        for (int i = 0; i < 14; i++) {
            Machine guest = new Machine("guest" + i);
            admit(guest, "Guest " + i, WRITER);
            guest.peer.tag(ann.id(), "relay", 0, /* protect= */ i % 2 == 0);
            (i % 2 == 0 ? protecting : others).add(guest);
        }

        world.run(ofMinutes(7));

        assertThat(protecting)
                .anyMatch(guest -> !guest.space().connected().contains(ann.id()))
                .allMatch(this::isConnectedToAnn);
        assertThat(others).anyMatch(guest -> !isConnectedToAnn(guest));
    }

    private boolean isConnectedToAnn(Machine guest) {
        return guest.peer.connections().stream()
                .anyMatch(
                        connection -> connection.isOpen() && connection.remote().equals(ann.id()));
    }

    private Space admit(Machine guest, String name, Role role) {
        return guest.join(family.invite(name, role).link());
    }

    private Machine addKeeper(long quota) {
        Machine box = new Machine("box");
        box.spaces.keep(ann.id()::equals, quota);
        assertThat(family.addKeeper("Box", Multiaddr.of(box.id())).await(Receipt.Progress::kept, TIMEOUT))
                .isTrue();
        return box;
    }

    private static void add(Space space, String item) {
        space.document("list").edit(document -> document.array("items").push(item));
    }

    private static List<?> items(Space space) {
        return space.document("list")
                .withLock(document -> document.array("items").toList());
    }

    private static Member member(Space space, String name) {
        return space.members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static void assertFails(PeerException.Code code, String text, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(text);
    }

    @Test
    void a_guest_has_the_content_the_names_and_the_authors_when_join_returns() {
        add(family, "milk");

        Space joined = admit(bob, "Bob", WRITER);
        add(joined, "tea");

        assertThat(joined.name()).isEqualTo("Family");
        assertThat(joined.documents()).containsExactly("list");
        assertThat(joined.members()).extracting(Member::name).containsExactly("Ann", "Bob");
        assertThat(joined.awaitSynced(TIMEOUT)).isTrue();
        assertThat(items(family)).isEqualTo(List.of("milk", "tea"));
        List<Author> authors = family.document("list")
                .withLock(document -> List.of(
                        family.authorOf(document.array("items"), 0).orElseThrow(),
                        family.authorOf(document.array("items"), 1).orElseThrow()));
        assertThat(authors).extracting(Author::name).containsExactly("Ann", "Bob");
        assertThat(authors).extracting(Author::device).containsExactly(ann.id(), bob.id());
    }

    @Test
    void a_change_reaches_an_online_member_in_half_a_round_trip() {
        world.latency(Duration.ofMillis(50), Duration.ofMillis(50));
        Space joined = admit(bob, "Bob", READER);
        List<String> authors = new ArrayList<>();
        joined.document("list")
                .edit(document -> document.array("items")
                        .observe(change -> authors.add(
                                joined.authorOf(change).orElseThrow().name())));
        world.run(ofMinutes(1));
        Duration start = world.elapsed();

        add(family, "milk");

        assertThat(world.runUntil(() -> !authors.isEmpty(), TIMEOUT)).isTrue();
        assertThat(world.elapsed().minus(start)).isLessThan(Duration.ofMillis(60));
        assertThat(authors).containsExactly("Ann");
    }

    @Test
    void a_receipt_names_a_device_that_is_never_online_together_with_the_writer() {
        Machine box = addKeeper(1 << 20);
        admit(bob, "Bob", READER);
        bob.host.crash();
        add(family, "milk");
        Receipt receipt = family.receipt();
        world.run(ofMinutes(1));
        assertThat(receipt.progress()).isEqualTo(new Receipt.Progress(true, Set.of(box.id()), Set.of()));

        ann.host.disconnect(ofMinutes(5));
        world.run(ofMinutes(2));
        add(family, "tea");
        Receipt later = family.receipt();
        bob.start();
        world.run(ofMinutes(2));
        bob.host.crash();

        assertThat(later.await(Receipt.Progress::kept, ofMinutes(20))).isTrue();
        world.run(ofMinutes(1));
        assertThat(receipt.progress().devices()).containsExactly(bob.id());
        assertThat(later.progress().devices()).isEmpty();
    }

    @Test
    void a_history_is_compacted_on_every_disk_while_its_document_stays_open() {
        Machine box = addKeeper(16 << 20);
        Space joined = admit(bob, "Bob", WRITER);
        List<String> rebuilt = new ArrayList<>();
        joined.onRebuild(rebuilt::add);
        add(joined, "milk");
        for (int i = 0; i < 30; i++) {
            String value = "x".repeat(100_000) + i;
            joined.document("list").edit(document -> document.map("map").set("key", value));
        }
        assertThat(joined.awaitSynced(TIMEOUT)).isTrue();

        world.run(ofMinutes(10));
        add(joined, "tea");

        assertThat(joined.awaitSynced(TIMEOUT)).isTrue();
        assertThat(List.of(ann.storedBytes(), bob.storedBytes(), box.storedBytes()))
                .allMatch(bytes -> bytes < 200_000);
        assertThat(rebuilt).isEmpty();
        Space restarted = bob.start().list().getFirst();
        assertThat(items(restarted)).isEqualTo(List.of("milk", "tea"));
        Author author = restarted
                .document("list")
                .withLock(document ->
                        restarted.authorOf(document.array("items"), 0).orElseThrow());
        assertThat(author.name()).isEqualTo("Bob");
        assertThat(problems).isEmpty();
    }

    @Test
    void an_open_document_gets_the_changes_that_were_compacted_while_its_device_was_away() {
        Space joined = admit(bob, "Bob", WRITER);
        add(joined, "milk");
        assertThat(joined.awaitSynced(TIMEOUT)).isTrue();
        bob.host.disconnect(ofMinutes(2));
        add(family, "tea");
        family.compact();
        add(family, "jam");
        add(joined, "rice");
        world.run(ofMinutes(2));

        assertThat(joined.awaitSynced(ofMinutes(5))).isTrue();
        world.run(TIMEOUT);
        assertThat(items(joined)).hasSize(4).isEqualTo(items(family));
        assertThatThrownBy(joined::compact).hasMessageContaining("its role is WRITER");
    }

    @Test
    void a_compaction_names_the_administrators_device_that_it_waits_for() {
        admit(bob, "Bob", Role.ADMINISTRATOR);
        bob.host.crash();
        add(family, "milk");

        family.compact();
        assertThat(family.compactionAwaits()).containsExactly(bob.id());

        bob.start();
        assertThat(world.runUntil(() -> family.compactionAwaits().isEmpty(), ofMinutes(2)))
                .isTrue();
    }

    @Test
    void a_code_adds_an_own_device_through_the_seed() {
        String code = ann.run(() -> family.inviteOwnDevice().code());

        Space joined = bob.join(code);

        assertThat(joined.self().orElseThrow().name()).isEqualTo("Ann");
        assertThat(joined.self().orElseThrow().devices()).containsExactlyInAnyOrder(ann.id(), bob.id());
        assertFails(PeerException.Code.TIMEOUT, "nobody has responded", () -> new Machine("eve").join(code));
    }

    @Test
    void a_link_that_is_used_withdrawn_or_expired_is_refused_and_leaves_nothing_behind() {
        Invitation used = family.invite("Bob", READER);
        Invitation withdrawn = family.invite("Cat", READER);
        Invitation expired = family.invite("Dan", READER, terms -> terms.lifetime(ofMinutes(1)));
        assertThat(family.invitations()).extracting(Invitation.Open::name).containsExactly("Bob", "Cat", "Dan");
        bob.join(used.link());
        family.withdraw(withdrawn.id());
        world.run(ofMinutes(1));
        Machine eve = new Machine("eve");

        assertFails(PeerException.Code.NOT_FOUND, "used already", () -> eve.join(used.link()));
        assertFails(PeerException.Code.NOT_FOUND, "withdrawn", () -> eve.join(withdrawn.link()));
        assertFails(PeerException.Code.NOT_FOUND, "expired", () -> eve.join(expired.link()));

        assertThat(family.invitations()).isEmpty();
        assertThat(eve.spaces.list()).isEmpty();
        assertThat(eve.storedBytes()).isZero();
    }

    @Test
    void a_link_survives_a_mail_program_and_a_truncated_one_is_named_as_such() {
        String link = family.invite("Bob", READER).link();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> bob.join(link.substring(0, link.length() - 8)))
                .withMessageContaining("incomplete");
        assertThat(bob.join("> <" + link.substring(0, 70) + "\r\n> " + link.substring(70) + ">.")
                        .name())
                .isEqualTo("Family");
    }

    @Test
    void two_members_that_are_never_online_together_stay_in_step_through_a_keeper_after_90_days() {
        Machine box = addKeeper(1 << 20);
        String link = family.invite("Bob", WRITER).link();
        add(family, "milk");
        assertThat(family.receipt().await(Receipt.Progress::kept, TIMEOUT)).isTrue();
        ann.host.crash();

        assertFails(PeerException.Code.TIMEOUT, "waits for the key", () -> bob.join(link));
        bob.host.crash();
        ann.start();
        world.run(ofMinutes(1));
        for (Machine machine : List.of(ann, bob, box)) {
            machine.host.crash();
            machine.host.shiftClock(ofDays(90));
        }
        box.start();
        bob.start();

        Space joined = bob.join(link);
        assertThat(items(joined)).isEqualTo(List.of("milk"));
        add(joined, "tea");
        assertThat(joined.receipt().await(Receipt.Progress::kept, TIMEOUT)).isTrue();
        bob.host.crash();
        ann.start();
        assertThat(ann.space().awaitSynced(TIMEOUT)).isTrue();
        assertThat(items(ann.space())).isEqualTo(List.of("milk", "tea"));
        assertThat(box.space().documents()).isEmpty();
        assertThat(box.space().name()).isEmpty();
        assertThat(problems).isEmpty();
    }

    @Test
    void a_peer_keeps_only_the_spaces_that_it_admits_and_the_writer_hears_of_its_quota() {
        assertThat(family.addKeeper("Unasked", Multiaddr.of(bob.id())).awaitConfirmed(TIMEOUT))
                .isFalse();
        assertThat(bob.spaces.list()).isEmpty();
        addKeeper(100_000);

        add(family, "x".repeat(200_000));

        assertThat(family.receipt().await(Receipt.Progress::kept, TIMEOUT)).isFalse();
        assertThat(family.receipt().progress().saved()).isTrue();
        assertThat(problems).hasSize(2).allMatch(problem -> problem.contains("quota"));
    }

    @Test
    void the_recovery_link_and_a_keeper_suffice_when_the_only_device_is_lost() {
        addKeeper(1 << 20);
        add(family, "milk");
        family.remove(admit(new Machine("eve"), "Eve", READER).self().orElseThrow());
        assertThat(family.receipt().await(Receipt.Progress::kept, TIMEOUT)).isTrue();
        String link = family.recoveryLink().orElseThrow();
        ann.host.crash();

        bob.join(link.substring(link.indexOf(':') + 1).toUpperCase(Locale.ROOT));
        Space recovered = bob.start().list().getFirst();

        assertThat(items(recovered)).isEqualTo(List.of("milk"));
        assertThat(recovered.self().orElseThrow().name()).isEqualTo("Administrator");
    }

    @Test
    void a_device_that_has_left_learns_that_another_knows_it_also_after_a_restart() {
        Space joined = admit(bob, "Bob", WRITER);
        assertThat(joined.awaitLeft(TIMEOUT)).isEmpty();

        joined.remove(joined.self().orElseThrow());

        assertThat(joined.awaitLeft(TIMEOUT)).contains(ann.id());
        assertThat(bob.start().list().getFirst().awaitLeft(TIMEOUT)).contains(ann.id());
    }

    @Test
    void a_file_that_exceeds_a_keepers_quota_does_not_hold_back_the_receipt_of_a_change_of_the_members() {
        addKeeper(50_000);
        add(family, ann.run(() -> family.blobs().add(new byte[100_000])).reference());

        assertThat(family.rename(member(family, "Ann"), "Anna").awaitConfirmed(TIMEOUT))
                .isTrue();
        assertThat(family.receipt().await(Receipt.Progress::kept, TIMEOUT)).isFalse();
    }

    @Test
    void a_keeper_takes_the_rest_once_its_quota_is_raised() {
        Machine box = addKeeper(50_000);
        add(family, "x".repeat(100_000));
        Receipt receipt = family.receipt();
        assertThat(receipt.await(Receipt.Progress::kept, TIMEOUT)).isFalse();

        box.spaces.keep(ann.id()::equals, 1 << 20);

        assertThat(receipt.await(Receipt.Progress::kept, TIMEOUT)).isTrue();
    }

    @Test
    void damage_that_is_found_while_loading_reaches_the_first_listener() {
        add(family, "x".repeat(100_000));
        assertThat(family.receipt().await(Receipt.Progress::saved, TIMEOUT)).isTrue();
        ann.host.crash();
        ann.run(() -> {
            try (Stream<Path> all = Files.walk(ann.host.folder())) {
                Path journal = all.filter(Files::isRegularFile)
                        .max(Comparator.comparingLong(SpacesTest::sizeOf))
                        .orElseThrow();
                byte[] content = Files.readAllBytes(journal);
                Arrays.fill(content, 20_000, 80_000, (byte) 0);
                return Files.write(journal, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            }
        });
        ann.start();

        assertThat(problems).anyMatch(problem -> problem.contains("was damaged in the store"));
    }

    @Test
    void a_receipt_counts_only_disks_that_have_the_change() {
        Machine box = addKeeper(1 << 20);
        admit(bob, "Bob", READER);
        world.run(ofMinutes(1));
        bob.host.fillDisk(ofMinutes(1));
        ann.host.fillDisk(ofMinutes(1));
        add(family, "x".repeat(10_000));
        Receipt receipt = family.receipt();
        List<Receipt.Progress> steps = new ArrayList<>();
        receipt.onProgress(steps::add);

        world.run(ofSeconds(30));
        assertThat(receipt.progress()).isEqualTo(new Receipt.Progress(false, Set.of(box.id()), Set.of()));
        assertThat(family.document("list").awaitStored(TIMEOUT)).isFalse();
        world.run(ofMinutes(2));

        assertThat(steps.getLast()).isEqualTo(new Receipt.Progress(true, Set.of(box.id()), Set.of(bob.id())));
        assertThat(problems).hasSize(2).allMatch(problem -> problem.contains("cannot be written"));
    }

    @Test
    void a_join_that_cannot_be_stored_fails_and_can_be_repeated() {
        String link = family.invite("Bob", READER).link();
        bob.host.fillDisk(ofMinutes(1));

        assertFails(PeerException.Code.STORAGE, "cannot store", () -> bob.join(link));
        bob.host.crash();
        world.run(ofMinutes(1));
        bob.start();

        assertThat(bob.join(link).members()).hasSize(2);
    }

    @Test
    void an_edit_that_is_not_allowed_throws_and_changes_nothing() {
        add(family, "milk");
        Space joined = admit(bob, "Bob", READER);
        Document other = new Document(1);
        other.array("items").push("foreign");

        assertThatIllegalStateException().isThrownBy(() -> add(joined, "tea")).withMessageContaining("READER");
        assertThatIllegalStateException()
                .isThrownBy(() -> joined.document("list")
                        .edit(document -> document.array("items").delete(0, 1)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> family.document("list").edit(document -> document.apply(other.encodeState())));
        assertFails(PeerException.Code.TOO_LARGE, "split", () -> add(family, "x".repeat(5 << 20)));

        family.setRole(member(family, "Bob"), WRITER).awaitConfirmed(TIMEOUT);
        add(joined, "tea");
        assertThat(joined.awaitSynced(TIMEOUT)).isTrue();
        assertThat(items(family)).isEqualTo(List.of("milk", "tea")).isEqualTo(items(joined));
    }

    @Test
    void a_removal_ends_access_and_the_removed_writer_is_told_what_it_has_lost() {
        Space joined = admit(bob, "Bob", WRITER);
        List<Withdrawal> withdrawals = new ArrayList<>();
        joined.onWithdrawal(withdrawals::add);
        History chat = joined.document("chat").messageLog("messages");
        chat.add(Map.of("text", "before"));
        SharedText held = joined.document("chat").withLock(document -> document.text("topic"));
        assertThat(joined.awaitSynced(TIMEOUT)).isTrue();
        assertThat(family.test(bob.id())).isTrue();
        bob.host.disconnect(ofMinutes(1));
        chat.add(Map.of("text", "offline"));

        family.remove(member(family, "Bob"));
        assertThat(family.test(bob.id())).isFalse();
        add(family, "a surprise");
        world.run(ofMinutes(5));

        assertThat(joined.self()).isEmpty();
        assertThat(joined.test(ann.id())).isFalse();
        assertThat(items(joined)).isEmpty();
        assertThat(withdrawals).singleElement().satisfies(withdrawal -> {
            assertThat(withdrawal.author().name()).isEqualTo("Bob");
            assertThat(withdrawal.documents()).containsExactly("chat");
        });
        assertThat(chat.readNew()).hasSize(2);
        assertThat(family.document("chat").messageLog("messages").readNew()).hasSize(1);
        assertThat(joined.document("chat")
                        .<Integer>withLock(
                                document -> document.array("messages").size()))
                .isEqualTo(1);
        assertThatIllegalStateException().isThrownBy(() -> held.insert(0, "x")).withMessageContaining("outdated");
    }

    @Test
    void a_removal_first_fetches_what_a_connected_member_has_written() {
        Space joined = admit(bob, "Bob", WRITER);
        add(joined, "just in time");

        family.remove(bob.id());

        assertThat(items(family)).isEqualTo(List.of("just in time"));
    }

    @Test
    void a_member_that_leaves_while_offline_still_delivers_its_edits_and_gets_a_confirmation() {
        Space joined = admit(bob, "Bob", WRITER);
        bob.host.disconnect(ofMinutes(2));
        world.run(ofMinutes(1));
        add(joined, "goodbye");

        Receipt left = joined.remove(joined.self().orElseThrow());

        assertThat(left.awaitConfirmed(ofMinutes(5))).isTrue();
        assertThat(family.members()).extracting(Member::name).containsExactly("Ann");
        assertThat(items(family)).isEqualTo(List.of("goodbye"));
    }

    @Test
    void changes_that_arrive_withdrawn_leave_a_document_alone_until_they_are_restored() {
        Space joined = admit(bob, "Bob", WRITER);
        joined.onWithdrawal(withdrawal -> {});
        List<String> rebuilt = new ArrayList<>();
        family.onRebuild(rebuilt::add);
        add(family, "milk");
        assertThat(family.awaitSynced(TIMEOUT)).isTrue();
        bob.host.disconnect(ofMinutes(1));
        add(joined, "tea");
        family.setRole(member(family, "Bob"), READER);
        world.run(ofMinutes(5));
        assertThat(rebuilt).isEmpty();
        assertThat(items(family)).isEqualTo(List.of("milk")).isEqualTo(items(joined));

        assertThat(family.restoreChanges(bob.id()).awaitConfirmed(TIMEOUT)).isTrue();

        assertThat(rebuilt).containsExactly("list");
        assertThat(items(family)).isEqualTo(List.of("milk", "tea")).isEqualTo(items(joined));
    }

    @Test
    void an_edit_that_builds_on_a_withdrawn_one_appears_where_the_withdrawn_one_was_never_shown() {
        Machine eve = new Machine("eve");
        Space removed = admit(eve, "Eve", WRITER);
        Space joined = admit(bob, "Bob", WRITER);
        joined.onWithdrawal(withdrawal -> {});
        removed.onWithdrawal(withdrawal -> {});
        add(family, "milk");
        world.run(ofMinutes(1));
        ann.host.disconnect(ofMinutes(1));
        family.remove(eve.id());
        add(removed, "late");
        assertThat(world.runUntil(() -> items(joined).size() == 2, TIMEOUT)).isTrue();
        add(joined, "tea");

        world.run(ofMinutes(5));

        assertThat(items(family)).isEqualTo(List.of("milk", "tea")).isEqualTo(items(joined));
    }

    @Test
    void a_device_that_has_not_heard_of_its_removal_joins_again_with_a_new_link() {
        admit(bob, "Bob", WRITER);
        bob.host.crash();
        family.remove(bob.id());
        String link = family.invite("Robert", READER).link();
        bob.start();

        assertThat(bob.join(link).self().orElseThrow().name()).isEqualTo("Robert");
    }

    @Test
    void presence_names_the_member_that_has_signed_it() {
        Space joined = admit(bob, "Bob", READER);
        Presence seen = family.document("list").presence();

        joined.document("list").presence().setLocalState(Map.of("name", "Ann"));

        assertThat(world.runUntil(() -> !seen.states().isEmpty(), TIMEOUT)).isTrue();
        assertThat(seen.peerOf(seen.states().firstKey()).flatMap(family::memberOf))
                .map(Member::name)
                .contains("Bob");
        bob.host.crash();
        world.run(ofMinutes(1));
        assertThat(seen.states()).isEmpty();
    }

    @Test
    void the_recovery_link_works_once_the_only_administrator_is_gone_and_is_not_stored() {
        admit(bob, "Bob", READER);
        add(family, "milk");
        assertThat(family.awaitSynced(TIMEOUT)).isTrue();
        String recovery = family.recoveryLink().orElseThrow();
        ann.start();
        assertThat(ann.space().recoveryLink()).isEmpty();
        ann.host.crash();

        Space recovered = new Machine("successor").join(recovery);

        assertThat(recovered.self().orElseThrow().role()).isEqualTo(ADMINISTRATOR);
        assertThat(items(recovered)).isEqualTo(List.of("milk"));
    }

    @Test
    void many_small_changes_survive_a_power_cut_in_little_space_and_a_deletion_frees_it() {
        OpenDocument list = family.document("list");
        for (int i = 0; i < 12_000; i++) {
            list.edit(document -> document.array("items").push(1));
            family.receipt();
        }
        assertThat(list.awaitStored(TIMEOUT)).isTrue();

        ann.start();

        assertThat(items(ann.space())).hasSize(12_000);
        assertThat(ann.storedBytes()).isLessThan(12_000 * 170);
        ann.run(() -> {
            ann.spaces.delete(ann.space());
            return true;
        });
        assertThat(ann.start().list()).isEmpty();
        assertThat(ann.storedBytes()).isZero();
    }

    @Test
    void a_large_space_connects_the_few_devices_that_are_online_with_few_sessions_each() {
        String link = family.invite("Guest", WRITER, terms -> terms.uses(20)).link();
        List<Machine> guests = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            guests.add(new Machine("guest" + i));
            guests.getLast().join(link);
        }
        world.run(ofMinutes(1));
        ann.host.crash();
        guests.forEach(guest -> guest.host.crash());
        List<Machine> online = guests.subList(0, 12);
        online.forEach(Machine::start);

        online.forEach(guest -> add(guest.space(), guest.host.name()));

        assertThat(world.runUntil(
                        () -> online.stream()
                                .allMatch(guest -> items(guest.space()).size() == 12),
                        ofHours(1)))
                .isTrue();
        assertThat(online.stream()
                        .mapToInt(guest -> guest.space().document("list").peerCount())
                        .average()
                        .orElseThrow())
                .isLessThan(9);
    }
}
