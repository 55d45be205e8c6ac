package dev.starling.net.torrent;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.hostname.HostAndPort;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.HostLookup;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.torrent.client.Torrent;
import dev.starling.internal.torrent.client.TorrentEngine;
import dev.starling.internal.torrent.disk.DownloadTarget;
import dev.starling.internal.torrent.disk.FileSelection;
import dev.starling.internal.torrent.disk.TorrentFiles;
import dev.starling.internal.torrent.disk.TorrentLinks;
import dev.starling.internal.torrent.disk.TorrentListing;
import dev.starling.internal.torrent.metainfo.Magnet;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.transfer.Listing;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The download of one torrent into a folder, in either world. This class is thread-safe.
 *
 * <p>Until it is complete, the data is in {@code NAME.part}. Starting the same torrent in the same folder again resumes it, also after a
 * crash. Existing files are never replaced: those that match the torrent are used, and any others fail the download. The download uploads
 * to other peers until it is closed, also after it is complete.
 */
public final class TorrentDownload implements AutoCloseable {
    /**
     * A snapshot of a download's progress.
     *
     * @param verifiedBytes the size of the verified pieces, including those of earlier attempts
     * @param totalBytes the size of the pieces that are needed, or 0 until the metadata is known
     * @param peers the number of connected peers
     * @param seeders the number of those peers that have all pieces
     */
    public record Progress(long verifiedBytes, long totalBytes, int peers, int seeders) {
        /** Returns the completed part, from 0 to 1. */
        public double fraction() {
            return totalBytes == 0 ? 0 : Math.min(1, (double) verifiedBytes / totalBytes);
        }

        /** Returns a line for humans, such as {@code 42 % of 1.24 GiB, 7 peers}. */
        @Override
        public String toString() {
            String done = totalBytes == 0
                    ? "waiting for the metadata"
                    : (int) (100 * fraction()) + " % of " + SizeText.of((double) totalBytes);
            return done + ", " + peers + (peers == 1 ? " peer" : " peers");
        }
    }

    /** A link's further peers are ignored, because each host name costs a lookup. */
    private static final int NAMED_PEERS_MAX = 50;

    private final World world;
    private final TorrentOptions options;
    private final FileSelection selection;
    private final DownloadTarget target;
    private final TorrentEngine client;
    private final boolean ownsClient;
    private final Torrent torrent;
    private final DownloadMonitor monitor;
    private final Pending<Path> saved;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile long totalBytes;
    private volatile long fileBytes;

    private TorrentDownload(
            World world,
            Path folder,
            TorrentOptions options,
            @Nullable TorrentEngine shared,
            FileSelection selection,
            BiFunction<TorrentEngine, DownloadTarget, Torrent> join) {
        this.world = world;
        this.options = options;
        this.selection = selection;
        target = new DownloadTarget(folder, options.name, selection);
        target.createFolder();
        saved = world.pending();
        monitor = new DownloadMonitor(world, this, options);
        ownsClient = shared == null;
        client = shared == null ? options.openEngine(world).onNotice(this::clientNotice) : shared;
        try {
            torrent = join.apply(client, target);
            torrent.addPeers(List.copyOf(options.peers), true);
        } catch (RuntimeException | Error e) {
            if (ownsClient) {
                client.close();
            }
            throw e;
        }
    }

    /** Starts to download a link with the default options. See {@link #start(World, String, Path, Consumer)}. */
    public static TorrentDownload start(World world, String link, Path folder) {
        return start(world, link, folder, options -> {});
    }

    /**
     * Starts to download a link, and returns when the port is bound. For a URL, this method first fetches the torrent file.
     *
     * @param link a magnet link, an info hash, or the HTTP or HTTPS URL of a torrent file
     * @param folder the folder in which the torrent's file or folder is saved; it is created if it is missing
     * @param configure a callback that sets the options, called once on the calling thread
     * @throws IllegalArgumentException if the link is malformed
     * @throws PeerException with {@code STORAGE} if the folder cannot be created, {@code CANNOT_BIND} if the port is not available, or the
     *     code of the failure to fetch a URL
     */
    public static TorrentDownload start(World world, String link, Path folder, Consumer<TorrentOptions> configure) {
        return begin(world, link, folder, optionsOf(configure), null);
    }

    /** Starts to download a link, on a shared engine or else on one of its own. */
    static TorrentDownload begin(
            World world, String link, Path folder, TorrentOptions options, @Nullable TorrentEngine shared) {
        if (TorrentLinks.isUrl(link)) {
            Metainfo metainfo = TorrentFiles.fetch(world, TorrentLinks.url(link), options.allowsPrivateAddresses());
            return begin(world, metainfo, folder, options, shared);
        }
        String text = TorrentLinks.magnet(link)
                .orElseThrow(() -> new IllegalArgumentException("\"" + link
                        + "\" is not a magnet link, an info hash or an HTTP URL; pass a torrent file as a Path"));
        Magnet magnet = Magnet.parse(text);
        FileSelection selection = FileSelection.parse(Magnet.parameter(text, "so"));
        requireNew(shared, magnet.infoHash());
        TorrentDownload download = new TorrentDownload(
                world,
                folder,
                options,
                shared,
                selection,
                (client, target) ->
                        client.add(magnet, Magnet.parameter(text, "ws"), selection::unwantedPieces, target::open));
        download.resolvePeers(Magnet.parameter(text, "x.pe"));
        return download.supervise();
    }

