package dev.starling.internal.torrent.client;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.host.runner.HostLookup;
import dev.starling.internal.host.runner.MachineRunner;
import dev.starling.internal.torrent.tracker.Announce;
import dev.starling.internal.torrent.tracker.Announcer;
import dev.starling.internal.torrent.tracker.HttpTracker;
import dev.starling.net.torrent.TorrentSource;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Predicate;

/** Announces a client's torrents to their HTTP and UDP trackers. */
final class TrackerClient implements AutoCloseable {
    private static final int WANTED = 100;
    private static final int NAMED_PEERS_MAX = 50;
    private static final int ADDRESSES_PER_NAME_MAX = 4;
    private static final int ANSWER_BYTES_MAX = 1 << 20;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration UDP_TIMEOUT = Duration.ofMinutes(2);

    private final World world;
    private final LinkDriver links;
    private final IpAddress from;
    private final int key;
    /** One instance, because the HTTP client reuses a connection only under the same filter. */
    private final Predicate<IpAddress> allowed;

    private final UdpTrackers udp;
    private final Map<Torrent, AnnounceState> followed = new ConcurrentHashMap<>();
    /** The "completed" and "stopped" announces in flight, which closing waits for because they are not repeated. */
    private final Set<Pending<Boolean>> finalAnnounces = new CopyOnWriteArraySet<>();

    /** The announce state of one torrent. Both maps are keyed by the tracker's URL. */
    private record AnnounceState(
            Bytes infoHash,
            Bytes peerId,
            int port,
            MachineRunner<Announcer.Input, Announcer.AnnounceRequest> run,
            Map<String, TorrentSource> statuses,
            Map<String, Bytes> trackerIds) {}

    /** A tracker's response, the number of its peers that have no IP address, and those of them that have a name. */
    private record Reply(Announce.Response response, int withoutAddress, List<HttpTracker.NamedPeer> named) {
        String status(int resolved) {
            int peers = response.peers().size() + withoutAddress;
            int skipped = withoutAddress - resolved;
            return "it named " + peers + (peers == 1 ? " peer" : " peers")
                    + (skipped == 0
                            ? ""
                            : "; skipped " + skipped + " with an unresolved host name or an invalid address");
        }
    }

    /**
     * Creates the announcer.
     *
     * @param from the listening address; trackers register the source address of an announce
     */
    TrackerClient(World world, LinkDriver links, IpAddress from, int key, boolean privateAddresses) {
        this.world = world;
        this.links = links;
        this.from = from;
        this.key = key;
        allowed = ip -> privateAddresses || isPublic(ip);
        udp = new UdpTrackers(world, links, from, key, allowed);
    }

    /** Registers a torrent and its trackers. */
    void register(Torrent torrent, Bytes infoHash, Bytes peerId, int port, List<List<String>> trackers) {
        if (trackers.isEmpty()) {
            torrent.announced();
            return;
        }
        Announcer announcer = new Announcer(trackers);
        MachineRunner<Announcer.Input, Announcer.AnnounceRequest> run = new MachineRunner<>(
                world,
                announcer,
                new Announcer.Input.Tick(),
                new SplittableRandom(peerId.hashCode() + (long) infoHash.hashCode()),
                ask -> send(torrent, ask));
        followed.put(
                torrent,
                new AnnounceState(
                        infoHash, peerId, port, run, new ConcurrentSkipListMap<>(), new ConcurrentHashMap<>()));
        run.start("trackers");
    }

    /** Starts to announce a torrent. */
    void begin(Torrent torrent) {
        AnnounceState one = followed.get(torrent);
        if (one != null) {
            one.run().submit(new Announcer.Input.Start());
        }
    }

    void completed(Torrent torrent) {
        AnnounceState one = followed.get(torrent);
        if (one != null) {
            one.run().submit(new Announcer.Input.Completed());
        }
    }

    Map<String, String> problems() {
        Map<String, String> problems = new TreeMap<>();
        followed.values().stream()
                .flatMap(one -> one.statuses().values().stream())
                .filter(TorrentSource::failed)
                .forEach(source -> problems.put(source.url(), source.status()));
        return problems;
    }

    /** Returns the latest status of each tracker that a torrent has been announced to. */
    List<TorrentSource> sources(Torrent torrent) {
        AnnounceState one = followed.get(torrent);
        return one == null ? List.of() : List.copyOf(one.statuses().values());
    }

    private static TorrentSource source(String tracker, String status, boolean failed) {
        return new TorrentSource("tracker", UrlText.redact(tracker), status, failed);
    }

    private void send(Torrent torrent, Announcer.AnnounceRequest ask) {
        Pending<Boolean> done = world.pending();
        if (ask.event() == Announce.Event.COMPLETED || ask.event() == Announce.Event.STOPPED) {
            finalAnnounces.add(done);
        }
        world.spawn("asks a tracker", () -> {
            try {
                ask(torrent, ask);
            } finally {
                finalAnnounces.remove(done);
                done.complete(true);
            }
        });
    }

