package dev.starling.spaces;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.Change;
import dev.starling.document.SharedArray;
import dev.starling.document.SharedMap;
import dev.starling.document.SharedText;
import dev.starling.documents.OpenDocument;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.documents.sync.AuthoredUpdates;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.sync.Administration;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Inbox;
import java.text.Normalizer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One device's replica of a space. Every change works offline, and reaches the other members when one of them or a keeper is online.
 *
 * <p>A space is also the condition "this peer is a device of one of its persons", which RPC and HTTP accept.
 *
 * <p>This class is thread-safe. A method that changes the members throws {@link IllegalStateException} and changes nothing if this device
 * lacks the right, or if no administrator would remain. Methods without a timeout do not wait for the network, unless they say so.
 */
public final class Space implements Predicate<PeerId> {
    /** How long a removal waits for the changes that the other replicas have. */
    private static final Duration CATCH_UP = Duration.ofSeconds(10);

    private static final int NAME_CHARS_MAX = 200;

    final SpaceDriver driver;
    private final Replica replica;
    private final Administration administration;
    private final MemberViews views;
    private final List<Inbox<Withdrawal>> withdrawalListeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Identity recoveryKey;

    Space(SpaceDriver driver) {
        this.driver = driver;
        replica = driver.replica;
        administration = new Administration(replica);
        views = new MemberViews(driver);
        driver.onWithdrawal(withdrawn -> onWithdrawn(new Withdrawal(
                views.author(withdrawn.seat()), withdrawn.commits(), List.copyOf(withdrawn.documents()))));
        driver.onEnd(() -> withdrawalListeners.forEach(Inbox::close));
    }

    /** Makes this device the first administrator of its new space. */
    void found(Identity key, String name, String ownName) {
        recoveryKey = key;
        driver.change(() -> {
            Bytes person = administration.takeSeat(key);
            administration.name(Optional.empty(), name);
            administration.name(Optional.of(person), ownName);
            // A person that joins with the recovery link has this name until it is renamed.
            administration.name(Optional.of(replica.log().space()), "Administrator");
        });
    }

    static String requireName(String name) {
        if (name.isBlank() || name.length() > NAME_CHARS_MAX) {
            throw new IllegalArgumentException("a name in a space must have 1 to " + NAME_CHARS_MAX
                    + " characters, but this one " + (name.isBlank() ? "is blank" : "has " + name.length()));
        }
        return name;
    }

    /** Returns the id, which is the same on all devices and never changes. It is no secret among members, and admits nobody. */
    public String id() {
        return replica.log().space().hex();
    }

    /** Returns the name, or an empty string on a device that has no key. */
    public String name() {
        return driver.read(() -> driver.names().ofSpace().orElse(""));
    }

    // ---- documents

    /**
     * Opens a document, which exists as soon as a writer edits it. Opening it again returns the same object, which must be closed as often as
     * it was opened. The space stores and forwards all documents, whether they are open or not.
     *
     * <p>An edit throws and changes nothing if this device may not write ({@link IllegalStateException}), or if it adds more than 4 MiB or
     * exceeds the space's share of the heap ({@link PeerException} with {@code TOO_LARGE}).
     *
     * @throws IllegalArgumentException if the name is blank or has more than 200 characters
     */
    public OpenDocument document(String name) {
        // This is the name that other replicas decode.
        return driver.documents.open(
                Normalizer.normalize(Bytes.utf8(requireName(name)).text(), Normalizer.Form.NFC));
    }

    /** Returns the names of the documents that this device can read, in alphabetical order. */
    public List<String> documents() {
        return driver.request(() -> {
            driver.contents.update();
            return driver.contents.documents();
        });
    }

    /** Returns who has set the present value of a key. Call it under the document's lock. It is empty for a value that the running edit has set. */
    public Optional<Author> authorOf(SharedMap map, String key) {
        return authorOf(CRDT.clientOf(map, key));
    }

