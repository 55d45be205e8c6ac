package dev.starling.node.fleet;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a fleet: the signed lists and the confirmations that one machine knows. Each transition returns a new state.
 * {@link #merge} is commutative, associative and idempotent, so the machines agree whatever the order of their exchanges.
 */
public final class Membership {
    public static final int MEMBERS_MAX = 128;
    public static final int ENCODED_BYTES_MAX = 8 << 20;

    static final int KEY_BYTES = 32;
    static final int ENTRIES_MAX = 512;

    private final Bytes fleet;

    /** The lists that no other one supersedes. There are several only after two copies of the key have been used independently. */
    private final List<MemberList> lists;

    private final SortedMap<PeerId, Member> entries = new TreeMap<>();
    private final SortedMap<PeerId, Confirmation> confirmations = new TreeMap<>();

    private Membership(Bytes fleet, List<MemberList> lists, Collection<Confirmation> received) {
        this.fleet = fleet;
        this.lists = lists;
        lists.forEach(list -> list.entries().forEach((id, member) -> entries.merge(id, member, Member::then)));
        for (Confirmation one : received) {
            if (isMember(one.signer().peerId())) {
                confirmations.merge(one.signer().peerId(), one, BinaryOperator.maxBy(Confirmation.OLDEST_FIRST));
            }
        }
    }

    /** Creates a fleet whose only member holds its key. */
    public static Membership create(Identity fleetKey, String name, Ticket self) {
        return new Membership(fleetKey.publicKey(), List.of(), List.of()).add(fleetKey, self.peerId(), name, self);
    }

    /** Returns the public half of the fleet key, which identifies the fleet. */
    public Bytes fleet() {
        return fleet;
    }

    public long version() {
        return lists.isEmpty() ? 0 : lists.getLast().version();
    }

    /** Returns the seeds of the latest list that names any. A restored key may have signed a later one without knowing them. */
    public FleetSeeds seeds() {
        return lists.reversed().stream()
                .map(MemberList::seeds)
                .filter(seeds -> !seeds.equals(FleetSeeds.NONE))
                .findFirst()
                .orElse(FleetSeeds.NONE);
    }

    /** Signs a list with the key holder's new seeds, unless they are the fleet's already. */
    public Membership replaceSeeds(Identity fleetKey, PeerId signer, List<Multiaddr> ownBefore, List<Multiaddr> next) {
        FleetSeeds replaced = seeds().replace(ownBefore, next);
        return replaced.equals(seeds()) ? this : sign(fleetKey, signer, replaced);
    }

    public List<Member> members() {
        return entries.values().stream().filter(one -> !one.removed()).toList();
    }

    public List<Member> removed() {
        return entries.values().stream().filter(Member::removed).toList();
    }

    public Optional<Member> entry(PeerId id) {
        return Optional.ofNullable(entries.get(id));
    }

    public boolean isMember(PeerId id) {
        return entry(id).filter(one -> !one.removed()).isPresent();
    }

    /** Returns the names of the members that are not known to have applied a removal. */
    public List<String> unconfirmed(PeerId removed) {
        long fingerprint = Confirmation.fingerprint(removed);
        return members().stream()
                .filter(member -> !confirmedBy(member.id()).contains(fingerprint))
                .map(Member::name)
                .sorted()
                .toList();
    }

    private Set<Long> confirmedBy(PeerId member) {
        Confirmation confirmation = confirmations.get(member);
        return confirmation == null ? Set.of() : confirmation.removals();
    }

    /** Returns whether a member has confirmed every removal. */
    public boolean hasConfirmed(PeerId member) {
        return removed().stream().allMatch(one -> confirmedBy(member).contains(Confirmation.fingerprint(one.id())));
    }

    /**
     * Admits a machine, or changes the name and the ticket of a member. A removed machine stays removed.
     *
     * @param signer the machine that holds the key
     * @throws PeerException if another member has the name, or a limit is reached
     */
    Membership add(Identity fleetKey, PeerId signer, String name, Ticket ticket) {
        PeerId id = ticket.peerId();

        if (members().stream().anyMatch(one -> one.hasName(name) && !one.id().equals(id))) {
            throw refused("another machine of the fleet is or was named " + name
                    + "; choose another name, or run 'starling fleet remove " + name + "' first");
        }
        if (!isMember(id) && (members().size() >= MEMBERS_MAX || entries.size() >= ENTRIES_MAX)) {
            throw refused("a fleet has at most " + MEMBERS_MAX + " machines, and " + ENTRIES_MAX
                    + " including the removed ones; remove a machine, or delete fleet.list and create a new fleet");
        }
        if (ticket.toString().length() > Member.TEXT_BYTES_MAX) {
            throw refused("the ticket of " + name + " exceeds " + Member.TEXT_BYTES_MAX
                    + " characters; configure fewer bootstrap peers there");
        }
        return sign(fleetKey, signer, new Member(name, ticket, /* removed= */ false, /* heldKey= */ false));
    }

    /** Removes a machine permanently. No limit prevents this. */
    public Membership remove(Identity fleetKey, PeerId signer, PeerId id) {
        Member member = entry(id).orElseThrow(() -> refused(id + " is not a machine of this fleet"));
        if (id.equals(signer)) {
            throw refused(
                    "a machine cannot remove itself; copy fleet.key to another member, and run the command there");
        }
        return member.removed()
                ? this
                : sign(
                        fleetKey,
                        signer,
                        new Member(
                                member.name(),
                                Ticket.of(id, List.of(), List.of()),
                                /* removed= */ true,
                                member.heldKey()));
    }

    /** Repeats the removals of earlier fleets, which a member may have missed.  */
    Membership inherit(Identity fleetKey, PeerId signer, Set<PeerId> removed) {
        return sign(
                fleetKey,
                signer,
                removed.stream()
                        .map(id -> new Member(
                                "former-" + Member.suffixOf(id),
                                Ticket.of(id, List.of(), List.of()),
                                /* removed= */ true,
                                /* heldKey= */ false))
                        .toArray(Member[]::new));
    }

    private Membership sign(Identity fleetKey, PeerId signer, Member... changes) {
        return sign(fleetKey, signer, seeds(), changes);
    }

    private Membership sign(Identity fleetKey, PeerId signer, FleetSeeds seeds, Member... changes) {
        if (!fleetKey.publicKey().equals(fleet)) {
            throw refused("the key is that of another fleet; restore this fleet's key from its backup");
        }
        SortedMap<PeerId, Member> next = new TreeMap<>(entries);
        for (Member changed : changes) {
            next.merge(changed.id(), changed, Member::then);
        }
        next.computeIfPresent(
                signer,
                (_, own) ->
                        new Member(own.name(), own.ticket(), own.removed(), /* heldKey= */ true, own.formerNames()));
        return new Membership(
                fleet, List.of(MemberList.sign(fleetKey, version() + 1, next, seeds)), confirmations.values());
    }

    private static PeerException refused(String message) {
        return new PeerException(PeerException.Code.UNSUPPORTED, message);
    }

    /** Adds a member's statement that it has stored and applied all removals of this state. */
    public Membership confirm(Identity member) {
        List<Confirmation> all = new ArrayList<>(confirmations.values());
        all.add(Confirmation.sign(
                member, fleet, removed().stream().map(Member::id).toList()));
        return new Membership(fleet, lists, all);
    }

    /**
     * Adds what an untrusted machine knows.
     *
     * @throws IllegalArgumentException if a signature is not valid for this fleet
     */
    public Membership merge(Membership other) {
        List<MemberList> all = new ArrayList<>(lists);
        for (MemberList list : other.lists) {
            if (all.stream().noneMatch(known -> known.signed().equals(list.signed()) || known.supersedes(list))) {
                list.verify(fleet);
                all.removeIf(list::supersedes);
                all.add(list);
            }
        }
        all.sort(MemberList.OLDEST_FIRST);
        List<Confirmation> statements = new ArrayList<>(confirmations.values());
        other.confirmations.forEach((member, statement) -> {
            if (!statement.equals(confirmations.get(member))) {
                statement.verify(fleet);
                statements.add(statement);
            }
        });
        return new Membership(fleet, all, statements);
    }

    /** Returns this state after verifying all its signatures, or throws like {@link #merge}. */
    public Membership verified() {
        return new Membership(fleet, List.of(), List.of()).merge(this);
    }

    /** Returns the state for a new member, which must fit into a mailbox. */
    public Membership withoutConfirmations() {
        return new Membership(fleet, lists, List.of());
    }

    public boolean hasSameLists(Membership other) {
        return lists.equals(other.lists);
    }

    /** Returns the canonical encoding, which is the same on machines that know the same. */
    public Bytes encode() {
        ProtoWriter out = new ProtoWriter().bytes(1, fleet);
        lists.forEach(list -> out.bytes(2, list.signed().encode()));
        confirmations.values().forEach(one -> out.bytes(3, one.signed().encode()));
        return out.toBytes();
    }

    /** Decodes a state without verifying it, or throws {@link IllegalArgumentException}. */
    public static Membership decode(Bytes encoded) {
        Bytes fleet = Bytes.EMPTY;
        List<MemberList> lists = new ArrayList<>();
        List<Confirmation> confirmations = new ArrayList<>();
        for (ProtoReader in = ProtoReader.of(encoded); in.next(); ) {
            switch (in.field()) {
                case 1 -> fleet = in.bytes(KEY_BYTES);
                case 2 -> lists.add(MemberList.of(Signed.decode(in.bytes(ENCODED_BYTES_MAX))));
                case 3 -> confirmations.add(Confirmation.of(Signed.decode(in.bytes(ENCODED_BYTES_MAX))));
                default -> in.skip();
            }
        }
        if (fleet.length() != KEY_BYTES || lists.isEmpty()) {
            throw new IllegalArgumentException("the fleet's key or its member list is missing");
        }
        return new Membership(fleet, lists, confirmations);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Membership that
                        && lists.equals(that.lists)
                        && confirmations.equals(that.confirmations));
    }

    @Override
    public int hashCode() {
        return Objects.hash(fleet, version());
    }

    @Override
    public String toString() {
        return "version " + version() + " with "
                + members().stream().map(Member::name).toList();
    }
}
