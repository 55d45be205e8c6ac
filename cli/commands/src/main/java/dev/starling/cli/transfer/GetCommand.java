package dev.starling.cli.transfer;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.PastedCommand;
import dev.starling.cli.frame.Prompts;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Code;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.IncomingTransfer;
import dev.starling.transfer.Offered;
import dev.starling.transfer.Progress;
import dev.starling.transfer.Transfers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling get}. */
@Command(
        header = "Receive files or a text by code, or from a contact (alias: receive).",
        description = {
            "The sender runs 'starling send FILE', or 'wormhole send FILE' with magic-wormhole. If both sides use Starling, run the same"
                    + " command again to resume an interrupted transfer. Existing files are never overwritten.",
            "",
            "With --json {\"event\":\"offer\",\"name\",\"folder\",\"bytes\",\"files\",\"from\"}, then"
                    + " {\"event\":\"received\",\"path\",\"bytes\",\"kept\",\"way\",\"ok\",\"omitted\"}, where kept counts the bytes from an earlier attempt; or"
                    + " {\"event\":\"text\",\"text\"}."
        },
        footer = {
            "  starling get 7-crossover-clockwork",
            "  starling get --from desktop",
            "  starling get 7-crossover-clockwork --output ~/Downloads/holiday",
            "  starling get 7-crossover-clockwork --yes --json"
        })
public final class GetCommand extends CliCommand {
    /** The reason that magic-wormhole's clients send. */
    private static final String REJECTED = "transfer rejected";

    private static final String RESUME_HINT =
            "the received part is kept: run the same command to resume, also with a new code, as long as names and sizes are unchanged";

    @Parameters(
            arity = "0..1",
            paramLabel = "CODE",
            description = "The code that the sender's command printed, such"
                    + " as 7-crossover-clockwork. Default: prompt for it.")
    private @Nullable String code;

    @OptionTraits(OptionTrait.NAMES_CONTACTS)
    @Option(
            names = "--from",
            paramLabel = "CONTACT",
            order = 0,
            description =
                    "Wait for one transfer that this contact sends with 'starling send --to', instead of using a code.")
    private @Nullable String from;

    @Option(
            names = {"-o", "--output", "--output-file"},
            paramLabel = "PATH",
            order = 1,
            description =
                    "Path to save to. If it is a folder or ends in /, the download is saved inside it under the sender's file name. With -, a file is written to stdout once it is complete. Default: the current folder.")
    private @Nullable String output;

    @Option(
            names = {"-y", "--yes", "--accept-file"},
            order = 2,
            description =
                    "Save without asking for confirmation. The command never asks if it does not run in a terminal.")
    private boolean yes;

    @Option(
            names = "--as-typed",
            order = 3,
            description = "Use the code exactly as given, even if a word looks mistyped.")
    private boolean asTyped;

    @Mixin
    private final TransferServerOptions place = new TransferServerOptions();

    @Mixin
    private final HostSettings settings = HostSettings.forBulk();

