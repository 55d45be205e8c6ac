package dev.starling.cli.topic;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Name;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.transfer.ContactTarget;
import dev.starling.node.chat.ChatMessage;
import dev.starling.node.chat.ChatStatus;
import dev.starling.node.chat.PrivateChat;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code starling chat --with CONTACT}: it prints the messages and their delivery, and handles typed lines. */
final class ContactConversation implements ChatInput.Handler, PrivateChat.Listener {
    private static final String COMMANDS =
            "/who shows whether the contact is connected and what is undelivered, /quit exits, // sends a leading /";

    /** The time after which a message that is still undelivered is reported. */
    private static final Duration OVERDUE = Duration.ofSeconds(2);

    private final Shell shell;
    private final Console console;
    private final ProfileSession session;
    private final ContactTarget contact;
    private final String ownName;
    /** Whether lines that begin with a slash are commands. Piped input may contain untrusted text. */
    private final boolean commands;

    private @Nullable PrivateChat chat;
    private volatile boolean begun;
    private volatile boolean connected;
    /** Whether the user has been told of undelivered messages, and must therefore be told of their arrival. */
    private volatile boolean reportedUndelivered;

    private volatile boolean leaving;
    private final ChatAudience audience;
    private final AtomicLong deliveries = new AtomicLong();
    private int written;
    private int failed;

    ContactConversation(
            Shell shell,
            Console console,
            ProfileSession session,
            ContactTarget contact,
            String ownName,
            boolean commands) {
        this.shell = shell;
        this.console = console;
        this.session = session;
        this.contact = contact;
        this.ownName = ownName;
        this.commands = commands;
        audience = new ChatAudience(
                shell.outIsTerminal() || shell.worlds().isInteractive(),
                shell.worlds().outputKind(),
                console.json(),
                session.world()::elapsed);
    }

    private PrivateChat chat() {
        return Objects.requireNonNull(chat);
    }

