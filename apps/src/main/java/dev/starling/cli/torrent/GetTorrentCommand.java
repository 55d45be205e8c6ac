package dev.starling.cli.torrent;

import dev.starling.bittorrent.Metainfo;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.FileAccess;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.transfer.Destination;
import dev.starling.cli.transfer.TransferProgressLine;
import dev.starling.display.SizeText;
import dev.starling.net.torrent.FileMessages;
import dev.starling.net.torrent.FileSelection;
import dev.starling.net.torrent.PartialDownloadStore;
import dev.starling.net.torrent.SelectedFiles;
import dev.starling.net.torrent.TorrentListing;
import dev.starling.peer.PeerException;
import dev.starling.programs.bittorrent.Torrent;
import dev.starling.programs.bittorrent.TorrentClient;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling torrent get}. */
@Command(
        header = "Download a torrent.",
        description = {
            "Verifies each piece, and uploads to other peers meanwhile. Run the same command again to resume.",
            "",
            "With --json {\"event\":\"torrent\",\"name\",\"bytes\",\"files\",\"pieces\",\"infoHash\"}, then"
                    + " {\"event\":\"received\",\"path\",\"bytes\",\"kept\",\"keptBytes\",\"sent\",\"wasted\",\"sources\"}"
                    + " or \"stalled\"."
        },
        footer = {
            "  starling torrent get debian.iso.torrent",
            "  starling torrent get holiday.torrent --output /mnt/photos --seed",
            "  starling torrent get 'magnet:?xt=urn:btih:c12fe1c06bba254a9dc9f519b335aa7c1367a88a&dn=holiday'"
        })
public final class GetTorrentCommand extends CliCommand {

