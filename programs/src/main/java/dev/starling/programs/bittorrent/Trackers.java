package dev.starling.programs.bittorrent;

import dev.starling.bittorrent.tracker.Announce;
import dev.starling.bittorrent.tracker.Announcer;
import dev.starling.bittorrent.tracker.HttpTracker;
import dev.starling.bittorrent.tracker.UdpTrackerMachine;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.DatagramJob;
import dev.starling.peer.link.DatagramRun;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.WebQuestion;
import dev.starling.programs.MachineRun;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;

/** Asks trackers for the peers of torrents, by HTTP and by datagrams. */
final class Trackers implements AutoCloseable {
    private static final int WANTED = 100;
    private static final int ANSWER_BYTES_MAX = 1 << 20;
    private static final int DATAGRAM_BYTES_MAX = 8 << 10;
    private static final Duration FAREWELL = Duration.ofSeconds(2);
    private static final Duration LOOKED_UP = Duration.ofSeconds(10);

    private final World world;
    private final LinkDriver links;
    private final IpAddress from;
    private final boolean privateAddresses;
    private final DatagramDriver datagrams;
    private final DatagramRun<UdpTrackerMachine.Question> udp;
    private final AtomicLong tokens = new AtomicLong();
    private final Map<Long, Pending<Announce.Answer>> questions = new ConcurrentHashMap<>();
    private final Map<Torrent, Followed> followed = new ConcurrentHashMap<>();
    private final Map<String, String> problems = new ConcurrentHashMap<>();
    /** Announcements under way that say "completed" or "stopped": nobody would repeat them. */
    private final Set<Pending<Boolean>> lastWords = new CopyOnWriteArraySet<>();

    private record Followed(
            Torrent torrent, Bytes infoHash, Bytes peerId, int port, MachineRun<Announcer.Input, Announcer.Ask> run) {}

    /** @param from where we are reached: trackers take the address that asks them for ours */
    Trackers(World world, LinkDriver links, IpAddress from, int key, boolean privateAddresses) {
        this.world = world;
        this.links = links;
        this.from = from;
        this.privateAddresses = privateAddresses;
        datagrams = world.datagrams();
        udp = datagrams.open(new DatagramJob<>(
                "trackers",
                new UdpTrackerMachine(key),
                List.of(new Endpoint(from, 0)),
                DATAGRAM_BYTES_MAX,
                this::told,
                broken -> {}));
        udp.begin();
    }

    /** Takes note of who is to be told of a torrent. */
    void follow(Torrent torrent, Bytes infoHash, Bytes peerId, int port, List<List<String>> trackers) {
        if (trackers.isEmpty()) {
            torrent.announced();
            return;
        }
        Announcer announcer = new Announcer(trackers);
        MachineRun<Announcer.Input, Announcer.Ask> run = new MachineRun<>(
                world,
                announcer,
                new Announcer.Input.Tick(),
                new SplittableRandom(peerId.hashCode() + (long) infoHash.hashCode()),
                ask -> send(torrent, ask));
        followed.put(torrent, new Followed(torrent, infoHash, peerId, port, run));
        run.start("trackers");
    }

    /** Tells them from now on. */
    void begin(Torrent torrent) {
        Followed one = followed.get(torrent);
        if (one != null) {
            one.run().give(new Announcer.Input.Start());
        }
    }

    void completed(Torrent torrent) {
        Followed one = followed.get(torrent);
        if (one != null) {
            one.run().give(new Announcer.Input.Completed());
        }
    }

    Map<String, String> problems() {
        return new TreeMap<>(problems);
    }

    private void send(Torrent torrent, Announcer.Ask ask) {
        Pending<Boolean> done = world.pending();
        if (ask.event() == Announce.Event.COMPLETED || ask.event() == Announce.Event.STOPPED) {
            lastWords.add(done);
        }
        world.spawn("asks a tracker", () -> {
            try {
                ask(torrent, ask);
            } finally {
                lastWords.remove(done);
                done.complete(true);
            }
        });
    }

    private void ask(Torrent torrent, Announcer.Ask ask) {
        Followed one = followed.get(torrent);
        if (one == null) {
            return;
        }
        Torrent.Progress progress = torrent.progress();
        long bytes = torrent.torrent().map(known -> known.bytes()).orElse(progress.haveBytes() + 1);
        Announce announce = new Announce(
                one.infoHash(),
                one.peerId(),
                one.port(),
                progress.state().sent(),
                progress.state().received(),
                bytes - progress.haveBytes(),
                ask.event(),
                ask.event() == Announce.Event.STOPPED ? 0 : WANTED);
        try {
            Announce.Answer answer = ask(ask.tracker(), announce);
            problems.remove(ask.tracker());
            torrent.found(answer.peers(), false);
            one.run().give(new Announcer.Input.Answered(ask.tracker(), answer.againSeconds()));
        } catch (PeerException | IllegalArgumentException e) {
            problems.put(ask.tracker(), String.valueOf(e.getMessage()));
            one.run().give(new Announcer.Input.Failed(ask.tracker()));
        }
        torrent.announced();
    }

