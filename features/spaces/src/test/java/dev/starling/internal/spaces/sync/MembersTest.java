package dev.starling.internal.spaces.sync;

import static dev.starling.spaces.Role.ADMINISTRATOR;
import static dev.starling.spaces.Role.KEEPER;
import static dev.starling.spaces.Role.READER;
import static dev.starling.spaces.Role.WRITER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Act;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Grant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Sections 1 to 4 of the protocol. */
class MembersTest {
    private final Device ann = Device.founder("ann");

    @Test
    void any_member_redeems_a_link_while_the_inviter_is_away_and_only_once() {
        Device box = ann.admit("box", KEEPER);
        Device.Link link = ann.invite(WRITER);
        ann.meet(box);
        Device bob = new Device("bob");

        assertThat(bob.join(link, box)).isEmpty();
        assertThat(new Device("eve").join(link, box)).contains(Refusal.USED_UP);

        ann.meet(box);
        assertThat(ann.roleOf(bob)).contains(WRITER);
        assertThat(ann.replica.roster().seats()).hasSize(3);
    }

    @Test
    void a_link_expires_by_the_clock_of_the_member_and_not_of_the_guest() {
        Device.Link link = ann.invite(Optional.of(READER), 2);
        Device bob = new Device("bob");
        bob.clockMs = 100 * Device.EXPIRY_MS;

        assertThat(bob.join(link, ann)).isEmpty();
        ann.clockMs = Device.EXPIRY_MS;
        assertThat(new Device("eve").join(link, ann)).contains(Refusal.EXPIRED);
    }

    @Test
    void a_guest_cannot_witness_its_own_use_of_an_expired_link() {
        Device.Link link = ann.invite(READER);
        Device eve = new Device("eve");
        eve.takeActsOf(ann);
        Act join = Act.join(eve.identity, link.invitation(), link.key(), 0);
        eve.replica.addOwn(List.of(join));
        eve.replica.author(new Body.Witness(join.id()));
        ann.clockMs = Device.EXPIRY_MS;

        assertThat(eve.meet(ann).refusal()).contains(Refusal.EXPIRED);
        assertThat(ann.roleOf(eve)).isEmpty();
    }

    @Test
    void a_member_that_slept_until_all_devices_that_it_knew_were_replaced_accepts_the_new_ones() {
        Device gran = ann.admit("gran", READER);
        Device newPhone = ann.admitOwn("new phone");
        newPhone.administration.removeDevice(ann.key());
        newPhone.append("hello");
        gran.clockMs = 100 * Device.EXPIRY_MS;

        assertThat(newPhone.meet(gran).refusal()).isEmpty();
        assertThat(gran.text()).isEqualTo("hello");
        assertThat(gran.roleOf(ann)).isEmpty();
    }

    @Test
    void a_withdrawn_link_admits_nobody() {
        Device.Link link = ann.invite(READER);
        ann.administration.withdraw(link.invitation());
        int acts = ann.acts().size();

        assertThat(new Device("eve").join(link, ann)).contains(Refusal.WITHDRAWN);
        assertThat(ann.acts()).hasSize(acts);
    }

    @Test
    void of_two_guests_with_one_link_only_the_one_that_the_inviter_saw_first_stays() {
        Device east = ann.admit("east", KEEPER);
        Device west = ann.admit("west", KEEPER);
        Device.Link link = ann.invite(READER);
        Device.settle(ann, east, west);
        Device bob = new Device("bob");
        Device eve = new Device("eve");
        bob.join(link, east);
        eve.join(link, west);
        Device undecided = west.copy();
        undecided.meet(east.copy());

        ann.meet(east);
        ann.replica.maintain();
        Device.settle(ann, east, west);

        assertThat(undecided.roleOf(bob)).isEmpty();
        assertThat(undecided.roleOf(eve)).isEmpty();
        assertThat(west.roleOf(bob)).contains(READER);
        assertThat(west.roleOf(eve)).isEmpty();
        assertThat(eve.meet(west).refusal()).contains(Refusal.REMOVED);
        assertThat(eve.replica.seat()).isEmpty();
    }

