package dev.starling.node.rooms;

import dev.starling.documents.History;
import dev.starling.documents.OpenDocument;
import dev.starling.documents.Presence;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a room, stored as a history in a shared document. Late joiners receive it, and messages written
 * offline are merged into it.
 */
public final class ChatRoom {
    /**
     * A message.
     *
     * @param at the time by the author's clock
     */
    public record Line(String id, String from, String text, Instant at, Optional<Offer> offer) {}

    /**
     * An offer of files.
     *
     * @param server the mailbox server for the code
     * @param peer the sender, if it runs that mailbox server and also serves it over libp2p
     */
    public record Offer(String name, String code, String server, Optional<PeerId> peer) {}

    private static final long SECONDS_MAX = 253_402_300_799L;

    private final LinkLoop loop;
    private final History history;
    private final Presence presence;
    private final String name;

    private volatile Set<PeerId> members = Set.of();

    /**
     * Joins the room, with all existing messages unread.
     *
     * @param self shown to the other members, which then forward this peer's {@link RoomTunnels tunnels}
     */
    public ChatRoom(OpenDocument document, String name, Peer self) {
        loop = ProtocolHost.of(self).eventLoop();
        this.name = name;
        history = document.messageLog("chat");
        presence = document.presence();
        presence.setLocalState(Map.of(
                "user",
                Map.of("name", name),
                "terminal",
                true,
                "peer",
                self.peerId().toString()));
        presence.onChange(this::updateMembers);
        updateMembers();
    }

    private synchronized void updateMembers() {
        members = presence.states().values().stream()
                .flatMap(state -> peerId(state.get("peer")).stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether the peer is shown in the room's presence, which only a holder of the room's secret can do. Does not block. */
    boolean isMember(PeerId peer) {
        return members.contains(peer);
    }

    /** Returns the other members' messages since the last call, skipping entries that are not messages. */
    public List<Line> read() {
        return history.readNew().stream()
                .filter(entry -> !entry.own() && entry.fields().get("text") instanceof String)
                .map(ChatRoom::line)
                .toList();
    }

    private static Line line(History.Entry entry) {
        Map<String, @Nullable Object> fields = entry.fields();
        return new Line(
                entry.id(),
                name(fields.get("from")),
                String.valueOf(fields.get("text")),
                time(fields.get("at")),
                offer(fields.get("file")));
    }

    private static String name(@Nullable Object given) {
        return given instanceof String text && !text.isBlank() ? text : "anonymous";
    }

    private static Instant time(@Nullable Object at) {
        long ms = at instanceof Number number ? number.longValue() : 0;
        return Instant.ofEpochMilli(Math.clamp(ms, 0, SECONDS_MAX * 1000));
    }

    private static Optional<Offer> offer(@Nullable Object file) {
        return file instanceof Map<?, ?> fields
                        && fields.get("name") instanceof String called
                        && fields.get("code") instanceof String code
                        && fields.get("server") instanceof String server
                ? Optional.of(new Offer(called, code, server, peerId(fields.get("peer"))))
                : Optional.empty();
    }

    private static Optional<PeerId> peerId(@Nullable Object field) {
        try {
            return field instanceof String text ? Optional.of(PeerId.parse(text)) : Optional.empty();
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /** Returns the names of all members in terminals and browsers, including this one. */
    public List<String> people() {
        return presence.states().values().stream()
                .map(state -> name(state.get("user") instanceof Map<?, ?> user ? user.get("name") : null))
                .sorted()
                .toList();
    }

    public void post(String text, Optional<Offer> offer) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("from", name);
        fields.put("text", text);
        fields.put("at", loop.epochMs());
        offer.ifPresent(file -> {
            Map<String, Object> described =
                    new LinkedHashMap<>(Map.of("name", file.name, "code", file.code, "server", file.server));
            file.peer.ifPresent(peer -> described.put("peer", peer.toString()));
            fields.put("file", described);
        });
        history.add(fields);
    }
}
