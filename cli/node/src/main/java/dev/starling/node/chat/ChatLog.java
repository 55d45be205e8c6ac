package dev.starling.node.chat;

import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/**
 * The stored conversation with one contact, which all processes of a profile share. A change is on the disk when its method returns.
 * This class is thread-safe, and its methods throw a {@link PeerException} with {@code STORAGE} if the disk fails.
 *
 * <p>The profile's {@code chats/CONTACT.log} is named after the contact's peer id. It is UTF-8 text that only its owner can read, and it is not
 * encrypted. Processes lock {@code CONTACT.log.lock} while they read or change it.
 *
 * <p>The first line is {@code starling-chat 1} and 16 random hexadecimal digits, which change when the file is rewritten. Every other line
 * begins with the CRC-32C of its remainder, as 8 hexadecimal digits, and a space. A damaged line is skipped and reported, and the
 * file is copied to {@code CONTACT.log.damaged} before it is rewritten. The same holds for missing lines at the end
 * that the lock file proves to have been durable. Any other incomplete last line is overwritten.
 *
 * <ul>
 *   <li>{@code out ID TIME TEXT}: An own message. A backslash or a control character is written as a backslash and three octal digits.
 *   <li>{@code in ID TIME TEXT}: A message of the contact.
 *   <li>{@code done ID}: The own message is delivered, or the contact's message has been shown.
 *   <li>{@code dropped ID}: A message of the contact has left the history. The last 4,096 such ids are kept.
 * </ul>
 */
final class ChatLog {
    static final String FOLDER = "chats";
    static final String SUFFIX = ".log";

    /** The limits for undelivered messages, and separately for unread ones. Neither kind is ever dropped. */
    static final int PENDING_MAX = 10_000;

    static final int PENDING_BYTES_MAX = 4 << 20;

    /** The history that is kept. It grows to twice this size before the file is rewritten. */
    static final int HISTORY_MAX = 1_000;

    private static final int HISTORY_BYTES_MAX = 1 << 20;

    /** The number of dropped messages whose ids are kept, because the writer may have missed their acknowledgement. */
    private static final int DROPPED_IDS_MAX = 4_096;

    /** The number and the size of some messages. */
    private static final class Total {
        int count;
        long bytes;

        void add(ChatMessage message, int sign) {
            count += sign;
            bytes += (long) sign * message.textBytes();
        }
    }

    final Path file;

    private final World world;
    private final Lock lock;
    private final LineJournal journal;
    private State state = new State();

    /** The content of the file. */
    private static final class State {
        final Map<Long, ChatMessage> messages = new LinkedHashMap<>();
        final SequencedSet<Long> dropped = new LinkedHashSet<>();
        final Total undelivered = new Total();
        final Total unread = new Total();
        final Total history = new Total();

        Total totalOf(ChatMessage message) {
            return !message.pending() ? history : message.own() ? undelivered : unread;
        }

        void put(ChatMessage message) {
            ChatMessage before = messages.put(message.id(), message);
            if (before != null) {
                totalOf(before).add(before, -1);
            }
            totalOf(message).add(message, 1);
        }
    }

    ChatLog(World world, Path profileData, PeerId contact, Consumer<String> notes) {
        this.world = world;
        file = profileData.resolve(FOLDER).resolve(contact + SUFFIX);
        lock = world.newLock();
        journal = new LineJournal(world, file, new LineJournal.Reader() {
            @Override
            public void reset() {
                state = new State();
            }

            @Override
            public boolean apply(String line) {
                return parse(state, line);
            }

            @Override
            public void damaged(int lines) {
                notes.accept(file + " has " + lines + (lines == 1 ? " damaged line" : " damaged lines")
                        + "; messages in them are skipped");
            }
        });
    }

    /** Counts the waiting messages of a file without locking it. */
    static ChatBacklog backlog(PeerId peer, Path file) {
        State state = new State();
        try {
            LineJournal.readOnce(file, line -> parse(state, line));
        } catch (IOException e) {
            return new ChatBacklog(peer, file, 0, 0, false, Optional.of(FileProblems.text(e)));
        }
        boolean full = state.unread.count >= PENDING_MAX || state.unread.bytes >= PENDING_BYTES_MAX;
        return new ChatBacklog(peer, file, state.unread.count, state.undelivered.count, full, Optional.empty());
    }

    private static boolean parse(State state, String line) {
        String[] fields = line.split(" ", 4);
        try {
            long id = HexFormat.fromHexDigitsToLong(fields[1]);
            switch (fields[0]) {
                case "out", "in" ->
                    state.put(ChatMessage.pending(
                            id, fields[0].equals("out"), Long.parseLong(fields[2]), fields[3].translateEscapes()));
                case "done" -> {
                    ChatMessage message = state.messages.get(id);
                    if (message != null) {
                        state.put(message.settled());
                    }
                }
                case "dropped" -> state.dropped.add(id);
                default -> {
                    return false;
                }
            }
            return true;
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return false;
        }
    }

    private static String line(String kind, long id) {
        return kind + " " + HexFormat.of().toHexDigits(id);
    }