    /** Like {@link #authorOf(SharedMap, String)}, for an element of a list. */
    public Optional<Author> authorOf(SharedArray list, long index) {
        return authorOf(CRDT.clientOf(list, index));
    }

    /** Like {@link #authorOf(SharedMap, String)}, for a character of a text. */
    public Optional<Author> authorOf(SharedText text, long index) {
        return authorOf(CRDT.clientOf(text, index));
    }

    /**
     * Returns who has made a change that an observer of a shared type has received, or empty if this device has just made it.
     * It is also empty if the change has arrived within a snapshot, which may have several authors; the other methods still name those.
     */
    public Optional<Author> authorOf(Change change) {
        return change.origin() instanceof AuthoredUpdates.Update update
                ? authorOf(OptionalLong.of(update.client()))
                : Optional.empty();
    }

    private Optional<Author> authorOf(OptionalLong client) {
        return driver.read(() -> {
            driver.flush();
            return client.isEmpty()
                    ? Optional.empty()
                    : driver.contents.seatOf(client.getAsLong()).map(views::author);
        });
    }

    /**
     * Adds a listener for changes that are taken back, or that arrive too late to count. It runs on a handler thread. Without a listener,
     * {@link Spaces#onProblem} reports them.
     */
    public Subscription onWithdrawal(Consumer<? super Withdrawal> listener) {
        Inbox<Withdrawal> inbox =
                driver.host().inbox("withdrawals of a space", listener, withdrawal -> 0, withdrawalListeners::remove);
        withdrawalListeners.add(inbox);
        return inbox;
    }

    /**
     * Adds a listener for the name of each open document that has been rebuilt, because changes were withdrawn or restored. The shared types
     * of such a document are new objects, so get them again and add their observers again. It runs on a handler thread.
     */
    public Subscription onRebuild(Consumer<? super String> listener) {
        return driver.documents.onRebuild(listener);
    }

    private void onWithdrawn(Withdrawal withdrawal) {
        if (withdrawalListeners.isEmpty()) {
            driver.report("has withdrawn " + withdrawal.changes() + " of the changes by "
                    + withdrawal.author().device()
                    + ", which had lost the right to write; an administrator can restore them (Space.restoreChanges)");
        }
        withdrawalListeners.forEach(inbox -> inbox.put(withdrawal));
    }

    /** Makes the withdrawn changes of a device valid, as far as this replica has them. The device regains no right. For administrators. */
    public Receipt restoreChanges(PeerId device) {
        return change(() -> views.seatsEverOf(device).forEach(administration::restoreCommits));
    }

    // ---- files

    /** Returns the files to which the documents can refer. */
    public Blobs blobs() {
        return new Blobs(driver.files);
    }

    // ---- compaction

    /**
     * Replaces the history of all documents by their present states, and so erases deleted content and the files without a reference on every
     * replica. Administrators' devices also do that by themselves when it pays. It takes effect once each {@linkplain #compactionAwaits other
     * device of an administrator} has heard of it. This method blocks while it builds the documents. For administrators.
     */
    public Receipt compact() {
        return driver.compactions.runNow(
                /* discarding= */ false, () -> administration.require(Role.ADMINISTRATOR, "compact"));
    }

    /** Like {@link #compact}, and also erases all {@linkplain Withdrawal withdrawn} changes that this device has, so that they cannot be restored. */
    public Receipt discardWithdrawn() {
        return driver.compactions.runNow(
                /* discarding= */ true, () -> administration.require(Role.ADMINISTRATOR, "discard changes"));
    }

    /** Returns the administrators' devices that a compaction waits for. Remove one that is lost, because no space is freed until then. */
    public List<PeerId> compactionAwaits() {
        return driver.compactions.awaited();
    }

    // ---- receipts

    /** Returns a receipt for everything that this replica has now. */
    public Receipt receipt() {
        return driver.request(() -> driver.receipt(/* withFiles= */ true));
    }

    /** Blocks until this replica and another one have exchanged everything, and each that has a store has made it durable. Returns false after the timeout. */
    public boolean awaitSynced(Duration timeout) {
        return driver.awaitSynced(timeout);
    }

