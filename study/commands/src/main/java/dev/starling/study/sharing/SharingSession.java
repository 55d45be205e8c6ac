package dev.starling.study.sharing;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.transfer.Destination;
import dev.starling.cli.transfer.FileOffer;
import dev.starling.cli.transfer.TransferProgressLine;
import dev.starling.cli.transfer.WalkOptions;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FileDownload;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.filesharing.transfer.SharedFiles;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.lines.LineInput;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.transfer.Contents;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the interactive or one-shot searches and downloads of a file-sharing command. */
final class SharingSession {
    private static final String HELP = """
            search WORDS   search for files with these words in their names
            get N          download the search result with this number
            peers          list the connected peers
            quit, Ctrl-C   exit""";

    private static final String HINT = "type search WORDS, get N, peers or quit";
    private static final int NAMED_MAX = 20;
    private static final Duration LONG = Duration.ofDays(3650);
    private static final Duration QUIET = Duration.ofSeconds(2);
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration TICK = Duration.ofMillis(50);

    private final Shell shell;
    private final Console console;
    private final StopSignal stop;
    private final World world;
    private final SharingOptions options;
    private final ResultPrinter results;
    private final SearchResults findings;
    private boolean failed;
    private final String addressOption;

    SharingSession(
            Shell shell, Console console, StopSignal stop, World world, SharingOptions options, String addressOption) {
        this.addressOption = addressOption;
        this.shell = shell;
        this.console = console;
        this.stop = stop;
        this.world = world;
        this.options = options;
        results = new ResultPrinter(console, stop);
        findings = new SearchResults(results, world);
    }

    SearchResults findings() {
        return findings;
    }

    ResultPrinter results() {
        return results;
    }

    /** Creates the shared files in the form that a network needs. */
    interface Sharing {
        SharedFiles of(World world, Contents contents, Consumer<String> given);
    }

