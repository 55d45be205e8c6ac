package dev.starling.testbed.overlay;

import dev.starling.core.Endpoint;
import dev.starling.filesharing.napster.NapsterEvent;
import dev.starling.filesharing.napster.NapsterMessage;
import dev.starling.filesharing.napster.live.NapsterPeer;
import dev.starling.filesharing.napster.live.NapsterServerRunner;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.World;
import dev.starling.testbed.observe.Edge;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An overlay of a Napster server and its clients. In each round, some clients search and download some of the results.
 */
final class NapsterOverlay implements RunningOverlay {
    /** The server's number in the visualization. Clients are numbered from 0. */
    private static final int SERVER = -1;

    private final World world;
    private final OverlaySettings settings;
    private final TrafficCounter traffic;
    private final Downloads downloads;
    private final SplittableRandom random;
    private final SyntheticFiles stock;
    private final SearchWorkload searches;
    private final NapsterServerRunner server;
    private final TreeMap<Integer, NapsterPeer> clients = new TreeMap<>();
    private final Map<Integer, HopRecorder> paths = new ConcurrentHashMap<>();
    private boolean serverUp = true;
    private int nextNumber;

    NapsterOverlay(World world, OverlaySettings settings, TrafficCounter traffic, Downloads downloads) {
        this.world = world;
        this.settings = settings;
        this.traffic = traffic;
        this.downloads = downloads;
        random = new SplittableRandom(settings.seed());
        stock = new SyntheticFiles(settings.peers());
        searches = new SearchWorkload(stock, random.split());
        server = new NapsterServerRunner(world, settings.listenHost(), random.split(), traffic);
    }

    @Override
    public int add() {
        int number = nextNumber++;
        List<Integer> shared = searches.share(number);
        NapsterPeer client = new NapsterPeer(
                world,
                number,
                settings.listenHost(),
                server.address(),
                shared.stream().map(stock::tune).toList(),
                stock.shared(shared),
                random.split(),
                traffic,
                new NapsterPeer.Listener() {
                    @Override
                    public void found(NapsterPeer peer, NapsterEvent.Found found) {
                        NapsterOverlay.this.found(peer, found);
                    }

                    @Override
                    public void accepted(NapsterPeer peer, NapsterMessage.DownloadAccepted where) {
                        NapsterOverlay.this.accepted(peer, where);
                    }
                });
        clients.put(number, client);
        client.join();
        return number;
    }

    private void found(NapsterPeer peer, NapsterEvent.Found found) {
        SearchWorkload.Search search = searches.of(peer.number).orElse(null);
        if (search == null || !found.words().equals(stock.query(search.file))) {
            return;
        }
        for (NapsterMessage.Result result : found.results()) {
            if (!result.nick().equals(NapsterPeer.nick(peer.number))) {
                answered(peer.number, result.nick());
                if (searches.found(search, world.elapsed().toNanos(), 1)) {
                    peer.fetch(result.nick(), result.tune().file());
                }
                return;
            }
        }
    }

    private void answered(int asker, String nick) {
        HopRecorder path = paths.get(asker);
        if (path != null) {
            long nowNs = world.elapsed().toNanos();
            path.step(nowNs, asker, SERVER, 1, 0);
            for (int number = 0; number < nextNumber; number++) {
                if (NapsterPeer.nick(number).equals(nick)) {
                    path.step(nowNs, SERVER, number, 2, 0);
                }
            }
            path.ends("found");
        }
    }

    private void accepted(NapsterPeer peer, NapsterMessage.DownloadAccepted where) {
        int file = stock.file(where.file());
        if (file >= 0) {
            downloads.begin(
                    peer.links,
                    stock.wanted(file),
                    new Endpoint(where.ip(), where.port()),
                    Downloads.napster(NapsterPeer.nick(peer.number)));
        }
    }

    /** Returns whether all clients are logged in, or the server is down. */
    @Override
    public boolean settled() {
        return !serverUp || clients.values().stream().allMatch(NapsterPeer::isLoggedIn);
    }

    @Override
    public void kill(int number) {
        NapsterPeer client = clients.remove(number);
        if (client != null) {
            downloads.abandon(client.links);
            client.close();
        }
    }

    @Override
    public void killServer() {
        serverUp = false;
        server.close();
    }

    @Override
    public boolean isServerDown() {
        return !serverUp;
    }

    @Override
    public SortedSet<Integer> alive() {
        return new TreeSet<>(clients.keySet());
    }

    @Override
    public int linkEnds() {
        return (int) clients.values().stream().filter(NapsterPeer::isLoggedIn).count();
    }

    @Override
    public void begin() {
        paths.clear();
        for (SearchWorkload.Search search : searches.begin(
                clients.keySet(), this::isLoggedIn, world.elapsed().toNanos())) {
            NapsterPeer asker = clients.get(search.asker);
            if (asker != null) {
                paths.put(search.asker, searches.path(search));
                // A client that is not logged in would wait half a minute for a response and skip later searches.
                if (asker.isLoggedIn()) {
                    asker.search(stock.query(search.file));
                }
            }
        }
    }

    private boolean isLoggedIn(int number) {
        NapsterPeer client = clients.get(number);
        return client != null && client.isLoggedIn();
    }

    @Override
    public Reach reach() {
        return searches.reach(clients.keySet());
    }

    /** Returns the server, its logged-in clients, and the peer that it returned for each search. */
    @Override
    public Scene scene() {
        List<OverlayPicture.Node> nodes = nodes();
        List<Edge> links = new ArrayList<>();
        if (serverUp) {
            nodes.addFirst(new OverlayPicture.Node(SERVER, Double.NaN, false, Double.NaN));
            clients.forEach((number, client) -> {
                if (client.isLoggedIn()) {
                    links.add(new Edge(SERVER, number));
                }
            });
        }
        return new Scene(nodes, links, SearchWorkload.walks(paths.values()), "");
    }

    @Override
    public void close() {
        alive().forEach(this::kill);
        server.close();
    }
}
