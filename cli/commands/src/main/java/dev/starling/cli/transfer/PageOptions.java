package dev.starling.cli.transfer;

import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.PageHost;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.terminal.QrCodeRenderer;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.transfer.web.FilePage;
import dev.starling.transfer.Code;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code starling send --page}, for receivers on the local network who have only a browser. */
final class PageOptions {
    private static final int PORT = 8801;
    private static final Duration SLICE = Duration.ofMillis(100);
    /** The number of polls without a transfer before the server stops. It bridges the gap between two uploads. */
    private static final int QUIET_SLICES = 5;

    @Option(
            names = "--page",
            order = 5,
            description =
                    "Serve a web page on the local network instead, where any browser can download the files and upload others."
                            + " The command exits after the number of downloads that --to sets, once its visitors have pressed Done or closed the page;"
                            + " without files, it runs until Ctrl-C.")
    private boolean wanted;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            converter = PortConverter.class,
            order = 6,
            description = "TCP port for --page; 0 picks a free port. Default: " + PORT + ".")
    private @Nullable Integer port;

    @Option(
            names = "--into",
            paramLabel = "DIR",
            order = 7,
            description =
                    "With --page, the folder in which uploaded files are saved. Default: a new folder named uploads.")
    private @Nullable Path into;

    @Option(
            names = "--allow-host",
            paramLabel = "NAME",
            order = 8,
            description = "With --page, also accept browsers that open the page by"
                    + " this DNS name, such as files.example.org; may be repeated.")
    private List<String> hostNames = new ArrayList<>();

    PageOptions() {}

    boolean wanted() {
        return wanted;
    }

    /** Validates the options' ranges and combinations. */
    void check(CliCommand command) {
        if (!wanted && (port != null || into != null)) {
            throw command.usage((port != null ? "--port" : "--into") + " requires --page");
        }
        if (!wanted && !hostNames.isEmpty()) {
            throw command.usage("--allow-host requires --page; add --page, or leave out --allow-host");
        }
        try {
            hostNames = hostNames.stream().map(HostNames::parse).collect(Collectors.toCollection(ArrayList::new));
        } catch (IllegalArgumentException e) {
            throw command.usage("--allow-host takes a DNS name without a scheme or port, but " + e.getMessage());
        }
        if (into != null && !Files.isDirectory(into)) {
            throw command.usage("--into: there is no folder \"" + into + "\"; make it first");
        }
    }

    /** Serves the page until {@code people} clients have downloaded everything, and all visitors have finished. */
    int serve(CliCommand command, Console console, @Nullable Contents contents, String text, Code code, int people) {
        StopSignal stop = command.shell().handleSignals();
        AtomicInteger done = new AtomicInteger();
        FilePage.Settings settings = new FilePage.Settings(
                PageHost.EVERYWHERE,
                port == null ? PORT : port,
                code.text(),
                command.shell().worlds().ownName(),
                into == null ? newUploadFolder() : into,
                new EventPrinter(console, done));
        try (FilePage table = FilePage.open(settings, contents, text, Set.copyOf(hostNames))) {
            printUrl(command, console, table.port(), code);
            boolean ends = contents != null || !text.isEmpty();
            while (!ends || done.get() < people) {
                stop.within(SLICE);
                stop.check();
            }
            awaitVisitors(table, stop, console);
        } catch (IOException e) {
            throw PageHost.cannotListen(settings.host(), settings.port(), e);
        }
        Listing listing = contents == null ? null : contents.listing();
        OmissionReport report = contents == null ? new OmissionReport(List.of()) : OmissionReport.of(contents);
        console.result(
                () -> new SentEvent(
                        people, report.fields(), Optional.ofNullable(listing).map(ListingFields::new)),
                () -> (listing == null ? "the text" : TerminalText.inline(listing.name())) + " has arrived"
                        + (people == 1 ? "" : " at all " + people)
                        + report.suffix());
        report.requireNone(OmissionReport.ADVICE);
        return ExitCode.DONE;
    }

    /** Everything has arrived by now, so a signal is a failure only if it interrupts a further transfer. */
    private static void awaitVisitors(FilePage page, StopSignal stop, Console console) {
        if (page.isOpenInBrowser()) {
            console.note("everything has been downloaded; the page stays for uploads until its visitors press Done or"
                    + " close it, or until Ctrl-C");
        }
        for (int quiet = 0; quiet < QUIET_SLICES; ) {
            boolean stopped = stop.within(SLICE);
            boolean transfers = page.isUploading() || page.isDownloading();
            if (stopped && !transfers) {
                return;
            }
            stop.check();
            quiet = transfers || page.isOpenInBrowser() ? 0 : quiet + 1;
        }
    }

    /** A visitor must not place a file where a program would find it, such as a makefile in the current folder. */
    private static Path newUploadFolder() {
        Path folder = Path.of("uploads");
        for (int number = 2; Files.exists(folder, LinkOption.NOFOLLOW_LINKS); number++) {
            folder = Path.of("uploads-" + number);
        }
        return folder;
    }

    private static void printUrl(CliCommand command, Console console, int port, Code code) {
        String host = PageHost.reachedAt(command.shell().worlds(), PageHost.EVERYWHERE)
                .getFirst();
        IpAddress ip = IpAddress.parse(host);
        String page = (ip.isLoopback() ? "http://" : "https://") + host + ":" + port + "/";
        String whole = page + "#" + URLEncoder.encode(code.text(), StandardCharsets.UTF_8);
        if (!console.json() && command.shell().outIsTerminal()) {
            console.out().lineNow(QrCodeRenderer.lines(whole));
        }
        console.result(
                () -> new PageEvent(whole, port, code.text()),
                () -> "page: " + page + "\ncode: " + TerminalText.inline(code.text()));
        console.note(
                ip.isPrivate()
                        ? "open this page in a browser on the same network, and accept this machine's own certificate"
                        : "this machine has no address in a private network, so only it can open the page; for others, leave out --page");
    }

    /** Prints one line for each event on the page. */
    private record EventPrinter(Console console, AtomicInteger done) implements FilePage.Listener {
        @Override
        public void entered(String who) {
            console.note(who + " has opened the page");
        }

        @Override
        public void downloaded(String what, long bytes, String who) {
            if (console.json()) {
                console.out().lineNow(new GivenEvent(what, bytes, who));
            } else {
                console.note(who + " downloaded " + TerminalText.inline(what) + ", " + SizeText.of((double) bytes));
            }
        }

        @Override
        public void hasAll(String who) {
            done.incrementAndGet();
        }

        @Override
        public void uploaded(String where, long bytes, String who) {
            if (console.json()) {
                console.out().lineNow(new LeftEvent(where, bytes, who));
            } else {
                console.note(who + " uploaded " + TerminalText.inline(where) + ", " + SizeText.of((double) bytes));
            }
        }

        @Override
        public void problem(String what) {
            console.note(what);
        }
    }

    record PageEvent(String url, int port, String code) implements JsonEvent {}

    record GivenEvent(String name, long bytes, String who) implements JsonEvent {}

    record LeftEvent(String path, long bytes, String who) implements JsonEvent {}

    record SentEvent(
            int receivers,
            @Inline OmissionReport.Fields omissions,
            @Inline Optional<ListingFields> listing) implements JsonEvent {}
}
