package dev.starling.cli.topic;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.space.RoomRequests;
import dev.starling.cli.space.SpaceSession;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.profile.ReadMarks;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The user's side of {@code chat --space}. */
final class SpaceConversation implements ChatInput.Handler {
    private static final String COMMANDS = "/who lists the members that are here, /quit exits, // sends a leading /";

    private final Shell shell;
    private final Console console;
    private final SpaceSession session;
    private final String room;
    private final Duration timeout;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    /** The user's name for the space, and later its id. */
    private volatile String space;

    private volatile String device = "";
    private int sent;
    private int failed;

    // This object's lock guards these fields. A rebuild or another process sends all messages again.
    private final Set<String> known = new HashSet<>();
    private final List<Message> history = new ArrayList<>();
    private @Nullable ReadMarks marks;

    SpaceConversation(Shell shell, Console console, SpaceSession session, String space, String room, Duration timeout) {
        this.shell = shell;
        this.console = console;
        this.session = session;
        this.space = space;
        this.room = room;
        this.timeout = timeout;
    }

    int run(boolean commands) {
        session.follow(() -> request(RoomRequests.CHAT, timeout), this::onEvent);
        StoppableCall.of(Thread::startVirtualThread, session.stop(), ready::join);
        if (commands) {
            console.note(COMMANDS);
        }
        try (World threads = shell.worlds().open(console::note)) {
            boolean quit = new ChatInput(shell, threads, session.stop(), this, commands).run(console);
            if (!quit && sent + failed == 0) {
                session.stop().await();
            }
        } catch (StopSignal.Stopped stopped) {
            try {
                if (sent > 0) {
                    session.callNow(request("confirm", LinePublisher.STOP_WAIT), _ -> {});
                }
            } catch (PeerException | CommandFailed unconfirmed) {
                console.note(String.valueOf(unconfirmed.getMessage()));
            }
            throw stopped;
        }
        if (sent > 0) {
            session.call(request("confirm", timeout), _ -> {});
        }
        return failed == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }

    private Message request(String verb, Duration limit, String... more) {
        List<String> arguments = new ArrayList<>(List.of(space, room));
        arguments.addAll(List.of(more));
        return SpaceSession.request(verb, limit, arguments);
    }

    private synchronized void onEvent(Message event) {
        if (event.is(RoomRequests.LINE) && known.add(keyOf(event))) {
            if (ready.isDone()) {
                print(List.of(event), 0);
            } else {
                history.add(event);
            }
        } else if (event.is(RoomRequests.READY) && !ready.isDone()) {
            space = event.argument(0);
            device = event.argument(1);
            marks = new ReadMarks(session.folder(), room, space);
            int peers = Integer.parseInt(event.argument(4));
            String role = event.argument(3);
            console.note(
                    (event.argument(2).isEmpty() ? "this device can read nothing new" : "you are " + event.argument(2))
                            + " (" + role + "); "
                            + (peers > 0 ? "other devices are connected" : "no other device is connected yet"));
            if (console.json()) {
                console.out().lineNow(new JoinedEvent(room, peers, space, role));
            }
            print(history, console.json() ? 0 : Math.max(0, history.size() - Conversation.HISTORY_SHOWN));
            history.clear();
            ready.complete(true);
        }
    }

    /** Two authors may use the same id. */
    private static String keyOf(Message line) {
        return line.argument(0) + " " + line.argument(2);
    }

    private void print(List<Message> lines, int from) {
        if (from > 0) {
            console.note(from + " older messages are not shown; --json shows all");
        }
        Optional<ReadMarks> read = Optional.ofNullable(marks);
        for (Message line : lines.subList(from, lines.size())) {
            Instant at = Instant.ofEpochMilli(Long.parseLong(line.argument(4)));
            boolean unread = read.map(earlier -> earlier.isNew(keyOf(line))).orElse(true);
            console.result(
                    () -> new MessageEvent(
                            room,
                            line.argument(2),
                            line.argument(1),
                            line.argument(3),
                            at.toString(),
                            unread,
                            line.argument(0)),
                    () -> Conversation.text(console, at, line.argument(1), line.argument(3)));
        }
        markRead(lines.stream().map(SpaceConversation::keyOf).toList());
    }

    private synchronized void markRead(List<String> keys) {
        known.addAll(keys);
        try {
            Optional.ofNullable(marks).ifPresent(read -> read.add(keys));
        } catch (PeerException e) {
            // The space's store is on the same disk, and reports the problem. The messages are only new once more.
        }
    }

    @Override
    public void send(String line) {
        String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        markRead(List.of(device + " " + id));
        try {
            session.call(request(RoomRequests.SAY, timeout, id, line), _ -> {});
            sent++;
        } catch (PeerException e) {
            unreadable(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void unreadable(String why) {
        failed++;
        console.note("not sent: " + why);
    }

    @Override
    public void command(String name, String argument) {
        switch (name) {
            case "/who" ->
                session.call(
                        request(RoomRequests.WHO, timeout),
                        people -> console.result(
                                () -> new Conversation.PeopleEvent(room, people.arguments()),
                                () -> "here: " + TerminalText.inline(String.join(", ", people.arguments()))));
            case "/help" -> console.note(COMMANDS);
            default -> unreadable("a space's chat has no command " + name + "; " + COMMANDS);
        }
    }

    record JoinedEvent(String room, int peers, String space, String role) implements JsonEvent {}

    record MessageEvent(
            String room,
            String id,
            String from,
            String text,
            String at,
            @JsonEvent.Name("new") boolean unread,
            String device)
            implements JsonEvent {}
}
