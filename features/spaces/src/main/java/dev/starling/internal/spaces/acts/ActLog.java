package dev.starling.internal.spaces.acts;

import static dev.starling.internal.spaces.acts.Grant.Kind.ADMIN;
import static dev.starling.internal.spaces.acts.Grant.Kind.INVITATION;
import static dev.starling.internal.spaces.acts.Grant.Kind.PERSON;
import static dev.starling.internal.spaces.acts.Grant.Kind.SEAT;
import static dev.starling.internal.spaces.acts.Grant.Kind.WRITE;
import static dev.starling.internal.spaces.acts.Wire.require;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.spaces.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The acts of one space. It takes an act if the acts that this one names authorize it, so no other act and no order of arrival affects that
 * decision. {@link Roster} decides which acts are in effect. This class is not thread-safe.
 */
public final class ActLog {
    private final Bytes space;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<Bytes, Entry> byId = new HashMap<>();
    private final Map<Class<? extends Body>, List<Entry>> byKind = new HashMap<>();
    private final Map<Optional<Bytes>, List<Entry>> namesBySubject = new HashMap<>();

    /** @param space the id of the space's first act */
    public ActLog(Bytes space) {
        this.space = space;
    }

    public Bytes space() {
        return space;
    }

    /** Returns a view of all acts, each after those that it names. */
    public List<Entry> entries() {
        return Collections.unmodifiableList(entries);
    }

    /** Returns those of the first {@code size} acts that are of one kind. */
    List<Entry> all(Class<? extends Body> kind, int size) {
        return byKind.getOrDefault(kind, List.of()).stream()
                .takeWhile(entry -> entry.index() < size)
                .toList();
    }

    /** Returns the acts that give a name to a person or an invitation, or to the space if the subject is empty. */
    public List<Entry> namesOf(Optional<Bytes> subject) {
        return List.copyOf(namesBySubject.getOrDefault(subject, List.of()));
    }

