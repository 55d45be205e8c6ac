package dev.starling.internal.torrent.client;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.HostLookup;
import dev.starling.internal.torrent.tracker.Announce;
import dev.starling.internal.torrent.tracker.UdpTrackerMachine;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Announces to UDP trackers (BEP 15). The addresses of a tracker's name are tried a second apart, and the first answer counts. */
final class UdpTrackers implements AutoCloseable {
    private static final int DATAGRAM_BYTES_MAX = 8 << 10;
    private static final int ADDRESSES_MAX = 8;
    private static final Duration NEXT_ADDRESS = Duration.ofSeconds(1);

    private static final Pattern AUTHORITY = Pattern.compile("(?:.*@)?\\[?([^\\[\\]]+)\\]?:([0-9]{1,5})");

    private final World world;
    private final LinkDriver links;
    private final IpAddress from;
    private final int key;
    private final Predicate<IpAddress> allowed;
    private final DatagramDriver datagrams;
    private final DatagramRun<UdpTrackerMachine.Request> ownFamily;
    private final Lock opening = new ReentrantLock();
    private @Nullable DatagramRun<UdpTrackerMachine.Request> otherFamily;
    private final AtomicLong tokens = new AtomicLong();
    private final Map<Long, Request> requests = new ConcurrentHashMap<>();

    /**
     * An announce in flight.
     *
     * @param remaining the number of addresses that have not failed yet
     */
    private record Request(Pending<Announce.Response> answer, AtomicInteger remaining) {
        void failed(String reason, boolean refused) {
            if (remaining.decrementAndGet() == 0 || refused) {
                answer.fail(new PeerException(PeerException.Code.UNREACHABLE, reason));
            }
        }
    }

    UdpTrackers(World world, LinkDriver links, IpAddress from, int key, Predicate<IpAddress> allowed) {
        this.world = world;
        this.links = links;
        this.from = from;
        this.key = key;
        this.allowed = allowed;
        datagrams = world.newDatagramDriver();
        ownFamily = open(from);
    }

    private DatagramRun<UdpTrackerMachine.Request> open(IpAddress local) {
        DatagramRun<UdpTrackerMachine.Request> run = datagrams.open(new DatagramJob<>(
                local.v4() == from.v4() ? "trackers" : "trackers-other-family",
                new UdpTrackerMachine(key),
                List.of(new Endpoint(local, 0)),
                DATAGRAM_BYTES_MAX,
                this::onResult,
                broken -> {}));
        run.begin();
        return run;
    }

    private DatagramRun<UdpTrackerMachine.Request> socketFor(IpAddress tracker) {
        if (tracker.v4() == from.v4()) {
            return ownFamily;
        }
        if (!from.isWildcard()) {
            throw new PeerException(
                    PeerException.Code.UNREACHABLE,
                    tracker + " cannot be reached from " + from
                            + ", which has another IP version; listen on all addresses to use it");
        }
        opening.lock();
        try {
            if (otherFamily == null) {
                otherFamily = open(IpAddress.parse(tracker.v4() ? "0.0.0.0" : "::"));
            }
            return otherFamily;
        } finally {
            opening.unlock();
        }
    }

    /** Blocks until the tracker answers; throws with the reason if it does not. */
    Announce.Response announce(URI tracker, Announce announce, Duration timeout) {
        List<Endpoint> addresses = allowedAddresses(tracker);
        String path = Objects.requireNonNullElse(tracker.getRawPath(), "")
                + (tracker.getRawQuery() == null ? "" : "?" + tracker.getRawQuery());
        long token = tokens.incrementAndGet();
        Request request = new Request(world.pending(), new AtomicInteger(addresses.size()));
        requests.put(token, request);
        try {
            for (int i = 0; i < addresses.size(); i++) {
                Endpoint at = addresses.get(i);
                try {
                    socketFor(at.ip()).command(new UdpTrackerMachine.Request(token, at, announce, path));
                } catch (PeerException noSocket) {
                    request.failed(String.valueOf(noSocket.getMessage()), /* refused= */ false);
                }
                Optional<Announce.Response> answer =
                        request.answer().await(i == addresses.size() - 1 ? timeout : NEXT_ADDRESS);
                if (answer.isPresent()) {
                    return answer.get();
                }
            }
            throw new PeerException(PeerException.Code.TIMEOUT, "no answer; the tracker is down, or UDP is blocked");
        } finally {
            requests.remove(token);
        }
    }

    private List<Endpoint> allowedAddresses(URI tracker) {
        Matcher authority = AUTHORITY.matcher(Objects.requireNonNullElse(tracker.getAuthority(), ""));
        if (!authority.matches()) {
            throw new IllegalArgumentException("a UDP tracker's URL needs a host and a port, as in udp://HOST:6969");
        }
        String host = authority.group(1);
        int port = Integer.parseInt(authority.group(2));
        List<Endpoint> all = host.matches("[0-9.]+|.*:.*")
                ? List.of(new Endpoint(IpAddress.parse(host), port))
                : resolve(host, port);
        List<Endpoint> usable = all.stream()
                .filter(at -> allowed.test(at.ip()))
                .sorted(Comparator.comparing(at -> at.ip().v4() != from.v4()))
                .limit(ADDRESSES_MAX)
                .toList();
        if (usable.isEmpty()) {
            throw new IllegalArgumentException(all.getFirst().ip()
                    + SettingHint.PRIVATE_ADDRESSES.after(
                            " is a private address; to contact it, allow private addresses"));
        }
        return usable;
    }

    private List<Endpoint> resolve(String name, int port) {
        return HostLookup.start(world, links, name, port)
                .await(HostLookup.TIMEOUT)
                .filter(all -> !all.isEmpty())
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.NOT_FOUND,
                        "the name " + name + " was not found; check the tracker's URL and the network"));
    }

    private void onResult(UdpTrackerMachine.Result result) {
        switch (result) {
            case UdpTrackerMachine.Result.Answered(long token, Announce.Response answer) ->
                Optional.ofNullable(requests.get(token))
                        .ifPresent(request -> request.answer().complete(answer));
            case UdpTrackerMachine.Result.Failed(long token, String reason, boolean refused) ->
                Optional.ofNullable(requests.get(token)).ifPresent(request -> request.failed(reason, refused));
        }
    }

    @Override
    public void close() {
        datagrams.close();
    }
}