    private Announce.Answer ask(String tracker, Announce announce) {
        URI address = URI.create(tracker);
        String scheme = String.valueOf(address.getScheme()).toLowerCase(Locale.ROOT);
        return switch (scheme) {
            case "http", "https" ->
                HttpTracker.answer(
                        links.fetch(question(URI.create(HttpTracker.question(tracker, announce)), ANSWER_BYTES_MAX)));
            case "udp" -> byDatagram(address, announce);
            default -> throw new IllegalArgumentException("a tracker of a kind that is not known: " + tracker);
        };
    }

    /** For an address that stands in a torrent. */
    WebQuestion question(URI address, int bytesMax) {
        return new WebQuestion(
                address, this::mayBeAsked, bytesMax, from.isAny() ? Optional.empty() : Optional.of(from));
    }

    /** Who writes a torrent must not make us talk to machines of the user's own network. */
    private boolean mayBeAsked(IpAddress named) {
        IpAddress ip = named.leadsTo();
        return privateAddresses || !(ip.isPrivate() || ip.isLoopback() || ip.isAny() || ip.isMulticastOrReserved());
    }

    private Announce.Answer byDatagram(URI tracker, Announce announce) {
        Endpoint at = endpoint(tracker);
        if (!mayBeAsked(at.ip())) {
            throw new IllegalArgumentException(at.ip() + " is a private address, which is asked with --private only");
        }
        long token = tokens.incrementAndGet();
        Pending<Announce.Answer> answer = world.pending();
        questions.put(token, answer);
        try {
            String path = Objects.requireNonNullElse(tracker.getRawPath(), "")
                    + (tracker.getRawQuery() == null ? "" : "?" + tracker.getRawQuery());
            udp.command(new UdpTrackerMachine.Question(token, at, announce, path));
            return answer.await(announce.event() == Announce.Event.STOPPED ? FAREWELL : Duration.ofMinutes(2))
                    .orElseThrow(() -> new PeerException(PeerException.Code.TIMEOUT, "no answer"));
        } finally {
            questions.remove(token);
        }
    }

    private Endpoint endpoint(URI tracker) {
        String host = tracker.getHost();
        if (host == null || tracker.getPort() < 1) {
            throw new IllegalArgumentException("no address of a tracker: " + tracker);
        }
        String plain = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        if (plain.matches("[0-9.]+|.*:.*")) {
            return new Endpoint(IpAddress.parse(plain), tracker.getPort());
        }
        Pending<Endpoint> found = world.pending();
        links.resolve(
                Multiaddr.parse("/dns4/" + plain + "/udp/" + tracker.getPort()),
                done -> done.addresses().stream()
                        .flatMap(one -> one.endpoint().stream())
                        .findFirst()
                        .ifPresentOrElse(
                                found::complete,
                                () -> found.fail(new PeerException(
                                        PeerException.Code.NOT_FOUND,
                                        "there is no " + plain + " " + done.problems()))));
        return found.await(LOOKED_UP)
                .orElseThrow(() -> new PeerException(PeerException.Code.TIMEOUT, plain + " is not found"));
    }

    private void told(UdpTrackerMachine.Told told) {
        switch (told) {
            case UdpTrackerMachine.Told.Answered(long token, Announce.Answer answer) -> {
                Pending<Announce.Answer> waiting = questions.get(token);
                if (waiting != null) {
                    waiting.complete(answer);
                }
            }
            case UdpTrackerMachine.Told.Failed(long token, String reason) -> {
                Pending<Announce.Answer> waiting = questions.get(token);
                if (waiting != null) {
                    waiting.fail(new PeerException(PeerException.Code.UNREACHABLE, reason));
                }
            }
        }
    }

    private void awaitLastWords(Duration until) {
        for (Pending<Boolean> one : List.copyOf(lastWords)) {
            Duration left = until.minus(world.elapsed());
            if (left.isPositive()) {
                one.await(left);
            }
        }
    }

    /** Says goodbye, and waits for that a little. */
    @Override
    public void close() {
        Duration began = world.elapsed();
        // A "completed" that came after the goodbye would put us on the tracker's list again.
        awaitLastWords(began.plus(Duration.ofNanos(FAREWELL.toNanos() / 2)));
        followed.values().forEach(one -> one.run().give(new Announcer.Input.Stop()));
        awaitLastWords(began.plus(FAREWELL));
        followed.values().forEach(one -> one.run().close());
        datagrams.close();
    }
}