    public GetCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
        place.check(this);
    }

    @Override
    public Map<String, String> optionDescriptions() {
        return Map.of(
                "--timeout",
                "Time to wait for a connection or a response, e.g. 500ms or 30s. Default: 10s, but no limit with --from.");
    }

    @Override
    public int run(Console console) {
        checkValues();
        if (toStdout() && console.json()) {
            throw usage("--output - and --json both write to stdout; use only one of them");
        }
        if (from != null && (code == null || ContactTarget.isTyped(this, "--from"))) {
            getFrom(from, console);
            return ExitCode.DONE;
        }
        Code wanted = code();
        if (!toStdout()) {
            get(wanted, Destination.of(shell(), output, this::usage), console);
            return ExitCode.DONE;
        }
        try (Spool spool = new Spool(shell())) {
            if (get(wanted, new Destination(spool.target(), false), console) instanceof Offered.Files) {
                spool.drain();
            }
        }
        return ExitCode.DONE;
    }

    private void getFrom(String name, Console console) {
        if (code != null) {
            throw usage("--from receives without a code; leave out \"" + code + "\" or --from");
        }
        ContactTarget contact = ContactTarget.of(this, "--from", name, TransferServerOptions.FOR_CODES);
        ContactGet get = new ContactGet(this, console, contact, toStdout());
        if (!toStdout()) {
            get.run(Destination.of(shell(), output, this::usage), settings, place.quiet());
            return;
        }
        try (Spool spool = new Spool(shell())) {
            get.run(new Destination(spool.target(), false), settings, place.quiet());
            spool.drain();
        }
    }

    private boolean toStdout() {
        return "-".equals(output);
    }

    private Offered get(Code wanted, Destination destination, Console console) {
        try (HostSession session =
                        HostSession.open(shell(), console, settings, host -> place.applyToHost(host, this, console));
                IncomingTransfer getting = Transfers.on(session.peer())
                        .receive(wanted, options -> place.apply(options, this, settings, console))) {
            Offered offered = session.await("the sender", getting::awaitOffer);
            switch (offered) {
                case Offered.Text(String text) -> print(text, console);
                case Offered.Files files -> download(session, getting, files, destination, console);
            }
            return offered;
        } catch (PeerException e) {
            boolean noServer = e.code() == PeerException.Code.UNREACHABLE;
            throw new CommandFailed(e.getMessage()
                    + (noServer ? "; if the sender uses another mailbox server, name it with --relay-url" : ""));
        }
    }

    /** Escapes control characters for a terminal. A file or a pipe gets exactly the text that was sent. */
    private void print(String text, Console console) {
        if (console.json() || shell().outIsTerminal()) {
            console.result(
                    () -> new TextEvent(text),
                    () -> TerminalText.block(text.replace("\r\n", "\n").replaceFirst("\n\\z", "")));
            return;
        }
        try {
            shell().out().write(text.getBytes(StandardCharsets.UTF_8));
            shell().out().flush();
        } catch (IOException e) {
            throw Output.failure(e);
        }
    }

    private Code code() {
        String typed = code;
        if (typed == null) {
            if (!shell().errIsTerminal()) {
                throw usage(
                        "missing argument CODE: ask the sender for it, and run starling get CODE; or use --from CONTACT");
            }
            typed = Prompts.ask(shell(), "code:").orElse("");
        }
        ContactTarget.nameIn(shell(), typed).ifPresent(name -> {
            throw usage(name + " is a contact, and not a code; to receive its files, use 'starling get --from " + name
                    + "'");
        });
        Code given;
        try {
            given = asTyped ? new Code(typed.strip()) : Code.parseUserInput(withoutOptions(typed));
        } catch (IllegalArgumentException e) {
            boolean content = typed.matches("(?s)(Qm|baf)\\w{40,}.*|.*ip[fn]s[:/].*");
            throw usage(e.getMessage() + (content ? "; for IPFS content, use 'starling ipfs get'" : ""));
        }
        if (!asTyped && given.suggestion().isPresent()) {
            throw usage("\"" + given + "\" looks mistyped, and each code allows only one attempt; did you mean "
                    + given.suggestion().get() + "? If not, add --as-typed");
        }
        return given;
    }

    /** Reduces a pasted command with options to its code. {@link Code#parseUserInput} recognizes a command without options. */
    private String withoutOptions(String typed) {
        return PastedCommand.parse(typed, "get|receive|recv|rx", this)
                .filter(PastedCommand::hasOptions)
                .map(PastedCommand::argument)
                .orElse(typed);
    }

    private void download(
            HostSession session,
            IncomingTransfer getting,
            Offered.Files files,
            Destination destination,
            Console console) {
        if (console.json()) {
            console.out()
                    .lineNow(new OfferEvent(files.name(), files.folder(), files.bytes(), files.files(), files.from()));
        }
        if (toStdout() && files.folder()) {
            throw postponed(
                    getting,
                    "the receiver expects a file, not a folder",
                    "the sender offers a folder, which cannot be written to stdout; name a place with --output.");
        }
        DownloadFolder named = destination.place(files.name());
        boolean asks = shell().errIsTerminal() && !yes && !console.json();
        if (named.exists() && !asks) {
            throw postponed(
                    getting,
                    "the name is taken there",
                    named.target() + " already exists and is not overwritten; use --output "
                            + TerminalText.word(named.withUnusedName().target().toString()));
        }
        DownloadFolder to = named.exists() ? named.withUnusedName() : named;
        requireFreeSpace(getting, files, to);
        String what = TerminalText.inline(files.name())
                + (files.folder() ? "/: " + files.files() + (files.files() == 1 ? " file, " : " files, ") : ": ")
                + SizeText.of((double) files.bytes())
                + (files.from().isEmpty() ? "" : " from " + TerminalText.inline(files.from()));
        if (asks && !Prompts.confirm(shell(), what + ". " + question(named, to), true)) {
            getting.refuse(REJECTED);
            throw new CommandFailed(
                    "the download was declined, so nothing was saved; ask the sender for a new code to try again");
        }
        if (!asks) {
            console.note(what);
        }
        save(session, getting, files, to, console);
    }

    private void save(
            HostSession session,
            IncomingTransfer getting,
            Offered.Files files,
            DownloadFolder chosen,
            Console console) {
        String where;
        try (TransferProgressLine _ =
                TransferProgressLine.begin(shell(), place.quiet() || console.json(), getting::progress)) {
            where = session.await("the transfer", () -> getting.accept(chosen));
        } catch (PeerException broken) {
            if (!Subcode.INCOMPLETE.is(broken)) {
                throw new CommandFailed(broken.getMessage() + (canResume(getting, files) ? "; " + RESUME_HINT : ""));
            }
            where = getting.saved().orElseThrow();
        } catch (StopSignal.Stopped stopped) {
            if (canResume(getting, files)) {
                console.note(RESUME_HINT);
            }
            throw stopped;
        }
        OmissionReport report = new OmissionReport(getting.omissions());
        if (!toStdout()) {
            reportSaved(where, files, getting.progress(), report, console);
        }
        report.requireNone(OmissionReport.RECEIVER_ADVICE);
    }

    private static void reportSaved(
            String where, Offered.Files files, Progress end, OmissionReport report, Console console) {
        console.result(
                () -> new ReceivedEvent(where, files.bytes(), end.resumed(), end.path(), report.fields()),
                () -> "saved: " + TerminalText.inline(where) + report.suffix());
    }

    private boolean canResume(IncomingTransfer getting, Offered.Files files) {
        return !toStdout() && files.resumable() && getting.progress().done() > 0;
    }

    /**
     * Declines the offer for now, and returns the error for the user.
     *
     * @param remoteReason the reason that the sender receives
     */
    private static CommandFailed postponed(IncomingTransfer getting, String remoteReason, String why) {
        return new CommandFailed((why.endsWith(".") ? why : why + ".")
                + (getting.postpone(remoteReason)
                        ? " The code is still valid."
                        : " The sender must create a new code."));
    }

    private String question(DownloadFolder named, DownloadFolder to) {
        if (toStdout()) {
            return "Write it to stdout?";
        }
        if (named.exists()) {
            return TerminalText.inline(named.target().toString()) + " exists. Save as "
                    + TerminalText.inline(to.target().getFileName().toString()) + "?";
        }
        return to.hasPartialDownload() ? "Resume the download here?" : "Save here?";
    }

    private static void requireFreeSpace(IncomingTransfer getting, Offered.Files files, DownloadFolder to) {
        OptionalLong free = to.freeBytes();
        if (free.isPresent() && free.getAsLong() < files.bytes()) {
            throw postponed(
                    getting,
                    "not enough room",
                    to.target() + " needs " + SizeText.of((double) files.bytes()) + ", but only "
                            + SizeText.of((double) free.getAsLong())
                            + " are free there; free some space, or choose another path with --output");
        }
    }

    record TextEvent(String text) implements JsonEvent {}

    record OfferEvent(String name, boolean folder, long bytes, long files, String from) implements JsonEvent {}

    record ReceivedEvent(
            String path,
            long bytes,
            long kept,
            String way,
            @Inline OmissionReport.Fields omissions) implements JsonEvent {}
}