    @Test
    void a_guest_that_asks_two_members_takes_one_seat() {
        Device box = ann.admit("box", KEEPER);
        Device.Link link = ann.invite(READER);
        ann.meet(box);

        new Device("bob").join(link, ann);
        new Device("bob").join(link, box);
        ann.meet(box);

        assertThat(ann.replica.roster().seats()).hasSize(3);
    }

    @Test
    void the_guest_of_an_administrator_that_was_being_removed_is_void_and_is_told() {
        Device mal = ann.admit("mal", ADMINISTRATOR);
        Device bob = ann.admit("bob", READER);
        Device.settle(ann, mal, bob);
        ann.remove(mal);
        Device guest = mal.admit("guest", WRITER);
        mal.meet(bob);

        ann.meet(bob);

        assertThat(bob.roleOf(guest)).isEmpty();
        assertThat(guest.meet(bob).refusal()).contains(Refusal.REMOVED);
        assertThat(guest.replica.seat()).isEmpty();
    }

    @Test
    void a_name_from_a_guest_that_is_already_known_to_be_void_is_void_too() {
        Device mal = ann.admit("mal", ADMINISTRATOR);
        Device.settle(ann, mal);
        ann.remove(mal);
        Device guest = mal.admit("guest", ADMINISTRATOR);
        ann.takeActsOf(guest);

        guest.administration.name(Optional.empty(), "taken over");
        ann.takeActsOf(guest);

        assertThat(ann.replica.roster().isVoid(ann.lastAct(Body.Name.class))).isTrue();
    }

    @Test
    void the_earlier_guests_of_a_removed_administrator_stay() {
        Device mal = ann.admit("mal", ADMINISTRATOR);
        Device bob = mal.admit("bob", WRITER);
        Device.Link open = mal.invite(WRITER);
        ann.meet(mal);

        ann.remove(mal);

        assertThat(ann.roleOf(bob)).contains(WRITER);
        assertThat(new Device("eve").join(open, ann)).contains(Refusal.WITHDRAWN);
    }

    @Test
    void a_removed_device_cannot_return_through_the_link_that_it_came_with() {
        Device.Link family = ann.invite(Optional.of(WRITER), 10);
        Device eve = new Device("eve");
        eve.join(family, ann);

        ann.remove(eve);

        assertThat(new Device("eve's new key").join(family, ann)).contains(Refusal.WITHDRAWN);
        assertThat(eve.meet(ann).refusal()).contains(Refusal.REMOVED);
        assertThat(eve.join(ann.invite(READER), ann)).isEmpty();
        assertThat(eve.roleOf(eve)).contains(READER);
    }

    @Test
    void a_removed_device_learns_its_removal_but_not_who_has_joined_since() {
        Device eve = ann.admit("eve", WRITER);
        ann.remove(eve);
        Device bob = ann.admit("bob", WRITER);

        eve.meet(ann);

        assertThat(eve.replica.seat()).isEmpty();
        assertThat(eve.roleOf(bob)).isEmpty();
    }

    @Test
    void a_reader_manages_its_own_devices_and_nothing_else() {
        Device phone = ann.admit("phone", READER);
        Device tablet = phone.admitOwn("tablet");
        tablet.administration.removeDevice(phone.key());
        tablet.meet(ann);

        assertThat(ann.roleOf(tablet)).contains(READER);
        assertThat(ann.roleOf(phone)).isEmpty();
        assertThatIllegalStateException().isThrownBy(() -> tablet.invite(READER));
        assertThatIllegalStateException().isThrownBy(() -> tablet.remove(ann));
    }

