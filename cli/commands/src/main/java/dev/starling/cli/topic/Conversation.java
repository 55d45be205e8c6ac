package dev.starling.cli.topic;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Name;
import dev.starling.cli.frame.PathConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.transfer.FileOffer;
import dev.starling.cli.transfer.WalkOptions;
import dev.starling.node.profile.ReadMarks;
import dev.starling.node.rooms.ChatFiles;
import dev.starling.node.rooms.ChatRoom;
import dev.starling.peer.PeerException;
import dev.starling.transfer.FolderWalk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.TypeConversionException;

/** The user's side of a chat: it prints messages, and handles typed lines and commands. */
final class Conversation implements ChatInput.Handler {
    static final String COMMANDS =
            "/who lists the members, /send PATH offers files, /get NUMBER downloads them, /quit exits, // sends a leading /";

    static final int HISTORY_SHOWN = 50;
    private static final int NAME_CHARS_MAX = 64;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("dd MMM HH:mm", Locale.ROOT);

    private final Shell shell;
    private final Console console;
    private final String name;
    private final Optional<ReadMarks> marks;
    private final ChatRoom room;
    private final ChatFiles files;
    private final HostSession session;
    private final List<ChatRoom.Offer> offers = new CopyOnWriteArrayList<>();
    /** Whether lines that begin with a slash are commands. Piped input may contain untrusted text. */
    private final boolean commands;

    private boolean begun;
    private final AtomicLong sent = new AtomicLong();
    private int failed;

    Conversation(
            Shell shell, Console console, HostSession session, LocalRoom local, ChatFiles files, boolean commands) {
        this.shell = shell;
        this.console = console;
        this.session = session;
        name = local.name();
        marks = local.readMarks();
        room = files.room();
        this.files = files;
        this.commands = commands;
    }

    /** Prints the new messages. The first call shows only the end of the history, except in JSON mode. Thread-safe. */
    synchronized void print() {
        List<ChatRoom.Line> lines = room.read();
        int from = begun || console.json() ? 0 : Math.max(0, lines.size() - HISTORY_SHOWN);
        begun = true;
        if (from > 0) {
            console.note(from + " older messages are not shown; --json shows all");
        }
        lines.subList(from, lines.size()).forEach(this::print);
        try {
            marks.ifPresent(
                    read -> read.add(lines.stream().map(ChatRoom.Line::id).toList()));
        } catch (PeerException e) {
            // The room's store is on the same disk, and reports the problem. The messages are only new once more.
        }
    }

    private void print(ChatRoom.Line line) {
        Optional<Integer> file = line.offer().map(this::register);
        String text = commands && file.isPresent()
                ? "offers " + line.offer().orElseThrow().name() + ": /get " + file.get()
                : line.text();
        String from = line.from().substring(0, Math.min(line.from().length(), NAME_CHARS_MAX));
        console.result(
                () -> new MessageEvent(
                        name,
                        line.id(),
                        line.from(),
                        line.text(),
                        line.at().toString(),
                        marks.map(read -> read.isNew(line.id())).orElse(true),
                        file),
                () -> text(console, line.at(), from, text));
    }

    /** Formats a message for a terminal. */
    static String text(Console console, Instant at, String from, String text) {
        return console.paint().faint(TIME.format(at.atZone(ZoneId.systemDefault()))) + "  "
                + console.paint().strong(TerminalText.inline(from)) + "  " + TerminalText.inline(text);
    }

    /** Handles the input, and returns true when the user quits or false when piped input ends. */
    boolean readInput() {
        return new ChatInput(shell, session.world(), session.stop(), this, commands).run(console);
    }

    @Override
    public void command(String command, String argument) {
        try {
            runCommand(command, argument);
        } catch (CommandFailed | PeerException | TypeConversionException e) {
            failed++;
            console.note(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void send(String line) {
        room.post(line, Optional.empty());
        sent.incrementAndGet();
    }

    @Override
    public void unreadable(String why) {
        failed++;
        console.note("not sent: " + why);
    }

    private void runCommand(String command, String argument) {
        switch (command) {
            case "/who" -> {
                List<String> people = room.people();
                console.result(
                        () -> new PeopleEvent(name, people),
                        () -> "here: " + TerminalText.inline(String.join(", ", people)));
            }
            case "/send" -> {
                if (argument.isEmpty()) {
                    throw new CommandFailed("specify a file or a folder: /send PATH");
                }
                offer(path(argument));
            }
            case "/get" -> files.download(numbered(argument));
            case "/help" -> console.note(COMMANDS);
            default -> throw new CommandFailed("unknown command " + command + ", so nothing was sent: " + COMMANDS);
        }
    }

    private void offer(Path path) {
        session.await("the code", () -> {
            files.offer(() -> {
                FileOffer given = FileOffer.of(List.of(path), FolderWalk.DEFAULT);
                WalkOptions.hiddenNote(given.hidden())
                        .ifPresent(note -> console.note(note + "; /send shares one that you name"));
                given.notes().forEach(console::note);
                return given.contents();
            });
            return true;
        });
    }

    /** Returns the number of a new offer for {@code /get}. */
    private int register(ChatRoom.Offer offer) {
        offers.add(offer);
        return offers.size();
    }

    /** Returns the offer with this number, which may be empty if there is only one offer. */
    private ChatRoom.Offer numbered(String number) {
        int wanted = number.isEmpty() && offers.size() == 1
                ? 1
                : number.matches("[0-9]{1,9}") ? Integer.parseInt(number) : 0;
        if (wanted < 1 || wanted > offers.size()) {
            throw new CommandFailed(
                    offers.isEmpty()
                            ? "no file has been offered in this room yet, so /get has nothing to download"
                            : "/get takes a number from 1 to " + offers.size() + ", not \"" + number + "\"");
        }
        return offers.get(wanted - 1);
    }

    /** Parses a path literally, or with the quotes or backslashes that a terminal adds to a dragged file. */
    private Path path(String typed) {
        PathConverter paths = new PathConverter(shell);
        Path plain = paths.convert(typed);
        if (Files.exists(plain)) {
            return plain;
        }
        return paths.convert(
                typed.matches("'.+'|\".+\"")
                        ? typed.substring(1, typed.length() - 1).replace("'\\''", "'")
                        : typed.replaceAll("\\\\([^\\p{Alnum}])", "$1"));
    }

    /** Returns the number of lines that were sent. */
    long sentCount() {
        return sent.get();
    }

    /** Returns the number of lines and commands that failed. */
    int failed() {
        return failed;
    }

    record PeopleEvent(String room, List<String> names) implements JsonEvent {}

    record MessageEvent(
            String room,
            String id,
            String from,
            String text,
            String at,
            @Name("new") boolean unread,
            Optional<Integer> file)
            implements JsonEvent {}
}
