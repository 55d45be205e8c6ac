package dev.starling.node.chat;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores the messages of all contacts, and delivers what was written to them, while no {@link PrivateChat} is open. */
public final class ChatService {
    /** A contact that opens a chat calls by itself, so only its background service waits for the next attempt. */
    private static final Backoff RETRIES = Backoff.exponential(
            Duration.ofSeconds(1).toNanos(), Duration.ofSeconds(30).toNanos());

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final World world;
    private final Path profileData;
    private final ContactNetwork network;
    private final PeerId self;
    private final Supplier<Contacts> contacts;
    private final Consumer<String> notes;
    private final Map<PeerId, Conversation> conversations = new ConcurrentHashMap<>();
    private @Nullable Subscription registration;

    private ChatService(
            World world,
            Path profileData,
            ContactNetwork network,
            PeerId self,
            Supplier<Contacts> contacts,
            Consumer<String> notes) {
        this.world = world;
        this.profileData = profileData;
        this.network = network;
        this.self = self;
        this.contacts = contacts;
        this.notes = notes;
    }

    /**
     * Starts the service, which runs until its world is closed.
     *
     * @param profileData the folder in which the profile stores its data
     * @param contacts returns the current contacts, and is called from any thread
     * @param notes receives problems, and a notice when a contact has written; it never gets the text of a message
     * @throws PeerException with {@code UNSUPPORTED} if the profile already runs this service
     */
    public static ChatService start(
            World world,
            Path profileData,
            ContactNetwork network,
            PeerId self,
            Supplier<Contacts> contacts,
            Consumer<String> notes) {
        ChatService service = new ChatService(world, profileData, network, self, contacts, notes);
        service.alsoAdmit(List.of());
        world.spawn("chat service", service::run);
        return service;
    }

    /** Sets the entries of an allow-list that may leave messages in addition to the paired contacts. Open streams are reset, which loses no message. */
    public synchronized void alsoAdmit(List<String> entries) {
        if (registration != null) {
            registration.close();
        }
        registration = network.serve(
                ChatChannel.SERVICE,
                Stream.concat(Stream.of(ContactNetwork.ANY_CONTACT), entries.stream())
                        .toList(),
                (caller, stream) -> with(caller).channel.serve(stream));
    }

    private Conversation with(PeerId contact) {
        return conversations.computeIfAbsent(contact, Conversation::new);
    }

    private void run() {
        while (true) {
            Contacts current = contacts.get();
            conversations.keySet().removeIf(peer -> current.nameOf(peer).isEmpty());
            Predicate<Path> mayExist = listLogs();
            for (Ticket contact : current.all().values()) {
                Conversation conversation = with(contact.peerId());
                if (conversation.unreadPolls > 0 || mayExist.test(conversation.log.file)) {
                    conversation.poll();
                }
            }
            world.sleep(POLL_INTERVAL);
        }
    }

    /** Most contacts have no log, and one listing costs less than a look for each. */
    private Predicate<Path> listLogs() {
        try (Stream<Path> files = Files.list(profileData.resolve(ChatLog.FOLDER))) {
            return files.collect(Collectors.toSet())::contains;
        } catch (IOException | UncheckedIOException e) {
            // Each conversation reports its own failure.
            return _ -> !(e instanceof NoSuchFileException);
        }
    }

    /** The service's part in the conversation with one contact. */
    private final class Conversation {
        private final ContactLink link;
        private final ChatLog log;
        private final ChatChannel channel;
        private volatile boolean calling;
        private volatile String problem = "";
        private int unreadPolls;

        Conversation(PeerId contact) {
            link = new ContactLink(network, self, contacts, contact);
            log = new ChatLog(world, profileData, contact, notes);
            channel = new ChatChannel(world, log, link, this::onStatus, () -> {});
        }

        void poll() {
            try {
                // The notice waits for the second poll, because an open chat reads a message at once.
                unreadPolls = log.unreadCount() > 0 ? Math.min(unreadPolls + 1, 3) : 0;
                if (unreadPolls == 2) {
                    String name = contacts.get().nameOf(link.peer()).orElseGet(link::name);
                    notes.accept(name + " has written to you; read it with 'starling chat --with " + name + "'");
                }
            } catch (PeerException e) {
                onStatus(ChatStatus.of(e));
            }
            if (!calling && isWanted()) {
                calling = true;
                world.spawn("chat delivery", () -> {
                    try {
                        channel.call(RETRIES, this::isWanted);
                    } finally {
                        calling = false;
                    }
                });
            }
        }

        private boolean isWanted() {
            try {
                return log.undeliveredCount() > 0
                        && contacts.get().nameOf(link.peer()).isPresent();
            } catch (PeerException e) {
                onStatus(ChatStatus.of(e));
                return false;
            }
        }

        private void onStatus(ChatStatus status) {
            String now = switch (status.kind()) {
                case CONNECTED -> "";
                case AWAY -> problem;
                case FULL -> "messages to " + link.name() + " are waiting, because it has too many unread ones";
                case REFUSED -> "messages cannot be delivered: " + status.detail();
                case FAILED -> status.detail();
            };
            if (!now.isEmpty() && !now.equals(problem)) {
                notes.accept(now);
            }
            problem = now;
        }
    }
}
