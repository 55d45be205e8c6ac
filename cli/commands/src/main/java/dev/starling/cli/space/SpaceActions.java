package dev.starling.cli.space;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.node.spaces.Confirmations;
import dev.starling.node.spaces.HeldSpaces;
import dev.starling.node.spaces.SpaceLookup;
import dev.starling.peer.Subscription;
import dev.starling.spaces.Invitation;
import dev.starling.spaces.InvitationOptions;
import dev.starling.spaces.Member;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs an action of {@link SpaceCommand} in the process that holds the spaces, and reports its results. */
final class SpaceActions {
    private final SpaceRequest request;
    private final HeldSpaces held;

    SpaceActions(SpaceRequest request) {
        this.request = request;
        held = request.held();
    }

    void run() {
        switch (request.message().verb()) {
            case "create" -> create();
            case "invite" -> invite(caughtUp());
            case "join" -> join();
            case "list" -> request.spaces().forEach(this::summarize);
            case "show" -> show(request.space());
            case "add-keeper" -> addKeeper(request.space());
            case "withdraw" -> change(this::withdraw);
            case "remove" -> change(this::remove);
            case "role" -> change(this::setRole);
            case "rename" -> change(this::rename);
            case "restore" -> change(this::restore);
            case "uphold" -> change(this::uphold);
            case "compact" -> change(this::compact);
            case "leave" -> leave(caughtUp());
            case "delete" -> delete(request.space());
            case "confirm" -> requireConfirmed(request.space(), Optional.empty());
            default ->
                throw new CommandFailed(
                        "the command that has the spaces lacks this action; after an upgrade, restart it");
        }
    }

    private void create() {
        Space space = held.watch(held.get().create(request.argument(0), request.argument(1)));
        String link = space.recoveryLink().orElseThrow();
        request.result(
                new CreatedEvent(space.id(), space.name(), link),
                "created the space " + space.name() + " (" + SpaceLookup.shortId(space.id())
                        + "); its recovery link is",
                link);
        request.note("this link is shown only once. It makes any device an administrator and cannot be withdrawn,"
                + " so keep it offline, such as on paper");
    }

    private void invite(Space space) {
        Duration lifetime = Duration.parse(request.argument(4));
        Consumer<InvitationOptions> terms =
                options -> options.uses(Integer.parseInt(request.argument(3))).lifetime(lifetime);
        Invitation invitation = request.argument(2).isEmpty()
                ? space.inviteOwnDevice(terms)
                : space.invite(request.argument(1), Role.valueOf(request.argument(2)), terms);
        if (Boolean.parseBoolean(request.argument(5))) {
            inviteByCode(space, invitation, lifetime);
            return;
        }
        request.confirmations(space).requireSaved();
        request.result(new InvitationLinkEvent(invitation.id(), invitation.link()), invitation.link());
        request.note("send this link privately; the guest runs 'starling space join' while a keeper or a member is"
                + " online, as with 'starling up'");
        requireConfirmed(space, Optional.empty());
    }