    /** Starts to download a torrent file's content with the default options. See {@link #start(World, Path, Path, Consumer)}. */
    public static TorrentDownload start(World world, Path torrentFile, Path folder) {
        return start(world, torrentFile, folder, options -> {});
    }

    /**
     * Reads a {@code .torrent} file, starts to download its content, and returns when the port is bound.
     *
     * @param folder the folder in which the torrent's file or folder is saved; it is created if it is missing
     * @param configure a callback that sets the options, called once on the calling thread
     * @throws PeerException with {@code STORAGE} if the file cannot be read or the folder cannot be created, {@code PROTOCOL} or
     *     {@code TOO_LARGE} if the file is not a torrent, or {@code CANNOT_BIND} if the port is not available
     */
    public static TorrentDownload start(
            World world, Path torrentFile, Path folder, Consumer<TorrentOptions> configure) {
        return begin(world, TorrentFiles.read(torrentFile), folder, optionsOf(configure), null);
    }

    static TorrentOptions optionsOf(Consumer<TorrentOptions> configure) {
        TorrentOptions options = new TorrentOptions();
        configure.accept(options);
        return options;
    }

    /** Throws if a shared engine already has the torrent, because its files are in another place or closed. */
    static void requireNew(@Nullable TorrentEngine shared, Bytes infoHash) {
        if (shared != null && shared.contains(infoHash)) {
            throw new IllegalStateException("the torrent " + infoHash.hex()
                    + " has already been added to this client; open another client to add it again");
        }
    }

    static TorrentDownload begin(
            World world, Metainfo metainfo, Path folder, TorrentOptions options, @Nullable TorrentEngine shared) {
        requireNew(shared, metainfo.infoHash());
        return new TorrentDownload(
                        world,
                        folder,
                        options,
                        shared,
                        FileSelection.ALL,
                        (client, target) -> client.add(metainfo, target::open))
                .supervise();
    }

    /** Resolves the host names among a magnet link's peers. The link's author named them, so the filter for private addresses applies. */
    private void resolvePeers(List<String> peers) {
        warnIfPrivate(peers.stream()
                .filter(TorrentDownload::isEndpoint)
                .map(Endpoint::parse)
                .toList());
        List<String> named = peers.stream().filter(peer -> !isEndpoint(peer)).toList();
        if (named.size() > NAMED_PEERS_MAX) {
            monitor.post("skipping " + (named.size() - NAMED_PEERS_MAX) + " peers of the magnet link: only the first "
                    + NAMED_PEERS_MAX + " host names are resolved");
        }
        named.stream()
                .limit(NAMED_PEERS_MAX)
                .forEach(peer -> world.spawn("resolves a peer of a magnet link", () -> resolvePeer(peer)));
    }

    private void warnIfPrivate(List<Endpoint> peers) {
        List<Endpoint> skipped = peers.stream()
                .filter(peer -> peer.ip().unwrapIpv4().isPrivate()
                        || peer.ip().unwrapIpv4().isLoopback())
                .filter(peer -> !options.peers.contains(peer))
                .toList();
        if (!options.allowsPrivateAddresses() && !skipped.isEmpty()) {
            monitor.post("skipping the magnet link's peer at the private address " + skipped.getFirst()
                    + (skipped.size() > 1 ? ", and " + (skipped.size() - 1) + " more" : "")
                    + SettingHint.PRIVATE_ADDRESSES.after("; to use it, allow private addresses"));
        }
    }