    /** Returns the devices and keepers with which this replica is exchanging changes now. */
    public Set<PeerId> connected() {
        return driver.read(() ->
                driver.links.linked().stream().map(SpaceDriver::peerOf).collect(Collectors.toCollection(TreeSet::new)));
    }

    /** Returns the size in bytes of this replica's history, as its quota counts it. Files are not included. */
    public long historyBytes() {
        return driver.read(replica::bytes);
    }

    private Receipt change(Runnable changing) {
        return driver.request(() -> {
            changing.run();
            return driver.receipt(/* withFiles= */ false);
        });
    }

    // ---- members

    /** Returns the persons and keepers, ordered by name. */
    public List<Member> members() {
        return driver.read(views::members);
    }

    /** Returns the member to which a device belongs. */
    public Optional<Member> memberOf(PeerId device) {
        return driver.read(() -> views.memberOf(device));
    }

    /** Returns the member to which this device belongs, or empty if it has been removed. */
    public Optional<Member> self() {
        return memberOf(driver.peer().peerId());
    }

    /** Returns whether a peer is a device of a person, and not only a keeper. It is false for all peers once this device is no member. */
    @Override
    public boolean test(PeerId peer) {
        return driver.read(() -> !driver.hasEnded()
                && replica.seat().isPresent()
                && SpaceDriver.deviceOf(peer)
                        .flatMap(replica.roster()::seatOf)
                        .filter(seat -> seat.role().includes(Role.READER))
                        .isPresent());
    }

    /** Calls a listener on a handler thread with the present members, and then after each change of them. */
    public Subscription onMembers(Consumer<? super List<Member>> listener) {
        AtomicReference<List<Member>> last = new AtomicReference<>(List.of());
        return driver.watch("members", () -> {
            List<Member> now = members();
            if (!last.getAndSet(now).equals(now)) {
                listener.accept(now);
            }
        });
    }

    /** Invites a new person, or a keeper, for one use within seven days. For administrators. */
    public Invitation invite(String name, Role role) {
        return invite(name, role, options -> {});
    }

    /** Like {@link #invite(String, Role)}, with other terms. Each guest becomes a person of its own, with this name until it is renamed. */
    public Invitation invite(String name, Role role, Consumer<? super InvitationOptions> options) {
        return invite(Optional.of(role), Optional.of(requireName(name)), options);
    }

    /** Invites a further device of this device's person, for one use within seven days. */
    public Invitation inviteOwnDevice() {
        return inviteOwnDevice(options -> {});
    }

    /** Like {@link #inviteOwnDevice()}, with other terms. */
    public Invitation inviteOwnDevice(Consumer<? super InvitationOptions> options) {
        return invite(Optional.empty(), Optional.empty(), options);
    }

    private Invitation invite(Optional<Role> role, Optional<String> name, Consumer<? super InvitationOptions> options) {
        InvitationOptions terms = new InvitationOptions();
        options.accept(terms);
        Identity key = Identity.generate(replica.random());
        long expiresMs = driver.host().eventLoop().epochMs() + terms.lifetime().toMillis();
        List<Multiaddr> own = driver.peer().addresses();
        return driver.request(() -> {
            Bytes id = administration.invite(key, role, terms.uses(), expiresMs);
            name.ifPresent(text -> administration.name(Optional.of(id), text));
            return new Invitation(driver, views.link(id, key, own));
        });
    }

    /** Returns the invitations that can still be used, oldest first. */
    public List<Invitation.Open> invitations() {
        return driver.read(views::invitations);
    }

    /** Ends an invitation. A guest of which this device has not heard loses its seat. For administrators, or the person that it adds devices to. */
    public Receipt withdraw(String invitationId) {
        catchUp();
        return change(() -> administration.withdraw(views.invitationOf(invitationId)));
    }