    private void inviteByCode(Space space, Invitation invitation, Duration lifetime) {
        CompletableFuture<Boolean> used = new CompletableFuture<>();
        Set<PeerId> before = Set.copyOf(devicesOf(space));
        try (Subscription _ = space.onMembers(_ -> {
            if (space.invitations().stream().noneMatch(open -> open.id().equals(invitation.id()))) {
                used.complete(true);
            }
        })) {
            String code = invitation.code();
            request.result(
                    new CodeEvent(invitation.id(), code), "on the other device, run: starling space join " + code);
            var _ = request.cancelled().thenRun(() -> used.complete(false));
            used.completeOnTimeout(false, lifetime.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } finally {
            if (!used.getNow(false)) {
                space.withdraw(invitation.id());
            }
        }
        PeerId guest = devicesOf(space).stream()
                .filter(device -> used.join() && !before.contains(device))
                .findFirst()
                .orElseThrow(() -> new CommandFailed("no guest has joined in time, so the code is withdrawn"));
        // The guest's key may follow its admission.
        Set<PeerId> holders = request.confirmations(space).awaitGuest(guest);
        print(space, nameOf(space, guest) + " has joined with the device " + guest, holders);
    }

    private void join() {
        List<Multiaddr> members =
                request.argumentsFrom(1).stream().map(this::withPeerId).toList();
        List<Space> before = held.get().list();
        Space space = held.get().join(request.argument(0), members, request.timeout());
        summarize(before.contains(space) ? space : held.watch(space));
    }

    private void summarize(Space space) {
        SpaceFields fields = SpaceFields.of(space);
        request.result(new SpaceEvent(fields), fields.text());
    }

    private void show(Space space) {
        Confirmations confirmations = request.confirmations(space);
        boolean current = confirmations.catchUp();
        if (!current) {
            request.note("no other device has responded, so this may be out of date");
        }
        Set<PeerId> confirmed = current ? confirmations.survey() : Set.of();
        Set<PeerId> connected = space.connected();
        summarize(space);
        for (Member member : space.members()) {
            List<DeviceFields> devices = member.devices().stream()
                    .map(id -> new DeviceFields(
                            id.toString(),
                            id.equals(confirmations.self()),
                            connected.contains(id),
                            confirmed.contains(id)))
                    .toList();
            String role = SpaceFields.text(member.role());
            List<String> lines = new ArrayList<>();
            lines.add("  " + SpaceLookup.shortId(member.id()) + "  " + member.name() + ": " + role);
            devices.forEach(device -> lines.add("    " + device.peerId() + "  " + device.state()));
            request.result(new MemberEvent(member.id(), member.name(), role, devices), lines.toArray(String[]::new));
        }
        for (Invitation.Open open : space.invitations()) {
            String role = open.role().map(SpaceFields::text).orElse("device");
            String expires = open.expires().truncatedTo(ChronoUnit.SECONDS).toString();
            request.result(
                    new InvitationEvent(open.id(), open.name(), role, open.usesLeft(), expires),
                    "  " + SpaceLookup.shortId(open.id()) + "  invited " + open.name() + ": " + role + ", "
                            + open.usesLeft() + " left, until " + expires);
        }
    }

    private void addKeeper(Space space) {
        Multiaddr address = withPeerId(request.argument(1));
        PeerId keeper = address.peerId().orElseThrow();
        if (space.memberOf(keeper)
                .filter(member -> member.role() == Role.KEEPER)
                .isEmpty()) {
            space.addKeeper(request.argument(2), address);
        }
        Confirmations confirmations = request.confirmations(space);
        boolean kept = confirmations.awaitFrom(keeper);
        if (!report(space, Optional.of("added the keeper " + keeper)).contains(keeper) && !kept) {
            throw new CommandFailed("the keeper has not confirmed the space; it must be online, and admit this device,"
                    + " as with 'starling up --keep-allow " + confirmations.self() + "'");
        }
    }

    /** Asks the peer at an address for its id, unless the address has one. */
    private Multiaddr withPeerId(String address) {
        Multiaddr given = Multiaddr.parse(address);
        return given.peerId().isPresent()
                ? given
                : given.withPeerId(held.peer().connect(given, request.timeout()).remote());
    }

    private Space caughtUp() {
        Space space = request.space();
        var _ = request.confirmations(space).catchUp();
        return space;
    }

    /** @param change changes the space, and describes that */
    private void change(Function<Space, String> change) {
        Space space = caughtUp();
        requireConfirmed(space, Optional.of(change.apply(space)));
    }

    private String withdraw(Space space) {
        Invitation.Open invitation = SpaceLookup.invitation(space, request.argument(1));
        space.withdraw(invitation.id());
        return "withdrew the invitation for " + invitation.name();
    }

    private String remove(Space space) {
        if (SpaceLookup.isDevice(request.argument(1))) {
            PeerId device = SpaceLookup.device(space, request.argument(1));
            space.remove(device);
            return "removed the device " + device;
        }
        Member member = SpaceLookup.member(space, request.argument(1));
        space.remove(member);
        return "removed " + member.name() + ", with the devices " + member.devices();
    }

    private String setRole(Space space) {
        Member member = SpaceLookup.member(space, request.argument(1));
        Role role = Role.valueOf(request.argument(2));
        space.setRole(member, role);
        return "the role of " + member.name() + " is now " + SpaceFields.text(role);
    }

    private String rename(Space space) {
        Member member = SpaceLookup.member(space, request.argument(1));
        space.rename(member, request.argument(2));
        return "renamed " + member.name() + " to " + request.argument(2);
    }

    private String restore(Space space) {
        long before = space.historyBytes();
        space.restoreChanges(PeerId.parse(request.argument(1)));
        if (space.historyBytes() == before) {
            throw new CommandFailed("this device has no withdrawn changes by " + request.argument(1));
        }
        return "restored the changes by " + request.argument(1);
    }

    private String uphold(Space space) {
        PeerId remover = request.argument(2).isEmpty() ? held.peer().peerId() : PeerId.parse(request.argument(2));
        space.uphold(request.argument(3), PeerId.parse(request.argument(1)), remover);
        return "upheld the removal of " + request.argument(1);
    }

    private String compact(Space space) {
        var _ = Boolean.parseBoolean(request.argument(1)) ? space.discardWithdrawn() : space.compact();
        List<PeerId> awaited = space.compactionAwaits();
        return awaited.isEmpty()
                ? "compacted the space"
                : "began a compaction, which frees space once these administrators' devices have heard of it: "
                        + awaited;
    }

    /** A second attempt finds this device removed, and only waits for the confirmation. */
    private void leave(Space space) {
        space.self().ifPresent(space::remove);
        Confirmations confirmations = request.confirmations(space);
        confirmations.requireSaved();
        // A replica confirms only once to a device that has left, so a further receipt could never be confirmed.
        Set<PeerId> informed = confirmations.isAlone()
                ? Set.of()
                : space.awaitLeft(confirmations.timeout()).map(Set::of).orElse(Set.of());
        print(space, "left the space", informed);
        requireAny(space, informed);
        delete(space);
    }

    private void delete(Space space) {
        SpaceFields fields = SpaceFields.of(space);
        held.get().delete(space);
        request.result(
                new DeletedEvent(fields.id()), "deleted this device's copy of " + SpaceLookup.shortId(fields.id()));
    }

    private void requireConfirmed(Space space, Optional<String> change) {
        requireAny(space, report(space, change));
    }

    private void requireAny(Space space, Set<PeerId> holders) {
        if (holders.isEmpty() && !request.confirmations(space).isAlone()) {
            throw new CommandFailed("no other device has confirmed this, so the others do not know it yet. It is stored"
                    + " here, and is sent when this device and a member or keeper are online, as with 'starling up'");
        }
    }

    /** Waits for the confirmations, and returns their devices. They are printed with the change, if there is one. */
    private Set<PeerId> report(Space space, Optional<String> change) {
        Set<PeerId> holders = request.confirmations(space).await();
        change.ifPresent(text -> print(space, text, holders));
        return holders;
    }

    private void print(Space space, String text, Set<PeerId> holders) {
        List<String> names = holders.stream()
                .map(id -> nameOf(space, id))
                .distinct()
                .sorted()
                .toList();
        request.result(
                new ChangedEvent(
                        space.id(), text, holders.stream().map(PeerId::toString).toList()),
                text,
                request.confirmations(space).isAlone()
                        ? "the space has no other device"
                        : "confirmed by: " + (names.isEmpty() ? "no other device" : String.join(", ", names)));
    }

    private static List<PeerId> devicesOf(Space space) {
        return space.members().stream()
                .flatMap(member -> member.devices().stream())
                .toList();
    }

    private static String nameOf(Space space, PeerId device) {
        return space.memberOf(device).map(Member::name).orElseGet(device::toString);
    }

    record CreatedEvent(String id, String name, String recoveryLink) implements JsonEvent {}

    @JsonEvent.Name("link")
    record InvitationLinkEvent(String id, String link) implements JsonEvent {}

    record CodeEvent(String id, String code) implements JsonEvent {}

    record SpaceEvent(@Inline SpaceFields space) implements JsonEvent {}

    record MemberEvent(String id, String name, String role, List<DeviceFields> devices) implements JsonEvent {}

    /** @param confirmed whether the device has stored all that this one has */
    record DeviceFields(String peerId, boolean self, boolean connected, boolean confirmed) {
        String state() {
            return self ? "this one" : (connected ? "connected" : "not connected") + (confirmed ? ", in step" : "");
        }
    }

    record InvitationEvent(String id, String name, String role, int usesLeft, String expires) implements JsonEvent {}

    record ChangedEvent(String space, String change, List<String> confirmed) implements JsonEvent {}

    record DeletedEvent(String id) implements JsonEvent {}
}
