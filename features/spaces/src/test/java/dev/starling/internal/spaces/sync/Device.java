package dev.starling.internal.spaces.sync;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.identity.Identity;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.content.Change;
import dev.starling.internal.spaces.content.Compaction;
import dev.starling.internal.spaces.content.Compactor;
import dev.starling.internal.spaces.content.Contents;
import dev.starling.internal.spaces.content.OwnFeeds;
import dev.starling.internal.spaces.feeds.Segment;
import dev.starling.spaces.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** One run of a device, whose sessions the test drives directly. */
final class Device {
    static final String NOTES = "notes";

    static final long NOW_MS = 1_000_000;
    static final long EXPIRY_MS = 2 * NOW_MS;
    static final Identity RECOVERY = identityOf("recovery");
    static final Bytes SPACE = Administration.found(RECOVERY).id();

    /** What a guest needs. */
    record Link(Bytes invitation, Identity key) {}

    /** The result of a session. */
    record Meeting(Optional<Refusal> refusal, long bytes, int messages) {}

    final String name;
    final Identity identity;
    final Replica replica;
    final Administration administration;
    final OwnFeeds own;
    final Contents contents;
    final Compactor compactor;
    long clockMs = NOW_MS;
    long droppedUpdates;
    private final SplittableRandom random;

    Device(String name) {
        this(name, name.hashCode(), Long.MAX_VALUE);
    }

    Device(String name, long seed, long quota) {
        this.name = name;
        identity = identityOf(name);
        random = new SplittableRandom(seed);
        replica = new Replica(SPACE, identity, random, quota, /* hasDisk= */ false);
        administration = new Administration(replica);
        own = new OwnFeeds(replica);
        contents = new Contents(replica, own);
        compactor = new Compactor(replica, own, contents);
    }

    static Identity identityOf(String name) {
        return Identity.generate(new SplittableRandom(31L * name.hashCode() + 1));
    }

    static Device founder(String name) {
        Device founder = new Device(name);
        founder.administration.takeSeat(RECOVERY);
        founder.replica.keyForWriting();
        return founder;
    }

    /** Returns another run of this device, which starts from a copy of its disk. */
    Device copy() {
        own.flush();
        Device copy = new Device(name, random.nextLong(), Long.MAX_VALUE);
        copy.replica.restore(replica.snapshot());
        return copy;
    }

    /** Returns another run of this device, which has none of the feeds. */
    Device withActsOnly() {
        Device copy = new Device(name, random.nextLong(), Long.MAX_VALUE);
        copy.takeActsOf(this);
        return copy;
    }

    Bytes key() {
        return identity.publicKey();
    }

    Bytes seat() {
        return replica.seat().orElseThrow().id();
    }

    Bytes personOf(Device other) {
        return replica.roster().seatOf(other.key()).orElseThrow().person();
    }

    Optional<Role> roleOf(Device other) {
        return replica.roster().seatOf(other.key()).map(seat -> seat.role());
    }

    Link invite(Optional<Role> role, int uses) {
        Identity key = Identity.generate(random);
        return new Link(administration.invite(key, role, uses, EXPIRY_MS), key);
    }

    Link invite(Role role) {
        return invite(Optional.of(role), 1);
    }

    Optional<Refusal> join(Link link, Device member) {
        replica.join(link.invitation(), link.key());
        return meet(member).refusal();
    }

    /** Invites and admits a new person. */
    Device admit(String guestName, Role role) {
        Device guest = new Device(guestName);
        guest.join(invite(role), this);
        return guest;
    }

    Device admitOwn(String guestName) {
        Device guest = new Device(guestName);
        guest.join(invite(Optional.empty(), 1), this);
        return guest;
    }

    void remove(Device other) {
        own.flush();
        administration.removePerson(personOf(other));
    }

