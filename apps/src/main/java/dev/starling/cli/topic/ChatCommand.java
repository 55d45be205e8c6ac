package dev.starling.cli.topic;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Lines;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.Problems;
import dev.starling.cli.frame.SecretFile;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.peer.Company;
import dev.starling.cli.peer.HostSession;
import dev.starling.cli.peer.HostSettings;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.topics.Gossip;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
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
            "Stays until Ctrl-C; where lines were said, until stdin ends and somebody has them. With --json"
                    + " {\"event\":\"joined\",\"room\",\"peers\"} and {\"event\":\"message\",\"room\",\"from\",\"text\",\"at\"}."
        },
        footer = {
            "  starling chat kitchen --listen /ip4/127.0.0.1/tcp/4001",
            "  starling chat kitchen --bootstrap /ip4/127.0.0.1/tcp/4001 --name ann --secret-file kitchen.txt",
            "  echo 'the build is green' | starling chat team --name ci --bootstrap /ip4/192.0.2.7/tcp/9001"
        })
public final class ChatCommand extends CliCommand {
    private static final int NAME_CHARS_MAX = 64;
    private static final int HISTORY_SHOWN = 50;
    private static final Duration FIRST_LOOK = Duration.ofSeconds(3);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("dd MMM HH:mm", Locale.ROOT);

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

    @Mixin
    private final Company company = new Company();

    @Mixin
    private final HostSettings settings = new HostSettings();

    public ChatCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        settings.check(this);
        String roomName = room();
        String from = name();
        try (HostSession session = HostSession.open(shell(), console, settings, company::apply)) {
            Gossip.on(session.peer()).nearby(company.privateAddresses());
            try (OpenDocument document = Documents.on(session.peer()).open("chat " + roomName, secret(roomName))) {
                talk(session, document, new Talk(roomName, from), console);
                return ExitCode.DONE;
            }
        }
    }

    /** Where, and as whom. */
    private record Talk(String room, String from) {}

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
        String variable = SecretFile.withoutLineEnds(shell().variable("STARLING_SECRET"));
        return variable.isEmpty() ? otherwise : variable;
    }

    private void talk(HostSession session, OpenDocument document, Talk talk, Console console) {
        boolean there = session.await("peers", () -> document.share(company.isExpected() ? FIRST_LOOK : Duration.ZERO));
        joined(session, document, talk, there, console);
        ChatRoom chat = new ChatRoom(document);
        history(chat.read(), talk, console);
        document.onChange(byOthers -> print(session, chat, talk, console));
        print(session, chat, talk, console);
        long said = say(session, chat, talk, console);
        if (said == 0) {
            session.stop().await();
        } else if (!session.await("arrival", () -> document.share(settings.timeout()))) {
            if (settings.state() == null) {
                throw new CommandFailed("nobody else came into the room " + talk.room() + " within "
                        + Durations.text(settings.timeout())
                        + ": what was said is lost. With --state it is kept until somebody comes.");
            }
            console.note("nobody else is there; others get it when this peer runs again with the same --state");
        }
    }

    private static void joined(HostSession session, OpenDocument document, Talk talk, boolean there, Console console) {
        console.note("you are " + talk.from() + "; "
                + (there ? "others are there" : "nobody else is there yet, Ctrl-C ends it"));
        if (!there) {
            session.peer().addresses().stream()
                    .findFirst()
                    .ifPresent(address ->
                            console.note("others join by  starling chat " + talk.room() + " --bootstrap " + address));
        }
        if (console.json()) {
            console.out()
                    .lineNow(JsonLine.event("joined")
                            .with("room", talk.room())
                            .with("peers", document.peers())
                            .end());
        }
    }

    /** People see the end of it. */
    private static void history(List<ChatRoom.Line> lines, Talk talk, Console console) {
        int from = console.json() ? 0 : Math.max(0, lines.size() - HISTORY_SHOWN);
        if (from > 0) {
            console.note(from + " older messages are not shown; --json shows all");
        }
        lines.subList(from, lines.size()).forEach(line -> print(line, talk, console));
    }

    private static void print(HostSession session, ChatRoom chat, Talk talk, Console console) {
        try {
            chat.read().forEach(line -> print(line, talk, console));
        } catch (Output.Closed | CommandFailed e) {
            session.stop().because(e);
        }
    }

    private static void print(ChatRoom.Line line, Talk talk, Console console) {
        console.result(
                () -> JsonLine.event("message")
                        .with("room", talk.room())
                        .with("from", line.from())
                        .with("text", line.text())
                        .with("at", line.at().toString()),
                () -> console.paint().faint(TIME.format(line.at().atZone(ZoneId.systemDefault()))) + "  "
                        + console.paint().strong(TerminalText.inline(line.from())) + "  "
                        + TerminalText.inline(line.text()));
    }

    /** Says each line of stdin; returns how many. */
    private long say(HostSession session, ChatRoom chat, Talk talk, Console console) {
        InputStream input = shell().in();
        Lines lines = new Lines(input);
        long said = 0;
        while (true) {
            Lines.Line line = session.await("input", () -> Optional.ofNullable(next(lines)))
                    .orElse(null);
            if (line == null) {
                return said;
            }
            if (line.problem() != Lines.Problem.NONE) {
                console.note("not said: " + line.problem().text);
            } else if (!line.text().isBlank()) {
                chat.say(new ChatRoom.Line(talk.from(), line.text(), Instant.now()));
                said++;
            }
        }
    }

    private static Lines.@Nullable Line next(Lines lines) {
        try {
            return lines.next();
        } catch (IOException e) {
            throw new CommandFailed("cannot read stdin: " + Problems.text(e));
        }
    }
}
