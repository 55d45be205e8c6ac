package dev.starling.internal.torrent.client;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.host.runner.MachineRunner;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.swarm.TorrentInput;
import dev.starling.internal.torrent.swarm.WebSeed;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.net.torrent.TorrentSource;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Runs the web seeds of a torrent as peers of its swarm, a few at a time. One that fails makes room for the next on the list. */
final class WebSeeds implements AutoCloseable {
    /** The endpoint by which the swarm recognizes a web seed. */
    static final Endpoint NOWHERE = new Endpoint(IpAddress.ANY, 0);

    private static final int ACTIVE_MAX = 5;

    /** Fetches a range of a file, and blocks until it has arrived. */
    interface Web {
        byte[] fetch(String address, long begin, int bytes);
    }

    private record Server(String url, MachineRunner<WebSeed.Input, WebSeed.Output> run) {}

    private final World world;
    private final Web web;
    private final Consumer<TorrentInput> swarm;
    private final IntSupplier peerNumbers;
    private final Map<Integer, Server> active = new ConcurrentHashMap<>();
    private final Map<String, TorrentSource> statuses = new ConcurrentSkipListMap<>();
    private final Queue<String> untried = new ConcurrentLinkedQueue<>();
    /** The servers that were replaced after one failure. They get another turn when an active one is abandoned. */
    private final Queue<String> replaced = new ConcurrentLinkedQueue<>();

    private volatile @Nullable Metainfo torrent;

    WebSeeds(World world, Web web, Consumer<TorrentInput> swarm, IntSupplier peerNumbers) {
        this.world = world;
        this.web = web;
        this.swarm = swarm;
        this.peerNumbers = peerNumbers;
    }

    /** Adds servers to the list that {@link #begin} starts with. */
    void add(List<String> urls) {
        for (String given : urls) {
            String url = given.strip();
            if (url.isEmpty() || statuses.containsKey(url)) {
                continue;
            }
            boolean supported = url.matches("(?is)https?://.*");
            report(url, supported ? "not asked yet" : "only http:// and https:// are supported", !supported);
            if (supported) {
                untried.add(url);
            }
        }
    }

    void begin(Metainfo known) {
        add(known.webSeeds());
        torrent = known;
        for (int i = 0; i < ACTIVE_MAX; i++) {
            startNext();
        }
    }

    List<TorrentSource> sources() {
        return List.copyOf(statuses.values());
    }

    private void report(String url, String status, boolean failed) {
        statuses.put(url, new TorrentSource("web seed", UrlText.redact(url), status, failed));
    }

    private void startNext() {
        Metainfo known = torrent;
        String first = untried.poll();
        String url = first == null ? replaced.poll() : first;
        if (known == null || url == null) {
            return;
        }
        if (first != null) {
            report(url, "no answer yet", false);
        }
        int number = peerNumbers.getAsInt();
        WebSeed seed = new WebSeed(known, url);
        MachineRunner<WebSeed.Input, WebSeed.Output> run = new MachineRunner<>(
                world, seed, new WebSeed.Input.Tick(), new SplittableRandom(number), output -> perform(number, output));
        active.put(number, new Server(url, run));
        run.start("a web server");
        swarm.accept(new TorrentInput.Linked(number, NOWHERE, false, seed.handshake()));
        run.submit(new WebSeed.Input.Start());
    }

    private void perform(int number, WebSeed.Output output) {
        switch (output) {
            case WebSeed.Output.Say(WireMessage message) -> swarm.accept(new TorrentInput.Received(number, message));
            case WebSeed.Output.Fetch fetch -> world.spawn("asks a web server", () -> fetch(number, fetch));
            case WebSeed.Output.GiveUp giveUp -> replace(number);
        }
    }

    private void fetch(int number, WebSeed.Output.Fetch wanted) {
        Server server = active.get(number);
        if (server == null) {
            return;
        }
        byte[] bytes;
        try {
            bytes = web.fetch(wanted.address(), wanted.begin(), wanted.bytes());
        } catch (PeerException | IllegalArgumentException e) {
            failed(number, server, String.valueOf(e.getMessage()));
            return;
        }
        if (bytes.length != wanted.bytes()) {
            failed(number, server, "its file is shorter than the torrent says");
        } else if (active.containsKey(number)) {
            report(server.url(), "it sends data", false);
            server.run().submit(new WebSeed.Input.Fetched(bytes));
        }
    }

    private void failed(int number, Server server, String reason) {
        if (!active.containsKey(number)) {
            return;
        }
        report(server.url(), reason, true);
        if (untried.isEmpty()) {
            server.run().submit(new WebSeed.Input.Failed());
        } else {
            replaced.add(server.url());
            replace(number);
        }
    }

    private void replace(int number) {
        if (stop(number) != null) {
            swarm.accept(new TorrentInput.Unlinked(number));
            startNext();
        }
    }

    /** Passes on a message if the peer is a web seed. */
    void onMessage(int number, WireMessage message) {
        Server server = active.get(number);
        if (server != null) {
            server.run().submit(new WebSeed.Input.Said(message));
        }
    }

    /** Handles the swarm's decision to disconnect a peer, if it is a web seed. */
    void dropped(int number, String reason, boolean stillNeeded) {
        Server server = stop(number);
        if (server != null && stillNeeded) {
            report(server.url(), "no longer used: " + reason, true);
            world.spawn("starts a web seed", this::startNext);
        }
    }

    private @Nullable Server stop(int number) {
        Server server = active.remove(number);
        if (server != null) {
            server.run().close();
        }
        return server;
    }

    @Override
    public void close() {
        torrent = null;
        active.keySet().forEach(this::stop);
    }
}