    /**
     * Adds a peer that stores and serves the space without a key. That peer must admit the space ({@link Spaces#keep}). For administrators.
     *
     * @param address an address that ends with the keeper's peer id, or only that id
     * @throws IllegalArgumentException if the address has no peer id with an Ed25519 key
     */
    public Receipt addKeeper(String name, Multiaddr address) {
        requireName(name);
        Bytes device = address.peerId()
                .flatMap(SpaceDriver::deviceOf)
                .orElseThrow(() -> new IllegalArgumentException("the keeper's address " + address
                        + " must end with /p2p/ and a peer id that starts with 12D3"));
        List<Bytes> addresses = address.withoutPeerId().isPresent() ? List.of(address.bytes()) : List.of();
        return change(() -> administration.name(Optional.of(administration.addKeeper(device, addresses)), name));
    }

    /** Changes the role of a person. A demotion treats changes like {@link #remove(Member)}. For administrators. */
    public Receipt setRole(Member member, Role role) {
        catchUp();
        return change(() -> administration.setRole(views.personOf(member), role));
    }

    /** Changes the name of a member. For administrators. */
    public Receipt rename(Member member, String name) {
        return change(() -> administration.name(Optional.of(views.personOf(member)), requireName(name)));
    }

    /**
     * Removes a person with all its devices, or a keeper, and replaces the key. Changes by that member of which this device has not heard
     * are {@linkplain Withdrawal withdrawn}, so this method first waits up to ten seconds to catch up with a connected replica. A member can
     * remove its own person, which is how to leave, and administrators can remove any member.
     */
    public Receipt remove(Member member) {
        catchUp();
        return change(() -> administration.removePerson(views.personOf(member)));
    }

    /** Like {@link #remove(Member)}, for one device. */
    public Receipt remove(PeerId device) {
        catchUp();
        return change(
                () -> administration.removeDevice(SpaceDriver.deviceOf(device).orElse(Bytes.EMPTY)));
    }

    /**
     * Blocks until another replica has told this device that it is no member, and returns that replica. After a departure, it has then stored
     * all that it takes from this device, so {@link Spaces#delete} may follow. Returns empty after the timeout.
     */
    public Optional<PeerId> awaitLeft(Duration timeout) {
        var unused = driver.await(() -> driver.links.informant().isPresent(), timeout);
        return driver.read(driver.links::informant).map(SpaceDriver::peerOf);
    }

    private void catchUp() {
        if (driver.read(() -> !driver.links.linked().isEmpty())) {
            var unused = driver.awaitSynced(CATCH_UP);
        }
    }

    // ---- recovery

    /**
     * Returns the link that makes any device an administrator, and that {@link #uphold} needs. It never expires and cannot be withdrawn, so
     * keep it offline. It is not stored, and only the object that {@link Spaces#create} has returned has it. Call this after adding a keeper, so
     * that the link names it.
     */
    public Optional<String> recoveryLink() {
        List<Multiaddr> own = driver.peer().addresses();
        return Optional.ofNullable(recoveryKey)
                .map(key -> driver.read(
                        () -> views.link(replica.log().space(), key, own).text()));
    }

    /**
     * Upholds the removal or demotion of a device that has gone on removing others. All such removals that its remover had not seen have no
     * effect, also those that arrive later. Their targets are members again, with all their changes. This device need not be a member.
     *
     * @param removed the stolen or cheating device
     * @param remover the honest device that has removed it
     * @throws IllegalArgumentException if the text is not a link
     * @throws IllegalStateException if it is not this space's recovery link, or this replica knows no such removal
     */
    public Receipt uphold(String recoveryLink, PeerId removed, PeerId remover) {
        Identity key = Link.parse(recoveryLink).key();
        return change(() -> {
            Set<Bytes> removals =
                    views.removalsOf(removed, remover).stream().map(Entry::id).collect(Collectors.toSet());
            if (removals.isEmpty()) {
                throw new IllegalStateException(remover + " has not removed " + removed
                        + " as far as this device knows; call this on the device that has removed it");
            }
            administration.uphold(key, removals);
        });
    }
}
