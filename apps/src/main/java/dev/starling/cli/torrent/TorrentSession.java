package dev.starling.cli.torrent;

import dev.starling.bittorrent.Metainfo;
import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.http.UrlText;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.WebQuestion;
import dev.starling.programs.bittorrent.Torrent;
import dev.starling.programs.bittorrent.TorrentClient;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A command's BitTorrent client, with waits that Ctrl-C ends. */
final class TorrentSession implements AutoCloseable {
    private static final Duration LONG = Duration.ofDays(3650);

    private static final Duration DNS_RETRY_DELAY = Duration.ofSeconds(30);

    private final StopSignal stop;
    private final World world;
    private final TorrentClient client;

    private TorrentSession(StopSignal stop, World world, TorrentClient client) {
        this.stop = stop;
        this.world = world;
        this.client = client;
    }

    static TorrentSession open(Shell shell, Console console, TorrentOptions options, CliCommand command) {
        StopSignal stop = new StopSignal();
        shell.worlds().signalsTo(stop);
        World world = shell.worlds().open(console::note);
        try {
            TorrentClient client = listen(world, options, command);
            if (options.onlyReads()) {
                client.makeDhtReadOnly();
            }
            for (String node : options.nodes()) {
                world.spawn("looks up " + node, () -> addDhtNode(shell, world, client, node));
            }
            return new TorrentSession(stop, world, client);
        } catch (RuntimeException | Error e) {
            world.close();
            throw e;
        }
    }

    /**
     * Resolves a DHT bootstrap node and adds it. A failed lookup is retried silently, because the network may not be up
     * yet and there are other sources of peers.
     */
    private static void addDhtNode(Shell shell, World world, TorrentClient client, String node) {
        int colon = node.lastIndexOf(':');
        int port = Integer.parseInt(node.substring(colon + 1));
        while (!Thread.currentThread().isInterrupted() && client.dhtNodes() == 0) {
            Optional<IpAddress> ip = shell.worlds().lookUp(node.substring(0, colon));
            if (ip.isPresent()) {
                client.addDhtBootstrap(List.of(new Endpoint(ip.get(), port)));
                return;
            }
            world.<Boolean>pending().await(DNS_RETRY_DELAY);
        }
    }

    /**
     * Resolves the host names among a magnet link's peers in the background, and reports each peer that cannot be used. The link's
     * author named these peers, not the user, so the filter for private addresses applies.
     */
    void resolvePeers(Shell shell, List<String> peers, Torrent torrent, Consumer<String> notes) {
        if (peers.isEmpty()) {
            return;
        }
        world.spawn("resolves the peers of a magnet link", () -> {
            for (String peer : peers) {
                try {
                    torrent.addPeers(List.of(UdpAddress.parseSeed(peer).endpoint(shell.worlds())), false);
                } catch (PeerException | CommandFailed e) {
                    if (Thread.currentThread().isInterrupted()) {
                        return;
                    }
                    notes.accept("skipping the peer x.pe=" + peer + " of the magnet link: " + e.getMessage());
                }
            }
        });
    }

    private static TorrentClient listen(World world, TorrentOptions options, CliCommand command) {
        Iterator<Multiaddr> places = options.listens(command).iterator();
        while (true) {
            try {
                return TorrentClient.open(world, places.next(), options.config());
            } catch (PeerException e) {
                if (!places.hasNext()) {
                    throw new CommandFailed(String.valueOf(e.getMessage()));
                }
            }
        }
    }

    /**
     * Downloads a torrent file. The user chose the URL, so it may be private. A public server may redirect to a private address only if
     * {@code allowPrivate} is set.
     */
    Metainfo download(Shell shell, URI url, boolean allowPrivate) {
        String name = UrlText.redact(url.toString());
        try (LinkDriver links = world.newLinkDriver()) {
            return Metainfo.read(await(name, () -> {
                String host = String.valueOf(url.getAuthority()).replaceAll("^.*@|:[0-9]*$|[\\[\\]]", "");
                boolean publicOnly = !allowPrivate
                        && shell.worlds()
                                .lookUp(host)
                                .filter(TorrentSession::isPublic)
                                .isPresent();
                return links.fetch(new WebQuestion(
                        url, ip -> !publicOnly || isPublic(ip), TorrentArgument.BYTES_MAX, Optional.empty()));
            }));
        } catch (PeerException e) {
            throw new CommandFailed("cannot download " + name + ": " + e.getMessage());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new CommandFailed(
                    "cannot use " + name + ": " + e.getMessage() + "; specify the URL of a valid .torrent file");
        }
    }

    private static boolean isPublic(IpAddress address) {
        IpAddress ip = address.unwrapIpv4();
        return !(ip.isPrivate() || ip.isLoopback() || ip.isWildcard() || ip.isMulticastOrReserved());
    }

    TorrentClient client() {
        return client;
    }

    /** Waits for a result without a timeout. */
    <T> T await(String what, Pending<T> pending) {
        return await(what, () -> pending.await(LONG).orElseThrow());
    }

    <T> T await(String what, Supplier<T> blocking) {
        return StoppableCall.of(world, stop, what, blocking);
    }

    @Override
    public void close() {
        client.close();
        world.close();
    }
}
