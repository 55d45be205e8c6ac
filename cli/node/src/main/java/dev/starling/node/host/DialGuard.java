package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.bootstrap.NoticeBoard;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps a host from using or admitting a machine whose removal it has missed. That machine would not tell, so the seeds and other members are
 * asked. One instance guards one direction. This class is thread-safe.
 *
 * <p>The host opens no service, and {@code ping}, {@code call}, {@code identify} and {@code perf} do not begin, until they have responded, or 250
 * ms after the first has. It waits at most 1 s for their connections, or 3 s before it listens at a forwarded port, and 2 s more for an
 * exchange.
 */
final class DialGuard {
    /** The time for which the other members' responses stay valid. */
    private static final long VALID_NS = Duration.ofSeconds(30).toNanos();

    private static final int ASKED_MAX = 16;
    private static final int SEEDS_MAX = 4;

    private record Started(FleetInquiry inquiry, long timeNs) {}

    private final ProfileHost profile;
    private final PeerId member;
    private final Predicate<Connection> exchange;
    private final Predicate<Connection> readNotices;
    private final Predicate<Member> decisive;
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final Set<PeerId> introduced = ConcurrentHashMap.newKeySet();
    private final Map<PeerId, Started> byTarget = new TreeMap<>();

    /**
     * @param member the identity for which the host acts
     * @param exchange exchanges the state with a member, and returns whether that has succeeded
     * @param readNotices does the same with a seed
     * @param decisive selects the members whose response shortens the wait for the others
     */
    DialGuard(
            ProfileHost profile,
            PeerId member,
            Predicate<Connection> exchange,
            Predicate<Connection> readNotices,
            Predicate<Member> decisive) {
        this.profile = profile;
        this.member = member;
        this.exchange = exchange;
        this.readNotices = readNotices;
        this.decisive = decisive;
    }

    /** Discards the earlier responses, and awaits every source again. */
    synchronized void forget() {
        byTarget.clear();
        silent.clear();
    }

    /** Discards the earlier responses about one member. */
    synchronized void forget(PeerId target) {
        byTarget.remove(target);
    }

    /** Blocks until the others have been asked about a member that calls. The host's rules then reflect their responses. */
    void holdCaller(PeerId caller, Duration wait) {
        FleetState state = profile.refresh().fleet();
        if (isOtherMember(caller, state)) {
            inquiryFor(caller, state).await(wait);
        }
    }

    private boolean isOtherMember(PeerId peer, FleetState state) {
        return state.self().filter(member::equals).isPresent()
                && state.others().stream().anyMatch(one -> one.id().equals(peer));
    }

    /**
     * Blocks until the other members have been asked about a member, and throws with {@code UNKNOWN_PEER} if the fleet has removed it.
     *
     * @param dial connects to the target meanwhile. It does not run for a peer that is not a member
     * @param wait how long after the dial the other members may take to connect
     */
    void verify(PeerId target, Runnable dial, Duration wait) {
        FleetState state = requireNotRemoved(target);
        if (!isOtherMember(target, state)) {
            return;
        }
        FleetInquiry inquiry = inquiryFor(target, state);
        try {
            dialAsMember(target, dial);
        } catch (PeerException e) {
            requireNotRemoved(target);
            throw e;
        }
        inquiry.await(wait);
        requireNotRemoved(target);
    }

    /** A member that was off when this machine joined refuses it until it has the list, which this machine can bring. */
    private void dialAsMember(PeerId target, Runnable dial) {
        try {
            dial.run();
        } catch (PeerException e) {
            if (!e.subcode().equals(Optional.of(PeerException.ACCESS_DENIED)) || !introduceTo(target)) {
                throw e;
            }
            dial.run();
        }
    }

    /** Exchanges the state with a member unless this method has already done so, and returns whether that has succeeded now. */
    private boolean introduceTo(PeerId target) {
        return !introduced.contains(target)
                && DirectConnections.preferred(profile.peer(), target)
                        .or(() -> profile.peer().connections().stream()
                                .filter(one -> one.remote().equals(target))
                                .findFirst())
                        .filter(exchange)
                        .map(_ -> introduced.add(target))
                        .orElse(false);
    }

    private FleetState requireNotRemoved(PeerId target) {
        FleetState state = profile.refresh().fleet();
        if (state.revoked().contains(target)) {
            throw new PeerException(
                    PeerException.Code.UNKNOWN_PEER,
                    state.nameOf(target)
                            + " has been removed from your fleet; 'starling fleet list' shows its machines");
        }
        return state;
    }

    /** Asks again about the members that have been dialed, for a host that no member notifies. */
    synchronized void repeat(FleetState state) {
        byTarget.keySet().removeAll(state.revoked());
        byTarget.replaceAll((target, last) -> isRecent(last) ? last : start(target, state));
    }

    private synchronized FleetInquiry inquiryFor(PeerId target, FleetState state) {
        Started last = byTarget.get(target);
        if (last == null || !isRecent(last) || last.inquiry().hasFailed()) {
            last = start(target, state);
            byTarget.put(target, last);
        }
        return last.inquiry();
    }

    private boolean isRecent(Started started) {
        return nowNs() - started.timeNs() < VALID_NS;
    }

    private long nowNs() {
        return ProtocolHost.of(profile.peer()).eventLoop().nowNs();
    }

    /** A key holder knows of a removal first. The rest of the order differs between callers, which spreads the load. */
    private Started start(PeerId target, FleetState state) {
        Set<PeerId> connected =
                profile.peer().connections().stream().map(Connection::remote).collect(Collectors.toSet());
        String caller = profile.peer().peerId().toString();
        List<FleetInquiry.Source> asked = state.others().stream()
                .filter(one -> !one.id().equals(target))
                .sorted(Comparator.comparing((Member one) -> !one.heldKey())
                        .thenComparing(one -> !connected.contains(one.id()))
                        .thenComparingInt(one -> Integer.reverse((one.id() + caller).hashCode())))
                .limit(ASKED_MAX)
                .map(one -> new FleetInquiry.Source(
                        one.id().toString(),
                        timeout -> one.ticket().connect(profile.peer(), timeout),
                        exchange,
                        decisive.test(one)))
                .toList();
        FleetInquiry inquiry = new FleetInquiry(profile.peer(), seeds(target), asked, silent);
        inquiry.start();
        return new Started(inquiry, nowNs());
    }

    /** Returns the connected seeds, or else the configured ones. */
    private List<FleetInquiry.Source> seeds(PeerId target) {
        ProtocolHost host = ProtocolHost.of(profile.peer());
        Map<String, Function<Duration, Connection>> dials = new LinkedHashMap<>();
        List<HostConnection> connected = host.connections().stream()
                .filter(one -> host.isBootstrapPeer(one.remote()))
                .toList();
        connected.stream()
                .filter(one -> !one.remote().equals(target))
                .filter(one -> !one.identified().isDone() || one.supportsProtocol(NoticeBoard.PROTOCOL))
                .forEach(one -> dials.put("seed " + one.remote(), _ -> one));
        if (connected.isEmpty()) {
            host.bootstrap()
                    .forEach(address -> dials.put(
                            address.toString(), timeout -> profile.peer().connect(address, timeout)));
        } else {
            silent.removeAll(dials.keySet());
        }
        return dials.entrySet().stream()
                .limit(SEEDS_MAX)
                .map(seed ->
                        new FleetInquiry.Source(seed.getKey(), seed.getValue(), readNotices, /* decisive= */ false))
                .toList();
    }
}
