package dev.starling.internal.spaces.sync;

import static dev.starling.internal.spaces.acts.Grant.Kind.ADMIN;
import static dev.starling.internal.spaces.acts.Grant.Kind.INVITATION;
import static dev.starling.internal.spaces.acts.Grant.Kind.PERSON;
import static dev.starling.internal.spaces.acts.Grant.Kind.SEAT;
import static dev.starling.internal.spaces.acts.Grant.Kind.WRITE;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.spaces.acts.Act;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Grant;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.feeds.Compactions;
import dev.starling.internal.spaces.keys.Names;
import dev.starling.spaces.Role;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Turns what a user wants into the acts of an honest device. Each method throws {@link IllegalStateException} and changes nothing if this
 * device lacks the right, or if the space would be left without an administrator.
 */
public final class Administration {
    /** With their feeds' ids, the positions of one revocation take less than half of {@link Act#BYTES_MAX}. */
    private static final int POSITIONS_MAX = 25_000;

    private final Replica replica;
    private final ActLog log;

    public Administration(Replica replica) {
        this.replica = replica;
        log = replica.log();
    }

    /** Returns the first act of a new space, whose id it determines. */
    public static Act found(Identity recoveryKey) {
        return Act.signed(recoveryKey, new Body.Found(recoveryKey.publicKey()));
    }

    /** Makes this device a new administrator with the recovery key. This also adds the space's first act. */
    public Bytes takeSeat(Identity recoveryKey) {
        int attempt = log.entries().size();
        Act seat = Act.join(replica.identity(), log.space(), recoveryKey, attempt);
        replica.addOwn(List.of(found(recoveryKey), seat));
        return seat.id();
    }

    /**
     * Creates an invitation, and returns its id.
     *
     * @param role empty for devices of this person
     */
    public Bytes invite(Identity key, Optional<Role> role, int uses, long expiresMs) {
        require(role.isPresent() ? Role.ADMINISTRATOR : Role.READER, "invite");
        return replica.author(new Body.Invite(key.publicKey(), role, uses, expiresMs))
                .id();
    }

    /** Adds a keeper, and returns its id as a person. */
    public Bytes addKeeper(Bytes device, List<Bytes> addresses) {
        require(Role.ADMINISTRATOR, "add a keeper");
        if (replica.isMember(device)) {
            throw new IllegalStateException("that device is a member already; remove it before you add it as a keeper");
        }
        return replica.author(new Body.AddKeeper(device, addresses)).id();
    }

    /** Names a person, an invitation's persons, or with an empty subject the space. */
    public void name(Optional<Bytes> subject, String name) {
        require(Role.ADMINISTRATOR, "change a name");
        Bytes key = replica.keyForWriting();
        replica.author(
                new Names(log, replica.roster(), replica.keyring()).actFor(subject, name, key, replica.random()));
    }

    public void setRole(Bytes person, Role role) {
        require(Role.ADMINISTRATOR, "change a role");
        Roster roster = replica.roster();
        if (role == Role.KEEPER || log.firstRole(person) == Role.KEEPER) {
            throw new IllegalStateException(
                    "a person cannot become a keeper, nor a keeper a person; remove it, and invite it again");
        }
        requireMember(person);
        List<Grant> write = roster.grantsOf(person, WRITE);
        List<Grant> admin = roster.grantsOf(person, ADMIN);
        List<Grant> excess = new ArrayList<>(role == Role.ADMINISTRATOR ? List.of() : admin);
        excess.addAll(role == Role.READER ? write : List.of());
        if (!excess.isEmpty()) {
            requireAnotherAdministrator(seat -> seat.person().equals(person));
            revoke(excess, /* restoring= */ false);
        } else if ((role == Role.ADMINISTRATOR && admin.isEmpty()) || (role != Role.READER && write.isEmpty())) {
            replica.author(
                    new Body.Promote(person, write.stream().map(Grant::act).findFirst(), role));
        }
    }

    /** Removes a person or a keeper with all its devices, including those that this replica does not know yet. */
    public void removePerson(Bytes person) {
        requireMember(person);
        remove(List.of(PERSON.of(person)), seat -> seat.person().equals(person));
    }

    public void removeDevice(Bytes device) {
        List<Grant> seats = seatsWhere(seat -> seat.device().equals(device)).stream()
                .map(seat -> SEAT.of(seat.id()))
                .toList();
        if (seats.isEmpty()) {
            throw new IllegalStateException("that device is not a member");
        }
        remove(seats, seat -> seat.device().equals(device));
    }

    private void remove(List<Grant> grants, Predicate<Roster.Seat> removed) {
        Roster.Seat own = require(Role.KEEPER, "remove a member");
        if (!grants.stream().allMatch(grant -> log.get(grant).person().equals(own.person()))) {
            require(Role.ADMINISTRATOR, "remove another person or its devices");
        }
        requireAnotherAdministrator(removed);
        Set<Grant> all = new LinkedHashSet<>(grants);
        // A removed device still knows the link through which it came.
        for (Roster.Seat seat : seatsWhere(removed)) {
            if (log.get(seat.id()).body() instanceof Body.Join join
                    && replica.roster().isValidInvitation(join.invitation())
                    && mayWithdraw(own, join.invitation())) {
                all.add(INVITATION.of(join.invitation()));
            }
        }
        revoke(List.copyOf(all), /* restoring= */ false);
    }

