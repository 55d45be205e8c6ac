package dev.starling.cli.topic;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.DiscoveryOptions;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.space.SpaceSession;
import dev.starling.cli.transfer.ContactTarget;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.node.rooms.ChatConfirmations;
import dev.starling.node.rooms.ChatFiles;
import dev.starling.node.rooms.ChatRoom;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling chat}. */
@Command(
        header = "Chat with a contact or in a room, without a server.",
        description = {
            "Prints the room's history and new messages, and sends each line of stdin. A peer that joins later gets the history"
                    + " from any member. A room is private: the first use of its name generates a secret, which the printed invitation"
                    + " carries. With --with, only you and that contact can read and write, and messages wait on disk until they are delivered.",
            "",
            "In a terminal: " + Conversation.COMMANDS + ".",
            "",
            "Runs until Ctrl-C. If it has sent lines or downloaded files and offers no files, it exits once stdin ends and all has arrived."
                    + " With --json"
                    + " {\"event\":\"joined\",\"room\",\"peers\",\"invitation\"}, {\"event\":\"message\",\"room\",\"id\",\"from\",\"text\",\"at\",\"new\",\"file\"},"
                    + " {\"event\":\"people\",\"room\",\"names\"} and {\"event\":\"received\",\"path\",\"bytes\"}."
        },
        footer = {
            "  starling chat --with laptop",
            "  starling chat --space family",
            "  starling chat kitchen --mdns",
            "  starling chat kitchen --bootstrap /ip4/127.0.0.1/tcp/4001 --name ann --secret-file kitchen.txt",
            "  echo 'the build is green' | starling chat team --name ci --bootstrap /ip4/192.0.2.7/tcp/9001"
        })
public final class ChatCommand extends CliCommand {
    private static final int NAME_CHARS_MAX = 64;
    private static final Duration DISK = Duration.ofSeconds(30);
    private static final Duration INITIAL_SYNC_WAIT = Duration.ofSeconds(3);

    @Parameters(
            arity = "0..1",
            paramLabel = "ROOM",
            description =
                    "The room's name; peers that give the same name and secret chat together. Required without --with or --space, whose default is lobby.")
    private @Nullable String room;

