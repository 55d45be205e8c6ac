package dev.starling.programs.bittorrent;

import dev.starling.bittorrent.Metainfo;
import dev.starling.bittorrent.swarm.TorrentInput;
import dev.starling.bittorrent.swarm.WebSeed;
import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.programs.MachineRun;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/** The web servers that a torrent names, as peers of its swarm. */
final class WebSeeds implements AutoCloseable {
    private static final int SERVERS_MAX = 5;
    /** They have no address as peers have one. */
    private static final Endpoint NOWHERE = new Endpoint(IpAddress.ANY, 0);

    /** Gets a part of a file from the web; waits for it. */
    interface Web {
        byte[] fetch(String address, long begin, int bytes);
    }

    private final World world;
    private final Web web;
    private final Consumer<TorrentInput> swarm;
    private final Map<Integer, MachineRun<WebSeed.Input, WebSeed.Output>> servers = new ConcurrentHashMap<>();

    WebSeeds(World world, Web web, Consumer<TorrentInput> swarm) {
        this.world = world;
        this.web = web;
        this.swarm = swarm;
    }

    /** @param numbers gives each a number among the peers */
    void begin(Metainfo torrent, IntSupplier numbers) {
        torrent.webSeeds().stream()
                .filter(address -> address.matches("(?i)https?://.*"))
                .limit(SERVERS_MAX)
                .forEach(address -> begin(new WebSeed(torrent, address), numbers.getAsInt()));
    }

    private void begin(WebSeed server, int number) {
        MachineRun<WebSeed.Input, WebSeed.Output> run = new MachineRun<>(
                world,
                server,
                new WebSeed.Input.Tick(),
                new SplittableRandom(number),
                output -> perform(number, output));
        servers.put(number, run);
        run.start("a web server");
        swarm.accept(new TorrentInput.Linked(number, NOWHERE, false, server.handshake()));
        run.give(new WebSeed.Input.Start());
    }

    private void perform(int number, WebSeed.Output output) {
        switch (output) {
            case WebSeed.Output.Say(WireMessage message) -> swarm.accept(new TorrentInput.Received(number, message));
            case WebSeed.Output.Fetch fetch -> world.spawn("asks a web server", () -> fetch(number, fetch));
            case WebSeed.Output.GiveUp _ -> {
                drop(number);
                swarm.accept(new TorrentInput.Unlinked(number));
            }
        }
    }

    private void fetch(int number, WebSeed.Output.Fetch wanted) {
        WebSeed.Input answer;
        try {
            answer = new WebSeed.Input.Fetched(web.fetch(wanted.address(), wanted.begin(), wanted.bytes()));
        } catch (PeerException | IllegalArgumentException e) {
            answer = new WebSeed.Input.Failed();
        }
        MachineRun<WebSeed.Input, WebSeed.Output> run = servers.get(number);
        if (run != null) {
            run.give(answer);
        }
    }

    /** Something for a peer, where it is one of these. */
    void said(int number, WireMessage message) {
        MachineRun<WebSeed.Input, WebSeed.Output> run = servers.get(number);
        if (run != null) {
            run.give(new WebSeed.Input.Said(message));
        }
    }

    void drop(int number) {
        MachineRun<WebSeed.Input, WebSeed.Output> run = servers.remove(number);
        if (run != null) {
            run.close();
        }
    }

    @Override
    public void close() {
        servers.keySet().forEach(this::drop);
    }
}
