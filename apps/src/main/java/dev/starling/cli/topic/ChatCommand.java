package dev.starling.cli.topic;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.LineEditor;
import dev.starling.cli.frame.Lines;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.Problems;
import dev.starling.cli.frame.SecretFile;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.Company;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.topics.Gossip;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling chat}. */
@Command(
        header = "Talk in a room that belongs to nobody.",
        description = {
            "Prints what was said in a room and what is said from now on, and says the lines of stdin. Whoever comes later gets"
                    + " what he has missed from anybody who is there; with --state this peer keeps it, too. Who knows the"
                    + " room's name and secret reads and writes; nobody else can.",
            "",
            "In a terminal: " + Conversation.COMMANDS + ".",
            "",
            "Stays until Ctrl-C; where lines were said or files taken, and none given, until stdin ends and all has arrived. With --json"
                    + " {\"event\":\"joined\",\"room\",\"peers\"}, {\"event\":\"message\",\"room\",\"from\",\"text\",\"at\",\"file\"},"
                    + " {\"event\":\"people\",\"room\",\"names\"} and {\"event\":\"received\",\"path\",\"bytes\"}."
        },
        footer = {
            "  starling chat kitchen --listen /ip4/127.0.0.1/tcp/4001",
            "  starling chat kitchen --bootstrap /ip4/127.0.0.1/tcp/4001 --name ann --secret-file kitchen.txt",
            "  echo 'the build is green' | starling chat team --name ci --bootstrap /ip4/192.0.2.7/tcp/9001"
        })
public final class ChatCommand extends CliCommand {
    private static final int NAME_CHARS_MAX = 64;
    private static final Duration DISK = Duration.ofSeconds(30);
    private static final Duration FIRST_LOOK = Duration.ofSeconds(3);