    public Optional<Entry> find(Bytes id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** @throws IllegalArgumentException if the act is unknown */
    public Entry get(Bytes id) {
        return find(id).orElseThrow(() -> new IllegalArgumentException("an act is unknown"));
    }

    /**
     * Returns the act that has created a grant.
     *
     * @throws IllegalArgumentException if there is no such grant
     */
    public Entry get(Grant grant) {
        Entry entry = get(grant.act());
        require(entry.grants().contains(grant.kind()), "a grant does not exist");
        return entry;
    }

    /**
     * Adds an act, and returns false if it is there already.
     *
     * @param verified whether the signatures need no check, because the act comes from this device or its disk
     * @throws IllegalArgumentException if the act is not authorized, or names an unknown act
     */
    public boolean add(Act act, boolean verified) {
        if (byId.containsKey(act.id())) {
            return false;
        }
        Entry entry = act.seat().isPresent() ? checkMember(act, verified) : checkOutsider(act, verified);
        entries.add(entry);
        byId.put(entry.id(), entry);
        byKind.computeIfAbsent(entry.body().getClass(), any -> new ArrayList<>())
                .add(entry);
        if (entry.body() instanceof Body.Name name) {
            namesBySubject
                    .computeIfAbsent(name.subject(), any -> new ArrayList<>(1))
                    .add(entry);
        }
        return true;
    }

    /** Forgets the latest acts, so that only this many remain. */
    public void truncate(int size) {
        while (entries.size() > size) {
            Entry entry = entries.removeLast();
            byId.remove(entry.id());
            removeLast(byKind, entry.body().getClass());
            if (entry.body() instanceof Body.Name name) {
                removeLast(namesBySubject, name.subject());
            }
        }
    }

    private static <K> void removeLast(Map<K, List<Entry>> index, K key) {
        index.computeIfPresent(key, (same, some) -> {
            some.removeLast();
            return some.isEmpty() ? null : some;
        });
    }

    /** Returns the role with which a person came. A keeper never gets another one. */
    public Role firstRole(Bytes person) {
        return get(person).body() instanceof Body.Join join
                ? invitation(join.invitation()).role().orElseThrow()
                : Role.KEEPER;
    }

    /** Returns the terms of an invitation, or of the recovery link. */
    public Body.Invite invitation(Bytes id) {
        Body body = get(INVITATION.of(id)).body();
        return body instanceof Body.Found(Bytes key)
                ? new Body.Invite(key, Optional.of(Role.ADMINISTRATOR), Integer.MAX_VALUE, Long.MAX_VALUE)
                : (Body.Invite) body;
    }

    /** Returns the ids of the acts that a replica needs before it can take this one. */
    public Set<Bytes> needs(Entry entry) {
        Set<Bytes> needed = new LinkedHashSet<>();
        entry.uses().forEach(grant -> needed.add(grant.act()));
        needed.addAll(named(entry.body()));
        return needed;
    }

    private List<Bytes> named(Body body) {
        return switch (body) {
            case Body.Revoke revoke -> revoke.grants().stream().map(Grant::act).toList();
            case Body.Witness witness -> List.of(witness.act());
            case Body.Compact compact ->
                Stream.of(
                                compact.base().stream(),
                                compact.witnesses().stream(),
                                compact.covers().stream().flatMap(cover -> Stream.of(cover.seat(), cover.write())))
                        .flatMap(ids -> ids)
                        .toList();
            case Body.Rule rule ->
                Stream.concat(Stream.of(space), rule.upheld().stream()).toList();
            case Body.NewKey key -> named(key.causes(), key.shares());
            case Body.ShareKey share -> named(Set.of(share.key()), share.shares());
            case Body.Found unused -> List.of();
            case Body.Invite unused -> List.of();
            case Body.Join unused -> List.of();
            case Body.AddKeeper unused -> List.of();
            case Body.Promote unused -> List.of();
            case Body.Name unused -> List.of();
        };
    }

    private static List<Bytes> named(Set<Bytes> ids, Body.Shares shares) {
        return Stream.of(ids, shares.boxes().keySet(), shares.links().keySet())
                .flatMap(Set::stream)
                .toList();
    }

    private Entry checkOutsider(Act act, boolean verified) {
        require(act.admin().isEmpty(), "an act uses a grant without an author");
        named(act.body()).forEach(this::get);
        if (act.body() instanceof Body.Join join) {
            return checkJoin(act, join, verified);
        }
        boolean founds = act.body() instanceof Body.Found;
        require(founds ? act.id().equals(space) : act.body() instanceof Body.Rule, "an act has no author");
        Bytes recoveryKey = ((Body.Found) (founds ? act.body() : get(space).body())).recoveryKey();
        require(verified || act.isSignedBy(recoveryKey), "an act has a wrong signature");
        return new Entry(act, entries.size(), List.of(), founds ? Set.of(INVITATION) : Set.of(), Bytes.EMPTY);
    }

    private Entry checkJoin(Act act, Body.Join join, boolean verified) {
        Entry invitation = get(INVITATION.of(join.invitation()));
        Body.Invite terms = invitation(join.invitation());
        byte[] challenge = Body.Join.challenge(join.invitation(), join.device(), join.attempt());
        require(
                verified
                        || (act.isSignedBy(join.device())
                                && Ed25519.verify(
                                        terms.key().backingArray(),
                                        challenge,
                                        join.proof().backingArray())),
                "an act has a wrong signature");
        List<Grant> uses = new ArrayList<>(invitation.uses());
        uses.add(INVITATION.of(invitation.id()));
        Set<Grant.Kind> grants = EnumSet.of(SEAT);
        terms.role().ifPresent(role -> {
            grants.add(PERSON);
            grants.addAll(rightsOf(role));
        });
        return new Entry(act, entries.size(), uses, grants, terms.role().isPresent() ? act.id() : invitation.person());
    }

    private static Set<Grant.Kind> rightsOf(Role role) {
        return switch (role) {
            case KEEPER, READER -> Set.of();
            case WRITER -> Set.of(WRITE);
            case ADMINISTRATOR -> Set.of(WRITE, ADMIN);
        };
    }

    private Entry checkMember(Act act, boolean verified) {
        Entry seat = get(SEAT.of(act.seat().orElseThrow()));
        Bytes author = seat.person();
        List<Grant> uses = new ArrayList<>(List.of(SEAT.of(seat.id()), PERSON.of(author)));
        act.admin().ifPresent(admin -> uses.add(owned(ADMIN.of(admin), author)));
        named(act.body()).forEach(this::get);
        require(act.admin().isPresent() || isOwnBusiness(act.body(), author), "an act needs an administrator");
        require(verified || act.isSignedBy(seat.device()), "an act has a wrong signature");
        int index = entries.size();
        return switch (act.body()) {
            case Body.Invite invite ->
                new Entry(act, index, uses, Set.of(INVITATION), invite.role().isEmpty() ? author : Bytes.EMPTY);
            case Body.AddKeeper unused -> new Entry(act, index, uses, Set.of(PERSON, SEAT), act.id());
            case Body.Promote promote -> checkPromotion(act, promote, uses);
            case Body.Revoke revoke -> {
                require(!revoke.grants().isEmpty(), "a revocation ends nothing");
                revoke.grants().forEach(grant -> require(get(grant).index() > 0, "the recovery link is permanent"));
                yield new Entry(act, index, uses, Set.of(), Bytes.EMPTY);
            }
            case Body.ShareKey share -> {
                require(get(share.key()).body() instanceof Body.NewKey, "a key does not exist");
                yield new Entry(act, index, uses, Set.of(), Bytes.EMPTY);
            }
            case Body.Witness witness -> {
                Body seen = get(witness.act()).body();
                require(seen instanceof Body.Join || seen instanceof Body.Compact, "that act needs no witness");
                yield new Entry(act, index, uses, Set.of(), Bytes.EMPTY);
            }
            case Body.Compact compact -> {
                checkCompaction(compact);
                yield new Entry(act, index, uses, Set.of(), Bytes.EMPTY);
            }
            case Body.Name unused -> new Entry(act, index, uses, Set.of(), Bytes.EMPTY);
            case Body.NewKey unused -> new Entry(act, index, uses, Set.of(), Bytes.EMPTY);
            case Body.Found unused -> throw new IllegalArgumentException("a member cannot sign this act");
            case Body.Join unused -> throw new IllegalArgumentException("a member cannot sign this act");
            case Body.Rule unused -> throw new IllegalArgumentException("a member cannot sign this act");
        };
    }

    private void checkCompaction(Body.Compact compact) {
        compact.base().forEach(id -> require(get(id).body() instanceof Body.Compact, "a compaction does not exist"));
        compact.witnesses().forEach(seat -> get(SEAT.of(seat)));
        for (Body.Cover cover : compact.covers()) {
            owned(WRITE.of(cover.write()), get(SEAT.of(cover.seat())).person());
            require(cover.end().length() > 0, "a compaction covers nothing of a feed");
        }
    }

    private Entry checkPromotion(Act act, Body.Promote promote, List<Grant> uses) {
        uses.add(owned(PERSON.of(promote.person()), promote.person()));
        require(firstRole(promote.person()) != Role.KEEPER, "a keeper cannot be promoted");
        Set<Grant.Kind> grants = EnumSet.noneOf(Grant.Kind.class);
        grants.addAll(rightsOf(promote.role()));
        promote.write().ifPresent(write -> {
            uses.add(owned(WRITE.of(write), promote.person()));
            grants.remove(WRITE);
        });
        return new Entry(act, entries.size(), uses, grants, promote.person());
    }

    private Grant owned(Grant grant, Bytes person) {
        require(get(grant).person().equals(person), "a grant belongs to another person");
        return grant;
    }

    /** Returns whether a person may do something without being an administrator. */
    private boolean isOwnBusiness(Body body, Bytes person) {
        if (body instanceof Body.Revoke revoke) {
            // A revocation decides which commits are valid, so nobody may revoke its own right to write.
            return revoke.grants().stream()
                    .allMatch(grant -> grant.kind() != WRITE
                            && grant.kind() != ADMIN
                            && get(grant).person().equals(person));
        }
        boolean forPersons = body instanceof Body.NewKey
                || body instanceof Body.ShareKey
                || (body instanceof Body.Invite invite && invite.role().isEmpty());
        return body instanceof Body.Witness || (forPersons && firstRole(person) != Role.KEEPER);
    }
}