    /** Control characters are escaped, so that the file is also safe to print. */
    private static String line(ChatMessage message) {
        StringBuilder line = new StringBuilder(line(message.own() ? "out" : "in", message.id()));
        line.append(' ').append(message.at().toEpochMilli()).append(' ');
        for (int at = 0; at < message.text().length(); at++) {
            char one = message.text().charAt(at);
            if (one == '\\' || Character.isISOControl(one)) {
                line.append('\\').append(one >> 6).append((one >> 3) & 7).append(one & 7);
            } else {
                line.append(one);
            }
        }
        return line.toString();
    }

    /** Returns all messages in the order in which they were stored. */
    List<ChatMessage> messages() {
        return read(() -> List.copyOf(state.messages.values()));
    }

    int unreadCount() {
        return read(() -> state.unread.count);
    }

    int undeliveredCount() {
        return read(() -> state.undelivered.count);
    }

    /** Returns the oldest undelivered messages. The last one may exceed the limit on bytes. */
    List<ChatMessage> undelivered(int countMax, int bytesMax) {
        return read(() -> {
            List<ChatMessage> oldest = new ArrayList<>();
            int bytes = 0;
            for (ChatMessage message : state.messages.values()) {
                if (oldest.size() == Math.min(countMax, state.undelivered.count) || bytes >= bytesMax) {
                    break;
                }
                if (message.own() && message.pending()) {
                    oldest.add(message);
                    bytes += message.textBytes();
                }
            }
            return oldest;
        });
    }

    /** Stores a message for delivery, or throws with {@code TOO_LARGE} or {@code BUSY} if it exceeds a limit. */
    ChatMessage write(String text) {
        ChatMessage message = ChatMessage.pending(
                world.random().nextLong(), true, world.clock().millis(), text);
        if (message.textBytes() > ChatMessage.TEXT_BYTES_MAX) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a message may have at most " + ChatMessage.TEXT_BYTES_MAX + " bytes, not " + message.textBytes()
                            + "; split it, or send it as a file");
        }
        return change(() -> {
            if (state.undelivered.count >= PENDING_MAX || state.undelivered.bytes >= PENDING_BYTES_MAX) {
                throw new PeerException(
                        PeerException.Code.BUSY,
                        state.undelivered.count + " messages are already waiting for delivery, and there is no room"
                                + " for more; write again when they have arrived");
            }
            journal.append(List.of(line(message)));
            return message;
        });
    }

    /** Stores the contact's messages as far as there is room, and returns the ids of those that are stored now or were before. */
    List<Long> receive(List<ChatMessage> messages) {
        if (messages.isEmpty()) {
            return List.of();
        }
        return change(() -> {
            List<Long> stored = new ArrayList<>();
            List<String> lines = new ArrayList<>();
            long bytes = state.unread.bytes;
            for (ChatMessage message : messages) {
                long id = message.id();
                if (!state.messages.containsKey(id) && !state.dropped.contains(id) && !stored.contains(id)) {
                    if (state.unread.count + lines.size() >= PENDING_MAX || bytes >= PENDING_BYTES_MAX) {
                        break;
                    }
                    lines.add(line(message));
                    bytes += message.textBytes();
                }
                stored.add(id);
            }
            journal.append(lines);
            return stored;
        });
    }

    /** Marks own messages as delivered, or the contact's messages as read. Other ids are ignored. */
    void settle(Collection<Long> ids, boolean own) {
        if (ids.isEmpty()) {
            return;
        }
        change(() -> {
            List<String> lines = new ArrayList<>();
            for (long id : new LinkedHashSet<>(ids)) {
                ChatMessage message = state.messages.get(id);
                if (message != null && message.pending() && message.own() == own) {
                    lines.add(line("done", id));
                }
            }
            if (!lines.isEmpty()) {
                journal.append(lines);
            }
            if (state.history.count > 2 * HISTORY_MAX || state.history.bytes > 2L * HISTORY_BYTES_MAX) {
                dropOldHistory();
            }
            return true;
        });
    }

    private void dropOldHistory() throws IOException {
        List<Long> dropped = new ArrayList<>(state.dropped);
        List<String> kept = new ArrayList<>();
        int count = state.history.count;
        long bytes = state.history.bytes;
        for (ChatMessage message : state.messages.values()) {
            if (!message.pending() && (count > HISTORY_MAX || bytes > HISTORY_BYTES_MAX)) {
                count--;
                bytes -= message.textBytes();
                if (!message.own()) {
                    dropped.add(message.id());
                }
                continue;
            }
            kept.add(line(message));
            if (!message.pending()) {
                kept.add(line("done", message.id()));
            }
        }
        dropped.subList(Math.max(0, dropped.size() - DROPPED_IDS_MAX), dropped.size())
                .forEach(id -> kept.add(line("dropped", id)));
        journal.replace(kept);
    }

    /** A step that uses the state. */
    private interface Step<T> {
        T run() throws IOException;
    }

    private <T> T read(Step<T> step) {
        return locked(() -> {
            if (journal.hasChanged()) {
                journal.lock().close();
            }
            return step.run();
        });
    }

    private <T> T change(Step<T> step) {
        return locked(() -> {
            try (Closeable _ = journal.lock()) {
                return step.run();
            }
        });
    }

    private <T> T locked(Step<T> step) {
        lock.lock();
        try {
            return step.run();
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot use the chat in " + file + ": " + FileProblems.text(e), e);
        } finally {
            lock.unlock();
        }
    }
}
