package dev.starling.internal.host.libp2p;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmOutput;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks connection requests and their results. IP addresses are dialed at once, and DNS names join the race as they
 * resolve. Every address that a remote peer has supplied passes {@link PeerBook#acceptable} after resolution. Runs on
 * the host's event loop.
 */
final class ConnectRequests {

    /**
     * Returns the source of the addresses that the remote peer reports. A relayed peer may be anywhere, so it gets the
     * least trust.
     */
    static Optional<IpAddress> addressSource(HostedConnection connection) {
        return connection.relayed()
                ? PeerBook.UNKNOWN_SOURCE
                : connection.remoteAddress().endpoint().map(Endpoint::ip).or(() -> PeerBook.UNKNOWN_SOURCE);
    }

    /** The callback for the result of a request. */
    interface Callback {
        void reached(HostedConnection connection);

        /** Called before {@link #failed} with the result of each attempt. */
        default void tried(List<SwarmOutput.Unreachable.Attempt> attempts) {}

        /** Called before {@link #failed} if a name server did not respond. */
        default void namesUnanswered() {}

        /** Called when a transport has connected to an address that may belong to this request, so that a handshake begins. */
        default void transportConnected(Multiaddr address) {}

        void failed(PeerException why);
    }

    /**
     * A connection request.
     *
     * @param peer the expected peer, or empty to accept any peer
     * @param source the remote peer that supplied {@code to}; empty if the application did
     * @param forceNew whether to dial a new connection even if one exists
     * @param trusted whether {@code to} certainly comes from the application. Protocols also dial what remote peers have told
     *     them, such as the relay in a circuit address, without naming a source
     * @param searches whether the peer is also searched for if {@code to} does not lead to it
     */
    record ConnectRequest(
            Optional<PeerId> peer,
            List<Multiaddr> to,
            Optional<IpAddress> source,
            boolean forceNew,
            long timeoutNs,
            Callback callback,
            boolean trusted,
            boolean searches) {
        ConnectRequest(
                Optional<PeerId> peer,
                List<Multiaddr> to,
                Optional<IpAddress> source,
                boolean forceNew,
                long timeoutNs,
                Callback callback) {
            this(peer, to, source, forceNew, timeoutNs, callback, false, false);
        }

        /** A request for addresses that the application has supplied. */
        ConnectRequest(Optional<PeerId> peer, List<Multiaddr> to, boolean forceNew, long timeoutNs, Callback callback) {
            this(peer, to, Optional.empty(), forceNew, timeoutNs, callback);
        }

        ConnectRequest with(long newTimeoutNs, Callback newCallback) {
            return new ConnectRequest(peer, to, source, forceNew, newTimeoutNs, newCallback, trusted, searches);
        }

        ConnectRequest asTrusted() {
            return new ConnectRequest(peer, to, source, forceNew, timeoutNs, callback, true, searches);
        }

        ConnectRequest withSearch() {
            return new ConnectRequest(peer, to, source, forceNew, timeoutNs, callback, trusted, true);
        }
    }

    private final LinkLoop home;
    private final NameResolver resolver;
    private final PeerBook book;
    private final LongSupplier tokens;
    private final Consumer<SwarmInput> swarm;
    private final Predicate<PeerId> connected;
    private final Predicate<Multiaddr> configured;
    private final Runnable rejected;
    private final Map<Long, PendingRequest> requests = new HashMap<>();

    /** The requests by the tokens of their unanswered {@link SwarmInput.Connect} inputs. */
    private final Map<Long, PendingRequest> byDial = new HashMap<>();
    /** The addresses without peer ids that the application has supplied, with the numbers of their open requests. */
    private final Map<Multiaddr, Integer> trusted = new HashMap<>();

    /**
     * @param tokens supplies numbers that are never used twice
     * @param configured tests whether dialing an address contacts only a peer that the application has configured
     * @param rejected counts an address that a remote peer was not allowed to supply
     */
    ConnectRequests(
            TransportRegistry links,
            PeerBook book,
            LongSupplier tokens,
            Consumer<SwarmInput> swarm,
            Predicate<PeerId> connected,
            Predicate<Multiaddr> configured,
            Runnable rejected) {
        home = links.hostLoop();
        resolver = new NameResolver(links);
        this.book = book;
        this.tokens = tokens;
        this.swarm = swarm;
        this.connected = connected;
        this.configured = configured;
        this.rejected = rejected;
    }

    NameResolver resolver() {
        return resolver;
    }

    /**
     * Starts a request.
     *
     * @param token a unique id for the request
     */
    void submit(long token, ConnectRequest spec) {
        PendingRequest request = new PendingRequest(token, spec);
        requests.put(token, request);
        request.begin();
    }

    /** Returns whether the application has supplied an address, rather than a remote peer or the peer store. */
    boolean isTrusted(Multiaddr address) {
        return trusted.containsKey(location(address));
    }

    static Multiaddr location(Multiaddr address) {
        return address.withoutPeerId().orElse(address);
    }

    void cancel(long token) {
        PendingRequest request = requests.get(token);
        if (request != null) {
            request.end();
        }
    }

    void reached(long dial, @Nullable HostedConnection connection) {
        PendingRequest request = takeRequest(dial);
        if (request == null) {
            return;
        }
        request.end();
        if (connection == null) {
            request.spec
                    .callback()
                    .failed(new PeerException(
                            PeerException.Code.UNREACHABLE,
                            "the connection ended at once; the other peer may"
                                    + " have rejected it or reached its connection limit"));
        } else {
            request.spec.callback().reached(connection);
        }
    }

    void unreachable(SwarmOutput.Unreachable why) {
        PendingRequest request = takeRequest(why.token());
        if (request != null) {
            request.failure = why;
            why.attempts().forEach(attempt -> request.attempts.putIfAbsent(attempt.address(), attempt));
            request.failIfExhausted();
        }
    }

    private @Nullable PendingRequest takeRequest(long dial) {
        PendingRequest request = byDial.remove(dial);
        if (request != null) {
            request.dials.remove(dial);
        }
        return request;
    }

    /** The state of one request, with its DNS lookups and its dials. */
    private final class PendingRequest {
        private final long token;
        private final ConnectRequest spec;
        private final long sinceNs = home.nowNs();
        private final Set<Long> dials = new LinkedHashSet<>();
        private final Map<Multiaddr, SwarmOutput.Unreachable.Attempt> attempts = new LinkedHashMap<>();
        private final List<Multiaddr> supplied = new ArrayList<>();
        private final Set<Multiaddr> dialedForCaller = new HashSet<>();
        private final Set<String> problems = new LinkedHashSet<>();
        private SwarmOutput.@Nullable Unreachable failure;
        private NameResolver.@Nullable Lookup lookup;
        private boolean resolving;
        private boolean namesUnanswered;

        PendingRequest(long token, ConnectRequest spec) {
            this.token = token;
            this.spec = spec;
        }

        void begin() {
            List<Multiaddr> known =
                    spec.peer().map(id -> book.addresses(id, sinceNs)).orElse(List.of());
            List<Multiaddr> names = Stream.concat(spec.to().stream(), known.stream())
                    .filter(NameResolver::hasDnsName)
                    .toList();
            List<Multiaddr> direct = permitted(
                    spec.to().stream()
                            .filter(to -> !NameResolver.hasDnsName(to))
                            .toList(),
                    spec.source());
            boolean isConnected =
                    !spec.forceNew() && spec.peer().filter(connected).isPresent();
            resolving = !isConnected && !names.isEmpty();
            if (!resolving || !direct.isEmpty() || !known.stream().allMatch(NameResolver::hasDnsName)) {
                dial(direct);
            }
            if (resolving && isOpen()) {
                lookup = resolver.resolve(names, spec.timeoutNs(), this::resolved, this::lookupEnded);
            }
        }

        private void resolved(Multiaddr name, List<Multiaddr> found) {
            if (spec.to().contains(name)) {
                List<Multiaddr> to = permitted(found, spec.source());
                if (!to.isEmpty()) {
                    dial(to);
                }
                return;
            }
            // The peer store does not record who supplied a name, so its names lead to public addresses only.
            List<Multiaddr> to = permitted(found, PeerBook.UNKNOWN_SOURCE);
            if (book.learned(spec.peer().orElseThrow(), to, PeerBook.UNKNOWN_SOURCE, home.nowNs()) > 0) {
                dial(List.of());
            }
        }

        private void lookupEnded(NameResolver.Result answer) {
            resolving = false;
            problems.addAll(answer.problems());
            if (answer.hasUnanswered()) {
                namesUnanswered = true;
                spec.callback().namesUnanswered();
            }
            if (dials.isEmpty() && failure == null) {
                // No name was usable. The swarm reports that, unless the peer has connected in the meantime.
                dial(List.of());
            } else {
                failIfExhausted();
            }
        }

        private List<Multiaddr> permitted(List<Multiaddr> addresses, Optional<IpAddress> source) {
            List<Multiaddr> permitted = new ArrayList<>();
            for (Multiaddr address : addresses) {
                if (source.isEmpty() || PeerBook.acceptable(address, source) || configured.test(address)) {
                    permitted.add(address);
                } else {
                    rejected.run();
                    problems.add(address + ": not dialed, because a remote peer may not supply such an address");
                }
            }
            return permitted;
        }

        private void dial(List<Multiaddr> to) {
            if (spec.trusted() && isOpen()) {
                for (Multiaddr address : to) {
                    supplied.add(location(address));
                    trusted.merge(location(address), 1, Integer::sum);
                }
            }
            to.forEach(address -> dialedForCaller.add(location(address)));
            long dial = tokens.getAsLong();
            dials.add(dial);
            byDial.put(dial, this);
            long leftNs = Math.max(1, spec.timeoutNs() - (home.nowNs() - sinceNs));
            swarm.accept(new SwarmInput.Connect(
                    dial, spec.peer(), to.stream().distinct().toList(), spec.forceNew(), leftNs));
        }

        private void failIfExhausted() {
            SwarmOutput.Unreachable last = failure;
            if (last == null || resolving || !dials.isEmpty()) {
                return;
            }
            end();
            SwarmOutput.Unreachable why =
                    new SwarmOutput.Unreachable(token, last.code(), last.reason(), List.copyOf(attempts.values()));
            spec.callback().tried(why.attempts());
            String message = text(why, List.copyOf(problems));
            spec.callback().failed(exception(message));
        }

        private PeerException exception(String message) {
            PeerException.Code code = PeerException.Code.UNREACHABLE;
            if (isWrongPeer()) {
                return PeerException.withSubcode(code, PeerException.WRONG_PEER, message);
            }
            return DialOutcome.subcode(attempts.values())
                    .or(() -> namesUnanswered ? Optional.of(Subcode.DNS_TIMEOUT) : Optional.empty())
                    .map(subcode -> subcode.exception(code, message))
                    .orElseGet(() -> new PeerException(code, message));
        }

        /** An outdated address in the peer store does not count while the peer may be at another one. */
        private boolean isWrongPeer() {
            List<Multiaddr> wrong = attempts.values().stream()
                    .filter(attempt -> CloseCode.WRONG_PEER.isAtAnyLayer(attempt.code()))
                    .map(attempt -> location(attempt.address()))
                    .toList();
            return !wrong.isEmpty()
                    && (wrong.size() == attempts.size() || wrong.stream().anyMatch(dialedForCaller::contains));
        }

        private boolean isOpen() {
            return requests.containsKey(token);
        }

        private void end() {
            requests.remove(token);
            supplied.forEach(address -> trusted.computeIfPresent(address, (key, open) -> open > 1 ? open - 1 : null));
            supplied.clear();
            if (lookup != null) {
                lookup.cancel();
            }
            List<Long> open = List.copyOf(dials);
            dials.clear();
            open.forEach(byDial::remove);
            open.forEach(dial -> swarm.accept(new SwarmInput.GiveUp(dial)));
        }
    }

    private static String text(SwarmOutput.Unreachable why, List<String> problems) {
        if (why.attempts().size() == 1 && problems.isEmpty()) {
            return text(why.attempts().getFirst());
        }
        List<String> parts = new ArrayList<>();
        if (!why.attempts().isEmpty() || problems.isEmpty()) {
            parts.add(why.reason());
        }
        why.attempts().forEach(attempt -> parts.add(text(attempt)));
        parts.addAll(problems);
        return String.join("; ", parts);
    }

    private static String text(SwarmOutput.Unreachable.Attempt attempt) {
        String address = attempt.address().toString();
        String text = attempt.reason().contains(address) ? attempt.reason() : address + ": " + attempt.reason();
        // Neither TCP nor the handshakes can carry the reason for a refusal.
        return CloseCode.RESET.is(attempt.code())
                ? text + " (a peer does that at a connection limit, which its log then names)"
                : text;
    }
}
