package dev.starling.internal.spaces.sync;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.spaces.acts.Act;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Grant;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.internal.spaces.feeds.Compactions;
import dev.starling.internal.spaces.feeds.Feed;
import dev.starling.internal.spaces.feeds.Feeds;
import dev.starling.internal.spaces.feeds.Segment;
import dev.starling.internal.spaces.keys.Keyring;
import dev.starling.spaces.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One device's copy of a space: its acts and feeds, and its sessions with other replicas. It performs no I/O and reads no clock. After each
 * call, its driver stores {@link #takeUnsaved} and polls the sessions. This class is not thread-safe.
 */
public final class Replica {
    /** Thrown if an item does not fit into the replica's quota. */
    static final class Full extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final int ACT_RECORD = 0;
    private static final int SEGMENT_RECORD = 1;

    /** An act takes about this multiple of its encoded size, when it is decoded and indexed. */
    private static final int ACT_WEIGHT = 5;

    /** Acts and snapshots may exceed the quota by this factor, so that a full space can still change its members, and shrink. */
    private static final int HEADROOM = 2;

    /** Only an administrator can end a flood of acts, so its revocations may take still more. */
    private static final int REVOCATION_HEADROOM = 3;

    private final Identity identity;
    private final RandomGenerator random;
    private final LongSupplier bytesMax;
    private final boolean hasDisk;

    private final ActLog log;
    private final Feeds feeds;
    private final Keyring keyring;
    private final Hearsay hearsay;
    private Roster roster;
    private final NavigableMap<Bytes, Position> items = new TreeMap<>();
    private final Set<Session> sessions = new LinkedHashSet<>();
    private final Set<Feed> grown = new LinkedHashSet<>();
    private final Map<Bytes, Boolean> seenSignals = BoundedMap.fifo(4096);
    private final List<Signal> signals = new ArrayList<>();
    private @Nullable Act join;
    /** The member list for which {@link #writingKey} is current and shared. */
    private @Nullable Roster keyedRoster;

    private Bytes writingKey = Bytes.EMPTY;

    private List<Bytes> unsaved = new ArrayList<>();
    private long version;
    private long durableVersion;
    private long mark = 1;
    private long markOfOwnChanges;
    private long actBytes;
    /** Whether new commits may have completed a compaction. */
    private boolean compactionDue;

    private boolean skippedRecords;

    private long dropped;

    /** @param bytesMax the approximate memory up to which the replica takes commits */
    public Replica(Bytes space, Identity identity, RandomGenerator random, long bytesMax, boolean hasDisk) {
        this(space, identity, random, () -> bytesMax, hasDisk);
    }

    /** Creates a replica whose limit depends on others. */
    public Replica(Bytes space, Identity identity, RandomGenerator random, LongSupplier bytesMax, boolean hasDisk) {
        this.identity = identity;
        this.random = random;
        this.bytesMax = bytesMax;
        this.hasDisk = hasDisk;
        log = new ActLog(space);
        feeds = new Feeds(log);
        keyring = new Keyring(log, identity);
        roster = new Roster(log);
        hearsay = new Hearsay(this);
    }

    public Identity identity() {
        return identity;
    }

    public RandomGenerator random() {
        return random;
    }

    public ActLog log() {
        return log;
    }

    public Feeds feeds() {
        return feeds;
    }

    public Keyring keyring() {
        return keyring;
    }

    public Hearsay hearsay() {
        return hearsay;
    }

    /** Returns the member list, which is a new object after each new act. */
    public Roster roster() {
        return roster;
    }

    /** Returns this device's seat, or empty if it is not a member. */
    public Optional<Roster.Seat> seat() {
        return roster.seatOf(identity.publicKey());
    }

    public boolean isMember(Bytes device) {
        return roster.seatOf(device).isPresent();
    }

    public long bytesMax() {
        return bytesMax.getAsLong();
    }

    /** Returns how many more bytes of commits fit. */
    public long freeBytes() {
        return bytesMax() - bytes();
    }

    /** Returns the approximate memory use that the quota limits. The snapshots that wait for their compaction take only headroom. */
    public long bytes() {
        return actBytes + feeds.bytes() - feeds.waitingBytes();
    }

    /** Returns the number of malformed or unauthorized items and messages so far. */
    public long dropped() {
        return dropped;
    }

    public void countDropped() {
        dropped++;
    }

    /** Returns the feeds that have grown since the last call. */
    public List<Feed> takeGrown() {
        List<Feed> all = List.copyOf(grown);
        grown.clear();
        return all;
    }

    // ---- sessions

    /** Starts a session with the device that has this public key. */
    public Session open(Bytes device, boolean calling) {
        Session session = new Session(this, device, calling);
        sessions.add(session);
        session.endUnlessMember(/* byItself= */ false);
        return session;
    }

    public Set<Session> sessions() {
        return Collections.unmodifiableSet(sessions);
    }

    void forget(Session session) {
        sessions.remove(session);
    }

    NavigableMap<Bytes, Position> items() {
        return items;
    }

    /** Returns a number that each neighbour confirms once it has all that this replica has now. Each own change raises it. */
    public long mark() {
        return mark;
    }

    /** Returns the mark that covers all that this device has written in this run. */
    public long markOfOwnChanges() {
        return markOfOwnChanges;
    }

    /** Raises the {@link #mark}, and returns it. */
    public long raiseMark() {
        return ++mark;
    }

    /** Makes the sessions that this replica calls ask for a seat. */
    public void join(Bytes invitation, Identity invitationKey) {
        int attempt = (int) roster.all(Body.Join.class).stream()
                .filter(entry -> entry.device().equals(identity.publicKey()))
                .count();
        join = Act.join(identity, invitation, invitationKey, attempt);
    }

    public boolean isJoining() {
        return join != null && log.find(join.id()).isEmpty();
    }

    List<Bytes> introduction() {
        List<Bytes> acts = new ArrayList<>(Admission.introduction(log));
        if (join != null && isJoining()) {
            acts.add(join.encoded());
        }
        return acts;
    }

    List<Bytes> proofOfRemoval(Bytes device) {
        return Admission.proofOfRemoval(log, roster, device);
    }

    /** Takes the acts of a caller if that is a member with them, and otherwise changes nothing. */
    Optional<Refusal> admit(Bytes device, List<Bytes> acts, long epochMs) {
        int known = log.entries().size();
        Optional<Refusal> refusal = Optional.empty();
        long added = 0;
        for (int i = 0; i < acts.size() && refusal.isEmpty(); i++) {
            int before = log.entries().size();
            refusal = add(acts.get(i), /* verified= */ false, added);
            added += log.entries().size() > before ? weightOf(acts.get(i)) : 0;
        }
        refusal = refusal.or(() -> Admission.check(log, known, device, epochMs));
        if (refusal.isPresent()) {
            log.truncate(known);
            return refusal;
        }
        List<Entry> taken =
                List.copyOf(log.entries().subList(known, log.entries().size()));
        onActs(known, null);
        taken.stream()
                .filter(entry ->
                        entry.body() instanceof Body.Join && entry.device().equals(device))
                .forEach(this::witness);
        shareKeys();
        return Optional.empty();
    }

    /** Takes each act that is authorized and fits, and returns whether all have fitted. */
    boolean receive(List<Bytes> acts, Session source) {
        int known = log.entries().size();
        boolean fitted = true;
        long added = 0;
        for (Bytes act : acts) {
            int before = log.entries().size();
            fitted &= !add(act, /* verified= */ false, added).equals(Optional.of(Refusal.FULL));
            added += log.entries().size() > before ? weightOf(act) : 0;
        }
        onActs(known, source);
        return fitted;
    }

    /**
     * Adds an act to the log only, or returns why not.
     *
     * @param pendingBytes the weight of the acts that have been added since {@link #onActs}
     */
    private Optional<Refusal> add(Bytes encoded, boolean verified, long pendingBytes) {
        try {
            Act act = Act.decode(encoded);
            if (!verified
                    && log.find(act.id()).isEmpty()
                    && (bytes() + pendingBytes + weightOf(encoded)) / headroomFor(act) > bytesMax()) {
                return Optional.of(Refusal.FULL);
            }
            log.add(act, verified);
            return Optional.empty();
        } catch (IllegalArgumentException unauthorized) {
            dropped++;
            return Optional.of(Refusal.UNKNOWN);
        }
    }

    private int headroomFor(Act act) {
        boolean ends = act.body() instanceof Body.Revoke revoke
                && act.admin().map(Grant.Kind.ADMIN::of).filter(roster::isLive).isPresent()
                && act.seat().flatMap(roster::seat).isPresent()
                && revoke.grants().stream().anyMatch(roster::isLive);
        return ends ? REVOCATION_HEADROOM : HEADROOM;
    }

    private static long weightOf(Bytes act) {
        return (long) ACT_WEIGHT * act.length();
    }

    /** Stores, forwards and applies the log's entries from an index onwards. */
    private void onActs(int first, @Nullable Session source) {
        List<Entry> added = log.entries().subList(first, log.entries().size());
        if (added.isEmpty()) {
            return;
        }
        for (Entry entry : added) {
            items.put(entry.id(), new Position(0, entry.id()));
            actBytes += weightOf(entry.act().encoded());
            save(recordOf(entry));
            for (Session session : sessions) {
                if (session != source) {
                    session.outbox.offer(entry);
                }
            }
        }
        boolean wasMember = seat().isPresent();
        roster = roster.updated();
        keyring.update();
        if (wasMember && seat().isEmpty()) {
            // A neighbour that hears of the removal from this device ends the session at the next mark.
            mark++;
        }
        sessions.forEach(session -> session.endUnlessMember(/* byItself= */ session == source));
        applyCompactions();
    }

    /** Applies the compactions whose snapshots have arrived. That is put off while more of them arrive. */
    void applyDueCompactions() {
        if (compactionDue) {
            applyCompactions();
        }
    }

    private void applyCompactions() {
        compactionDue = false;
        long resets = feeds.resets();
        for (Feed feed : feeds.update(roster)) {
            sessions.forEach(session -> session.outbox.onPruned(feed));
            if (feed.header().isSnapshot()) {
                items.remove(feed.id());
            } else {
                items.put(feed.id(), feed.summary());
                attach(feed);
            }
        }
        if (feeds.resets() > resets) {
            sessions.forEach(session -> session.refuse(Refusal.RESET));
        }
    }

    private void attach(Feed feed) {
        feeds.takeAttachable(feed).forEach(segment -> addToFeed(segment, /* verified= */ true));
    }

    void receive(Segment segment, Session source) {
        try {
            add(segment, /* verified= */ false, source);
        } catch (Feeds.Gap gap) {
            dropped++;
            source.onGap();
        } catch (IllegalArgumentException unauthorized) {
            dropped++;
        }
    }

    private void add(Segment segment, boolean verified, @Nullable Session source) {
        if (!segment.header().isSnapshot()) {
            applyDueCompactions();
        }
        Optional<Feeds.Growth> growth = addToFeed(segment, verified);
        if (growth.isPresent() || verified) {
            save(recordOf(growth.map(Feeds.Growth::added).orElse(segment)));
        }
        growth.ifPresent(added -> attach(added.feed()));
        if (source != null) {
            feeds.find(segment.header().id()).ifPresent(feed -> source.outbox.onReceived(feed, segment.end()));
        }
    }

    private Optional<Feeds.Growth> addToFeed(Segment segment, boolean verified) {
        boolean isSnapshot = segment.header().isSnapshot();
        Optional<Feeds.Growth> result = feeds.add(segment, verified, more -> {
            if (!verified
                    && (isSnapshot ? (bytes() + feeds.waitingBytes() + more) / HEADROOM : bytes() + more)
                            > bytesMax()) {
                throw new Full();
            }
        });
        result.ifPresent(growth -> {
            Feed feed = growth.feed();
            items.put(feed.id(), feed.summary());
            grown.add(feed);
            compactionDue |= isSnapshot;

            sessions.forEach(
                    session -> session.outbox.offer(feed, growth.added().start()));
        });
        return result;
    }

    /** Forwards a person's signal, and keeps it for {@link #takeSignals}, unless it has been here before. */
    void receive(Signal signal, Session source) {
        if (seenSignals.containsKey(signal.series())) {
            return;
        }
        if (roster.seat(signal.seat())
                .filter(author -> author.role() != Role.KEEPER && signal.isSignedBy(author.device()))
                .isEmpty()) {
            dropped++;
            return;
        }
        signals.add(signal);
        flood(signal, source);
    }

    /** Sends a signal to all neighbours but its source. */
    public void flood(Signal signal, @Nullable Session source) {
        seenSignals.put(signal.series(), true);
        sessions.stream().filter(session -> session != source).forEach(session -> session.offer(signal));
    }

    /** Returns the signals that have arrived since the last call. */
    public List<Signal> takeSignals() {
        List<Signal> all = List.copyOf(signals);
        signals.clear();
        return all;
    }

    // ---- this device's own changes

    /** Adds acts that this device has made. They are stored together. */
    public void addOwn(List<Act> acts) {
        int known = log.entries().size();
        acts.forEach(act -> log.add(act, /* verified= */ true));
        onActs(known, null);
        markOfOwnChanges = raiseMark();
    }

    /** Signs and adds an act of this device, which must be a member. */
    public Act author(Body body) {
        Act act = sign(body);
        addOwn(List.of(act));
        return act;
    }

    /** An administrator uses its grant for all that affects other persons. */
    Act sign(Body body) {
        Roster.Seat own = seat().orElseThrow();
        boolean routine = body instanceof Body.Witness
                || body instanceof Body.NewKey
                || body instanceof Body.ShareKey
                || (body instanceof Body.Invite invite && invite.role().isEmpty());
        Optional<Bytes> admin = roster.grantsOf(own.person(), Grant.Kind.ADMIN).stream()
                .filter(grant -> !routine)
                .map(Grant::act)
                .findFirst();
        return Act.signed(identity, Optional.of(own.id()), admin, body);
    }

    /** Adds a segment that this device has signed. */
    public void addOwn(Segment segment) {
        add(segment, /* verified= */ true, null);
        markOfOwnChanges = raiseMark();
    }

    /** Adds a compaction of this device, with its snapshots. They are stored together. */
    public void addOwn(Body.Compact compaction, List<Segment> snapshots) {
        author(compaction);
        snapshots.forEach(this::addOwn);
        applyDueCompactions();
    }

    /** Returns the id of a current key that every person's device can get, after making what is missing for that. */
    public Bytes keyForWriting() {
        if (keyedRoster != roster) {
            keyring.missingAct(roster, random).ifPresent(this::author);
            writingKey = keyring.current(roster).orElseThrow();
            keyedRoster = roster;
        }
        return writingKey;
    }

    /** Returns whether {@link #maintain} has work although the acts have not changed. */
    public boolean needsMaintenance() {
        return compactionDue || hearsay.isDue();
    }

    /** Does what any member owes the others after new acts: it passes keys on, and witnesses its own guests and others' compactions. */
    public void maintain() {
        hearsay.ask();
        applyDueCompactions();
        Optional<Bytes> own = seat().map(Roster.Seat::id);
        for (Entry entry : feeds.compactions().pending()) {
            if (own.filter(Compactions.bodyOf(entry).witnesses()::contains).isPresent()) {
                witness(entry);
            }
        }
        for (Entry entry : roster.all(Body.Join.class)) {
            if (own.isPresent()
                    && log.get(((Body.Join) entry.body()).invitation())
                            .act()
                            .seat()
                            .equals(own)) {
                witness(entry);
            }
        }
        shareKeys();
    }

    private void shareKeys() {
        if (!keyring.isEmpty()
                && seat().filter(own -> own.role() != Role.KEEPER).isPresent()) {
            keyForWriting();
        }
    }

    private void witness(Entry seen) {
        Body.Witness body = new Body.Witness(seen.id());
        Optional<Bytes> own = seat().map(Roster.Seat::id);
        if (own.isPresent()
                && !roster.isVoid(seen)
                && log.find(Act.idOf(own, Optional.empty(), body)).isEmpty()) {
            author(body);
        }
    }

    // ---- storage

    private void save(Bytes record) {
        unsaved.add(record);
        version++;
    }

    /** Returns the records that the driver must append to its journal, all or none, to store {@link #version}. */
    public List<Bytes> takeUnsaved() {
        List<Bytes> records = unsaved;
        unsaved = new ArrayList<>();
        return records;
    }

    /** Returns a number that grows with each record. */
    public long version() {
        return version;
    }

    public void onDurable(long stored) {
        durableVersion = Math.max(durableVersion, stored);
    }

    /** Returns whether a version is on the disk, if there is one. */
    public boolean isDurable(long wanted) {
        return !hasDisk || wanted <= durableVersion;
    }

    boolean hasDisk() {
        return hasDisk;
    }

    /** Returns records that can replace all earlier ones. */
    public List<Bytes> snapshot() {
        List<Bytes> records = new ArrayList<>();
        log.entries().forEach(entry -> records.add(recordOf(entry)));
        feeds.segments().forEach(segment -> records.add(recordOf(segment)));
        return records;
    }

    /** Adds stored records. One that depends on a lost act is dropped, and other replicas supply both again. */
    public void restore(List<Bytes> records) {
        int known = log.entries().size();
        int waiting = unsaved.size();
        List<Segment> segments = new ArrayList<>();
        for (Bytes record : records) {
            Bytes content = record.slice(1, record.length());
            if (record.at(0) == ACT_RECORD) {
                var unused = add(content, /* verified= */ true, 0);
                continue;
            }
            try {
                Wire.require(record.at(0) == SEGMENT_RECORD, "a record is of an unknown kind");
                segments.add(Segment.read(new ByteReader(content.backingArray())));
            } catch (IllegalArgumentException malformed) {
                dropped++;
            }
        }
        onActs(known, null);
        segments.sort(Comparator.comparing(segment -> !segment.header().isSnapshot()));
        for (Segment segment : segments) {
            try {
                if (!segment.header().isSnapshot()) {
                    applyDueCompactions();
                }
                Optional<Feeds.Growth> growth = addToFeed(segment, /* verified= */ true);
                growth.ifPresent(added -> attach(added.feed()));
                skippedRecords |= growth.isEmpty();
            } catch (IllegalArgumentException orphan) {
                dropped++;
            }
        }
        applyDueCompactions();
        unsaved.subList(waiting, unsaved.size()).clear();
    }

    /** Returns whether {@link #restore} has met commits that it could not add, such as those below a floor. */
    public boolean hasSkippedRecords() {
        return skippedRecords;
    }

    private static Bytes recordOf(Entry entry) {
        return Bytes.concat(Bytes.of((byte) ACT_RECORD), entry.act().encoded());
    }

    private static Bytes recordOf(Segment segment) {
        return Wire.encode(out -> {
            out.u8(SEGMENT_RECORD);
            segment.write(out);
        });
    }
}
