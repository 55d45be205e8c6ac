package dev.starling.cli.transfer;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Code;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling send}. */
@Command(
        header = "Send files to a contact, or files or a text by a one-time code.",
        description = {
            "Prints a code. The receiver runs 'starling get CODE', or 'wormhole receive CODE' with magic-wormhole."
                    + " The command runs until everything has arrived; an interrupted receiver can resume with the same code."
                    + " With --to CONTACT there is no code: the command waits until that contact runs 'starling up --inbox DIR' or"
                    + " 'starling get --from NAME'.",
            "",
            "With --json {\"event\":\"code\",\"code\"}, then {\"event\":\"sent\",\"name\",\"bytes\",\"files\",\"receivers\",\"uploaded\",\"ok\",\"omitted\"}."
        },
        footer = {
            "  starling send holiday/",
            "  starling send holiday/ --to laptop",
            "  starling send holiday/ --page",
            "  starling send one.jpg two.jpg notes/",
            "  starling send --text hello",
            "  tar c holiday | starling send -",
            "  starling send talk.pdf --to 8",
            "  starling send backup.tar --relay-url ws://192.0.2.7:4000/v1 --transit-helper tcp:192.0.2.7:4001"
        })
public final class SendCommand extends CliCommand {
    private static final int TEXT_BYTES_MAX = 1 << 20;
    private static final int RECEIVERS_MAX = 1_000;
    private static final int WORDS_MAX = 16;
    private static final String NO_SERVER =
            "; name another mailbox server with --relay-url, or use --page to send within this network without one";

    @Parameters(
            arity = "0..*",
            paramLabel = "PATH",
            description = "File or folder to send. Several paths arrive in one folder, named after their"
                    + " parent. - (stdin) or a pipe is sent as a file.")
    private List<Path> paths = new ArrayList<>();

    @Option(
            names = "--text",
            paramLabel = "TEXT",
            order = 1,
            description = "Send this text instead of a file; - reads it from stdin.")
    private @Nullable String text;

    @OptionTraits(OptionTrait.NAMES_CONTACTS)
    @Option(
            names = "--to",
            paramLabel = "CONTACT|COUNT",
            order = 2,
            description = "The contact to send to, without a code. A number instead is the number of receivers that may"
                    + " use the code; they also exchange pieces with each other. Default: 1.")
    private String to = "1";

    private int receivers = 1;

    @Option(
            names = "--code",
            paramLabel = "CODE",
            order = 3,
            description =
                    "Use this code, which must begin with a number, such as 7-our-secret. Default: a random code.")
    private @Nullable String code;

    @Range(min = 1, max = WORDS_MAX)
    @Option(
            names = {"-c", "--code-length"},
            paramLabel = "WORDS",
            order = 4,
            description =
                    "Number of words in a random code. Default: 2, so that an attacker's one guess succeeds with a chance of 1 in 65,536.")
    private int words = 2;

    @OptionTraits({})
    @Option(names = "--follow-links", order = 20, description = WalkOptions.FOLLOW_LINKS)
    private boolean followLinks;

    @OptionTraits({})
    @Option(
            names = "--allow-omissions",
            order = 21,
            description = "Exit with 0 even if entries cannot be sent, such as sockets or links out of the folder.")
    private boolean allowOmissions;

    @Mixin
    private final PageOptions page = new PageOptions();

    @Mixin
    private final TransferServerOptions place = new TransferServerOptions();

    @Mixin
    private final HostSettings settings = HostSettings.forBulk();

