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
    private static final int HOPS_MAX = 30_000;

    /** A message, with the span in which it was sent or passed on. */
    record Publication(Span span, int bytes, String text) {}

    /** The sender does not learn the id of a direct message, so its content identifies it. */
    private record Direct(String from, String to, Kind kind, int contentHash) {}

    private final Recording recording;
    private final Propagations<Bytes, String, Publication> trees = new Propagations<>(TRACKED_MAX, HOPS_MAX);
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
        Span root = publication.span();
        root.end(recording.nowNs(), "");
        trees.published(id, root.lane.name, publication);
    }

    /** Returns the hop that has brought a message to a peer, or null if the message is unknown. */
    @Nullable
    Publication reached(Bytes id, Lane lane, Lane neighbour) {
        return trees.reached(id, lane.name, neighbour.name, (root, before) -> hop(root, before, lane, neighbour));
    }

    /** Records a hop, which starts when the neighbour got the message. */
    private Publication hop(Publication root, @Nullable Publication before, Lane lane, Lane neighbour) {
        long nowNs = recording.nowNs();
        Span hop = recording.span(root.span.kind, "relay", lane, neighbour, before == null ? nowNs : before.span.endNs);
        hop.parent = (before == null ? root : before).span.id;
        hop.end(nowNs, "");
        Message message = message(root, hop, neighbour, lane);
        if (before == null) {
            message.oneSided();
        } else {
            message.received(nowNs);
        }
        return new Publication(hop, root.bytes, root.text);
    }

    /** Records that a message was passed to the subscriptions of a peer. */
    void delivered(Kind kind, Bytes id, Lane lane, Lane neighbour, Bytes content) {
        Publication hop = reached(id, lane, neighbour);
        if (hop == null) {
            published(receivedOneSided(kind, neighbour, lane, content), id);
        } else if (hop.span.role.equals("relay")) {
            hop.span.role = "receive";
        }
    }

    void sentDirectly(Publication publication, Lane to, Bytes content) {
        Span span = publication.span();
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
        publication.span().remote = from;
        publication.span().end(recording.nowNs(), "");
        message(publication, publication.span(), from, to).oneSided();
        return publication;
    }

    private Message message(Publication publication, Span span, Lane from, Lane to) {
        Message message = recording.message(span, from, to, span.startNs);
        message.bytes = publication.bytes();
        message.text = publication.text();
        return message;
    }
}
