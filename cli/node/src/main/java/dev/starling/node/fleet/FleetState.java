package dev.starling.node.fleet;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * What one machine stores about fleets.
 *
 * @param self the identity with which this machine has joined
 * @param revoked the machines that this fleet or an earlier one has removed. They stay excluded after this machine has left
 */
public record FleetState(Optional<PeerId> self, Optional<Membership> membership, Set<PeerId> revoked) {
    public static final FleetState NONE = new FleetState(Optional.empty(), Optional.empty(), Set.of());

    private static final int ID_BYTES_MAX = 64;
    private static final String NEW_IDENTITY =
            "create a new code, and run 'starling fleet join --new-identity CODE' on the joining machine";

    /** Stores the state of a machine. Implementations are thread-safe. */
    public interface Store {
        /** Applies a change atomically and durably, and returns the result, or throws with {@code STORAGE}. */
        FleetState update(UnaryOperator<FleetState> change);
    }

    /** Returns the membership if this machine is a member. */
    public Optional<Membership> active() {
        return membership.filter(known -> self.filter(known::isMember).isPresent());
    }

    /** Returns the other members. A removed machine has none. */
    public List<Member> others() {
        return active().stream()
                .flatMap(known -> known.members().stream())
                .filter(one -> !self.equals(Optional.of(one.id())) && !revoked.contains(one.id()))
                .toList();
    }

    /** Returns the name of a present or removed machine, or else its peer id. */
    public String nameOf(PeerId id) {
        return membership.flatMap(known -> known.entry(id)).map(Member::name).orElseGet(id::toString);
    }

    public FleetSeeds seeds() {
        return active().map(Membership::seeds).orElse(FleetSeeds.NONE);
    }

    /** Replaces this machine's fleet with a new one, whose list has the earlier removals. */
    public FleetState create(Identity fleetKey, String name, Ticket own) {
        if (revoked.contains(own.peerId())) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "an earlier fleet has removed this machine; delete fleet.list to forget that fleet and its removals");
        }
        return join(own.peerId(), Membership.create(fleetKey, name, own).inherit(fleetKey, own.peerId(), revoked));
    }

    /** Replaces this machine's fleet. Joining the same one again loses no removal. */
    public FleetState join(PeerId as, Membership joined) {
        return with(as, sameFleet(joined).map(known -> known.merge(joined)).orElseGet(joined::verified));
    }

    /** Merges another state, unless this machine has left that fleet meanwhile. */
    public FleetState merge(Membership other) {
        return sameFleet(other)
                .map(known -> with(self.orElseThrow(), known.merge(other)))
                .orElse(this);
    }

    private Optional<Membership> sameFleet(Membership other) {
        return membership.filter(known -> known.fleet().equals(other.fleet()));
    }

    private FleetState with(PeerId as, Membership next) {
        Set<PeerId> all = new TreeSet<>(revoked);
        next.removed().forEach(member -> all.add(member.id()));
        return new FleetState(Optional.of(as), Optional.of(next), Collections.unmodifiableSet(all));
    }

    /** Signs a list that admits another machine, or throws like {@link Membership#add}. */
    public FleetState add(Identity fleetKey, String name, Ticket machine) {
        PeerId id = machine.peerId();
        if (revoked.contains(id) || self.equals(Optional.of(id))) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "the identity " + id
                            + (revoked.contains(id)
                                    ? " has been removed, which is permanent"
                                    : " is the same on both machines")
                            + "; " + NEW_IDENTITY);
        }
        Optional<Member> present = membership.orElseThrow().entry(id).filter(one -> !one.hasName(name));
        if (present.isPresent()) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "the joining machine has the identity of the member "
                            + present.get().name()
                            + ". If it is a copy of that machine's disk, " + NEW_IDENTITY
                            + ". If it is that machine, use 'starling contacts rename'");
        }
        return merge(membership.orElseThrow().add(fleetKey, self.orElseThrow(), name, machine));
    }

    /** Signs a list in which a member, which may be this machine, has a new name. */
    public FleetState rename(Identity fleetKey, Member member, String name) {
        if (membership.orElseThrow().removed().stream().anyMatch(one -> one.hasName(name))) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "a removed machine was named " + name + ", so " + member.name()
                            + " would gain its access; choose another name");
        }
        return merge(membership.orElseThrow().add(fleetKey, self.orElseThrow(), name, member.ticket()));
    }

    /** Signs a list in which this machine has a name, which may be that of a removed machine that it replaces. */
    public FleetState claim(Identity fleetKey, String name, Ticket own) {
        return merge(membership.orElseThrow().add(fleetKey, own.peerId(), name, own));
    }

    /** Returns this state with what an older one knows, so that it has the removals of both. */
    public FleetState including(FleetState older) {
        Set<PeerId> all = new TreeSet<>(revoked);
        all.addAll(older.revoked);
        FleetState both = new FleetState(self, membership, Collections.unmodifiableSet(all));
        return older.membership.map(both::merge).orElse(both);
    }

    /** Returns this state without the part that any member can supply again. */
    public FleetState withoutConfirmations() {
        return new FleetState(self, membership.map(Membership::withoutConfirmations), revoked);
    }

    public FleetState leave() {
        return new FleetState(Optional.empty(), Optional.empty(), revoked);
    }

    public Bytes encode() {
        ProtoWriter out = new ProtoWriter();
        self.ifPresent(id -> out.bytes(1, id.bytes()));
        membership.ifPresent(known -> out.bytes(2, known.encode()));
        revoked.forEach(id -> out.bytes(3, id.bytes()));
        return out.toBytes();
    }

    /** Decodes this machine's own state, whose signatures it has verified earlier, or throws {@link IllegalArgumentException}. */
    public static FleetState decode(Bytes encoded) {
        Optional<PeerId> self = Optional.empty();
        Optional<Membership> membership = Optional.empty();
        Set<PeerId> revoked = new TreeSet<>();
        for (ProtoReader in = ProtoReader.of(encoded); in.next(); ) {
            switch (in.field()) {
                case 1 -> self = Optional.of(PeerId.of(in.bytes(ID_BYTES_MAX)));
                case 2 -> membership = Optional.of(Membership.decode(in.bytes(encoded.length())));
                case 3 -> revoked.add(PeerId.of(in.bytes(ID_BYTES_MAX)));
                default -> in.skip();
            }
        }
        return new FleetState(self, membership, Collections.unmodifiableSet(revoked));
    }
}