    @Parameters(arity = "0..1", paramLabel = "ROOM", description = "The room's name.")
    private @Nullable String room;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            order = 1,
            description = "Who you are to the others. Default: your user name.")
    private @Nullable String name;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            order = 2,
            description =
                    "The room's secret is the content of FILE, a text. Default: the variable STARLING_SECRET; without"
                            + " any, everybody who knows the room's name comes in.")
    private @Nullable Path secret;

    @Option(names = "--commands", order = 3, description = "Take /send, /get and /who also where stdin is no terminal.")
    private boolean commands;

    @Option(
            names = "--into",
            paramLabel = "DIR",
            order = 4,
            description = "Where /get saves. Default: the current folder.")
    private Path into = Path.of("");

    @Option(
            names = "--relay-url",
            paramLabel = "URL",
            order = 5,
            description =
                    "The mailbox server for /send, such as 'starling seed --mailbox'. Only 'starling get' in another network needs it."
                            + " Default: this peer runs its own.")
    private @Nullable String server;

    @Mixin
    private final Company company = new Company();

    @Mixin
    private final HostSettings settings = new HostSettings();

    /** Whether another peer has been in the room, which may then have received lines without confirming them. */
    private volatile boolean metOthers;

    public ChatCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        settings.check(this);
        String roomName = room();
        String from = name();
        String key = secret(roomName);
        ChatFiles.Settings transfers = transfers();
        HeapGrowthLimit heap = HeapGrowthLimit.ofThisProcess();
        try (HostSession session = HostSession.open(shell(), console, settings, company::apply)) {
            Gossip.on(session.peer()).nearby(company.privateAddresses());
            try (OpenDocument document = Documents.on(session.peer())
                            .onProblem(console::note)
                            .open(roomName, key);
                    ChatFiles files = new ChatFiles(shell(), console, session, transfers)) {
                ChatRoom chat = new ChatRoom(document, from, session.peer().peerId());
                files.forwardFor(chat);
                boolean obeys = commands || shell().worlds().isTyped();
                join(session, document, from, !key.equals(roomName), console);
                if (obeys) {
                    console.note(Conversation.COMMANDS);
                }
                Conversation talk = new Conversation(shell(), console, roomName, chat, files, obeys);
                talk.print();
                document.onChange(byOthers -> {
                    heap.check();
                    if (document.peers() > 0) {
                        metOthers = true;
                    }
                    print(session, talk);
                });
                talk.print();
                LineEditor.open(shell(), console)
                        .ifPresentOrElse(editor -> edit(session, talk, editor), () -> read(session, talk));
                return leave(session, document, talk, files, console);
            }
        }
    }

    private ChatFiles.Settings transfers() {
        if (!Files.isDirectory(into.toAbsolutePath())) {
            throw usage("--into is a folder that exists, not " + into);
        }
        Optional<URI> named = Optional.ofNullable(server)
                .map(url -> ChatFiles.server(url)
                        .orElseThrow(() ->
                                usage("\"" + url + "\" is no mailbox server; one is like ws://192.0.2.7:4000/v1")));
        return new ChatFiles.Settings(named, into, settings.timeout());
    }

    private String room() {
        if (room == null || room.isBlank()) {
            throw usage("which room? Say its name: starling chat ROOM");
        }
        return room;
    }

    private String name() {
        String given = name == null ? shell().variable("USER") : name;
        if (name != null && (name.isBlank() || name.length() > NAME_CHARS_MAX)) {
            throw usage("--name has 1 to " + NAME_CHARS_MAX + " characters");
        }
        return given.isBlank() ? "somebody" : given;
    }

    private String secret(String otherwise) {
        if (secret != null) {
            return SecretFile.read(secret, this);
        }
        String variable = SecretFile.fromEnvironment(this);
        return variable.isEmpty() ? otherwise : variable;
    }

    private void join(HostSession session, OpenDocument document, String from, boolean hasSecret, Console console) {
        boolean there = session.await("peers", () -> document.share(company.isExpected() ? FIRST_LOOK : Duration.ZERO));
        if (there || document.peers() > 0) {
            metOthers = true;
        }
        String state = there
                ? "others are there"
                : metOthers ? "others are there; fetching the history" : "nobody else is there yet, Ctrl-C ends it";
        console.note("you are " + from + "; " + state);
        if (!metOthers) {
            company.tellIfAlone(session, console);
            if (session.peer().connections().stream().anyMatch(ChatCommand::hasRooms)) {
                console.note("a peer was reached, but nobody in this room: check the room's name and its secret");
            }
            console.note(Invitation.of("chat", room(), hasSecret, session.peer()));
        }
        if (console.json()) {
            console.out()
                    .lineNow(JsonLine.event("joined")
                            .with("room", room())
                            .with("peers", document.peers())
                            .end());
        }
    }

    /** Whether the other side is a chat or a similar program. A seed has no rooms, so reaching it says nothing about ours. */
    private static boolean hasRooms(Connection connection) {
        try {
            return connection
                    .identified()
                    .await(Duration.ZERO)
                    .filter(other -> other.message().protocols().contains(Documents.PROTOCOL))
                    .isPresent();
        } catch (PeerException unidentified) {
            return false;
        }
    }

    private static void print(HostSession session, Conversation talk) {
        try {
            talk.print();
        } catch (Output.Closed | CommandFailed e) {
            session.stop().because(e);
        }
    }

    /** Until the person leaves. What is pasted may be a stranger's, and is no command. */
    private void edit(HostSession session, Conversation talk, LineEditor editor) {
        try (editor) {
            while (!talk.isOver()) {
                session.await("input", () -> editor.next("> "))
                        .ifPresentOrElse(
                                entered -> entered.lines().forEach(entered.pasted() ? talk::say : talk::typed),
                                talk::quit);
            }
        } finally {
            // The editor has had them.
            shell().worlds().signalsTo(session.stop());
        }
    }

    /** Until stdin ends. */
    private void read(HostSession session, Conversation talk) {
        Lines lines = new Lines(shell().in());
        while (!talk.isOver()) {
            Lines.Line line = session.await("input", () -> Optional.ofNullable(next(lines)))
                    .orElse(null);
            if (line == null) {
                return;
            }
            if (line.problem() != Lines.Problem.NONE) {
                talk.unreadable(line.problem().text);
            } else {
                talk.typed(line.text().replaceFirst("\r\\z", ""));
            }
        }
    }

    private int leave(HostSession session, OpenDocument document, Conversation talk, ChatFiles files, Console console) {
        int failed = talk.failed() + files.awaitTaken();
        boolean onlyReads = talk.said() == 0 && failed == 0 && !files.hasTaken();
        if (!talk.isOver() && (files.isGiving() || onlyReads)) {
            session.stop().await();
        } else if (talk.said() > 0 && !session.await("arrival", () -> document.share(settings.timeout()))) {
            reportUnconfirmed(session, document, console);
        }
        return failed == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** No peer has confirmed the lines in time. That is a failure unless they are on disk. */
    private void reportUnconfirmed(HostSession session, OpenDocument document, Console console) {
        boolean mayHaveArrived = metOthers || document.peers() > 0;
        String within = room() + " within " + Durations.text(settings.timeout());
        if (session.await("the disk", () -> document.keep(settings.timeout().plus(DISK)))) {
            console.note((mayHaveArrived ? "delivery is not confirmed" : "nobody else is there")
                    + "; others get it when this peer runs again with the same --state");
            return;
        }
        String problem = mayHaveArrived
                ? "delivery is not confirmed: no peer finished synchronizing the room " + within
                        + ". The lines may have arrived, so sending them again may repeat them; a large room needs a longer --timeout. "
                : "nobody else came into the room " + within + ": what was said is lost. ";
        throw new CommandFailed(problem
                + (settings.state() == null
                        ? "With --state it is kept until somebody comes."
                        : "It could not be kept in " + settings.state() + "."));
    }

    private static Lines.@Nullable Line next(Lines lines) {
        try {
            return lines.next();
        } catch (IOException e) {
            throw new CommandFailed("cannot read stdin: " + Problems.text(e));
        }
    }
}