    @Parameters(arity = "0..1", paramLabel = "TORRENT", description = "A torrent file, URL or magnet link.")
    private @Nullable String torrent;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "PATH",
            order = 1,
            description = "Save as PATH, or inside it if it is a folder. Default: current folder.")
    private @Nullable String output;

    @Option(
            names = "--seed",
            order = 2,
            description = "Keep uploading to other peers after the download, until Ctrl-C.")
    private boolean seeds;

    @Mixin
    private final TorrentOptions options = new TorrentOptions();

    public GetTorrentCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        options.check(this);
    }

    @Override
    public int run(Console console) {
        checkValues();
        if (torrent == null) {
            throw usage("missing argument TORRENT: specify a torrent file, a URL or a magnet link");
        }
        Destination destination = Destination.of(shell(), output, this::usage);
        TorrentArgument wanted = TorrentArgument.of(torrent, this);
        FileSelection selection = wanted instanceof TorrentArgument.Link link ? link.selection() : FileSelection.ALL;
        try (TorrentSession session = TorrentSession.open(shell(), console, options, this)) {
            TorrentClient client = session.client();
            AtomicReference<@Nullable Path> there = new AtomicReference<>();
            AtomicReference<Store.@Nullable Part> opened = new AtomicReference<>();
            AtomicLong skippedBytes = new AtomicLong();
            Torrent fetched = join(session, wanted, known -> {
                Store.Part part = place(known, selection, destination, there);
                opened.set(part);
                skippedBytes.set(selection.unwantedPieces(known).stream()
                        .mapToLong(known::bytesOf)
                        .sum());
                return part;
            });
            fetched.addPeers(options.peers(this), true);
            try (TransferProgressLine _ = TransferProgressLine.begin(
                            shell(), console.json(), () -> TorrentFormatter.progress(fetched, skippedBytes.get()));
                    DownloadDiagnostics diagnostics = DownloadDiagnostics.begin(shell(), console, client, fetched)) {
                if (wanted instanceof TorrentArgument.Link link) {
                    session.resolvePeers(shell(), link.peers(), fetched, diagnostics::note);
                }
                Metainfo known = session.await("the torrent", fetched.whenMetadataKnown());
                long bytes = describe(known, selection, console);
                int kept = session.await("what is there", fetched.whenInitialCheckDone());
                Path taken = there.get();
                if (taken != null && kept < known.pieces()) {
                    throw new CommandFailed(taken + " exists, and "
                            + FileMessages.mismatch(known, fetched.verifiedPieces()) + FileMessages.ELSEWHERE);
                }
                if (kept > 0 && kept < known.pieces()) {
                    console.note("resuming: " + 100L * kept / known.pieces() + " % is already downloaded");
                }
                String where = session.await("the torrent", fetched.whenComplete());
                Objects.requireNonNull(opened.get()).reportChanges(console::note);
                received(client, fetched, bytes, kept, where, console);
            } catch (StopSignal.Stopped stopped) {
                if (fetched.progress().have() > 0) {
                    console.note("the downloaded part is kept: run the same command to resume");
                }
                throw stopped;
            }
            if (seeds) {
                console.note("seeding; press Ctrl-C to stop");
                session.await("others", fetched.whenFailed());
            }
            return ExitCode.DONE;
        } catch (PeerException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    private Torrent join(TorrentSession session, TorrentArgument wanted, Function<Metainfo, Store.Part> opens) {
        TorrentClient client = session.client();
        return switch (wanted) {
            case TorrentArgument.Whole(Metainfo whole) -> client.add(whole, opens);
            case TorrentArgument.Remote remote ->
                client.add(
                        session.download(shell(), remote.url(), options.config().privateAddresses()), opens);
            case TorrentArgument.Link link ->
                client.add(link.magnet(), link.webSeeds(), link.selection()::unwantedPieces, opens);
        };
    }

    /** Prints what the torrent is, and returns how many of its bytes are to be saved. */
    private static long describe(Metainfo known, FileSelection selection, Console console) {
        console.result(() -> TorrentFormatter.json("torrent", known), () -> TorrentFormatter.text(known));
        TorrentListing files = TorrentListing.of(known);
        files.repairs().forEach(console::note);
        Listing selected = selection.filter(known, files.listing());
        if (selected.entries().size() == files.listing().entries().size()) {
            return known.bytes();
        }
        console.note("so= in the link selects " + selected.files() + " of "
                + files.listing().files() + " files, " + SizeText.of((double) selected.bytes()));
        return selected.bytes();
    }

    private static void received(
            TorrentClient client, Torrent fetched, long bytes, int kept, String where, Console console) {
        Torrent.Progress end = fetched.progress();
        console.result(
                () -> DownloadDiagnostics.withSources(
                        JsonLine.event("received")
                                .with("path", where)
                                .with("bytes", bytes)
                                .with("kept", kept)
                                .with("keptBytes", fetched.resumedBytes())
                                .with("sent", end.state().sent())
                                .with("wasted", end.state().wasted()),
                        client.sources(fetched)),
                () -> "saved: " + TerminalText.inline(where));
        if (end.wrong() > 0) {
            console.note(end.wrong() + (end.wrong() == 1 ? " piece" : " pieces")
                    + " failed verification and had to be downloaded again");
        }
    }

    /**
     * Opens the store for the download.
     *
     * @param there set if the target exists and is only read
     */
    private Store.Part place(
            Metainfo known, FileSelection selection, Destination destination, AtomicReference<@Nullable Path> there) {
        FileAccess fileAccess = shell().worlds().files();
        FileAccess.DownloadTarget to = destination.place(fileAccess, TorrentListing.name(known));
        TorrentListing files = TorrentListing.of(known);
        Listing listing = selection.filter(known, files.listing());
        boolean partial = listing.entries().size() < files.listing().entries().size();
        if (listing.entries().isEmpty()) {
            throw new PeerException(
                    PeerException.Code.NOT_FOUND,
                    "the file selection (so=) in the magnet link selects"
                            + " no file; the torrent's files have the numbers 0 to "
                            + (known.files().size() - 1));
        }
        if (to.exists()) {
            if (partial) {
                throw new PeerException(PeerException.Code.STORAGE, to.target() + " exists" + FileMessages.ELSEWHERE);
            }
            return existing(fileAccess, known, to.target(), files, there);
        }
        OptionalLong free = to.store().free();
        if (free.isPresent() && free.getAsLong() < listing.bytes() && !to.hasPartialDownload()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    to.target() + " needs " + SizeText.of((double) listing.bytes()) + ", but only "
                            + SizeText.of((double) free.getAsLong())
                            + " are free there; free some space, or choose another path with --output");
        }
        Store.Part part = to.store(files.links()).part(listing, known.pieceBytes());
        return partial ? new SelectedFiles(known, files.listing(), selection, part) : part;
    }

    private static Store.Part existing(
            FileAccess fileAccess,
            Metainfo known,
            Path target,
            TorrentListing files,
            AtomicReference<@Nullable Path> there) {
        Listing listing = files.withoutLinks();
        if (Files.isDirectory(target) != listing.folder()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    target + " exists, and the torrent is a " + (listing.folder() ? "folder" : "file")
                            + FileMessages.ELSEWHERE);
        }
        PartialDownloadStore begun =
                new PartialDownloadStore(known, target, files, fileAccess.locate(target, files.listing()));
        if (begun.isUnfinished()) {
            begun.examine();
            return begun;
        }
        there.set(target);
        try {
            return fileAccess.openExisting(target, listing, known.pieces());
        } catch (PeerException other) {
            throw new PeerException(other.code(), other.getMessage() + FileMessages.ELSEWHERE, other);
        }
    }
}
