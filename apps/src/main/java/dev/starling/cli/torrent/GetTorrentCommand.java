package dev.starling.cli.torrent;

import dev.starling.bittorrent.Metainfo;
import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.FileDoor;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.Stop;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.send.Destination;
import dev.starling.cli.send.TransferLine;
import dev.starling.peer.PeerException;
import dev.starling.programs.bittorrent.Torrent;
import dev.starling.programs.bittorrent.TorrentClient;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling torrent get}. */
@Command(
        header = "Fetch a torrent.",
        description = {
            "Gives to others meanwhile, and checks each piece. Interrupted, the same command goes on.",
            "",
            "With --json {\"event\":\"torrent\",\"name\",\"bytes\",\"files\",\"pieces\",\"infoHash\"}, then"
                    + " {\"event\":\"received\",\"path\",\"bytes\",\"kept\",\"keptBytes\",\"sent\",\"wasted\"};"
                    + " kept counts pieces."
        },
        footer = {
            "  starling torrent get debian.iso.torrent",
            "  starling torrent get holiday.torrent --output /mnt/photos --seed",
            "  starling torrent get magnet:?xt=urn:btih:c12fe1c06bba254a9dc9f519b335aa7c1367a88a"
        })
public final class GetTorrentCommand extends CliCommand {
    private static final String ELSEWHERE = "; what exists is not replaced: name another place with --output";

    @Parameters(arity = "0..1", paramLabel = "TORRENT", description = "A torrent file or a magnet link.")
    private @Nullable String torrent;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "PATH",
            order = 1,
            description = "The folder to save it in, or the name it gets. Default: here.")
    private @Nullable String output;

    @Option(names = "--seed", order = 2, description = "Go on giving it to others, until Ctrl-C.")
    private boolean seeds;

    @Mixin
    private final TorrentOptions options = new TorrentOptions();

    public GetTorrentCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        options.check(this);
        if (torrent == null) {
            throw usage("which torrent? Name its file, or a magnet link");
        }
        Destination destination = Destination.of(shell(), output, this::usage);
        TorrentFile wanted = TorrentFile.of(torrent, this);
        try (TorrentSession session = TorrentSession.open(shell(), console, options, this)) {
            TorrentClient client = session.client();
            AtomicReference<@Nullable Path> there = new AtomicReference<>();
            AtomicReference<Store.@Nullable Part> opened = new AtomicReference<>();
            Function<Metainfo, Store.Part> opens = known -> {
                Store.Part part = place(known, destination, there);
                opened.set(part);
                return part;
            };
            Torrent fetched = switch (wanted) {
                case TorrentFile.Whole(Metainfo whole) -> client.add(whole, opens);
                case TorrentFile.Link link -> client.add(link.magnet(), opens);
            };
            fetched.found(options.peers(this), true);
            try (TransferLine _ = TransferLine.begin(shell(), console.json(), () -> SwarmLine.progress(fetched));
                    SwarmNotes _ = SwarmNotes.begin(shell(), console, client, fetched)) {
                Metainfo known = session.await("the torrent", fetched.described());
                console.result(() -> SwarmLine.json("torrent", known), () -> SwarmLine.text(known));
                TorrentListing.of(known).repairs().forEach(console::note);
                int kept = session.await("what is there", fetched.checked());
                Path taken = there.get();
                if (taken != null && kept < known.pieces()) {
                    throw new CommandFailed(taken + " exists, and " + (known.pieces() - kept) + " of " + known.pieces()
                            + " pieces are other than the torrent says" + ELSEWHERE);
                }
                if (kept > 0 && kept < known.pieces()) {
                    console.note("goes on: " + 100L * kept / known.pieces() + " % are there already");
                }
                String where = session.await("the torrent", fetched.complete());
                Objects.requireNonNull(opened.get()).reportChanges(console::note);
                received(fetched, known, kept, where, console);
            } catch (Stop.Stopped stopped) {
                if (fetched.progress().have() > 0) {
                    console.note("what has come is kept: the same command goes on");
                }
                throw stopped;
            }
            if (seeds) {
                console.note("gives it to others; Ctrl-C ends it");
                session.await("others", fetched.over());
            }
            return ExitCode.DONE;
        } catch (PeerException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    private static void received(Torrent fetched, Metainfo known, int kept, String where, Console console) {
        Torrent.Progress end = fetched.progress();
        console.result(
                () -> JsonLine.event("received")
                        .with("path", where)
                        .with("bytes", known.bytes())
                        .with("kept", kept)
                        .with("keptBytes", fetched.keptBytes())
                        .with("sent", end.state().sent())
                        .with("wasted", end.state().wasted()),
                () -> "saved: " + TerminalText.inline(where));
        if (end.wrong() > 0) {
            console.note(end.wrong() + (end.wrong() == 1 ? " piece" : " pieces") + " came wrong, and fetched again");
        }
    }

    /** @param there told where files are that have the name already */
    private Store.Part place(Metainfo known, Destination destination, AtomicReference<@Nullable Path> there) {
        FileDoor door = shell().worlds().files();
        FileDoor.Place to = destination.place(door, TorrentListing.name(known));
        TorrentListing files = TorrentListing.of(known);
        Listing listing = files.listing();
        if (to.exists()) {
            there.set(to.target());
            return there(door, to.target(), files.withoutLinks(), known.pieces());
        }
        OptionalLong free = to.store().free();
        if (free.isPresent() && free.getAsLong() < listing.bytes() && !to.begun()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    to.target() + " needs " + ByteSize.text((double) listing.bytes()) + ", and "
                            + ByteSize.text((double) free.getAsLong()) + " are free there");
        }
        return to.store(files.links()).part(listing, known.pieceBytes());
    }

    private static Store.Part there(FileDoor door, Path target, Listing listing, int pieces) {
        if (Files.isDirectory(target) != listing.folder()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    target + " exists, and the torrent is a " + (listing.folder() ? "folder" : "file") + ELSEWHERE);
        }
        try {
            return door.there(target, listing, pieces);
        } catch (PeerException other) {
            throw new PeerException(other.code(), other.getMessage() + ELSEWHERE, other);
        }
    }
}
