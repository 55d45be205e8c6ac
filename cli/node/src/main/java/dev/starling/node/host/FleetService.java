package dev.starling.node.host;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.host.bootstrap.NoticeBoard;
import dev.starling.internal.host.serving.StreamRetirement;
import dev.starling.node.fleet.CallerProof;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.fleet.SealedState;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Exchanges the fleet's state with each connected member, leaves removals at the seeds, and excludes the removed machines from a host. It works in
 * either world. This class is thread-safe.
 */
public final class FleetService {
    public static final String PROTOCOL = "/starling/fleet/1.0.0";

    /** The same exchange for a caller with a temporary identity, which sends a {@link CallerProof} instead of the tag. */
    private static final String DELEGATED_PROTOCOL = "/starling/fleet/delegated/1.0.0";

    /** Sends the state to a caller with a {@link CallerProof} of the fleet key, and changes nothing. */
    static final String READ_PROTOCOL = "/starling/fleet/read/1.0.0";

    private static final int HASH_BYTES = 32;
    private static final byte EQUAL = 0;
    private static final byte DIFFERENT = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration BAN = Duration.ofMinutes(10);

    /** How often the notices are read while a member uses a service. Its connections may have outlasted an outage that nothing has shown. */
    private static final Duration NOTICES_INTERVAL = Duration.ofMinutes(1);

    private static final int UNLISTED_CALLERS_MAX = 4;
    private static final Backoff RETRIES = Backoff.exponential(
            Duration.ofMillis(500).toNanos(), Duration.ofSeconds(30).toNanos());

    /** The exchanges on one connection. Each connection has its own, so that a failed path does not delay a working one. */
    private static final class Progress {
        Optional<Membership> delivered = Optional.empty();
        boolean running;
        int failures;
        long retryNs;
        long finishedNs;
    }

    private final ProfileHost profile;
    private final ProtocolHost host;
    private final Identity member;
    private final FleetState.Store store;
    private final Consumer<String> notes;
    private final DialGuard guard;
    private final CallerGuard callers;
    /** The visits to the seeds, by connection. */
    private final Map<Long, Progress> bySeed = new HashMap<>();

    private final Map<Long, Progress> byConnection = new HashMap<>();
    private final Set<PeerId> excluded = new HashSet<>();

    /** The exchanges with unlisted peers, the oldest first. Each is a new member, or a removed one under a new identity. */
    private final Deque<Stream> unlisted = new ArrayDeque<>();

    private Optional<Membership> stored = Optional.empty();
    private boolean storing;
    private boolean serving;
    private volatile Optional<String> problem = Optional.empty();

    /** @param notes receives each problem once, and must not block */
    public FleetService(ProfileHost profile, FleetState.Store store, Consumer<String> notes) {
        this(profile, profile.peer().identity(), store, notes);
    }

    /** @param member the identity for which the host acts, if its own is a temporary one */
    public FleetService(ProfileHost profile, Identity member, FleetState.Store store, Consumer<String> notes) {
        this.profile = profile;
        this.member = member;
        this.store = store;
        this.notes = notes;
        host = ProtocolHost.of(profile.peer());
        guard = new DialGuard(profile, member.peerId(), this::exchangeNow, this::readNotices, _ -> true);
        callers = new CallerGuard(
                host, new DialGuard(profile, member.peerId(), this::exchangeNow, this::readNotices, Member::heldKey));
        profile.guardCallers(callers);
    }

    /** Applies the current state, and starts the exchanges that are due. Call this about twice a second. */
    public synchronized void poll() {
        FleetState state = excludeRemoved();
        if (isOtherIdentity(state)) {
            report("this host does not have the identity that has joined the fleet, so it does not learn of removals;"
                    + " restart it with the profile's identity, or join again");
            return;
        }
        state.membership().ifPresent(this::storeIfChanged);
        callers.observe();
        state.active().ifPresent(this::spread);
        state.active().ifPresent(this::visitSeeds);
    }

