package dev.starling.internal.spaces.acts;

import static dev.starling.internal.spaces.acts.Grant.Kind.ADMIN;
import static dev.starling.internal.spaces.acts.Grant.Kind.INVITATION;
import static dev.starling.internal.spaces.acts.Grant.Kind.PERSON;
import static dev.starling.internal.spaces.acts.Grant.Kind.SEAT;
import static dev.starling.internal.spaces.acts.Grant.Kind.WRITE;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.spaces.Role;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The member list that follows from a set of acts, whatever their order. It is valid until the log changes.
 *
 * <ol>
 *   <li>Every revocation holds, unless the latest ruling overrules it.
 *   <li>An act is <em>late</em> if it uses a grant whose revocation does not keep it, or a grant of a late act.
 *   <li>An act is <em>void</em> if it is late, joins through an invitation that is used up without the inviter as its witness, or uses a
 *       grant of a void act.
 *   <li>A grant is <em>live</em> if its act is not void, and no revocation holds against it.
 * </ol>
 */
public final class Roster {
    /** A device that is a member. */
    public record Seat(Bytes id, Bytes device, Bytes person, Role role) {}

    /** The ids take less than half of {@link Act#BYTES_MAX}. */
    private static final int KEPT_MAX = 60_000;

    private final ActLog log;
    /** The number of acts that the log had. */
    private final int size;

    private final Optional<Entry> ruling;
    private final Map<Grant, List<Entry>> revocations;
    /** The acts that have joined through each invitation and are not late. */
    private final Map<Bytes, List<Entry>> joins;

    private final BitSet voided;
    /** The live grants of each person, by the ids of their acts. */
    private final Map<Bytes, List<Grant>> grants;

    private final SortedMap<Bytes, Seat> seats;
    private final Map<Bytes, Seat> byDevice;
    private final Bytes epoch;

    public Roster(ActLog log) {
        this.log = log;
        size = log.entries().size();
        joins = new HashMap<>();
        grants = new HashMap<>();
        seats = new TreeMap<>();
        byDevice = new HashMap<>();
        ruling = all(Body.Rule.class).stream()
                .max(Comparator.comparingLong((Entry entry) -> ((Body.Rule) entry.body()).number())
                        .thenComparing(Entry::id));
        revocations = byGrant(holdingRevocations());
        BitSet late = spread(entry -> isOmitted(entry, revocations));
        for (Entry entry : all(Body.Join.class)) {
            if (!late.get(entry.index())) {
                joins.computeIfAbsent(((Body.Join) entry.body()).invitation(), any -> new ArrayList<>())
                        .add(entry);
            }
        }
        BitSet contested = contestedJoins(late);
        voided = contested.isEmpty() ? late : spread(entry -> late.get(entry.index()) || contested.get(entry.index()));
        collectMembers();
        epoch = computeEpoch();
    }

    /** Adds acts that affect no other act and no member, so that only their own validity is new. */
    private Roster(Roster before, List<Entry> added) {
        log = before.log;
        size = before.size + added.size();
        ruling = before.ruling;
        revocations = before.revocations;
        joins = before.joins;
        grants = before.grants;
        seats = before.seats;
        byDevice = before.byDevice;
        epoch = before.epoch;
        voided = (BitSet) before.voided.clone();
        for (Entry entry : added) {
            voided.set(entry.index(), usesAny(entry, voided) || isOmitted(entry, revocations));
        }
    }

    /** Returns the roster of the log, which has only grown since this one was made. */
    public Roster updated() {
        List<Entry> added = log.entries().subList(size, log.entries().size());
        // With a ruling, any act that a revocation keeps may decide which revocations are overruled.
        return ruling.isEmpty() && added.stream().allMatch(Roster::affectsNobody)
                ? new Roster(this, added)
                : new Roster(log);
    }

    private static boolean affectsNobody(Entry entry) {
        Body body = entry.body();
        return entry.person().isEmpty()
                && (body instanceof Body.Name
                        || body instanceof Body.Invite
                        || body instanceof Body.NewKey
                        || body instanceof Body.ShareKey);
    }

    private List<Entry> entries() {
        return log.entries().subList(0, size);
    }

    /** Returns the acts of one kind, in the log's order. */
    public List<Entry> all(Class<? extends Body> kind) {
        return log.all(kind, size);
    }

    private List<Entry> holdingRevocations() {
        Set<Bytes> overruled = ruling.map(entry -> overruledBy(((Body.Rule) entry.body()).upheld()))
                .orElse(Set.of());
        return all(Body.Revoke.class).stream()
                .filter(entry -> !overruled.contains(entry.id()))
                .toList();
    }