    private static boolean isEndpoint(String text) {
        try {
            Endpoint.parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private void resolvePeer(String peer) {
        String skipping = "skipping the peer x.pe=" + peer + " of the magnet link: ";
        try (LinkDriver links = InternalWorld.of(world).newLinkDriver()) {
            HostAndPort name = HostAndPort.parse(peer);
            List<Endpoint> found = HostLookup.start(world, links, name.host(), name.port())
                    .await(HostLookup.TIMEOUT)
                    .orElse(List.of());
            if (found.isEmpty()) {
                monitor.post(skipping + "cannot resolve the host name \"" + name.host() + "\"");
            }
            warnIfPrivate(found);
            torrent.addPeers(found, false);
        } catch (IllegalArgumentException | PeerException e) {
            monitor.post(skipping + e.getMessage());
        }
    }

    private TorrentDownload supervise() {
        saved.onCancel(torrent::close);
        world.spawn("the download of a torrent", () -> {
            try {
                saved.complete(download());
            } catch (PeerException e) {
                saved.fail(Thread.currentThread().isInterrupted() ? cancelled() : e);
                torrent.close();
            } catch (RuntimeException e) {
                saved.fail(new PeerException(PeerException.Code.CLOSED, "the download has ended with " + e, e));
                torrent.close();
            }
        });
        return this;
    }

    private Path download() {
        Metainfo metainfo = monitor.await(torrent.whenMetadataKnown());
        describe(metainfo);
        int valid = monitor.await(torrent.whenInitialCheckDone());
        if (valid < metainfo.pieces()) {
            target.requireWritableOrValid(metainfo, torrent.verifiedPieces());
            if (valid > 0) {
                notice("resuming: " + 100L * valid / metainfo.pieces() + " % is already downloaded");
            }
        }
        Path path = target.finished(monitor.await(torrent.whenComplete()), this::notice);
        int corrupt = torrent.progress().wrong();
        if (corrupt > 0) {
            notice(corrupt + (corrupt == 1 ? " piece" : " pieces")
                    + " failed verification and had to be downloaded again");
        }
        return path;
    }

    private void describe(Metainfo metainfo) {
        TorrentListing files = TorrentListing.of(metainfo);
        Listing selected = selection.filter(metainfo, files.listing());
        boolean all = selected.entries().size() == files.listing().entries().size();
        fileBytes = all ? metainfo.bytes() : selected.bytes();
        totalBytes = metainfo.bytes()
                - selection.unwantedPieces(metainfo).stream()
                        .mapToLong(metainfo::bytesOf)
                        .sum();
        options.metadataListener.accept(metainfo);
        files.repairs().forEach(this::notice);
        if (!all) {
            notice("so= in the link selects " + selected.files() + " of "
                    + files.listing().files() + " files, " + SizeText.of((double) selected.bytes()));
        }
    }

    private void notice(String notice) {
        options.noticeListener.accept(notice);
    }

    /** The listeners run one at a time, so the download's task reports the client's notices for as long as it runs. */
    private void clientNotice(String notice) {
        if (saved.isDone()) {
            notice(notice);
        } else {
            monitor.post(notice);
        }
    }

    static PeerException cancelled() {
        return new PeerException(
                PeerException.Code.CLOSED,
                "the download was cancelled; start it again in the same folder to resume it");
    }

    /**
     * Returns the path of the saved file or folder, once it is complete and synced to the disk. It fails with {@code STORAGE} if the files
     * cannot be written or other data has their name, with {@code PROTOCOL} or {@code UNSUPPORTED} if the metadata from peers cannot be
     * used, and with {@code CLOSED} if the download is closed first. A lack of peers never fails it.
     * Cancelling it stops the transfer; {@link #close} still has to release the port.
     */
    public Pending<Path> whenComplete() {
        return saved;
    }

    /** Blocks until the download is complete, without a time limit. See {@link #await(Consumer)}. */
    public Path await() {
        return await(progress -> {});
    }

    /**
     * Blocks until the download is complete, without a time limit, and returns the path of the saved file or folder.
     *
     * @param listener called on the calling thread with each change of the progress, at most twice a second, and with the final state
     * @throws PeerException if {@link #whenComplete} fails, or with {@code INTERRUPTED} if the thread is interrupted
     */
    public Path await(Consumer<? super Progress> listener) {
        Objects.requireNonNull(listener, "listener");
        Optional<Progress> last = Optional.empty();
        while (true) {
            Optional<Path> path = saved.await(DownloadMonitor.TICK);
            Optional<Progress> now = Optional.of(progress());
            if (!now.equals(last)) {
                listener.accept(now.get());
            }
            if (path.isPresent()) {
                return path.get();
            }
            last = now;
        }
    }

    /** Returns a snapshot of the progress, without blocking. */
    public Progress progress() {
        Torrent.Progress now = torrent.progress();
        return new Progress(
                now.haveBytes(), totalBytes, now.state().peers(), now.state().seeds());
    }

    /** Returns the size in bytes of the torrent, or of the files that a magnet link selects. It is 0 until the metadata is known. */
    public long size() {
        return fileBytes;
    }

    /** Returns the latest status of each tracker and web seed, of the DHT and of the peers, without blocking. */
    public List<TorrentSource> sources() {
        return client.sources(torrent);
    }

    /** Returns the underlying torrent, which has the metadata and further statistics. */
    Torrent torrent() {
        return torrent;
    }

    /**
     * Stops uploading, and cancels the download if it is not complete. The verified pieces are kept for the next attempt. This method blocks
     * for a few seconds at most, while it notifies the trackers and closes the files. Further calls have no effect.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            saved.fail(cancelled());
            if (ownsClient) {
                client.close();
            } else {
                torrent.close();
            }
        }
    }

    @Override
    public String toString() {
        return "TorrentDownload[" + torrent.metainfo().map(Metainfo::name).orElse("no metadata yet") + "]";
    }
}
