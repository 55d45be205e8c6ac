package dev.starling.internal.spaces.sync;

import static dev.starling.spaces.Role.ADMINISTRATOR;
import static dev.starling.spaces.Role.READER;
import static dev.starling.spaces.Role.WRITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Act;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.spaces.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three administrators act while they are apart. For each choice of their actions, the test visits every set of acts that a replica can have,
 * by every order of arrival.
 */
@Tag("large")
class ExplorationTest {
    private final Device ann = Device.founder("ann");
    private final Device ben = ann.admit("ben", ADMINISTRATOR);
    private final Device cat = ben.admit("cat", ADMINISTRATOR);
    private final Device dan = cat.admit("dan", WRITER);
    private final List<Device> administrators = List.of(ann, ben, cat);
    private int states;

    @Test
    void replicas_agree_in_every_order_and_no_removed_device_regains_access() {
        Device.settle(ann, ben, cat, dan);
        List<List<List<Act>>> choices =
                administrators.stream().map(this::possibleActs).toList();

        for (List<Act> first : choices.get(0)) {
            for (List<Act> second : choices.get(1)) {
                for (List<Act> third : choices.get(2)) {
                    explore(List.of(first, second, third));
                }
            }
        }

        assertThat(states).isGreaterThan(10_000);
    }

    /** Returns, for each action, the membership acts that it makes on a copy of an administrator's device. */
    private List<List<Act>> possibleActs(Device administrator) {
        List<Consumer<Device>> actions = new ArrayList<>();
        for (Device target : List.of(ann, ben, cat, dan)) {
            actions.add(own -> own.remove(target));
            Role other = target == dan ? ADMINISTRATOR : WRITER;
            actions.add(own -> own.administration.setRole(own.personOf(target), other));
        }
        actions.add(own -> own.administration.setRole(own.personOf(dan), READER));
        actions.add(own -> own.admitOwn(own.name + "'s tablet"));
        actions.add(own -> {
            Device guest = own.admit(own.name + "'s guest", ADMINISTRATOR);
            guest.remove(administrators.get((administrators.indexOf(administrator) + 1) % 3));
            own.takeActsOf(guest);
        });
        int known = administrator.acts().size();
        List<List<Act>> all = new ArrayList<>();
        for (Consumer<Device> action : actions) {
            Device own = administrator.copy();
            action.accept(own);
            all.add(own.replica.log().entries().stream()
                    .skip(known)
                    .filter(entry -> !(entry.body() instanceof Body.NewKey || entry.body() instanceof Body.ShareKey))
                    .map(Entry::act)
                    .toList());
        }
        return all;
    }

    private void explore(List<List<Act>> chains) {
        ActLog log = new ActLog(Device.SPACE);
        ann.replica.log().entries().forEach(entry -> log.add(entry.act(), /* verified= */ true));
        visit(log, chains, List.of(0, 0, 0), new HashMap<>());
    }

    /** A roster depends only on the log, so an order that reaches a known set of acts needs one comparison and no further search. */
    private Roster visit(ActLog log, List<List<Act>> chains, List<Integer> taken, Map<List<Integer>, Roster> seen) {
        Roster roster = new Roster(log);
        Roster earlier = seen.putIfAbsent(taken, roster);
        if (earlier != null) {
            assertThat(List.copyOf(roster.seats())).isEqualTo(List.copyOf(earlier.seats()));
            assertThat(roster.epoch()).isEqualTo(earlier.epoch());
            return roster;
        }
        states++;
        Set<Bytes> ended = endedSeats(roster);
        for (int chain = 0; chain < chains.size(); chain++) {
            if (taken.get(chain) < chains.get(chain).size()) {
                int size = log.entries().size();
                List<Integer> next = new ArrayList<>(taken);
                next.set(chain, taken.get(chain) + 1);
                log.add(chains.get(chain).get(taken.get(chain)), /* verified= */ true);
                Roster later = visit(log, chains, next, seen);
                assertEqual(roster.updated(), later, log);
                assertThat(endedSeats(later)).containsAll(ended);
                assertThat(later.epoch().equals(roster.epoch())
                                && !endedSeats(later).equals(ended))
                        .as("a key outlives a seat")
                        .isFalse();
                log.truncate(size);
            }
        }
        return roster;
    }

    private static void assertEqual(Roster updated, Roster computed, ActLog log) {
        assertThat(List.copyOf(updated.seats())).isEqualTo(List.copyOf(computed.seats()));
        assertThat(updated.epoch()).isEqualTo(computed.epoch());
        assertThat(log.entries()).allMatch(entry -> updated.isVoid(entry) == computed.isVoid(entry));
    }

    private static Set<Bytes> endedSeats(Roster roster) {
        Set<Bytes> ended =
                roster.all(Body.Join.class).stream().map(Entry::id).collect(Collectors.toCollection(HashSet::new));
        roster.seats().forEach(seat -> ended.remove(seat.id()));
        return ended;
    }
}
