package dev.starling.internal.spaces.sync;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Grant;
import dev.starling.internal.spaces.acts.Roster;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Decides whether a replica takes the acts of a caller that it does not know as a member, and chooses the acts for such a caller or server. */
final class Admission {
    private Admission() {}

    /**
     * Returns why a caller is refused.
     *
     * @param log a log whose last entries are the caller's new acts
     * @param known the number of entries before those
     */
    static Optional<Refusal> check(ActLog log, int known, Bytes device, long epochMs) {
        Roster merged = new Roster(log);
        List<Entry> added = log.entries().subList(known, log.entries().size());
        Set<Bytes> doubtful = new HashSet<>();
        for (Entry entry : added) {
            if (entry.body() instanceof Body.Join join) {
                if (log.invitation(join.invitation()).expiresMs() <= epochMs) {
                    doubtful.add(entry.id());
                }
            } else if (entry.body() instanceof Body.Witness(Bytes join)
                    && !merged.isVoid(entry)
                    && !dependsOn(log, entry, doubtful)) {
                doubtful.remove(join);
            }
        }
        Optional<Roster.Seat> seat = merged.seatOf(device);
        if (seat.isPresent()) {
            return dependsOn(log, log.get(seat.get().id()), doubtful) ? Optional.of(Refusal.EXPIRED) : Optional.empty();
        }
        for (Entry entry : added.reversed()) {
            if (entry.body() instanceof Body.Join join && join.device().equals(device)) {
                return Optional.of(merged.isValidInvitation(join.invitation()) ? Refusal.USED_UP : Refusal.WITHDRAWN);
            }
        }
        return Optional.of(seatsOf(log, device).isEmpty() ? Refusal.UNKNOWN : Refusal.REMOVED);
    }

    /** Returns whether an act's authority comes from one of some acts. */
    private static boolean dependsOn(ActLog log, Entry entry, Set<Bytes> acts) {
        BitSet sources = new BitSet();
        sources.set(entry.index());
        for (int at = entry.index(); at >= 0 && !acts.isEmpty(); at = sources.previousSetBit(at - 1)) {
            Entry source = log.entries().get(at);
            if (acts.contains(source.id())) {
                return true;
            }
            source.uses().forEach(grant -> sources.set(log.get(grant).index()));
        }
        return false;
    }

    /** Returns the acts that can show an uninformed replica that this device is a member. */
    static List<Bytes> introduction(ActLog log) {
        return withNeeds(
                log,
                entry -> !(entry.body() instanceof Body.NewKey
                        || entry.body() instanceof Body.ShareKey
                        || entry.body() instanceof Body.Name
                        || entry.body() instanceof Body.Compact
                        || (entry.body() instanceof Body.Witness(Bytes seen)
                                && log.get(seen).body() instanceof Body.Compact)));
    }

    /** Returns the acts from which a device can see that it is no member, and as few others as possible. */
    static List<Bytes> proofOfRemoval(ActLog log, Roster roster, Bytes device) {
        Set<Bytes> shown = new HashSet<>();
        for (Entry seat : seatsOf(log, device)) {
            addEnd(roster, Grant.Kind.SEAT.of(seat.id()), shown);
            addEnd(roster, Grant.Kind.PERSON.of(seat.person()), shown);
            addCausesOfVoid(log, roster, seat, shown);
        }
        return withNeeds(log, entry -> shown.contains(entry.id()));
    }

    private static void addEnd(Roster roster, Grant grant, Set<Bytes> shown) {
        roster.revocationsOf(grant).forEach(revocation -> shown.add(revocation.id()));
    }

    private static void addCausesOfVoid(ActLog log, Roster roster, Entry entry, Set<Bytes> shown) {
        if (!roster.isVoid(entry) || !shown.add(entry.id())) {
            return;
        }
        for (Grant grant : entry.uses()) {
            addEnd(roster, grant, shown);
            addCausesOfVoid(log, roster, log.get(grant), shown);
        }
        if (entry.body() instanceof Body.Join join) {
            roster.all(Body.Join.class).stream()
                    .filter(rival -> ((Body.Join) rival.body()).invitation().equals(join.invitation()))
                    .forEach(rival -> shown.add(rival.id()));
        }
    }

    private static List<Entry> seatsOf(ActLog log, Bytes device) {
        return log.entries().stream()
                .filter(entry -> entry.grants().contains(Grant.Kind.SEAT)
                        && entry.device().equals(device))
                .toList();
    }

    private static List<Bytes> withNeeds(ActLog log, Predicate<Entry> wanted) {
        BitSet chosen = new BitSet();
        for (Entry entry : log.entries().reversed()) {
            if (chosen.get(entry.index()) || wanted.test(entry)) {
                chosen.set(entry.index());
                log.needs(entry).forEach(id -> chosen.set(log.get(id).index()));
            }
        }
        return chosen.stream()
                .mapToObj(index -> log.entries().get(index).act().encoded())
                .toList();
    }
}
