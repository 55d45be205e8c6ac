package dev.starling.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.reach.Ticket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class MembershipTest {
    private final SplittableRandom random = new SplittableRandom(1);
    private final Identity key = Identity.generate(random);
    private final Identity desktop = Identity.generate(random);
    private final Identity laptop = Identity.generate(random);
    private final Identity nas = Identity.generate(random);
    private final Membership three =
            add(add(Membership.create(key, "desktop", ticket(desktop)), "laptop", laptop), "nas", nas);
    private final Membership lost = three.remove(key, desktop.peerId(), laptop.peerId());

    private static Ticket ticket(Identity machine) {
        return Ticket.parse(machine.peerId().toString());
    }

    private Membership add(Membership fleet, String name, Identity machine) {
        return fleet.add(key, desktop.peerId(), name, ticket(machine));
    }

    private static Membership with(Membership fleet, int field, Signed more) {
        return Membership.decode(Bytes.concat(
                fleet.encode(), new ProtoWriter().bytes(field, more.encode()).toBytes()));
    }

    @Test
    void an_older_list_does_not_bring_a_machine_back() {
        assertThat(lost.merge(three)).isEqualTo(lost).isEqualTo(three.merge(lost));
        assertThat(lost.members()).map(Member::name).containsExactlyInAnyOrder("desktop", "nas");
        assertThat(lost.members()).filteredOn(Member::heldKey).map(Member::name).containsExactly("desktop");
    }

    @Test
    void a_higher_version_from_a_restored_key_does_not_bring_it_back_either() {
        Membership restored = add(add(three, "a", Identity.generate(random)), "b", Identity.generate(random));
        assertThat(restored.version()).isGreaterThan(lost.version());
        assertThat(lost.merge(restored).members())
                .map(Member::name)
                .containsExactlyInAnyOrder("desktop", "nas", "a", "b");
        assertThat(add(lost, "laptop", laptop).isMember(laptop.peerId())).isFalse();
    }

    @Test
    void replicas_agree_after_any_order_of_changes_and_merges() {
        List<Identity> machines = new ArrayList<>(List.of(laptop, nas));
        List<Membership> history = new ArrayList<>(List.of(three));
        Set<PeerId> removed = new HashSet<>();
        for (int step = 0; step < 60; step++) {
            Membership base = history.get(random.nextInt(history.size()));
            Identity machine = machines.get(random.nextInt(machines.size()));
            if (step % 4 == 0) {
                machines.add(Identity.generate(random));
                history.add(add(base, "m" + step, machines.getLast()));
            } else if (step % 4 == 1 && base.isMember(machine.peerId())) {
                removed.add(machine.peerId());
                history.add(base.remove(key, desktop.peerId(), machine.peerId()));
            } else {
                history.add(base.merge(history.getLast()).confirm(machine).confirm(desktop));
            }
        }
        Membership all = history.stream().reduce(three, Membership::merge);
        assertThat(all.removed()).isNotEmpty().map(Member::id).containsExactlyInAnyOrderElementsOf(removed);
        assertThat(all.members()).hasSize(1 + machines.size() - removed.size());
        for (int order = 0; order < 4; order++) {
            Collections.shuffle(history, random);
            assertThat(history.stream()
                            .map(one -> Membership.decode(one.encode()))
                            .reduce(three, Membership::merge)
                            .encode())
                    .isEqualTo(all.encode());
        }
    }

    @Test
    void a_member_cannot_change_the_list() {
        MemberList forged = MemberList.sign(
                laptop,
                99,
                new TreeMap<>(Map.of(nas.peerId(), new Member("nas", ticket(nas), true, false))),
                FleetSeeds.NONE);
        assertThatThrownBy(() -> three.merge(with(three, 2, forged.signed()))).hasMessageContaining("signature");
        assertThatThrownBy(() -> FleetState.NONE.join(nas.peerId(), with(three, 2, forged.signed())))
                .hasMessageContaining("signature");
        assertThatThrownBy(() -> three.remove(laptop, laptop.peerId(), nas.peerId()))
                .hasMessageContaining("another fleet");
    }

    @Test
    void a_forged_list_is_refused_whatever_its_version() {
        Identity intruder = Identity.generate(random);
        Member entry = new Member("intruder", ticket(intruder), false, false);
        for (long version = 1; version <= three.version() + 1; version++) {
            Signed forged = MemberList.sign(
                            laptop, version, new TreeMap<>(Map.of(intruder.peerId(), entry)), FleetSeeds.NONE)
                    .signed();
            assertThatThrownBy(() -> three.merge(with(three, 2, forged))).hasMessageContaining("signature");
        }
    }

    @Test
    void only_the_member_itself_can_confirm_and_only_what_it_knows() {
        Membership confirmed = lost.confirm(desktop).merge(three.confirm(nas));
        assertThat(confirmed.unconfirmed(laptop.peerId())).containsExactly("nas");
        Signed foreign = Confirmation.sign(nas, laptop.publicKey(), List.of(laptop.peerId()))
                .signed();
        assertThatThrownBy(() -> confirmed.merge(with(lost, 3, foreign))).hasMessageContaining("signature");
        assertThat(confirmed.confirm(nas).merge(confirmed).unconfirmed(laptop.peerId()))
                .isEmpty();
        assertThat(confirmed.remove(key, desktop.peerId(), nas.peerId()).hasConfirmed(desktop.peerId()))
                .isFalse();
    }

    @Test
    void no_damaged_message_changes_the_members() {
        Bytes valid = lost.confirm(nas).encode();
        for (int at = 0; at < valid.length(); at++) {
            byte[] damaged = valid.toArray();
            damaged[at] ^= (byte) (1 << random.nextInt(8));
            try {
                assertThat(three.merge(Membership.decode(Bytes.wrap(damaged))).members())
                        .isIn(three.members(), lost.members());
            } catch (IllegalArgumentException refused) {
                assertThat(refused.getMessage()).isNotBlank();
            }
        }
    }

    @Test
    void a_name_is_free_only_after_its_machine_is_removed_and_an_identity_never() {
        Identity next = Identity.generate(random);
        assertThatThrownBy(() -> add(three, "laptop", next)).hasMessageContaining("another machine");
        FleetState state = FleetState.NONE.join(desktop.peerId(), lost);
        assertThat(state.add(key, "laptop", ticket(next)).others())
                .map(Member::id)
                .containsExactlyInAnyOrder(nas.peerId(), next.peerId());
        assertThatThrownBy(() -> state.add(key, "found", ticket(laptop))).hasMessageContaining("permanent");
        assertThatThrownBy(() -> state.add(key, "copy", ticket(desktop))).hasMessageContaining("same on both");
        assertThatThrownBy(() -> three.remove(key, nas.peerId(), nas.peerId())).hasMessageContaining("itself");
    }

    @Test
    void a_removal_outlasts_leaving_and_joining_again() {
        FleetState state = FleetState.NONE.join(nas.peerId(), lost);
        assertThat(state.join(nas.peerId(), three)).isEqualTo(state);
        FleetState left = FleetState.decode(state.leave().encode());
        assertThat(left.merge(three).others()).isEmpty();
        assertThat(left.create(Identity.generate(random), "nas", ticket(nas))
                        .active()
                        .orElseThrow()
                        .removed())
                .map(Member::id)
                .containsExactly(laptop.peerId());
        assertThat(left.join(nas.peerId(), three).others()).map(Member::name).containsExactly("desktop");
        assertThat(FleetState.NONE.join(laptop.peerId(), lost).others()).isEmpty();
    }

    @Test
    void a_full_fleet_reaches_its_last_member_in_parts_and_can_still_remove() {
        SortedMap<PeerId, Member> entries = new TreeMap<>();
        three.members().forEach(one -> entries.put(one.id(), one));
        while (entries.size() < Membership.MEMBERS_MAX) {
            Identity machine = Identity.generate(random);
            entries.put(machine.peerId(), new Member("machine-" + entries.size(), ticket(machine), false, false));
        }
        Membership full = three.merge(
                with(three, 2, MemberList.sign(key, 9, entries, FleetSeeds.NONE).signed()));
        Deque<String> sent = new ArrayDeque<>();
        Enrollment.invite(
                text -> {
                    sent.add(text);
                    return ticket(nas).toString();
                },
                _ -> full);
        assertThat(sent).hasSize(3);
        assertThat(Enrollment.join(_ -> sent.remove(), ticket(nas), change -> change.apply(FleetState.NONE))
                        .active())
                .contains(full);
        assertThat(sent).isEmpty();
        assertThatThrownBy(() -> add(full, "more", Identity.generate(random))).hasMessageContaining("at most 128");
        assertThat(full.remove(key, desktop.peerId(), nas.peerId()).members()).hasSize(127);
    }
}