    /** Calls another device, and runs the session until both sides are silent. */
    Meeting meet(Device server) {
        own.flush();
        server.own.flush();
        Session calling = replica.open(server.key(), /* calling= */ true);
        Session serving = server.replica.open(key(), /* calling= */ false);
        long bytes = 0;
        int messages = 0;
        for (boolean busy = true; busy; ) {
            Optional<Bytes> request = calling.poll();
            request.ifPresent(message -> serving.receive(message, server.clockMs));
            Optional<Bytes> response = serving.poll();
            response.ifPresent(message -> calling.receive(message, clockMs));
            for (Optional<Bytes> message : List.of(request, response)) {
                bytes += message.map(Bytes::length).orElse(0);
                messages += message.isPresent() ? 1 : 0;
            }
            busy = request.isPresent() || response.isPresent();
        }
        calling.close();
        serving.close();
        return new Meeting(calling.refusal(), bytes, messages);
    }

    /** Lets all devices meet and do their duties, until nothing changes any more. */
    static void settle(Device... devices) {
        for (long before = -1, after = 0; before != after; ) {
            before = after;
            after = 0;
            for (Device one : devices) {
                one.replica.maintain();
                for (Device other : devices) {
                    if (one != other) {
                        one.meet(other);
                    }
                }
                after += one.replica.version();
            }
        }
    }

    /** Passes all acts on, as an accomplice that ignores the member list would. */
    void takeActsOf(Device other) {
        takeActs(other.acts());
    }

    void takeActs(List<Bytes> acts) {
        Session source = replica.open(key(), /* calling= */ false);
        replica.receive(acts, source);
        source.close();
    }

    /** Like {@link #takeActsOf}, with the commits too. */
    void takeAllOf(Device other) {
        other.own.flush();
        takeActsOf(other);
        take(other.replica.feeds().segments());
    }

    void takeFeed(Device other, long client) {
        other.replica.feeds().withClient(client).getFirst().branches().forEach(branch -> take(branch.segments()));
    }

    private void take(List<Segment> segments) {
        Session source = replica.open(key(), /* calling= */ false);
        segments.forEach(segment -> replica.receive(segment, source));
        source.close();
    }

    Compaction compact() {
        return compact(/* discarding= */ false);
    }

    Compaction compact(boolean discarding) {
        Compaction attempt = compactor.whole(discarding);
        build(attempt);
        if (attempt.isReady()) {
            attempt.publish();
        }
        return attempt;
    }

    static void build(Compaction attempt) {
        for (Optional<Runnable> work = attempt.next(); work.isPresent(); work = attempt.next()) {
            work.get().run();
        }
    }

    List<Bytes> acts() {
        return replica.log().entries().stream()
                .map(entry -> entry.act().encoded())
                .toList();
    }

    Entry lastAct(Class<?> kind) {
        return replica.log().entries().reversed().stream()
                .filter(entry -> kind.isInstance(entry.body()))
                .findFirst()
                .orElseThrow();
    }

    Document document() {
        return document(NOTES);
    }

    /** Builds a document from the commits. */
    Document document(String title) {
        own.flush();
        contents.update();
        Document document = new Document(0);
        CRDT.replay(document, contents.open(title).readAll().updates()).apply(() -> droppedUpdates++);
        return document;
    }

    String text() {
        return document().text("text").toString();
    }

    void edit(Consumer<Document> edit) {
        edit(NOTES, edit);
    }

    void edit(String title, Consumer<Document> edit) {
        Document document = document(title);
        OwnFeeds.Writer writer = own.current().orElseThrow();
        CRDT.useClient(document, writer.client());
        List<byte[]> updates = new ArrayList<>();
        document.onUpdate((update, origin) -> updates.add(update));
        document.transact(() -> edit.accept(document));
        commit(title, updates.getFirst());
    }

    void commit(byte[] update) {
        commit(NOTES, update);
    }

    private void commit(String title, byte[] update) {
        own.current().orElseThrow().append(new Change(title, Bytes.wrap(update)));
        own.flush();
    }

    void append(String word) {
        edit(document -> document.text("text").insert(document.text("text").length(), word));
    }

    @Override
    public String toString() {
        return name;
    }
}