    /**
     * Runs the chat, and returns the exit code.
     *
     * @param timeout the time for which undelivered messages delay the exit
     */
    int run(Duration timeout) {
        console.note("private chat with " + contact.name() + (commands ? "; " + COMMANDS : ""));
        PrivateChat opened = PrivateChat.open(session.world(), contact.profileData(), contact.link(session), this);
        chat = opened;
        begun = true;
        try (opened) {
            event(new JoinedEvent(contact.name(), opened.undelivered()));
            session.world().spawn("undelivered messages", this::watchDelivery);
            audience.inputOpened();
            boolean quit = new ChatInput(shell, session.world(), session.stop(), this, commands).run(console);
            audience.inputEnded(/* hadMessages= */ written > 0 || failed > 0);
            if (!quit && written == 0 && failed == 0) {
                session.stop().await();
            }
            leaving = true;
            session.await("delivery", () -> opened.awaitDelivery(timeout));
        } catch (StopSignal.Stopped stopped) {
            reportAtExit();
            throw stopped;
        } finally {
            leaving = true;
        }
        return reportAtExit() && failed == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** Reports when messages have been waiting for a while, and again when there are more. */
    private void watchDelivery() {
        int reported = 0;
        int before = 0;
        for (long seen = deliveries.get(); !leaving; seen = deliveries.get()) {
            session.world().sleep(OVERDUE);
            try {
                int waiting = chat().undelivered();
                if (!leaving && before > reported && waiting >= before && deliveries.get() == seen) {
                    reportUndelivered(waiting, "");
                    reported = waiting;
                }
                reported = Math.min(reported, waiting);
                before = waiting;
            } catch (PeerException unreadable) {
                // The chat itself reports this.
            }
        }
    }

    /** Returns false if messages are left that no process is going to deliver. */
    private boolean reportAtExit() {
        int waiting = chat().undelivered();
        if (waiting == 0) {
            return true;
        }
        boolean handedOver = session.isUpRunning();
        reportUndelivered(
                waiting,
                handedOver
                        ? ", and 'starling up' delivers when " + contact.name() + " is back"
                        : ", but is sent only while 'starling up' or 'starling chat --with " + contact.name()
                                + "' runs here");
        return handedOver;
    }

    private void reportUndelivered(int count, String outlook) {
        reportedUndelivered = true;
        console.note(count + (count == 1 ? " message is" : " messages are") + " not delivered to " + contact.name()
                + " yet; the text is stored" + outlook);
        event(new UndeliveredEvent(contact.name(), count));
    }

    private void event(JsonEvent event) {
        if (console.json()) {
            print(() -> console.out().lineNow(event));
        }
    }

    /** Ends the command if stdout has failed, and returns whether it has not. */
    private boolean print(Runnable output) {
        try {
            output.run();
            return true;
        } catch (Output.Closed | CommandFailed e) {
            session.stop().because(e);
            return false;
        }
    }

    @Override
    public boolean messages(List<ChatMessage> messages) {
        int recent = begun || console.json() ? 0 : messages.size() - Conversation.HISTORY_SHOWN;
        List<ChatMessage> shown = IntStream.range(0, messages.size())
                .filter(index -> index >= recent || messages.get(index).pending())
                .mapToObj(messages::get)
                .toList();
        if (shown.size() < messages.size()) {
            console.note((messages.size() - shown.size()) + " older messages are not shown; --json shows all");
        }
        return print(() -> shown.forEach(this::show));
    }

    @Override
    public boolean hasReader() {
        return audience.isReading();
    }

    private void show(ChatMessage message) {
        String from = message.own() ? ownName : contact.name();
        boolean undelivered = message.own() && message.pending();
        if (undelivered) {
            reportedUndelivered = true;
        }
        console.result(
                () -> new MessageEvent(
                        contact.name(),
                        id(message),
                        from,
                        message.text(),
                        message.at().toString(),
                        message.own(),
                        message.own() ? Optional.of(!message.pending()) : Optional.empty(),
                        message.own() ? Optional.empty() : Optional.of(message.pending())),
                () -> Conversation.text(
                        console, message.at(), undelivered ? from + " (not delivered yet)" : from, message.text()));
    }

    private static String id(ChatMessage message) {
        return HexFormat.of().toHexDigits(message.id());
    }

    @Override
    public void delivered(List<ChatMessage> messages, int left) {
        deliveries.incrementAndGet();
        messages.forEach(message -> event(new DeliveredEvent(contact.name(), id(message))));
        if (left == 0 && reportedUndelivered) {
            reportedUndelivered = false;
            console.note("all your messages have been delivered to " + contact.name());
        }
    }

    @Override
    public void status(ChatStatus status) {
        String name = contact.name();
        connected = status.kind() == ChatStatus.Kind.CONNECTED || status.kind() == ChatStatus.Kind.FULL;
        console.note(
                switch (status.kind()) {
                    case CONNECTED -> "connected to " + name;
                    case FULL -> name + " has too many unread messages; yours wait until those are read";
                    case AWAY ->
                        name
                                + " is away; your messages are stored until it runs 'starling chat --with' or 'starling up'";
                    case REFUSED, FAILED -> "messages cannot be delivered: " + status.detail();
                });
        event(new ConnectionEvent(name, status.kind().name().toLowerCase(Locale.ROOT), status.detail()));
    }

    @Override
    public void note(String sentence) {
        console.note(sentence);
    }

    @Override
    public void command(String command, String argument) {
        switch (command) {
            case "/who" ->
                console.note(contact.name() + (connected ? " is connected; " : " is not connected; ")
                        + "undelivered messages: " + chat().undelivered());
            case "/help" -> console.note(COMMANDS);
            case "/send", "/get" ->
                unreadable("files do not travel in a private chat; use 'starling send PATH --to " + contact.name()
                        + "' or 'starling get --from " + contact.name() + "'");
            default -> unreadable("unknown command " + command + "; " + COMMANDS);
        }
    }

    @Override
    public void send(String line) {
        try {
            chat().write(line, message -> event(new StoredEvent(contact.name(), id(message), message.text())));
            written++;
        } catch (PeerException e) {
            unreadable(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void unreadable(String why) {
        failed++;
        console.note("not sent: " + why);
    }

    record JoinedEvent(String with, int undelivered) implements JsonEvent {}

    record UndeliveredEvent(String with, int count) implements JsonEvent {}

    record DeliveredEvent(String with, String id) implements JsonEvent {}

    record ConnectionEvent(String with, String state, String detail) implements JsonEvent {}

    record StoredEvent(String with, String id, String text) implements JsonEvent {}

    record MessageEvent(
            String with,
            String id,
            String from,
            String text,
            String at,
            boolean own,
            Optional<Boolean> delivered,
            @Name("new") Optional<Boolean> unread)
            implements JsonEvent {}
}