    public void withdraw(Bytes invitation) {
        if (!mayWithdraw(require(Role.READER, "withdraw an invitation"), invitation)) {
            throw new IllegalStateException(
                    invitation.equals(log.space())
                            ? "the recovery link cannot be withdrawn"
                            : "only an administrator can withdraw that invitation");
        }
        revoke(List.of(INVITATION.of(invitation)), /* restoring= */ false);
    }

    private boolean mayWithdraw(Roster.Seat own, Bytes invitation) {
        return !invitation.equals(log.space())
                && (own.role() == Role.ADMINISTRATOR
                        || log.get(INVITATION.of(invitation)).person().equals(own.person()));
    }

    /** Makes the withdrawn commits of a seat valid, as far as this replica has them. A seat that has ended stays so. */
    public void restoreCommits(Bytes seat) {
        require(Role.ADMINISTRATOR, "restore changes");
        Set<Grant> ended = new LinkedHashSet<>();
        replica.feeds().all().stream()
                .filter(feed -> feed.header().seat().equals(seat))
                .forEach(feed -> feed.uses().stream()
                        .filter(grant -> !replica.roster().isLive(grant))
                        .findFirst()
                        .ifPresent(ended::add));
        if (!ended.isEmpty()) {
            revoke(List.copyOf(ended), /* restoring= */ true);
        }
        // The replicas that have applied one of its compactions may have some commits only in that one's snapshots.
        Roster roster = replica.roster();
        Compactions compactions = replica.feeds().compactions();
        Set<Bytes> base = new TreeSet<>();
        compactions.settled().stream()
                .filter(entry -> entry.act().seat().equals(Optional.of(seat)) && roster.isVoid(entry))
                .filter(entry -> !compactions.applied().contains(entry))
                .forEach(entry -> base.add(entry.id()));
        if (!base.isEmpty()) {
            Set<Bytes> witnesses = roster.otherAdministrators(replica.identity().publicKey());
            replica.author(new Body.Compact(roster.epoch(), base, witnesses, List.of(), Map.of(), Set.of()));
        }
    }

    private void revoke(List<Grant> grants, boolean restoring) {
        Roster roster = replica.roster();
        Set<Grant> set = Set.copyOf(grants);
        Set<Bytes> kept = roster.actsToKeep(set);
        // The longest cut of several revocations counts for each feed, so a cut can be divided among them.
        List<Body> parts = new ArrayList<>();
        Map<Bytes, List<Position>> part = new TreeMap<>();
        int positions = 0;
        for (Map.Entry<Bytes, List<Position>> feed :
                replica.feeds().cut(set, roster, restoring).entrySet()) {
            if (positions >= POSITIONS_MAX) {
                parts.add(new Body.Revoke(grants, kept, part));
                part = new TreeMap<>();
                positions = 0;
            }
            part.put(feed.getKey(), feed.getValue());
            positions += feed.getValue().size();
        }
        parts.add(new Body.Revoke(grants, kept, part));
        replica.addOwn(parts.stream().map(replica::sign).toList());
        replica.maintain();
    }

    /**
     * Upholds some revocations against those that are late for them. This device need not be a member. Revocations that were upheld earlier stay
     * so, unless they are late for these.
     */
    public void uphold(Identity recoveryKey, Set<Bytes> revocations) {
        if (!found(recoveryKey).id().equals(log.space())) {
            throw new IllegalStateException("that is not the recovery link of this space");
        }
        Roster roster = replica.roster();
        Body.Rule last = roster.ruling().map(entry -> (Body.Rule) entry.body()).orElse(new Body.Rule(0, Set.of()));
        Set<Bytes> upheld = new TreeSet<>(last.upheld());
        upheld.removeAll(roster.overruledBy(revocations));
        upheld.addAll(revocations);
        replica.addOwn(List.of(Act.signed(recoveryKey, new Body.Rule(last.number() + 1, upheld))));
        replica.maintain();
    }

    private List<Roster.Seat> seatsWhere(Predicate<Roster.Seat> condition) {
        return replica.roster().seats().stream().filter(condition).toList();
    }

    public Roster.Seat require(Role role, String action) {
        Roster.Seat own = replica.seat()
                .orElseThrow(() -> new IllegalStateException(
                        "this device cannot " + action + ", because it is not a member; ask for a new invitation"));
        if (!own.role().includes(role)) {
            throw new IllegalStateException(
                    "this device cannot " + action + ", because its role is " + own.role() + "; ask an administrator");
        }
        return own;
    }

    private void requireMember(Bytes person) {
        if (replica.roster().grantsOf(person, PERSON).isEmpty()) {
            throw new IllegalStateException("that person is not a member");
        }
    }

    private void requireAnotherAdministrator(Predicate<Roster.Seat> ending) {
        List<Roster.Seat> administrators = seatsWhere(seat -> seat.role() == Role.ADMINISTRATOR);
        if (!administrators.isEmpty() && administrators.stream().allMatch(ending)) {
            throw new IllegalStateException(
                    "the space would have no administrator; make another person an administrator first");
        }
    }
}