    /**
     * Returns the other revocations that are late for some revocations. It adds those by which a demoted person, without its lost right,
     * would void an act that its demotion keeps.
     */
    public Set<Bytes> overruledBy(Set<Bytes> upheld) {
        List<Entry> all = all(Body.Revoke.class);
        Map<Grant, List<Entry>> holding = byGrant(
                all.stream().filter(entry -> upheld.contains(entry.id())).toList());
        BitSet late = spread(entry -> isOmitted(entry, holding));
        return all.stream()
                .filter(entry ->
                        !upheld.contains(entry.id()) && (late.get(entry.index()) || undermines(entry, holding)))
                .map(Entry::id)
                .collect(Collectors.toSet());
    }

    private boolean undermines(Entry revocation, Map<Grant, List<Entry>> upheld) {
        Bytes author = log.get(revocation.act().seat().orElseThrow()).person();
        List<Bytes> kept = upheld.entrySet().stream()
                .filter(ended -> log.get(ended.getKey()).person().equals(author))
                .flatMap(ended -> ended.getValue().stream())
                .flatMap(entry -> ((Body.Revoke) entry.body()).kept().stream())
                .toList();
        if (kept.isEmpty() || revocation.act().admin().isPresent()) {
            return false;
        }
        Map<Grant, List<Entry>> alone = byGrant(List.of(revocation));
        BitSet late = spread(entry -> isOmitted(entry, alone));
        return kept.stream().flatMap(id -> log.find(id).stream()).anyMatch(entry -> late.get(entry.index()));
    }

    private static Map<Grant, List<Entry>> byGrant(List<Entry> revocations) {
        Map<Grant, List<Entry>> byGrant = new HashMap<>();
        for (Entry revocation : revocations) {
            for (Grant grant : ((Body.Revoke) revocation.body()).grants()) {
                byGrant.computeIfAbsent(grant, any -> new ArrayList<>()).add(revocation);
            }
        }
        return byGrant;
    }

