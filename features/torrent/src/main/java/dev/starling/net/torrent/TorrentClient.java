package dev.starling.net.torrent;

import dev.starling.core.Endpoint;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.internal.torrent.client.Torrent;
import dev.starling.internal.torrent.client.TorrentEngine;
import dev.starling.internal.torrent.client.TorrentMaker;
import dev.starling.internal.torrent.disk.FileMessages;
import dev.starling.internal.torrent.disk.SeededFiles;
import dev.starling.internal.torrent.disk.TorrentFiles;
import dev.starling.internal.torrent.disk.TorrentListing;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * A BitTorrent client that seeds and downloads any number of torrents on one port, in either world. Each torrent can be
 * added to a client once. This class is thread-safe.
 */
public final class TorrentClient implements AutoCloseable {
    private final World world;
    private final TorrentOptions options;
    private final TorrentEngine engine;
    private final List<TorrentDownload> downloads = new CopyOnWriteArrayList<>();

    private TorrentClient(World world, TorrentOptions options) {
        this.world = world;
        this.options = options;
        engine = options.openEngine(world);
    }

    /**
     * Opens a client, and returns when its port is bound.
     *
     * @param configure a callback that sets the options for all torrents, called once on the calling thread
     * @throws PeerException with {@code CANNOT_BIND} if the port is not available, or {@code UNSUPPORTED} if the client
     *     would {@linkplain TorrentOptions#bypassProxy bypass a SOCKS proxy}
     */
    public static TorrentClient open(World world, Consumer<TorrentOptions> configure) {
        return new TorrentClient(world, TorrentDownload.optionsOf(configure));
    }

    /**
     * Hashes the contents, writes a version 1 torrent file, and returns its magnet link. This method blocks.
     *
     * @param contents a file or a folder, such as a {@code FolderContents}, which stays open
     * @param torrentFile the file to write, which must not exist
     * @param trackers the announce URLs; without any, peers are found through the DHT
     * @throws IllegalArgumentException if the contents have no data
     * @throws PeerException with {@code STORAGE} if the contents cannot be read, change or have omissions, or if the
     *     torrent file cannot be written
     */
    public static String create(Contents contents, Path torrentFile, List<String> trackers) {
        Metainfo torrent = TorrentMaker.make(
                contents,
                TorrentMaker.pieceBytes(contents.listing().bytes()),
                trackers.stream().map(List::of).toList(),
                /* secret= */ false,
                read -> {});
        try {
            StagedFile.create(torrentFile, torrent.encode(), StagedFile.Access.DEFAULT);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write \"" + torrentFile + "\": " + FileProblems.text(e), e);
        }
        return torrent.magnet().toString();
    }

    /**
     * Verifies a torrent's data, and then uploads it until this client is closed. This method blocks while it verifies,
     * and never changes the data.
     *
     * @param data the torrent's file or folder
     * @return a result that fails with the reason if seeding cannot continue, for example because a file has changed
     * @throws PeerException with {@code STORAGE} if the data is missing or differs from the torrent, or as
     *     {@link TorrentDownload#start(World, Path, Path, Consumer)} does if the torrent file cannot be read
     * @throws IllegalStateException if the torrent has already been added
     */
    public Pending<?> seed(Path torrentFile, Path data) {
        Metainfo metainfo = TorrentFiles.read(torrentFile);
        TorrentDownload.requireNew(engine, metainfo.infoHash());
        Listing listing = TorrentListing.of(metainfo).withoutLinks();
        Torrent torrent = engine.add(metainfo, known -> SeededFiles.of(data, listing, known.pieces()));
        try {
            Optional<Integer> valid = Optional.empty();
            while (valid.isEmpty()) {
                valid = torrent.whenInitialCheckDone().await(Duration.ofMinutes(1));
            }
            if (valid.get() < metainfo.pieces()) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        "cannot seed " + data + ": " + FileMessages.mismatch(metainfo, torrent.verifiedPieces())
                                + "; pass an unchanged copy, or create a new torrent");
            }
        } catch (PeerException e) {
            torrent.close();
            throw e;
        }
        torrent.addPeers(List.copyOf(options.peers), true);
        return torrent.whenFailed();
    }

    /**
     * Starts to download a link like {@link TorrentDownload#start(World, String, Path)}, on this client's port.
     *
     * @throws IllegalStateException if the torrent has already been added
     */
    public TorrentDownload download(String link, Path folder) {
        return track(TorrentDownload.begin(world, link, folder, options, engine));
    }

    /**
     * Starts to download a torrent file's content like {@link TorrentDownload#start(World, Path, Path)}, on this client's port.
     *
     * @throws IllegalStateException if the torrent has already been added
     */
    public TorrentDownload download(Path torrentFile, Path folder) {
        return track(TorrentDownload.begin(world, TorrentFiles.read(torrentFile), folder, options, engine));
    }

    private TorrentDownload track(TorrentDownload download) {
        downloads.add(download);
        return download;
    }

    /** Returns the address on which this client accepts peers. */
    public Endpoint listenAddress() {
        return engine.listenAddress();
    }

    /**
     * Stops seeding, cancels the incomplete downloads and releases the port. This method blocks for a few seconds at
     * most, while it notifies the trackers and closes the files.
     */
    @Override
    public void close() {
        downloads.forEach(TorrentDownload::close);
        engine.close();
    }
}
