package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Grant;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.sync.Replica;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates between a space's acts and the types that applications see. The caller holds the space's lock. */
final class MemberViews {
    private static final int LINK_DEVICES_MAX = 6;
    private static final int LINK_ADDRESSES_MAX = 4;

    private final SpaceDriver driver;
    private final Replica replica;
    private final ActLog log;
    private @Nullable Roster listed;
    private List<Member> members = List.of();
    private Map<PeerId, Member> byDevice = Map.of();

    MemberViews(SpaceDriver driver) {
        this.driver = driver;
        replica = driver.replica;
        log = replica.log();
    }

    List<Member> members() {
        Roster roster = replica.roster();
        if (roster != listed) {
            listed = roster;
            Map<Bytes, List<Roster.Seat>> byPerson =
                    roster.seats().stream().collect(Collectors.groupingBy(Roster.Seat::person));
            members = roster.persons().stream()
                    .map(person -> new Member(
                            person.hex(),
                            nameOf(person),
                            roster.roleOf(person),
                            byPerson.getOrDefault(person, List.of()).stream()
                                    .map(seat -> SpaceDriver.peerOf(seat.device()))
                                    .distinct()
                                    .toList()))
                    .sorted(Comparator.comparing(Member::name).thenComparing(Member::id))
                    .toList();
            Map<PeerId, Member> owners = new HashMap<>();
            for (Member member : members) {
                member.devices()
                        .forEach(device ->
                                owners.merge(device, member, BinaryOperator.maxBy(Comparator.comparing(Member::role))));
            }
            byDevice = Map.copyOf(owners);
        }
        return members;
    }

    /** Returns the member with the highest role among those that have a device. */
    Optional<Member> memberOf(PeerId device) {
        var unused = members();
        return Optional.ofNullable(byDevice.get(device));
    }

    private String nameOf(Bytes subject) {
        return driver.names().of(subject).orElse("");
    }

    Bytes personOf(Member member) {
        if (members().stream().noneMatch(present -> present.id().equals(member.id()))) {
            throw new IllegalStateException("\"" + member.name() + "\" is not a member of this space");
        }
        return Bytes.fromHex(member.id());
    }

    Author author(Bytes seat) {
        Entry entry = log.get(seat);
        return new Author(entry.person().hex(), nameOf(entry.person()), SpaceDriver.peerOf(entry.device()));
    }

    /** Returns the ids of a device's seats, including those that have ended. */
    List<Bytes> seatsEverOf(PeerId device) {
        Optional<Bytes> key = SpaceDriver.deviceOf(device);
        return replica.roster().all(Body.Join.class).stream()
                .filter(entry -> key.equals(Optional.of(entry.device())))
                .map(Entry::id)
                .toList();
    }

    /** Returns the revocations by which one device has removed or demoted another. */
    List<Entry> removalsOf(PeerId device, PeerId remover) {
        List<Bytes> authors = seatsEverOf(remover);
        List<Bytes> seats = seatsEverOf(device);
        Set<Bytes> persons = seats.stream().map(seat -> log.get(seat).person()).collect(Collectors.toSet());
        return replica.roster().all(Body.Revoke.class).stream()
                .filter(entry -> authors.contains(entry.act().seat().orElseThrow()))
                .filter(entry -> ((Body.Revoke) entry.body())
                        .grants().stream()
                                .anyMatch(grant -> grant.kind() == Grant.Kind.SEAT
                                        ? seats.contains(grant.act())
                                        : persons.contains(log.get(grant).person())))
                .toList();
    }

    List<Invitation.Open> invitations() {
        Roster roster = replica.roster();
        long nowMs = driver.host().eventLoop().epochMs();
        List<Invitation.Open> open = new ArrayList<>();
        for (Entry entry : roster.all(Body.Invite.class)) {
            Body.Invite terms = (Body.Invite) entry.body();
            if (roster.isValidInvitation(entry.id()) && roster.usesLeft(entry.id()) > 0 && terms.expiresMs() > nowMs) {
                open.add(new Invitation.Open(
                        entry.id().hex(),
                        nameOf(terms.role().isPresent() ? entry.id() : entry.person()),
                        terms.role(),
                        roster.usesLeft(entry.id()),
                        Instant.ofEpochMilli(terms.expiresMs())));
            }
        }
        return open;
    }

    Bytes invitationOf(String id) {
        return replica.roster().all(Body.Invite.class).stream()
                .map(Entry::id)
                .filter(known -> known.hex().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "this space has no invitation with the id " + id + "; take one from Space.invitations"));
    }

    /** Returns a link that names this device, the keepers, and other members with the connected ones first. */
    Link link(Bytes invitation, Identity key, List<Multiaddr> ownAddresses) {
        PeerId own = driver.peer().peerId();
        List<Multiaddr> contacts = new ArrayList<>(List.of(Multiaddr.of(own)));
        ownAddresses.stream()
                .limit(LINK_ADDRESSES_MAX)
                .forEach(address ->
                        contacts.add(address.peerId().equals(Optional.of(own)) ? address : address.withPeerId(own)));
        Set<Bytes> linked = driver.links.linked();
        replica.roster().seats().stream()
                .filter(seat -> !seat.device().equals(replica.identity().publicKey()))
                .sorted(Comparator.comparing((Roster.Seat seat) -> seat.role() != Role.KEEPER)
                        .thenComparing(seat -> !linked.contains(seat.device())))
                .limit(LINK_DEVICES_MAX)
                .forEach(seat -> {
                    List<Multiaddr> known = driver.links.addressesOf(seat.device());
                    contacts.add(known.isEmpty() ? Multiaddr.of(SpaceDriver.peerOf(seat.device())) : known.getFirst());
                });
        return new Link(log.space(), invitation, key, contacts);
    }
}
