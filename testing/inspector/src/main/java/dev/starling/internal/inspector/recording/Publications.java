package dev.starling.internal.inspector.recording;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.inspector.recording.Entry.Message;
import dev.starling.internal.inspector.recording.Entry.Span;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Follows topic and group messages from peer to peer. Only the first copy that reaches a peer is recorded. */
final class Publications {
    private static final int TRACKED_MAX = 5000;
    private static final int EQUAL_MAX = 32;
    /** The limit for all publications together. */
    private static final int HOLDERS_MAX = 30_000;

    /** A message, with the span in which it was sent. */
    record Publication(Span root, int bytes, String text) {}

    private record Holder(long publication, String name) {}

    /** The sender does not learn the id of a direct message, so its content identifies it. */
    private record Direct(String from, String to, Kind kind, int contentHash) {}

    private final Recording recording;
    private final Map<Bytes, Publication> byId = BoundedMap.fifo(TRACKED_MAX);
    private final Map<Holder, Span> holders = BoundedMap.fifo(HOLDERS_MAX);
    private final Map<Direct, Deque<Message>> direct = BoundedMap.fifo(TRACKED_MAX);

    Publications(Recording recording) {
        this.recording = recording;
    }

    Publication begin(Kind kind, String role, Lane lane, Bytes content, @Nullable Span parent) {
        Span root = recording.span(kind, role, lane, lane, recording.nowNs());
        root.parent = parent == null ? 0 : parent.id;
        root.detail = recording.preview(ByteBuffer.wrap(content.backingArray()));
        return new Publication(root, content.length(), root.detail);
    }

    void published(Publication publication, Bytes id) {
        Span root = publication.root();
        root.end(recording.nowNs(), "");
        byId.put(id, publication);
        holders.put(new Holder(root.id, root.lane.name), root);
    }

    /** Records a hop, which starts when the neighbour got the message. Returns null if the message is unknown. */
    @Nullable
    Span reached(Bytes id, Lane lane, Lane neighbour) {
        Publication publication = byId.get(id);
        if (publication == null) {
            return null;
        }
        Span root = publication.root();
        Span known = holders.get(new Holder(root.id, lane.name));
        if (known != null) {
            return known;
        }
        long nowNs = recording.nowNs();
        Span before = holders.get(new Holder(root.id, neighbour.name));
        Span hop = recording.span(root.kind, "relay", lane, neighbour, before == null ? nowNs : before.endNs);
        hop.parent = before == null ? root.id : before.id;
        hop.end(nowNs, "");
        holders.put(new Holder(root.id, lane.name), hop);
        Message message = message(publication, hop, neighbour, lane);
        if (before == null) {
            message.oneSided();
        } else {
            message.received(nowNs);
        }
        return hop;
    }

    /** Records that a message was passed to the subscriptions of a peer. */
    void delivered(Kind kind, Bytes id, Lane lane, Lane neighbour, Bytes content) {
        Span hop = reached(id, lane, neighbour);
        if (hop == null) {
            published(receivedOneSided(kind, neighbour, lane, content), id);
        } else if (hop.role.equals("relay")) {
            hop.role = "receive";
        }
    }

    void sentDirectly(Publication publication, Lane to, Bytes content) {
        Span span = publication.root();
        span.remote = to;
        Message message = message(publication, span, span.lane, to);
        if (!to.observed) {
            message.oneSided();
            span.end(recording.nowNs(), "");
            return;
        }
        Deque<Message> equal = direct.computeIfAbsent(
                new Direct(span.lane.name, to.name, span.kind, content.hashCode()), key -> new ArrayDeque<>(1));
        if (equal.size() == EQUAL_MAX) {
            equal.removeFirst();
        }
        equal.addLast(message);
    }

    /** Of several equal messages, the latest is taken to have arrived, so that one loss does not shift all later arrows. */
    void receivedDirectly(Kind kind, Lane from, Lane to, Bytes content) {
        Deque<Message> equal = direct.get(new Direct(from.name, to.name, kind, content.hashCode()));
        Message message = equal == null ? null : equal.pollLast();
        if (message == null) {
            receivedOneSided(kind, from, to, content);
        } else {
            message.received(recording.nowNs());
            message.span.end(recording.nowNs(), "");
        }
    }

    private Publication receivedOneSided(Kind kind, Lane from, Lane to, Bytes content) {
        Publication publication = begin(kind, "receive", to, content, null);
        publication.root().remote = from;
        publication.root().end(recording.nowNs(), "");
        message(publication, publication.root(), from, to).oneSided();
        return publication;
    }

    private Message message(Publication publication, Span span, Lane from, Lane to) {
        Message message = recording.message(span, from, to, span.startNs);
        message.bytes = publication.bytes();
        message.text = publication.text();
        return message;
    }
}
