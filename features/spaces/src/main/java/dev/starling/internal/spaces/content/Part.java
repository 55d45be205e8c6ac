package dev.starling.internal.spaces.content;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.sync.AuthoredUpdates;
import dev.starling.internal.documents.sync.AuthoredUpdates.Update;
import dev.starling.internal.spaces.feeds.CommitHeader;
import dev.starling.internal.spaces.feeds.Feed;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.keys.Seal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One update of a document: a commit, or all commits of a snapshot's feed.
 *
 * @param sequence the place among all parts that this run has read
 */
record Part(FeedReader reader, int index, Seal seal, long sequence) {
    boolean isSnapshot() {
        return reader.feed.header().isSnapshot();
    }

    boolean isValid() {
        return index < reader.valid;
    }

    private int end() {
        return isSnapshot() ? reader.valid : index + 1;
    }

    long weight() {
        return reader.branch.weight(index, end());
    }

    Stream<Pin> pins() {
        return IntStream.range(index, end())
                .boxed()
                .flatMap(at -> CommitHeader.pinsOf(reader.branch.commit(at)).stream());
    }

    Optional<Change> open() {
        if (!isSnapshot()) {
            return open(index);
        }
        List<Change> pieces = IntStream.range(0, end())
                .boxed()
                .flatMap(at -> open(at).stream())
                .toList();
        return pieces.size() < end()
                ? Optional.empty()
                : Optional.of(new Change(
                        pieces.getFirst().document(),
                        Bytes.concat(pieces.stream().map(Change::content).toArray(Bytes[]::new))));
    }

    private Optional<Change> open(int at) {
        Bytes sealed = reader.branch.commit(at);
        return CommitHeader.of(sealed)
                .flatMap(header -> seal.open(at, sealed, header.length()))
                .flatMap(Change::decode);
    }

    /** Returns the update of each part, in the same order. */
    static List<Update> decrypt(List<Part> parts) {
        List<Update> updates = new ArrayList<>(parts.size());
        for (Part part : parts) {
            long client = part.isSnapshot() ? AuthoredUpdates.SNAPSHOT : Feed.clientOf(part.reader.feed.id());
            updates.add(new Update(client, part.open().orElseThrow().content(), !part.isValid()));
        }
        parts.forEach(part -> part.seal.release());
        return updates;
    }
}