    private void ask(Torrent torrent, Announcer.AnnounceRequest ask) {
        AnnounceState one = followed.get(torrent);
        if (one == null) {
            return;
        }
        Torrent.Progress progress = torrent.progress();
        long bytes = torrent.metainfo().map(known -> known.bytes()).orElse(progress.haveBytes() + 1);
        Announce announce = new Announce(
                one.infoHash(),
                one.peerId(),
                one.port(),
                progress.state().sent(),
                progress.state().received(),
                bytes - progress.haveBytes(),
                ask.event(),
                ask.event() == Announce.Event.STOPPED ? 0 : WANTED);
        one.statuses().putIfAbsent(ask.tracker(), source(ask.tracker(), "no answer yet", false));
        try {
            Reply reply = ask(one, ask.tracker(), announce);
            Announce.Response answer = reply.response();
            one.statuses()
                    .put(
                            ask.tracker(),
                            source(ask.tracker(), reply.status(reply.named().size()), false));
            torrent.addPeers(answer.peers(), false);
            one.run().submit(new Announcer.Input.Answered(ask.tracker(), answer.intervalSeconds()));
            if (!reply.named().isEmpty() && ask.event() != Announce.Event.STOPPED) {
                String status = reply.status(resolve(torrent, reply.named()));
                one.statuses().put(ask.tracker(), source(ask.tracker(), status, false));
            }
        } catch (PeerException | IllegalArgumentException e) {
            one.statuses().put(ask.tracker(), source(ask.tracker(), String.valueOf(e.getMessage()), true));
            one.run().submit(new Announcer.Input.Failed(ask.tracker()));
        }
        torrent.announced();
    }

    /** Passes each peer to the torrent as it resolves, where the usual address checks apply. Returns their number. */
    private int resolve(Torrent torrent, List<HttpTracker.NamedPeer> peers) {
        List<Pending<List<Endpoint>>> lookups = peers.stream()
                .limit(NAMED_PEERS_MAX)
                .map(peer -> HostLookup.start(world, links, peer.host(), peer.port()))
                .toList();
        lookups.forEach(lookup -> lookup.onValue(found ->
                torrent.addPeers(found.stream().limit(ADDRESSES_PER_NAME_MAX).toList(), false)));
        return (int) lookups.stream()
                .filter(lookup ->
                        !lookup.await(HostLookup.TIMEOUT).orElse(List.of()).isEmpty())
                .count();
    }

    private Reply ask(AnnounceState one, String tracker, Announce announce) {
        URI address = UrlText.toUri(tracker);
        String scheme = address.getScheme().toLowerCase(Locale.ROOT);
        return switch (scheme) {
            case "http", "https" -> byHttp(one, address.toString(), announce);
            case "udp" ->
                new Reply(
                        udp.announce(
                                address,
                                announce,
                                announce.event() == Announce.Event.STOPPED ? STOP_TIMEOUT : UDP_TIMEOUT),
                        0,
                        List.of());
            default -> throw new IllegalArgumentException("only http://, https:// and udp:// trackers are supported");
        };
    }

    private Reply byHttp(AnnounceState one, String tracker, Announce announce) {
        String url =
                HttpTracker.announceUrl(tracker, announce, key, one.trackerIds().getOrDefault(tracker, Bytes.EMPTY));
        byte[] body;
        try {
            body = links.fetch(request(URI.create(url), ANSWER_BYTES_MAX));
        } catch (PeerException e) {
            Optional<String> reason = e.getCause() instanceof HttpStatusException status
                    ? HttpTracker.failureReason(status.body())
                            .map(why -> "the tracker answers with status " + status.status() + ": " + why)
                    : Optional.empty();
            throw reason.isPresent() ? new PeerException(e.code(), reason.get(), e) : e;
        }
        Announce.Response answer = HttpTracker.parseResponse(body);
        HttpTracker.trackerId(body).ifPresent(id -> one.trackerIds().put(tracker, id));
        return new Reply(answer, HttpTracker.skippedPeers(body), HttpTracker.namedPeers(body));
    }

    /** Returns a request, with the address filter, for a URL from a torrent. */
    WebQuestion request(URI address, int bytesMax) {
        return new WebQuestion(address, allowed, bytesMax, from.isWildcard() ? Optional.empty() : Optional.of(from));
    }

    /**
     * Tests whether an address is public. A torrent's author must not be able to direct requests into the user's
     * network.
     */
    private static boolean isPublic(IpAddress named) {
        IpAddress ip = named.unwrapIpv4();
        return !(ip.isPrivate() || ip.isLoopback() || ip.isWildcard() || ip.isMulticastOrReserved());
    }

    private void awaitFinalAnnounces(Duration until) {
        for (Pending<Boolean> one : List.copyOf(finalAnnounces)) {
            Duration left = until.minus(world.elapsed());
            if (left.isPositive()) {
                one.await(left);
            }
        }
    }

    /** Sends "stopped" to the trackers and waits briefly for the responses. */
    @Override
    public void close() {
        Duration began = world.elapsed();
        // A "completed" that arrived after "stopped" would register this peer again.
        awaitFinalAnnounces(began.plus(Duration.ofNanos(STOP_TIMEOUT.toNanos() / 2)));
        followed.values().forEach(one -> one.run().submit(new Announcer.Input.Stop()));
        awaitFinalAnnounces(began.plus(STOP_TIMEOUT));
        followed.values().forEach(one -> one.run().close());
        udp.close();
    }
}