    /** Like {@link #poll}, for a host that only dials. Such a host may have another identity on purpose. */
    public synchronized void pollAsDialer() {
        FleetState state = excludeRemoved();
        if (!isOtherIdentity(state)) {
            poll();
            guard.repeat(state);
        }
    }

    private boolean isOtherIdentity(FleetState state) {
        return state.self().filter(id -> !id.equals(member.peerId())).isPresent();
    }

    private boolean isDelegate() {
        return !member.peerId().equals(profile.peer().peerId());
    }

    /** Returns whether an exchange or a write is running, for which a command that ends should wait briefly. */
    public synchronized boolean isBusy() {
        return storing
                || byConnection.values().stream().anyMatch(progress -> progress.running)
                || bySeed.values().stream().anyMatch(progress -> progress.running);
    }

    /** Returns why this host may miss or forget a removal. */
    public Optional<String> problem() {
        return problem;
    }

    private synchronized void report(String sentence) {
        if (!problem.equals(Optional.of(sentence))) {
            problem = Optional.of(sentence);
            notes.accept(sentence);
        }
    }

    private FleetState excludeRemoved() {
        profile.guardDials(guard);
        FleetState state = profile.refresh().fleet();
        for (PeerId removed : state.revoked()) {
            if (excluded.add(removed)) {
                endStreams(removed);
                profile.endForwards(removed)
                        .forEach(local -> notes.accept(local + " is closed, because " + state.nameOf(removed)
                                + " has been removed from your fleet"));
            }
        }
        host.connections().stream()
                .map(Connection::remote)
                .filter(state.revoked()::contains)
                .forEach(removed -> host.eventLoop().execute(() -> disconnect(removed)));
        return state;
    }

    private void endStreams(PeerId removed) {
        host.findProtocol(StreamRetirement.class)
                .ifPresent(streams -> streams.endAll(removed, "the other side has been removed from the fleet"));
    }

    /** The rules already refuse the peer. If it is the seed, its circuits may be the only means to spread its own removal. */
    private void disconnect(PeerId removed) {
        endStreams(removed);
        if (!host.isBootstrapPeer(removed)) {
            profile.peer().ban(removed, BAN);
        }
    }

    private void storeIfChanged(Membership applied) {
        if (!storing && !stored.equals(Optional.of(applied))) {
            storing = true;
            host.spawn("fleet storage", () -> store(applied));
        }
    }

    /** The confirmation is published only through the store, so a member never confirms what a restart would undo. */
    private void store(Membership applied) {
        try {
            store.update(
                    state -> state.merge(applied.hasConfirmed(member.peerId()) ? applied : applied.confirm(member)));
            synchronized (this) {
                stored = Optional.of(applied);
                problem = Optional.empty();
            }
        } catch (PeerException e) {
            report("changes of the fleet apply only until this command ends: " + e.getMessage());
        } finally {
            synchronized (this) {
                storing = false;
            }
        }
    }

    private void spread(Membership known) {
        if (!serving && !isDelegate()) {
            serving = true;
            profile.peer().handle(PROTOCOL, this::respond);
            profile.peer().handle(DELEGATED_PROTOCOL, this::respondToDelegate);
            profile.peer().handle(READ_PROTOCOL, this::respondToKeyHolder);
        }
        List<HostConnection> members = host.connections().stream()
                .filter(one -> known.isMember(one.remote()) && one.supportsProtocol(protocol()))
                .toList();
        byConnection.keySet().retainAll(members.stream().map(Connection::number).collect(Collectors.toSet()));
        for (Connection connection : members) {
            Progress progress = byConnection.computeIfAbsent(connection.number(), _ -> new Progress());
            boolean due = progress.failures == 0 || host.eventLoop().nowNs() >= progress.retryNs;
            if (due && !progress.running && !progress.delivered.equals(Optional.of(known))) {
                progress.running = true;
                host.spawn("fleet", () -> finish(progress, request(connection, known)));
            }
        }
    }