    @Test
    void unauthorized_acts_are_counted_and_dropped_and_later_ones_arrive() {
        Device eve = ann.admit("eve", WRITER);
        Device box = ann.admit("box", KEEPER);
        Bytes annPerson = ann.personOf(ann);
        Bytes evePerson = ann.personOf(eve);
        Optional<Bytes> seat = Optional.of(eve.seat());
        Body invite = new Body.Invite(eve.key(), Optional.of(READER), 1, Device.EXPIRY_MS);
        Body ownDevice = new Body.Invite(eve.key(), Optional.empty(), 1, Device.EXPIRY_MS);
        List<Act> cheats = List.of(
                Act.signed(eve.identity, seat, Optional.empty(), invite),
                Act.signed(eve.identity, seat, Optional.of(annPerson), invite),
                Act.signed(eve.identity, seat, Optional.of(evePerson), invite),
                Act.signed(eve.identity, Optional.of(ann.seat()), Optional.of(annPerson), invite),
                Act.signed(eve.identity, seat, Optional.empty(), revocation(Grant.Kind.SEAT.of(ann.seat()))),
                Act.signed(eve.identity, seat, Optional.empty(), revocation(Grant.Kind.WRITE.of(evePerson))),
                Act.signed(
                        eve.identity,
                        seat,
                        Optional.empty(),
                        new Body.Promote(evePerson, Optional.empty(), ADMINISTRATOR)),
                Act.signed(eve.identity, new Body.Rule(1, Set.of())),
                Act.signed(eve.identity, seat, Optional.empty(), new Body.Revoke(List.of(), Set.of(), Map.of())),
                Act.signed(eve.identity, seat, Optional.empty(), new Body.Witness(Device.SPACE)),
                Act.join(eve.identity, Device.SPACE, eve.identity, 0),
                Act.signed(box.identity, Optional.of(box.seat()), Optional.empty(), ownDevice),
                Act.signed(
                        ann.identity,
                        Optional.of(ann.seat()),
                        Optional.of(annPerson),
                        revocation(Grant.Kind.INVITATION.of(Device.SPACE))));
        int before = ann.acts().size();

        ann.takeActs(cheats.stream().map(Act::encoded).toList());
        ann.takeActs(List.of(
                Bytes.utf8("noise".repeat(20)),
                Act.signed(eve.identity, seat, Optional.empty(), ownDevice).encoded()));

        assertThat(ann.replica.dropped()).isEqualTo(cheats.size() + 1);
        assertThat(ann.acts()).hasSize(before + 1);
    }

    private static Body revocation(Grant grant) {
        return new Body.Revoke(List.of(grant), Set.of(), Map.of());
    }

    @Test
    void a_demotion_wins_over_a_concurrent_promotion() {
        Device cat = ann.admit("cat", ADMINISTRATOR);
        Device bob = ann.admit("bob", WRITER);
        ann.meet(cat);

        ann.administration.setRole(ann.personOf(bob), READER);
        cat.administration.setRole(cat.personOf(bob), ADMINISTRATOR);
        ann.meet(cat);

        assertThat(cat.roleOf(bob)).contains(READER);
        cat.administration.setRole(cat.personOf(bob), WRITER);
        assertThat(cat.roleOf(bob)).contains(WRITER);
    }

    @Test
    void the_recovery_link_undoes_a_demoted_founders_attempt_to_void_her_guests() {
        Device bob = ann.admit("bob", ADMINISTRATOR);
        bob.administration.setRole(bob.personOf(ann), READER);
        Bytes demotion = bob.lastAct(Body.Revoke.class).id();
        Body leaving = revocation(Grant.Kind.PERSON.of(ann.personOf(ann)));
        bob.takeActs(List.of(Act.signed(ann.identity, Optional.of(ann.seat()), Optional.empty(), leaving)
                .encoded()));
        assertThat(bob.replica.seat()).isEmpty();

        bob.administration.uphold(Device.RECOVERY, Set.of(demotion));

        assertThat(bob.roleOf(bob)).contains(ADMINISTRATOR);
        assertThat(bob.roleOf(ann)).contains(READER);
    }

