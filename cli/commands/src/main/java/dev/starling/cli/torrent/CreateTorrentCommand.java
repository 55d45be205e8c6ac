package dev.starling.cli.torrent;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.transfer.FileOffer;
import dev.starling.cli.transfer.OmissionReport;
import dev.starling.cli.transfer.WalkOptions;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.internal.torrent.client.TorrentMaker;
import dev.starling.internal.torrent.disk.FileMessages;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling torrent create}. */
@Command(
        header = "Create a torrent from a file or a folder.",
        description = {
            "Writes the torrent file to the current folder, and prints the magnet link.",
            "",
            "With --json {\"event\":\"created\",\"file\",\"name\",\"bytes\",\"pieces\",\"infoHash\",\"magnet\",\"ok\",\"omitted\"}."
        },
        footer = {
            "  starling torrent create holiday/ --tracker udp://tracker.example.org:6969",
            "  starling torrent create talk.mp4 --output talk.torrent --piece-size 1MiB"
        })
public final class CreateTorrentCommand extends CliCommand {
    private static final int PIECE_BYTES_MIN = 16 << 10;
    private static final int PIECE_BYTES_MAX = 128 << 20;
    private static final int OWNER_EXECUTE = 0100;

    @Parameters(arity = "0..1", paramLabel = "PATH", description = "The file or folder to create the torrent from.")
    private @Nullable Path path;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            order = 1,
            description = "Torrent file to write. Default: NAME.torrent in the current folder.")
    private @Nullable Path output;

    @Option(
            names = "--tracker",
            paramLabel = "URL",
            order = 2,
            description = "Tracker URL (http, https or udp); may be repeated, and clients then use all of them.")
    private List<String> trackers = new ArrayList<>();

    @Option(
            names = "--piece-size",
            paramLabel = "BYTES",
            order = 3,
            converter = ByteSize.class,
            description =
                    "Piece size: a power of two from 16KiB to 128MiB. Default: the size that gives about 1500 pieces.")
    private @Nullable Long pieceBytes;

    @Option(
            names = "--trackers-only",
            order = 4,
            description = "Create a private torrent, whose peers may be found only through its trackers.")
    private boolean privateTorrent;

    @Mixin
    private final WalkOptions walk = new WalkOptions();

    @OptionTraits({})
    @Option(
            names = "--allow-omissions",
            order = 22,
            description = "Exit with 0 even if entries are left out, such as empty folders or links out of the folder.")
    private boolean allowOmissions;

    public CreateTorrentCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        check();
    }

    @Override
    public int run(Console console) {
        if (path == null) {
            throw usage("missing argument PATH: specify a file or a folder");
        }
        checkValues();
        Progress progress = new Progress(shell(), true);
        try {
            FileOffer given = FileOffer.of(List.of(path), walk.rules()).withoutLinks();
            WalkOptions.noteHidden(given.hidden(), console);
            long bytes = given.contents().listing().bytes();
            int piece = pieceBytes == null ? TorrentMaker.pieceBytes(bytes) : pieceBytes.intValue();
            Metainfo made;
            try (Contents contents = given.contents()) {
                made = TorrentMaker.make(
                        contents.acceptOmissions(),
                        piece,
                        trackers.stream().map(List::of).toList(),
                        privateTorrent,
                        read -> progress.at("MiB read", (int) (read >> 20), (int) (bytes >> 20)));
            }
            given.notes().forEach(console::note);
            List<String> omissions = new ArrayList<>(given.contents().omissions());
            for (String folder : emptyFolders(given.contents().listing())) {
                omissions.add(folder + " (an empty folder, which a torrent cannot hold)");
                console.note("left out: " + omissions.getLast());
            }
            reportLosses(given.contents().listing(), console);
            OmissionReport report = new OmissionReport(omissions, allowOmissions);
            Path file = output == null ? Path.of(made.name() + ".torrent") : output;
            StagedFile.create(file, made.encode(), StagedFile.Access.DEFAULT);
            console.result(
                    () -> new CreatedEvent(
                            TorrentFormatter.fields(made),
                            file.toString(),
                            made.magnet().toString(),
                            report.fields()),
                    () -> file + "\n" + made.magnet());
            report.requireNone(OmissionReport.ADVICE);
            return ExitCode.DONE;
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailed(
                    e.getFile() + " already exists and is not overwritten; choose another name with --output");
        } catch (IOException e) {
            throw new CommandFailed("cannot write the torrent file: " + FileProblems.text(e));
        } catch (PeerException | IllegalArgumentException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    private void check() {
        if (pieceBytes != null
                && (pieceBytes < PIECE_BYTES_MIN || pieceBytes > PIECE_BYTES_MAX || Long.bitCount(pieceBytes) != 1)) {
            throw usage("--piece-size must be a power of two from 16KiB to 128MiB, not " + pieceBytes);
        }
        // A passkey may end with punctuation, so a well-formed URL is taken literally.
        trackers = trackers.stream()
                .map(url -> url.matches("[a-z]+://\\p{Graph}+") ? url : Texts.pasted(url))
                .toList();
        for (String tracker : trackers) {
            if (!tracker.matches("(https?|udp)://[^/\\s]+\\S*") || !isAddress(tracker)) {
                throw usage(
                        "--tracker must look like udp://HOST:6969 or https://HOST/announce, not \"" + tracker + "\"");
            }
        }
    }

    private static boolean isAddress(String text) {
        try {
            // URI reports no host for a name with an underscore or with non-ASCII letters.
            URI url = UrlText.toUri(text);
            return url.getHost() != null
                    || String.valueOf(url.getAuthority()).matches("(.*@)?[\\p{L}\\w.-]+(:[0-9]{1,5})?");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Reports what the torrent does not record. Adding the attribute {@code x} of BEP 47 would change the info hash. */
    private static void reportLosses(Listing listing, Console console) {
        List<String> executable = listing.entries().stream()
                .filter(entry -> !entry.folder() && (entry.mode() & OWNER_EXECUTE) != 0)
                .map(Listing.Entry::path)
                .toList();
        if (!executable.isEmpty()) {
            console.note("the torrent does not record the executable bit of " + FileMessages.firstFiles(executable)
                    + "; downloaders must set it with chmod +x, or you can share an archive instead");
        }
    }

    private static Set<String> emptyFolders(Listing listing) {
        Set<String> empty = new TreeSet<>();
        listing.entries().stream().filter(Listing.Entry::folder).forEach(folder -> empty.add(folder.path()));
        for (Listing.Entry entry : listing.entries()) {
            empty.remove(entry.path().substring(0, Math.max(0, entry.path().lastIndexOf('/'))));
        }
        return empty;
    }

    record CreatedEvent(
            @Inline TorrentFormatter.Fields torrent,
            String file,
            String magnet,
            @Inline OmissionReport.Fields omissions)
            implements JsonEvent {}
}