    /** Reads the notices of each newly connected seed. A key holder also leaves the lists there whenever they change. */
    private void visitSeeds(Membership known) {
        List<HostConnection> seeds = host.connections().stream()
                .filter(one -> host.isBootstrapPeer(one.remote()) && one.supportsProtocol(NoticeBoard.PROTOCOL))
                .toList();
        bySeed.keySet().retainAll(seeds.stream().map(Connection::number).collect(Collectors.toSet()));
        boolean posts = !known.removed().isEmpty()
                && known.entry(member.peerId()).filter(Member::heldKey).isPresent();
        for (Connection seed : seeds) {
            Progress progress = bySeed.computeIfAbsent(seed.number(), _ -> new Progress());
            boolean due = progress.failures == 0 || host.eventLoop().nowNs() >= progress.retryNs;
            boolean current = progress.delivered
                    .filter(last -> !posts || last.hasSameLists(known))
                    .isPresent();
            if (due && !progress.running && (!current || needsNoticesAgain(progress, known))) {
                progress.running = true;
                host.spawn("fleet notices", () -> {
                    boolean posted = !posts || current || postNotice(seed, known);
                    finish(progress, readNotices(seed) && posted ? Optional.of(known) : Optional.empty());
                });
            }
        }
    }

    private boolean needsNoticesAgain(Progress progress, Membership known) {
        return host.eventLoop().nowNs() - progress.finishedNs >= NOTICES_INTERVAL.toNanos()
                && profile.usage().stream()
                        .anyMatch(one -> one.exposed() && one.connections() > 0 && known.isMember(one.peer()));
    }

    private boolean postNotice(Connection seed, Membership known) {
        try {
            if (NoticeBoard.post(seed, profile.peer().peerId(), member, idsOf(known), SealedState.seal(known))) {
                profile.storedAt(seed, known);
            }
            return true;
        } catch (PeerException e) {
            host.incrementCounter("fleet-exchange-failed");
            return false;
        }
    }

    private static List<PeerId> idsOf(Membership known) {
        return known.members().stream()
                .map(Member::id)
                .limit(Membership.MEMBERS_MAX)
                .toList();
    }

    /** Applies the lists that key holders have left at a seed, and returns whether the seed has responded. */
    private boolean readNotices(Connection seed) {
        Optional<Membership> known = profile.refresh().fleet().active();
        if (known.isEmpty()) {
            return false;
        }
        try {
            for (Bytes notice : NoticeBoard.fetch(seed, profile.peer().peerId(), member, idsOf(known.get()))) {
                SealedState.open(known.get().fleet(), notice).ifPresent(profile::anticipate);
            }
        } catch (PeerException e) {
            return false;
        }
        excludeRemovedNow();
        return true;
    }

    private synchronized void excludeRemovedNow() {
        FleetState state = excludeRemoved();
        if (!isOtherIdentity(state)) {
            state.membership().ifPresent(this::storeIfChanged);
        }
    }

    /** Runs an exchange even if none is due, and returns whether it has succeeded. */
    private boolean exchangeNow(Connection connection) {
        Progress progress;
        synchronized (this) {
            progress = byConnection.computeIfAbsent(connection.number(), _ -> new Progress());
            progress.running = true;
        }
        Optional<Membership> delivered =
                profile.refresh().fleet().active().flatMap(known -> request(connection, known));
        finish(progress, delivered);
        return delivered.isPresent();
    }

    private synchronized void finish(Progress progress, Optional<Membership> delivered) {
        progress.running = false;
        progress.finishedNs = host.eventLoop().nowNs();
        progress.delivered = delivered;
        progress.failures = delivered.isPresent() ? 0 : progress.failures + 1;
        progress.retryNs = host.eventLoop().nowNs() + RETRIES.delayNs(Math.max(1, progress.failures));
    }

    private String protocol() {
        return isDelegate() ? DELEGATED_PROTOCOL : PROTOCOL;
    }

