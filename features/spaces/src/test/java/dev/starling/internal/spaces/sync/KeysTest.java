package dev.starling.internal.spaces.sync;

import static dev.starling.spaces.Role.ADMINISTRATOR;
import static dev.starling.spaces.Role.KEEPER;
import static dev.starling.spaces.Role.READER;
import static dev.starling.spaces.Role.WRITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Act;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.keys.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Section 5 of the protocol. An excluded device gets all acts and commits here, as it would from a cheating keeper. */
class KeysTest {
    private final Device ann = Device.founder("ann");

    private static String readBy(Device spy, Device source) {
        spy.takeAllOf(source);
        return spy.text();
    }

    @Test
    void a_removed_device_reads_nothing_that_is_written_afterwards() {
        Device eve = ann.admit("eve", WRITER);
        ann.append("before ");

        ann.remove(eve);
        ann.append("after");

        assertThat(readBy(eve, ann)).isEqualTo("before ");
    }

    @Test
    void a_keeper_has_no_key_no_name_and_no_plain_text() {
        Device box = ann.admit("box", KEEPER);
        ann.administration.name(Optional.empty(), "Family album");
        ann.append("a secret");
        Device.settle(ann, box);

        assertThat(box.replica.keyring().isEmpty()).isTrue();
        assertThat(new Names(box.replica.log(), box.replica.roster(), box.replica.keyring()).ofSpace())
                .isEmpty();
        assertThat(box.replica.snapshot())
                .extracting(Bytes::text)
                .noneMatch(text -> text.matches("(?s).*(secret|album|notes).*"));
        assertThat(box.replica.feeds().all()).hasSize(1);
    }

    @Test
    void after_two_concurrent_removals_neither_target_has_the_key() {
        Device cat = ann.admit("cat", ADMINISTRATOR);
        Device eve = ann.admit("eve", READER);
        Device mal = ann.admit("mal", READER);
        Device.settle(ann, cat, eve, mal);
        ann.remove(eve);
        cat.remove(mal);

        ann.meet(cat);
        ann.append("secret");
        Device.settle(ann, cat);

        assertThat(cat.text()).isEqualTo("secret");
        assertThat(readBy(eve, ann)).isEmpty();
        assertThat(readBy(mal, ann)).isEmpty();
    }

    @Test
    void a_guest_that_joined_during_a_removal_gets_the_key_that_nobody_sent_to_it() {
        Device cat = ann.admit("cat", ADMINISTRATOR);
        Device eve = ann.admit("eve", READER);
        Device.settle(ann, cat, eve);
        ann.remove(eve);
        ann.append("hello");
        Device bob = cat.admit("bob", READER);

        Device.settle(ann, cat, bob);

        assertThat(bob.text()).isEqualTo("hello");
    }

    @Test
    void the_key_changes_when_a_member_leaves_or_a_guest_turns_out_to_be_void() {
        Device mal = ann.admit("mal", ADMINISTRATOR);
        Device bob = ann.admit("bob", WRITER);
        Device leaver = ann.admit("leaver", ADMINISTRATOR);
        Device.settle(ann, mal, bob, leaver);
        ann.remove(mal);
        Device guest = mal.admit("guest", READER);
        leaver.remove(leaver);
        for (Device source : List.of(ann, mal, leaver)) {
            bob.takeActsOf(source);
        }

        bob.append("secret");

        assertThat(List.of(mal, guest, leaver)).allMatch(spy -> readBy(spy, bob).isEmpty());
        assertThat(readBy(ann, bob)).isEqualTo("secret");
    }

    @Test
    void a_sleeper_and_a_newcomer_read_everything_after_many_removals_and_offline_edits_merge() {
        Device sleeper = ann.admit("sleeper", WRITER);
        Device box = ann.admit("box", KEEPER);
        sleeper.meet(ann);
        sleeper.edit(document -> document.map("offline").set("edit", true));
        for (int round = 0; round < 5; round++) {
            ann.remove(ann.admit("visitor " + round, READER));
            ann.append(String.valueOf(round));
        }
        ann.meet(box);

        sleeper.meet(box);
        ann.meet(box);
        Device newcomer = ann.admit("newcomer", READER);

        assertThat(sleeper.text()).isEqualTo("01234");
        assertThat(newcomer.text()).isEqualTo("01234");
        assertThat(newcomer.document().map("offline").get("edit")).isEqualTo(true);
    }