    @OptionTraits(OptionTrait.NAMES_CONTACTS)
    @Option(
            names = "--with",
            paramLabel = "CONTACT",
            order = 0,
            description = "Chat privately with this contact instead of joining a room.")
    private @Nullable String contact;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            order = 1,
            description = "Your display name in the room. Default: your user name.")
    private @Nullable String name;

    @Mixin
    private final RoomOptions roomOptions = new RoomOptions();

    @Option(
            names = "--commands",
            order = 3,
            description = "Accept /send, /get and /who even if stdin is not a terminal.")
    private boolean commands;

    @Option(
            names = "--into",
            paramLabel = "DIR",
            order = 4,
            description = "Folder in which /get saves files. Default: the current folder.")
    private Path into = Path.of("");

    @Option(
            names = "--relay-url",
            paramLabel = "URL",
            order = 5,
            description =
                    "Server through which receivers find the files that you offer with /send, as ws://HOST:PORT/v1; 'starling seed --mailbox' runs one. It is needed only if a receiver uses 'starling get' from another network. Default: a server inside this process.")
    private @Nullable String server;

    @Mixin
    private final DrainOptions drain = new DrainOptions();

    @Mixin
    private final DiscoveryOptions company = new DiscoveryOptions();

    @Mixin
    private final HostSettings settings = new HostSettings();

    /** Whether another peer has been in the room, which may then have received lines without confirming them. */
    private volatile boolean metOthers;

    public ChatCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
        roomOptions.check(this, settings);
        name();
        mailbox();
    }

    private Optional<URI> mailbox() {
        return Optional.ofNullable(server)
                .map(url -> MailboxUrl.parse(url)
                        .orElseThrow(() -> usage("\"" + url
                                + "\" is not a valid mailbox server; expected e.g. ws://192.0.2.7:4000/v1")));
    }

    @Override
    public int run(Console console) {
        checkValues();
        if (roomOptions.space != null && !ContactTarget.isTyped(this, "--with")) {
            return chatIn(roomOptions.space, console);
        }
        if (contact != null && (room == null || ContactTarget.isTyped(this, "--with"))) {
            return chatWith(contact, console);
        }
        String roomName = room();
        String from = name();
        ContactTarget.nameIn(shell(), roomName)
                .ifPresent(known -> console.note(
                        "this is a room; to chat with your contact of that name, use 'starling chat --with " + known
                                + "'"));
        ChatFiles.Settings transfers = transfers();
        HeapGrowthLimit heap = HeapGrowthLimit.ofThisProcess();
        try (LocalRoom local = roomOptions.open(this, console, settings, roomName);
                HostSession session = HostSession.open(shell(), console, settings, options -> {
                    company.apply(options);
                    local.configure(options);
                })) {
            session.drainOnSigterm(drain);
            company.joinTopics(session.peer(), shell());
            Documents documents = Documents.on(session.peer()).onProblem(console::note);
            try (OpenDocument document = local.open(session, documents, roomName, local.secret());
                    ChatFiles files = new ChatFiles(
                            session.peer(),
                            new ChatRoom(document, from, session.peer()),
                            transfers,
                            new ChatEnvironment(shell().worlds(), console, into))) {
                boolean acceptsCommands = commands || shell().worlds().isInteractive();
                join(session, document, from, local, console);
                if (acceptsCommands) {
                    console.note(Conversation.COMMANDS);
                }
                Conversation conversation = new Conversation(shell(), console, session, local, files, acceptsCommands);
                conversation.print();
                document.onChange(byOthers -> {
                    heap.check();
                    if (document.peerCount() > 0) {
                        metOthers = true;
                    }
                    print(session, conversation);
                });
                conversation.print();
                return converse(session, document, conversation, files, local, console);
            }
        }
    }

    private int chatIn(String space, Console console) {
        try (SpaceSession session = roomOptions.openSpace(
                this, console, settings, company, "--secret-file", "--name", "--into", "--relay-url")) {
            return new SpaceConversation(
                            shell(), console, session, space, room == null ? "lobby" : room, settings.timeout())
                    .run(commands || shell().worlds().isInteractive());
        }
    }

    private int chatWith(String contactName, Console console) {
        if (room != null) {
            throw usage("--with opens a private chat, which has no room; leave out \"" + room + "\" or --with");
        }
        ContactTarget target = ContactTarget.of(
                this,
                "--with",
                contactName,
                List.of("--secret-file", "--open", "--ephemeral", "--into", "--relay-url", "--space"));
        try (ProfileSession session = target.open(this, console, settings)) {
            boolean acceptsCommands = commands || shell().worlds().isInteractive();
            return new ContactConversation(
                            shell(), console, session, target, name == null ? "you" : name, acceptsCommands)
                    .run(settings.timeout());
        } catch (PeerException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    private int converse(
            HostSession session,
            OpenDocument document,
            Conversation conversation,
            ChatFiles files,
            LocalRoom local,
            Console console) {
        ChatConfirmations confirmations = new ChatConfirmations(document, conversation::sentCount);
        session.continueAfterTakeover(successor -> {
            OpenDocument replica = company.bridgeRoom(session, successor, shell(), room(), local.secret());
            replica.onChange(byOthers -> {
                if (replica.peerCount() > 0) {
                    metOthers = true;
                }
            });
            confirmations.alsoThrough(replica);
            files.offerThrough(successor);
        });
        try (confirmations) {
            confirmations.watch(session.world(), settings.timeout(), console::note);
            boolean quit = conversation.readInput();
            int exitCode = leave(session, document, conversation, confirmations, files, local, console, quit);
            requireStored(session, document, local);
            return exitCode;
        } catch (StopSignal.Stopped stopped) {
            if (!confirmations.confirm(LinePublisher.STOP_WAIT)) {
                console.note(confirmations.warning()
                        + (document.awaitStored(DISK)
                                ? "; sending continues when you join the room again"
                                : ", which may be lost, because the room is not stored"));
            }
            throw stopped;
        }
    }

    private ChatFiles.Settings transfers() {
        Optional<URI> named = mailbox();
        createDownloadFolder(into, this::usage);
        return new ChatFiles.Settings(named, settings.timeout());
    }

    static void createDownloadFolder(Path into, Function<String, RuntimeException> usage) {
        Path folder = into.toAbsolutePath();
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw usage.apply("--into must be a folder, but " + into + " is a file");
        }
        try {
            FileSync.createFolders(folder);
        } catch (IOException e) {
            throw new CommandFailed("cannot create the folder " + into + " for --into: " + FileProblems.text(e));
        }
    }

    private String room() {
        if (room == null || room.isBlank()) {
            throw usage("missing argument ROOM: use starling chat ROOM, or starling chat --with CONTACT");
        }
        return room;
    }

    private String name() {
        String given = name == null ? shell().variable("USER") : name;
        if (name != null && (name.isBlank() || name.length() > NAME_CHARS_MAX)) {
            throw usage(
                    "--name must have 1 to " + NAME_CHARS_MAX + " characters and not be blank, not \"" + name + "\"");
        }
        return given.isBlank() ? "anonymous" : given;
    }

    private void join(HostSession session, OpenDocument document, String from, LocalRoom local, Console console) {
        boolean there = session.await(
                "peers", () -> document.awaitSynced(company.hasBootstrap() ? INITIAL_SYNC_WAIT : Duration.ZERO));
        if (there || document.peerCount() > 0) {
            metOthers = true;
        }
        String state = there
                ? "others are there"
                : metOthers
                        ? "others are there; fetching the history"
                        : "nobody else is there yet; press Ctrl-C to stop";
        console.note("you are " + from + "; " + state);
        if (!metOthers) {
            company.warnIfUnconnected(session, console);
            if (session.peer().connections().stream().anyMatch(ChatCommand::hasRooms)) {
                console.note("connected, but nobody else is in this room yet;"
                        + " if you expect others, join with their invitation, which has the room's secret");
            }
        }
        if (!metOthers || shell().worlds().isInteractive()) {
            console.note(Invitation.of("chat", local, session.peer()));
        }
        if (console.json()) {
            console.out()
                    .lineNow(new JoinedEvent(
                            room(), document.peerCount(), Invitation.command("chat", local, session.peer())));
        }
    }

    /**
     * Returns whether the remote peer supports rooms. A seed does not, so reaching one does not imply a wrong room
     * name.
     */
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

    private static void print(HostSession session, Conversation conversation) {
        try {
            conversation.print();
        } catch (Output.Closed | CommandFailed e) {
            session.stop().because(e);
        }
    }

    private int leave(
            HostSession session,
            OpenDocument document,
            Conversation conversation,
            ChatConfirmations confirmations,
            ChatFiles files,
            LocalRoom local,
            Console console,
            boolean quit) {
        int failed = conversation.failed() + (files.hasDownloads() ? session.await("files", files::awaitDownloads) : 0);
        boolean onlyReads = conversation.sentCount() == 0 && failed == 0 && !files.hasDownloads();
        if (!quit && (files.isOffering() || onlyReads)) {
            session.stop().await();
        } else if (!session.await("arrival", () -> confirmations.confirm(settings.timeout()))) {
            reportUnconfirmed(session, document, local, console);
        }
        return failed == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }

    private boolean isStored(HostSession session, OpenDocument document) {
        return session.await(
                "the disk", () -> document.awaitStored(settings.timeout().plus(DISK)));
    }

    private void requireStored(HostSession session, OpenDocument document, LocalRoom local) {
        if (local.folder().isPresent() && !isStored(session, document)) {
            throw new CommandFailed(
                    "the room could not be stored in " + local.folder().get()
                            + "; make that folder writable and free some space, and join again to get the rest from a member");
        }
    }

    /** Reports that no peer confirmed the lines in time. That is a failure, unless they are in the folder that the user has named. */
    private void reportUnconfirmed(HostSession session, OpenDocument document, LocalRoom local, Console console) {
        String within = room() + " within " + Durations.text(settings.timeout());
        String problem = metOthers || document.peerCount() > 0
                ? "delivery is not confirmed: no peer finished synchronizing the room " + within
                        + ". The lines may have arrived, so sending them again may repeat them; a large room needs a longer --timeout. "
                : "nobody else came into the room " + within + "; check the room's name and secret. ";
        if (!isStored(session, document)) {
            throw new CommandFailed(problem
                    + local.folder()
                            .map(folder -> "The lines could not be stored in " + folder + ".")
                            .orElse("The lines are not stored, because of --ephemeral."));
        }
        String stored = problem + "The lines are stored, and others get them when you join the room again.";
        if (settings.state() == null) {
            throw new CommandFailed(stored);
        }
        console.note(stored);
    }

    record JoinedEvent(String room, int peers, String invitation) implements JsonEvent {}
}
