package dev.starling.node.spaces;

import dev.starling.document.Change;
import dev.starling.document.Delta;
import dev.starling.document.SharedArray;
import dev.starling.document.SharedType;
import dev.starling.documents.OpenDocument;
import dev.starling.documents.Presence;
import dev.starling.encoding.PeerId;
import dev.starling.spaces.Author;
import dev.starling.spaces.Member;
import dev.starling.spaces.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The chat in a document of a space. A message counts only if it is a plain value, which has one author and cannot be edited. Every writer
 * could change the fields of a shared type. This class is thread-safe.
 */
public final class SpaceChat implements AutoCloseable {
    private static final String LIST = "chat";
    private static final int ID_CHARS_MAX = 64;
    private static final long EPOCH_MS_MAX = 253_402_300_799_000L;

    /**
     * A message.
     *
     * @param id the id that the author has chosen, so that of another author's message may be the same
     * @param atMs the time by the author's clock
     */
    public record Line(Author author, String id, String text, long atMs) {}

    private final Space space;
    private final PeerId device;
    private final OpenDocument document;

    // The document's lock guards these fields.
    private final List<Line> unread = new ArrayList<>();
    private @Nullable SharedArray observed;
    private SharedType.@Nullable Observation observation;

    /** @param device the id of this peer */
    public SpaceChat(Space space, PeerId device, String room) {
        this.space = space;
        this.device = device;
        document = space.document(room);
    }

    /** Shows this device to the others, and calls a listener on a handler thread when there may be new messages. */
    public void enter(Runnable listener) {
        document.onChange(_ -> listener.run());
        document.presence().setLocalState(Map.of("user", Map.of("name", nameOf(device)), "terminal", true));
    }

    public void leave() {
        document.presence().leave();
    }

    /** Returns the messages since the last call. After the document has been rebuilt, it returns all again. */
    public List<Line> read() {
        return document.withLock(open -> {
            SharedArray list = open.array(LIST);
            if (!list.equals(observed)) {
                unread.clear();
                int index = 0;
                for (Object value : list.toList()) {
                    space.authorOf(list, index++).ifPresent(author -> take(value, author));
                }
                observed = list;
                observation = list.observe(this::onChange);
            }
            List<Line> lines = List.copyOf(unread);
            unread.clear();
            return lines;
        });
    }

    private void onChange(Change change) {
        // A change has no author yet if this device or one of its browsers has just made it.
        Optional<Author> author =
                space.authorOf(change).or(() -> space.self().map(self -> new Author(self.id(), self.name(), device)));
        for (Delta step : change.delta()) {
            if (author.isPresent() && step instanceof Delta.Insert insert && insert.value() instanceof List<?> values) {
                values.forEach(value -> take(value, author.get()));
            }
        }
    }

    private void take(@Nullable Object value, Author author) {
        if (value instanceof Map<?, ?> fields
                && fields.get("text") instanceof String text
                && fields.get("id") instanceof String id
                && id.length() <= ID_CHARS_MAX) {
            long atMs = fields.get("at") instanceof Number number ? number.longValue() : 0;
            unread.add(new Line(author, id, text, Math.clamp(atMs, 0, EPOCH_MS_MAX)));
        }
    }

    /** Adds a message, or throws {@link IllegalStateException} if this device may not write. */
    public void post(String id, String text, long atMs) {
        document.edit(open -> open.array(LIST).push(Map.of("id", id, "text", text, "at", atMs)));
    }

    /** Returns the names of the members in terminals and browsers, including this one. */
    public List<String> people() {
        Presence presence = document.presence();
        return presence.states().keySet().stream()
                .map(client -> nameOf(presence.peerOf(client).orElse(device)))
                .sorted()
                .toList();
    }

    private String nameOf(PeerId peer) {
        return space.memberOf(peer).map(Member::name).orElse("a removed device");
    }

    @Override
    public void close() {
        document.edit(_ -> Optional.ofNullable(observation).ifPresent(SharedType.Observation::close));
        document.close();
    }
}
