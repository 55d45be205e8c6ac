package dev.starling.cli.torrent;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandWorld;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.PastedCommand;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.transfer.Destination;
import dev.starling.cli.transfer.TransferProgressLine;
import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.access.TorrentAccess;
import dev.starling.internal.torrent.client.Torrent;
import dev.starling.internal.torrent.disk.TorrentLinks;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.net.torrent.TorrentOptions;
import dev.starling.net.torrent.TorrentSource;
import dev.starling.peer.PeerException;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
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
            "  starling torrent get debian.iso.torrent --output /mnt/images --seed",
            "  starling torrent get 'magnet:?xt=urn:btih:c12fe1c06bba254a9dc9f519b335aa7c1367a88a&dn=holiday'"
        })
public final class GetTorrentCommand extends CliCommand {

    @Parameters(arity = "0..1", paramLabel = "TORRENT", description = "A file, URL or magnet link (\"…\" in cmd.exe).")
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
    private final NetworkOptions options = new NetworkOptions();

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
        try (CommandWorld session = CommandWorld.open(shell(), console);
                TorrentDownload download = start(session, argument(torrent), destination, console)) {
            try (TransferProgressLine _ = TransferProgressLine.begin(
                    shell(), console.json(), () -> TorrentFormatter.progress(download.progress()))) {
                received(download, session.await("the torrent", download.whenComplete()), console);
            } catch (StopSignal.Stopped stopped) {
                if (download.progress().verifiedBytes() > 0) {
                    console.note("the downloaded part is kept: run the same command to resume");
                }
                throw stopped;
            }
            if (seeds) {
                console.note("seeding; press Ctrl-C to stop");
                session.await("others", TorrentAccess.torrent(download).whenFailed());
            }
            return ExitCode.DONE;
        } catch (PeerException e) {
            throw TorrentFormatter.failure(console, e);
        }
    }

    /** Returns the argument, also if a whole command was pasted. */
    private String argument(String given) {
        return new File(given).exists()
                ? given
                : PastedCommand.parse(given, "torrent get", this)
                        .map(PastedCommand::argument)
                        .orElse(given);
    }

    private TorrentDownload start(CommandWorld session, String source, Destination destination, Console console) {
        List<Endpoint> peers = options.peers(this);
        Path path = destination.path();
        Path folder = destination.folder() ? path : path.resolveSibling("");
        Consumer<TorrentOptions> configure = download -> {
            TorrentAccess.onMetadata(
                            options.applyTo(download),
                            known -> console.result(
                                    () -> new TorrentEvent(TorrentFormatter.fields(known)),
                                    () -> TorrentFormatter.text(known)))
                    .onNotice(console::note)
                    .onStall((stalled, idle) -> reportStall(stalled, idle.toSeconds(), console));
            peers.forEach(download::peer);
            if (!destination.folder()) {
                download.saveAs(String.valueOf(path.getFileName()));
            }
        };
        // A file's name may look like an info hash.
        boolean isLink = TorrentLinks.isMagnet(source)
                || TorrentLinks.isUrl(source)
                || (TorrentLinks.magnet(source).isPresent() && !new File(source).exists());
        if (!isLink) {
            Path file = shell().path(source);
            return session.await("the file", () -> TorrentDownload.start(session.world(), file, folder, configure));
        }
        try {
            return session.await("the link", () -> TorrentDownload.start(session.world(), source, folder, configure));
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private void reportStall(TorrentDownload download, long seconds, Console console) {
        List<TorrentSource> sources = download.sources();
        String problem = download.progress().peers() == 0
                ? "no peers found so far"
                : "no data has arrived for " + seconds + " s";
        console.note(problem + "; still searching, press Ctrl-C to stop");
        sources.forEach(source -> console.note(source.describe()));
        if (console.json()) {
            console.out().lineNow(new StalledEvent(seconds, TorrentFormatter.sources(sources)));
        }
    }

    private static void received(TorrentDownload download, Path saved, Console console) {
        Torrent fetched = TorrentAccess.torrent(download);
        Torrent.Progress end = fetched.progress();
        int kept = fetched.whenInitialCheckDone().await(Duration.ZERO).orElseThrow();
        console.result(
                () -> new ReceivedEvent(
                        saved.toString(),
                        download.size(),
                        kept,
                        fetched.resumedBytes(),
                        end.state().sent(),
                        end.state().wasted(),
                        TorrentFormatter.sources(download.sources())),
                () -> "saved: " + TerminalText.inline(saved.toString()));
    }

    record TorrentEvent(@Inline TorrentFormatter.Fields torrent) implements JsonEvent {}

    record StalledEvent(long seconds, List<TorrentFormatter.SourceFields> sources) implements JsonEvent {}

    record ReceivedEvent(
            String path,
            long bytes,
            int kept,
            long keptBytes,
            long sent,
            long wasted,
            List<TorrentFormatter.SourceFields> sources)
            implements JsonEvent {}
}