    /** Shares the files of a folder, if one was given. */
    Optional<SharedFiles> share(@Nullable Path folder, Sharing sharing) {
        if (folder == null) {
            return Optional.empty();
        }
        try {
            FileOffer given = FileOffer.of(List.of(folder), options.walk.rules().skipUnreadable());
            SharedFiles files = sharing.of(world, given.contents(), this::noteLine);
            notShared(files.leftOut());
            WalkOptions.noteHidden(given.hidden(), console);
            return Optional.of(files);
        } catch (PeerException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    /** Prints a note that may contain untrusted names. */
    private void noteLine(String text) {
        console.note(TerminalText.inline(text));
    }

    /** Lists the first files that cannot be shared, and counts the rest. */
    void notShared(List<String> leftOut) {
        leftOut.stream().limit(NAMED_MAX).forEach(one -> noteLine("not shared: " + one));
        if (leftOut.size() > NAMED_MAX) {
            console.note("not shared: " + (leftOut.size() - NAMED_MAX) + " more");
        }
    }

    /** Runs the search of {@code --search}, or else the commands from stdin, and returns the exit code. */
    int run(SharingNetwork network, boolean shares) {
        String words = options.search;
        if (words != null) {
            return once(network, words);
        }
        if (shell.worlds().isInteractive()) {
            console.note(HINT);
        }
        Thread.ofVirtual().name("what is typed").start(() -> read(network, shares));
        try {
            stop.await();
            return ExitCode.DONE;
        } catch (StopSignal.Stopped stopped) {
            if (stopped.exitCode() == ExitCode.DONE && failed) {
                return ExitCode.FAILED;
            }
            throw stopped;
        }
    }

    private int once(SharingNetwork network, String words) {
        if (!search(network, words)) {
            throw new CommandFailed(
                    network.isConnected()
                            ? "no results for \"" + words + "\" within 10 s; try fewer or other words"
                            : notConnected());
        }
        if (options.get) {
            fetch(network, findings.get(1).orElseThrow());
        }
        return ExitCode.DONE;
    }

    /** Searches, and returns whether anything was found. */
    private boolean search(SharingNetwork network, String words) {
        boolean up = StoppableCall.of(world, stop, "company", () -> {
            Duration until = world.elapsed().plus(CONNECT_TIMEOUT);
            while (!network.isConnected() && world.elapsed().compareTo(until) < 0) {
                world.sleep(TICK);
            }
            return network.isConnected();
        });
        if (!up) {
            return false;
        }
        findings.begin();
        try {
            network.search(words);
        } catch (IllegalArgumentException invalid) {
            throw new CommandFailed("cannot search for that: " + invalid.getMessage());
        }
        return StoppableCall.of(
                world,
                stop,
                "answers",
                () -> findings.awaitResults(options.get ? Duration.ZERO : QUIET, SEARCH_TIMEOUT));
    }

    private void read(SharingNetwork network, boolean shares) {
        LineInput input = LineInput.withAnyEnding(shell.in());
        boolean any = false;
        try {
            for (LineInput.Line line = input.next(); line != null; line = input.next()) {
                String text = Texts.stripped(line.text());
                if (line.problem() != LineInput.Problem.NONE) {
                    console.note(line.problem().text);
                } else if (!text.isEmpty()) {
                    any = true;
                    executeAndReport(network, text);
                }
            }
        } catch (StopSignal.Stopped over) {
            return;
        } catch (IOException e) {
            console.note("cannot read stdin any more: " + FileProblems.text(e));
        } catch (RuntimeException e) {
            stop.because(e);
        }
        if (any && !shares) {
            stop.with(ExitCode.DONE);
        }
    }

    private void executeAndReport(SharingNetwork network, String line) {
        try {
            execute(network, line);
        } catch (CommandFailed e) {
            failed = true;
            console.note(String.valueOf(e.getMessage()));
        }
    }

    private void execute(SharingNetwork network, String line) {
        String[] words = line.split("\\s+", 2);
        switch (words[0]) {
            case "quit", "exit" -> stop.with(ExitCode.DONE);
            case "help" -> console.note(("commands:\n" + HELP).lines().toList());
            case "peers" -> {
                List<String> peers = network.peers();
                console.note(peers.isEmpty() ? List.of("no peer is connected") : peers);
            }
            case "search" -> {
                if (words.length < 2) {
                    console.note("search needs words from a file name, such as: search moonlight");
                } else if (!search(network, words[1])) {
                    throw new CommandFailed(
                            network.isConnected()
                                    ? "no results have arrived; try fewer or other words"
                                    : notConnected());
                }
            }
            case "get" -> get(network, words.length < 2 ? "" : words[1]);
            default -> console.note("there is no command \"" + words[0] + "\"; " + HINT);
        }
    }

    private void get(SharingNetwork network, String number) {
        Optional<FoundFile> found =
                number.matches("[0-9]{1,6}") ? findings.get(Integer.parseInt(number)) : Optional.empty();
        fetch(
                network,
                found.orElseThrow(() -> new CommandFailed("get takes the number of a search result, not \"" + number
                        + "\"; search first, and type a number from the list")));
    }

    private void fetch(SharingNetwork network, FoundFile found) {
        try {
            Listing listing = Listing.file(found.name(), found.bytes(), 0, 0);
            DownloadFolder to = place(found, listing);
            Downloads.RemoteFile wanted = new Downloads.RemoteFile(0, found.name(), found.bytes());
            try (FileDownload fetch = FileDownload.begin(
                            world,
                            new FileDownload.Plan(wanted, listing.pieceBytes(), found.sha1(), network.protocol()),
                            to.part(listing),
                            findings.sources(found));
                    TransferProgressLine _ = TransferProgressLine.begin(shell, console.json(), fetch::progress)) {
                if (fetch.kept() > 0) {
                    console.note("resuming: " + SizeText.of((double) fetch.kept()) + " are already downloaded");
                }
                String where = StoppableCall.of(
                        world,
                        stop,
                        found.name(),
                        () -> fetch.complete().await(LONG).orElseThrow());
                console.result(
                        () -> new ReceivedEvent(
                                where, found.bytes(), found.sha1().isPresent()),
                        () -> "saved: " + TerminalText.inline(where));
                if (found.sha1().isEmpty()) {
                    console.note("no source reported a digest, so only the file's length was checked");
                }
            }
        } catch (PeerException e) {
            throw new CommandFailed(TerminalText.inline(String.valueOf(e.getMessage())));
        }
    }

    private DownloadFolder place(FoundFile found, Listing listing) {

        Destination destination = options.destination;
        boolean named = !destination.folder();
        DownloadFolder to = destination.place(found.name());
        while (to.exists() || to.hasConflictingFiles(listing)) {
            if (named) {
                throw new CommandFailed(to.target() + (to.exists() ? "" : ".part")
                        + " already exists and is not overwritten; choose another name with --output");
            }
            to = to.withUnusedName();
        }
        OptionalLong free = to.freeBytes();
        if (free.isPresent() && free.getAsLong() < found.bytes()) {
            throw new CommandFailed(to.target() + " needs " + SizeText.of((double) found.bytes()) + ", but only "
                    + SizeText.of((double) free.getAsLong())
                    + " are free there; free some space, or choose another path with --output");
        }
        return to;
    }

    private String notConnected() {
        return "not connected to any peer or server; check the address given with " + addressOption;
    }

    record ReceivedEvent(String path, long bytes, boolean checked) implements JsonEvent {}
}