    /** Returns the state that the other side now includes, or empty after a failure. */
    Optional<Membership> request(Connection connection, Membership known) {
        try (Stream stream = connection.open(TIMEOUT, protocol())) {
            stream.timeout(TIMEOUT);
            byte[] encoded = known.encode().toArray();
            PeerId caller = profile.peer().peerId();
            stream.write(
                    isDelegate()
                            ? CallerProof.sign(member, known.fleet(), caller).toArray()
                            : tag(known, caller));
            stream.write(Hashes.sha256(encoded));
            if (stream.readExactly(1)[0] != EQUAL) {
                stream.write(encoded);
                stream.closeWrite();
                receive(stream);
            }
            return Optional.of(known);
        } catch (PeerException e) {
            host.incrementCounter("fleet-exchange-failed");
            return Optional.empty();
        }
    }

    private static byte[] tag(Membership known, PeerId caller) {
        return Hashes.hmacSha256(known.fleet().toArray(), caller.bytes().toArray());
    }

    private void respond(Stream stream) {
        PeerId caller = stream.connection().remote();
        stream.timeout(TIMEOUT);
        byte[] tag = stream.readExactly(HASH_BYTES);
        profile.refresh()
                .fleet()
                .active()
                .filter(known -> MessageDigest.isEqual(tag, tag(known, caller)))
                .ifPresentOrElse(known -> serve(stream, known, caller), () -> refuse(stream));
    }

    private void respondToDelegate(Stream stream) {
        stream.timeout(TIMEOUT);
        Bytes proof = Bytes.wrap(stream.readExactly(CallerProof.BYTES));
        Optional<Membership> known = profile.refresh().fleet().active();
        known.flatMap(fleet -> CallerProof.verify(
                        proof, fleet.fleet(), stream.connection().remote()))
                .ifPresentOrElse(caller -> serve(stream, known.orElseThrow(), caller), () -> refuse(stream));
    }

    private void respondToKeyHolder(Stream stream) {
        stream.timeout(TIMEOUT);
        Bytes proof = Bytes.wrap(stream.readExactly(CallerProof.BYTES));
        profile.refresh()
                .fleet()
                .active()
                .filter(known -> CallerProof.isByFleetKey(
                        proof, known.fleet(), stream.connection().remote()))
                .ifPresentOrElse(known -> stream.write(known.encode().toArray()), () -> refuse(stream));
    }

    private void serve(Stream stream, Membership known, PeerId caller) {
        if (known.isMember(caller)) {
            exchange(stream, known, caller);
        } else {
            admitUnlisted(stream);
            try {
                exchange(stream, known, caller);
            } finally {
                synchronized (this) {
                    unlisted.remove(stream);
                }
            }
        }
    }

    /** The oldest exchange gives way, so that stalled ones can neither fill the memory nor keep a new member out. */
    private synchronized void admitUnlisted(Stream stream) {
        unlisted.add(stream);
        if (unlisted.size() > UNLISTED_CALLERS_MAX) {
            refuse(unlisted.remove());
        }
    }

    /** The caller's state comes first, because it may hold the list that admits the caller. */
    private void exchange(Stream stream, Membership known, PeerId caller) {
        boolean equal = Arrays.equals(
                stream.readExactly(HASH_BYTES), Hashes.sha256(known.encode().toArray()));
        stream.write(new byte[] {equal ? EQUAL : DIFFERENT});
        if (!equal) {
            receive(stream);
            profile.refresh()
                    .fleet()
                    .active()
                    .filter(merged -> merged.isMember(caller))
                    .ifPresentOrElse(merged -> stream.write(merged.encode().toArray()), () -> refuse(stream));
        }
    }

    private void refuse(Stream stream) {
        host.incrementCounter("fleet-caller-refused");
        stream.reset();
    }

    private void receive(Stream stream) {
        try {
            profile.anticipate(Membership.decode(Bytes.wrap(stream.readAll(Membership.ENCODED_BYTES_MAX))));
        } catch (IllegalArgumentException e) {
            host.incrementCounter("fleet-state-invalid");
            stream.reset();
            throw new PeerException(PeerException.Code.RESET, "a peer has sent an invalid state of the fleet", e);
        }
        poll();
    }
}
