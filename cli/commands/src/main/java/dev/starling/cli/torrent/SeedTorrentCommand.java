package dev.starling.cli.torrent;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.CommandWorld;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.torrent.access.TorrentAccess;
import dev.starling.internal.torrent.client.Torrent;
import dev.starling.internal.torrent.client.TorrentEngine;
import dev.starling.internal.torrent.disk.FileMessages;
import dev.starling.internal.torrent.disk.SeededFiles;
import dev.starling.internal.torrent.disk.TorrentFiles;
import dev.starling.internal.torrent.disk.TorrentLinks;
import dev.starling.internal.torrent.disk.TorrentListing;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.net.torrent.TorrentOptions;
import dev.starling.peer.PeerException;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling torrent seed}. */
@Command(
        header = "Seed a torrent: upload its files to other peers.",
        description = {
            "Verifies the files against the torrent, and serves them until Ctrl-C.",
            "",
            "With --json {\"event\":\"seeding\",\"name\",\"bytes\",\"infoHash\",\"port\",\"magnet\"}, and at the end"
                    + " {\"event\":\"seeded\",\"sent\"}."
        },
        footer = {
            "  starling torrent seed holiday.torrent --files holiday/",
            "  starling torrent seed talk.torrent --upload-limit 2MiB"
        })
public final class SeedTorrentCommand extends CliCommand {
    private static final Duration ANNOUNCE_WAIT = Duration.ofSeconds(2);
    private static final String FILES_HINT = "; name the file or folder that has the torrent's data with --files PATH";

    @Parameters(
            arity = "0..1",
            paramLabel = "TORRENT",
            description = "The .torrent file that describes the data to upload.")
    private @Nullable Path file;

    @Option(
            names = "--files",
            paramLabel = "PATH",
            order = 1,
            description =
                    "The file or folder with the torrent's data. Default: the file or folder in the current folder that has the torrent's name.")
    private @Nullable Path files;

    @Mixin
    private final NetworkOptions options = new NetworkOptions();

    public SeedTorrentCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        options.check(this);
    }

    @Override
    public int run(Console console) {
        checkValues();
        if (file == null) {
            throw usage("missing argument TORRENT: specify a torrent file");
        }
        if (TorrentLinks.isMagnet(file.toString())) {
            throw usage(
                    "a magnet link does not describe the files; specify the torrent file, or run: starling torrent get LINK"
                            + " --seed");
        }
        Metainfo torrent = read(file, console);
        Listing listing = TorrentListing.of(torrent).withoutLinks();
        Path given = files == null ? byName(Path.of(""), torrent) : within(files, torrent, listing);
        if (Files.notExists(given)) {
            throw new CommandFailed("cannot find the torrent's data: \"" + given + "\" does not exist" + FILES_HINT);
        }
        try (CommandWorld session = CommandWorld.open(shell(), console);
                TorrentEngine client = TorrentAccess.openEngine(
                        options.applyTo(new TorrentOptions().onNotice(console::note)), session.world())) {
            Torrent seeded = client.add(torrent, known -> SeededFiles.of(given, listing, known.pieces()));
            verify(session, seeded, torrent, given);
            seeded.addPeers(options.peers(this), true);
            // Wait for the trackers, so that a peer that starts right after the next line finds this one.
            session.await("trackers", () -> seeded.whenFirstAnnounced().await(ANNOUNCE_WAIT));
            console.result(
                    () -> new SeedingEvent(
                            torrent.name(),
                            torrent.bytes(),
                            torrent.infoHash().hex(),
                            client.listenAddress().port(),
                            torrent.magnet().toString()),
                    () -> "seeding " + TorrentFormatter.text(torrent) + ", at port "
                            + client.listenAddress().port() + "\n" + torrent.magnet());
            client.trackerProblems()
                    .forEach((tracker, why) ->
                            console.note("tracker " + TerminalText.inline(tracker) + ": " + TerminalText.inline(why)));
            try {
                session.await("others", seeded.whenFailed());
            } finally {
                long sent = seeded.progress().state().sent();
                console.result(() -> new SeededEvent(sent), () -> "uploaded: " + SizeText.of((double) sent));
            }
            return ExitCode.DONE;
        } catch (PeerException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    private static Metainfo read(Path file, Console console) {
        try {
            return TorrentFiles.read(file);
        } catch (PeerException e) {
            throw TorrentFormatter.failure(console, e);
        }
    }

    private static void verify(CommandWorld session, Torrent seeded, Metainfo torrent, Path data) {
        int valid;
        try {
            valid = session.await("the files", seeded.whenInitialCheckDone());
        } catch (PeerException e) {
            throw new CommandFailed(e.getMessage() + FILES_HINT);
        }
        if (valid < torrent.pieces()) {
            throw new CommandFailed(
                    "cannot seed " + data + ": " + FileMessages.mismatch(torrent, seeded.verifiedPieces())
                            + "; name an unchanged copy with --files PATH, or create a new torrent");
        }
    }

    /**
     * Returns the data's path, which may be inside the given folder under the torrent's name, as {@code get --output}
     * saves it.
     */
    private Path within(Path named, Metainfo torrent, Listing listing) {

        Path inside = byName(named, torrent);
        if (!Files.exists(inside)) {
            return named;
        }
        try (Store.Part _ = SeededFiles.of(named, listing, torrent.pieces())) {
            return named;
        } catch (PeerException notThese) {
            return inside;
        }
    }

    /** Returns the file with the torrent's own name, as {@code create} found it, or else the one that {@code get} would save. */
    private Path byName(Path folder, Metainfo torrent) {
        String name = TorrentListing.name(torrent);
        try {
            Path own = folder.resolve(name);
            if (name.equals(String.valueOf(own.getFileName())) && Files.exists(own)) {
                return own;
            }
        } catch (InvalidPathException invalidHere) {
            // Then only the changed name can exist.
        }
        return DownloadFolder.of(folder, name).target();
    }

    record SeedingEvent(String name, long bytes, String infoHash, int port, String magnet) implements JsonEvent {}

    record SeededEvent(long sent) implements JsonEvent {}
}