    public SendCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
        place.check(this);
        page.check(this);
        if (!Contacts.isName(to)) {
            receivers = count();
        }
        if (code != null && !Code.isValid(code)) {
            throw usage("--code: \"" + code
                    + "\" is not a valid code; it must begin with a number and have no spaces, such as 7-our-secret");
        }
    }

    private int count() {
        try {
            int count = Integer.parseInt(to);
            if (count < 1 || count > RECEIVERS_MAX) {
                throw usage("--to must be from 1 to " + RECEIVERS_MAX + ", not " + count);
            }
            return count;
        } catch (NumberFormatException e) {
            throw usage("--to must be the name of a contact or a whole number from 1 to " + RECEIVERS_MAX + ", not \""
                    + to + "\"; 'starling contacts list' shows the names");
        }
    }

    /** Returns the contact of {@code --to}. A configured one yields to options on the command line that need a code. */
    private Optional<ContactTarget> contact() {
        List<String> forCodes = new ArrayList<>(List.of("--text", "--page", "--code", "--code-length"));
        forCodes.addAll(TransferServerOptions.FOR_CODES);
        if (!Contacts.isName(to)
                || (!ContactTarget.isTyped(this, "--to")
                        && forCodes.stream().anyMatch(option -> ContactTarget.isTyped(this, option)))) {
            return Optional.empty();
        }
        if (text != null) {
            throw usage("--text does not apply to --to CONTACT; write to a contact with 'starling chat --with " + to
                    + "', which also reads stdin");
        }
        if (paths.isEmpty()) {
            throw usage("missing argument: specify a file or a folder to send to " + to);
        }
        return Optional.of(ContactTarget.of(this, "--to", to, forCodes));
    }

    /** Explains {@code send FILE laptop}. */
    private void rejectContactAsPath() {
        for (Path path : paths) {
            if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                ContactTarget.nameIn(shell(), String.valueOf(path.getFileName()))
                        .ifPresent(name -> {
                            throw usage("there is no file \"" + path + "\"; to send to your contact " + name
                                    + ", use 'starling send PATH --to " + name + "'");
                        });
            }
        }
    }

    @Override
    public Map<String, String> optionDescriptions() {
        return Map.of(
                "--timeout",
                "Time to wait for a connection or a response, e.g. 500ms or 30s. Default: 10s, but no limit with --to CONTACT.");
    }

    @Override
    public int run(Console console) {
        checkValues();
        rejectContactAsPath();
        Optional<ContactTarget> contact = contact();
        if (paths.isEmpty() == (text == null) && !(page.wanted() && text == null)) {
            throw usage(
                    paths.isEmpty()
                            ? "missing argument: specify a file, a folder or --text"
                            : "--text cannot be combined with a file; send them separately");
        }
        if (paths.stream().noneMatch(Spool::isPipe)) {
            return send(paths, contact, console);
        }
        if (paths.size() > 1) {
            throw usage(
                    "a pipe cannot be sent together with other files; send it on its own, or save it to a file first");
        }
        try (Spool spool = new Spool(shell())) {
            return send(List.of(spool.fill(paths.getFirst())), contact, console);
        }
    }

    private int send(List<Path> files, Optional<ContactTarget> contact, Console console) {
        if (contact.isPresent()) {
            new ContactSend(this, console, contact.get(), read(files, console), this::report)
                    .run(settings, place.quiet());
            return ExitCode.DONE;
        }
        // Read before anything is opened, so that an unreadable input is reported at once.
        @Nullable FileOffer given = files.isEmpty() ? null : read(files, console);
        String message = text == null ? "" : readText();
        if (page.wanted()) {
            return page.serve(
                    this,
                    console,
                    given == null ? null : given.contents(),
                    message,
                    code == null ? newCode() : new Code(code),
                    receivers);
        }
        try (HostSession session =
                HostSession.open(shell(), console, settings, host -> place.applyToHost(host, this, console))) {
            Transfers transfers = Transfers.on(session.peer());
            session.continueAfterTakeover(Transfers::on);
            try (OutgoingTransfer sending = given == null
                    ? transfers.sendText(message, options -> set(options, console))
                    : transfers.sendFiles(given.contents(), options -> set(options, console))) {
                return follow(session, sending, given, console);
            }
        } catch (PeerException e) {
            // Only the mailbox server causes this error, because an unreachable receiver may still reconnect.
            boolean noServer = e.code() == PeerException.Code.UNREACHABLE;
            throw new CommandFailed(e.getMessage() + (noServer ? NO_SERVER : ""));
        }
    }

    /** Generates a code in the form that a mailbox server would assign. */
    private Code newCode() {
        byte[] random = new byte[words + 1];
        new SecureRandom().nextBytes(random);
        return Code.at(String.valueOf(1 + (random[0] & 7)), Arrays.copyOfRange(random, 1, random.length));
    }

    private OmissionReport report(List<String> accepted, List<String> others) {
        return new OmissionReport(
                Stream.concat(accepted.stream(), others.stream()).distinct().toList(), allowOmissions);
    }

    /** Lists the files, and prints what is left out. The receiver is chosen, so it gets the hidden entries too. */
    private FileOffer read(List<Path> files, Console console) {
        try {
            FileOffer all = FileOffer.of(files, FolderWalk.DEFAULT.hidden(true).followLinks(followLinks));
            FileOffer offer = page.wanted() ? all.withoutLinks() : all;
            offer.notes().forEach(console::note);
            return allowOmissions
                    ? new FileOffer(offer.contents().acceptOmissions(), offer.hidden(), offer.numbered())
                    : offer;
        } catch (PeerException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    private String readText() {
        if (text == null || !text.equals("-")) {
            String argument = String.valueOf(text);
            // The JVM has already replaced the bytes of an argument that it could not decode.
            if (argument.indexOf('\uFFFD') >= 0) {
                throw new CommandFailed(
                        "the text is not valid UTF-8, or contains U+FFFD; pass it on stdin with --text -,"
                                + " or send it as a file");
            }
            return argument;
        }
        try {
            byte[] bytes = shell().in().readNBytes(TEXT_BYTES_MAX + 1);
            if (bytes.length > TEXT_BYTES_MAX) {
                throw new CommandFailed("a text may have at most " + TEXT_BYTES_MAX + " bytes; send it as a file");
            }
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new CommandFailed("the text on stdin is not valid UTF-8; send it as a file with  starling send -");
        } catch (IOException e) {
            throw new CommandFailed("cannot read stdin: " + e.getMessage());
        }
    }

    private void set(TransferOptions options, Console console) {
        place.apply(options, this, settings, console);
        options.senderName(shell().worlds().ownName()).codeWords(words).receivers(receivers);
        if (code != null) {
            options.code(new Code(code));
        }
    }

    private int follow(HostSession session, OutgoingTransfer sending, @Nullable FileOffer given, Console console) {
        String name = "a text";
        if (given != null) {
            Listing listing = given.contents().listing();
            name = ListingText.name(listing);
            console.note("sending " + name + ", " + ListingText.size(listing));
        }
        Code made = session.await("the code", sending::code);
        console.result(() -> new CodeEvent(made.text()), () -> "code: " + TerminalText.inline(made.text()));
        ReceiverCommands commands = place.receiverCommands(this, sending.server());
        console.note("the receiver runs  " + commands.starling(made)
                + (commands.needsStarling() ? "" : "  or  " + commands.wormhole(made)));
        if (receivers > 1) {
            console.note(
                    "receivers that use magic-wormhole must start a few seconds apart, because it does not wait for its turn");
        }
        try (TransferProgressLine _ =
                TransferProgressLine.begin(shell(), place.quiet() || console.json(), sending::progress)) {
            session.await("the transfer", () -> {
                sending.await();
                return true;
            });
        } catch (PeerException e) {
            if (!Subcode.INCOMPLETE.is(e)) {
                throw e;
            }
        }
        String sent = name;
        OmissionReport report = report(sending.acceptedOmissions(), sending.omissions());
        console.result(
                () -> json(given, session, report),
                () -> sent + " has arrived" + (receivers == 1 ? "" : " at all " + receivers) + report.suffix());
        report.requireNone(OmissionReport.ADVICE);
        return ExitCode.DONE;
    }

    private JsonEvent json(@Nullable FileOffer given, HostSession session, OmissionReport report) {
        // All bytes written to sockets, which shows how much the receivers exchanged among themselves.
        long uploaded = session.peer().status().counters().getOrDefault("links.link-bytes-out", 0L);
        return new SentEvent(
                Optional.ofNullable(given)
                        .map(offer -> new ListingFields(offer.contents().listing())),
                receivers,
                uploaded,
                report.fields());
    }

    record CodeEvent(String code) implements JsonEvent {}

    record SentEvent(
            @Inline Optional<ListingFields> listing,
            int receivers,
            long uploaded,
            @Inline OmissionReport.Fields omissions)
            implements JsonEvent {}
}