    @Test
    void a_replica_never_has_a_key_without_the_removal_that_caused_it() {
        Device eve = ann.admit("eve", READER);
        Device bob = ann.admit("bob", WRITER);
        ann.remove(eve);
        ann.append("secret");
        Bytes removal = ann.lastAct(Body.Revoke.class).act().encoded();

        bob.takeActs(ann.acts().stream().filter(act -> !act.equals(removal)).toList());
        bob.replica.maintain();
        eve.takeActsOf(bob);

        assertThat(readBy(eve, ann)).isEmpty();
    }

    @Test
    void nobody_writes_with_a_key_that_a_removed_device_has_made_for_the_new_epoch() {
        Device eve = ann.admit("eve", WRITER);
        Bytes seat = eve.seat();
        ann.remove(eve);
        eve.takeActsOf(ann);
        for (int attempt = 0; attempt < 8; attempt++) {
            Body key = eve.copy()
                    .replica
                    .keyring()
                    .missingAct(eve.replica.roster(), eve.replica.random())
                    .orElseThrow();
            ann.takeActs(List.of(Act.signed(eve.identity, Optional.of(seat), Optional.empty(), key)
                    .encoded()));
        }

        Bytes used = ann.replica.keyForWriting();

        assertThat(ann.replica.log().get(used).act().seat()).contains(ann.seat());
    }

    @Test
    void a_wrong_box_from_a_cheating_reader_is_replaced() {
        Device box = ann.admit("box", KEEPER);
        Device eve = ann.admit("eve", READER);
        Device.Link link = ann.invite(READER);
        Device.settle(ann, box, eve);
        Device bob = new Device("bob");
        bob.join(link, box);
        eve.takeActsOf(box);
        eve.replica.author(new Body.ShareKey(
                ann.replica.keyForWriting(),
                new Body.Shares(Map.of(bob.seat(), Bytes.utf8("x".repeat(80))), Map.of())));
        ann.takeActsOf(eve);

        ann.append("hello");

        assertThat(readBy(bob, ann)).isEqualTo("hello");
    }

    @Test
    void a_key_that_a_restored_member_has_seen_never_becomes_current_again() {
        Device mal = ann.admit("mal", ADMINISTRATOR);
        Device bob = ann.admit("bob", WRITER);
        Device.settle(ann, mal, bob);
        ann.remove(mal);
        mal.remove(ann);
        Bytes byAnn = ann.lastAct(Body.Revoke.class).id();
        Bytes byMal = mal.lastAct(Body.Revoke.class).id();
        bob.takeActsOf(ann);
        bob.takeActsOf(mal);
        for (Bytes upheld : List.of(byAnn, byMal, byAnn)) {
            bob.administration.uphold(Device.RECOVERY, Set.of(upheld));
        }

        bob.append("secret");

        assertThat(bob.roleOf(ann)).isPresent();
        assertThat(readBy(mal, bob)).isEmpty();
    }

    @Test
    void invitations_and_names_do_not_recompute_the_members() {
        Roster.Seat seat = ann.replica.seat().orElseThrow();
        List<Bytes> invitations = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            invitations.add(ann.invite(WRITER).invitation());
            ann.administration.name(Optional.of(invitations.getLast()), "guest " + i);
        }
        ann.administration.name(Optional.of(invitations.getFirst()), "renamed");

        assertThat(ann.replica.seat()).containsSame(seat);
        Names names = new Names(ann.replica.log(), ann.replica.roster(), ann.replica.keyring());
        assertThat(names.of(invitations.getFirst())).contains("renamed");
        assertThat(names.of(invitations.getLast())).contains("guest 99");
    }
}