    private static boolean isOmitted(Entry entry, Map<Grant, List<Entry>> revocations) {
        for (Grant grant : entry.uses()) {
            for (Entry revocation : revocations.getOrDefault(grant, List.of())) {
                if (revocation.index() != entry.index()
                        && !((Body.Revoke) revocation.body()).kept().contains(entry.id())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the indices of the acts that match, and of all acts that use their grants, directly or not. */
    private BitSet spread(Predicate<Entry> origin) {
        BitSet affected = new BitSet();
        for (Entry entry : entries()) {
            affected.set(entry.index(), usesAny(entry, affected) || origin.test(entry));
        }
        return affected;
    }

    private boolean usesAny(Entry entry, BitSet acts) {
        return !acts.isEmpty()
                && entry.uses().stream()
                        .anyMatch(grant -> acts.get(log.get(grant).index()));
    }

    private BitSet contestedJoins(BitSet late) {
        BitSet contested = new BitSet();
        joins.forEach((invitation, guests) -> {
            if (guests.size() > log.invitation(invitation).uses()) {
                guests.forEach(guest -> contested.set(guest.index()));
            }
        });
        for (Entry witness : contested.isEmpty() ? List.<Entry>of() : all(Body.Witness.class)) {
            Entry guest = log.get(((Body.Witness) witness.body()).act());
            if (!late.get(witness.index())
                    && guest.body() instanceof Body.Join join
                    && log.get(join.invitation())
                            .act()
                            .seat()
                            .equals(witness.act().seat())) {
                contested.clear(guest.index());
            }
        }
        return contested;
    }

    private void collectMembers() {
        List<Entry> granting = entries().stream()
                .filter(entry -> !entry.person().isEmpty() && isLive(PERSON.of(entry.person())))
                .sorted(Comparator.comparing(Entry::id))
                .toList();
        for (Entry entry : granting) {
            for (Grant.Kind kind : Grant.Kind.values()) {
                if (entry.grants().contains(kind) && isLive(kind.of(entry.id()))) {
                    grants.computeIfAbsent(entry.person(), any -> new ArrayList<>())
                            .add(kind.of(entry.id()));
                }
            }
        }
        for (Entry entry : granting) {
            if (entry.grants().contains(SEAT) && isLive(SEAT.of(entry.id()))) {
                Seat seat = new Seat(entry.id(), entry.device(), entry.person(), roleOf(entry.person()));
                seats.put(seat.id(), seat);
                byDevice.merge(seat.device(), seat, (one, other) -> one.role().includes(other.role()) ? one : other);
            }
        }
    }

    /** Returns the role of a person that is a member. */
    public Role roleOf(Bytes person) {
        if (!grantsOf(person, ADMIN).isEmpty()) {
            return Role.ADMINISTRATOR;
        }
        if (!grantsOf(person, WRITE).isEmpty()) {
            return Role.WRITER;
        }
        return log.firstRole(person) == Role.KEEPER ? Role.KEEPER : Role.READER;
    }

    private Bytes computeEpoch() {
        SortedSet<Bytes> causes = new TreeSet<>();
        for (Entry entry : entries()) {
            if (entry.body() instanceof Body.Revoke
                    || entry.body() instanceof Body.Rule
                    || (entry.grants().contains(SEAT) && !seats.containsKey(entry.id()))) {
                causes.add(entry.id());
            }
        }
        return Bytes.wrap(Hashes.sha256(causes.stream().map(Bytes::backingArray).toArray(byte[][]::new)));
    }

    /** Returns a digest that changes whenever a seat ends, and never takes an earlier value again. A key is valid for one epoch. */
    public Bytes epoch() {
        return epoch;
    }

    /** Returns the acts without which a replica would take a seat for live that has ended. */
    public List<Entry> exclusions() {
        return entries().stream()
                .filter(entry -> entry.body() instanceof Body.Revoke
                        || entry.body() instanceof Body.Rule
                        || (entry.body() instanceof Body.Join join && usesLeft(join.invitation()) < 0))
                .toList();
    }

    public Optional<Entry> ruling() {
        return ruling;
    }

    public boolean isVoid(Entry entry) {
        return voided.get(entry.index());
    }

    public boolean isLive(Grant grant) {
        return !isVoid(log.get(grant)) && !revocations.containsKey(grant);
    }

    /** Returns the revocations of a grant that hold. */
    public List<Entry> revocationsOf(Grant grant) {
        return revocations.getOrDefault(grant, List.of());
    }

    /** Returns a person's live grants of one kind, ordered by id. */
    public List<Grant> grantsOf(Bytes person, Grant.Kind kind) {
        return grants.getOrDefault(person, List.of()).stream()
                .filter(grant -> grant.kind() == kind)
                .toList();
    }

    /** Returns the persons that are members, in no particular order. */
    public Set<Bytes> persons() {
        return Collections.unmodifiableSet(grants.keySet());
    }

    /** Returns the seats of all members, ordered by id. */
    public Collection<Seat> seats() {
        return seats.values();
    }

    public Optional<Seat> seat(Bytes id) {
        return Optional.ofNullable(seats.get(id));
    }

    /** Returns a device's seat. If it has several, this is the first of those with the highest role. */
    public Optional<Seat> seatOf(Bytes device) {
        return Optional.ofNullable(byDevice.get(device));
    }

    /** Returns one seat of each other device that is an administrator's. */
    public SortedSet<Bytes> otherAdministrators(Bytes device) {
        return byDevice.values().stream()
                .filter(seat ->
                        seat.role() == Role.ADMINISTRATOR && !seat.device().equals(device))
                .map(Seat::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether neither an invitation nor the grants that authorized it have ended. */
    public boolean isValidInvitation(Bytes invitation) {
        return isLive(INVITATION.of(invitation))
                && log.get(invitation).uses().stream().allMatch(this::isLive);
    }

    /** Returns how many more devices may join through an invitation. The number is negative if too many have tried. */
    public int usesLeft(Bytes invitation) {
        return log.invitation(invitation).uses()
                - joins.getOrDefault(invitation, List.of()).size();
    }

    /**
     * Returns the ids of the acts that a revocation of some grants keeps. If a member has flooded the space, these are the acts of
     * administrators and the oldest others, so that the revocation is never too long.
     */
    public SortedSet<Bytes> actsToKeep(Set<Grant> used) {
        return entries().stream()
                .filter(entry -> !isVoid(entry) && entry.uses().stream().anyMatch(used::contains))
                // Keys count even if their acts are void.
                .filter(entry -> !(entry.body() instanceof Body.NewKey || entry.body() instanceof Body.ShareKey))
                .sorted(Comparator.comparing(entry -> entry.uses().stream().noneMatch(grant -> grant.kind() == ADMIN)))
                .limit(KEPT_MAX)
                .map(Entry::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