    @Test
    void a_removal_reaches_a_keeper_whose_quota_the_removed_member_has_filled_with_acts() {
        Device eve = ann.admit("eve", READER);
        Device box = new Device("box", 1, 50_000);
        box.join(ann.invite(KEEPER), ann);
        for (int i = 0; i < 150; i++) {
            eve.invite(Optional.empty(), 1);
        }
        eve.meet(ann);
        assertThat(eve.meet(box).refusal()).contains(Refusal.FULL);

        ann.remove(eve);

        assertThat(ann.meet(box).refusal()).contains(Refusal.FULL);
        assertThat(box.roleOf(eve)).isEmpty();
        assertThat(box.replica.freeBytes()).isGreaterThan(-100_000);
    }

    @Test
    void the_last_administrator_can_neither_leave_nor_step_down() {
        ann.admit("bob", WRITER);

        assertThatIllegalStateException().isThrownBy(() -> ann.remove(ann));
        assertThatIllegalStateException().isThrownBy(() -> ann.administration.removeDevice(ann.key()));
        assertThatIllegalStateException().isThrownBy(() -> ann.administration.setRole(ann.personOf(ann), WRITER));
    }

    @Test
    void the_recovery_link_replaces_the_only_device_of_the_only_administrator() {
        Device box = ann.admit("box", KEEPER);
        Device bob = ann.admit("bob", READER);
        ann.append("hello");
        Device.settle(ann, box, bob);
        Device successor = new Device("successor");
        box.clockMs = 100 * Device.EXPIRY_MS;

        successor.join(new Device.Link(Device.SPACE, Device.RECOVERY), box);
        successor.remove(ann);
        Device.settle(successor, box, bob);

        assertThat(bob.roleOf(successor)).contains(ADMINISTRATOR);
        assertThat(bob.roleOf(ann)).isEmpty();
        assertThat(successor.text()).isEqualTo("hello");
    }

    @Test
    void a_removed_administrator_cannot_strike_back_at_an_informed_replica() {
        Device mal = ann.admit("mal", ADMINISTRATOR);
        ann.remove(mal);
        Device puppet = mal.admit("puppet", ADMINISTRATOR);
        puppet.remove(ann);

        mal.meet(ann);
        puppet.meet(ann);

        assertThat(ann.replica.roster().seats())
                .extracting(seat -> seat.device())
                .containsExactly(ann.key());
    }

    @Test
    void the_recovery_link_undoes_what_a_stolen_device_has_done_through_an_uninformed_replica() {
        Device laptop = ann.admitOwn("laptop");
        Device bob = ann.admit("bob", WRITER);
        Device box = ann.admit("box", KEEPER);
        bob.append("hello");
        Device.settle(ann, laptop, bob, box);
        laptop.administration.removeDevice(ann.key());
        Bytes removal = laptop.lastAct(Body.Revoke.class).id();
        Device puppet = ann.admit("puppet", ADMINISTRATOR);
        for (Grant victim : List.of(Grant.Kind.PERSON.of(ann.personOf(bob)), Grant.Kind.SEAT.of(laptop.seat()))) {
            puppet.replica.author(revocation(victim));
        }
        puppet.meet(box);
        laptop.takeActsOf(box);
        assertThat(laptop.replica.roster().seats())
                .extracting(seat -> seat.device())
                .containsExactly(box.key());
        assertThat(laptop.text()).isEmpty();

        laptop.administration.uphold(Device.RECOVERY, Set.of(removal));
        puppet.replica.author(revocation(Grant.Kind.PERSON.of(ann.personOf(box))));
        bob.takeActsOf(puppet);
        Device.settle(laptop, box, bob);

        for (Device device : List.of(laptop, box, bob)) {
            assertThat(device.replica.roster().seats())
                    .extracting(seat -> seat.device())
                    .containsExactlyInAnyOrder(laptop.key(), bob.key(), box.key());
        }
        assertThat(laptop.text()).isEqualTo("hello");
    }
}
