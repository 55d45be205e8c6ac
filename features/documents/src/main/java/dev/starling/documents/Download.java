package dev.starling.documents;

import dev.starling.document.Document;
import dev.starling.document.Updates;
import dev.starling.document.sync.Digest;
import dev.starling.document.sync.IdRanges;
import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.documents.SyncChannel.Kind;
import dev.starling.encoding.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Fetches what a neighbour has and this replica lacks: first the insertions, in parts, and then the deletions. Each part is applied and
 * stored when it is complete, so a later download continues after it. The last part is applied together with the deletions, so a small
 * difference arrives as one transaction.
 */
final class Download {
    /** The number of deleted ranges that are collected before they are applied. They fit into one circuit of a limited relay. */
    private static final int DELETIONS_MAX = 4096;

    /** The number of collected ranges from which an interrupted download applies them, so that the next one gets further. */
    private static final int DELETIONS_KEPT_MIN = 128;

    private final OpenDocument document;
    private final SyncChannel channel;
    private final Transfers transfers;
    private final ProblemReporter problems;
    private final PeerId source;

    /** The updates that have been received but not applied. */
    private final List<byte[]> held = new ArrayList<>();

    private int heldDeletions;
    private boolean applied;
    private boolean refused;
    private boolean progressed;

    Download(OpenDocument document, SyncChannel channel, Transfers transfers, ProblemReporter problems) {
        this.problems = problems;
        this.document = document;
        this.channel = channel;
        this.transfers = transfers;
        source = channel.remote();
    }

    boolean hasProgressed() {
        return progressed;
    }

    SyncResult run(Digest remote) {
        if (document.locked(Updates::digest).equals(remote)) {
            return SyncResult.COMPLETE;
        }
        // Neighbours with equal digests offer the same updates, so the others need not even be queried.
        if (!transfers.beginDownload(source, remote.written() + remote.deleted())) {
            return SyncResult.BUSY;
        }
        boolean finished = false;
        try {
            resume();
            boolean claimed =
                    refused || document.locked(Updates::digest).written() == remote.written() || fetchInsertions();
            // A full document still takes deletions, because they let it shrink.
            if (claimed) {
                fetchDeletions(remote.deleted());
            }
            applyHeld();
            finished = true;
            return refused ? SyncResult.REFUSED : claimed ? SyncResult.COMPLETE : SyncResult.BUSY;
        } finally {
            // A short remainder is fetched again, so that it arrives together with its deletions.
            boolean keeps = holdsMoreThan(SyncChannel.DATA_BYTES) || heldDeletions >= DELETIONS_KEPT_MIN;
            progressed = keeps || (progressed && (applied || held.isEmpty()));
            transfers.endDownload(source, /* interrupted= */ !finished && progressed);
            if (keeps) {
                applyHeld();
            }
        }
    }

    private void resume() {
        PartialPart partial = transfers.partial(source).orElse(null);
        if (partial == null) {
            return;
        }
        channel.send(Kind.RESUME, out -> {
            SyncChannel.writeLong(out, partial.id());
            out.varUint(partial.received());
        });
        ByteReader header = channel.receive(Kind.PART);
        if (SyncChannel.readLong(header) == partial.id() && header.varUint() > 0) {
            held.add(receiveRest(partial));
            applyHeld();
        }
        transfers.forgetPartial(source);
    }

    /** Returns false if another download is fetching updates of the same clients. */
    private boolean fetchInsertions() {
        RangeQuery query = new RangeQuery(document.locked(Updates::writtenIds));
        List<IdRanges> found = new ArrayList<>();
        while (!query.isDone()) {
            found.add(ask(Kind.QUERY_WRITTEN, query));
        }
        IdRanges missing = IdRanges.union(found);
        if (!transfers.claim(
                source,
                IntStream.range(0, missing.size()).mapToObj(missing::client).toList())) {
            return false;
        }
        // Another download or the topic may have delivered some of them in the meantime.
        IdRanges wanted = missing.minus(document.locked(Updates::writtenIds));
        if (wanted.size() > 0) {
            channel.send(Kind.WANT, wanted::write);
            receiveParts();
        }
        return true;
    }

    private void receiveParts() {
        boolean more = true;
        while (more && !refused) {
            ByteReader header = channel.receive(Kind.PART);
            PartialPart partial = new PartialPart(SyncChannel.readLong(header), header.varUint());
            more = header.u8() != 0;
            // UTF-8 can be half as long again as a text is in memory.
            long memoryBytesMax = document.locked(Document::memoryBytesMax);
            if (partial.length() / 2 > Math.max(Transfers.PART_BYTES_MAX, memoryBytesMax)) {
                problems.report(ProblemReporter.Kind.FULL);
                throw new MalformedUpdate("a single value exceeds the document's memory limit");
            }
            if (!transfers.keepPartial(source, partial)) {
                problems.report(ProblemReporter.Kind.VALUE_TOO_LONG);
                throw new MalformedUpdate("a single value exceeds the memory for downloads");
            }
            held.add(receiveRest(partial));
            transfers.forgetPartial(source);
            if (more) {
                applyHeld();
                if (!refused) {
                    channel.send(Kind.NEXT, out -> {});
                }
            }
        }
    }

    private byte[] receiveRest(PartialPart partial) {
        while (!partial.isComplete()) {
            partial.add(channel.receive(Kind.DATA).block());
            progressed = true;
        }
        return partial.take();
    }

    private void fetchDeletions(long remoteFingerprint) {
        // New items arrive marked as deleted, so a new replica needs no list of deletions once it has applied them.
        if (applied || document.locked(Updates::digest).units() == 0 || holdsMoreThan(2 * Transfers.PART_BYTES_MAX)) {
            applyHeld();
        }
        if (document.locked(Updates::digest).deleted() == remoteFingerprint) {
            return;
        }
        RangeQuery query = new RangeQuery(document.locked(Updates::deletedIds));
        while (!query.isDone()) {
            IdRanges missing = ask(Kind.QUERY_DELETED, query);
            if (missing.size() > 0) {
                held.add(missing.toDeletions());
            }
            heldDeletions += missing.size();
            if (heldDeletions >= DELETIONS_MAX) {
                applyHeld();
                progressed = true;
            }
        }
    }

    private IdRanges ask(Kind kind, RangeQuery query) {
        channel.send(kind, query::write);
        return query.onAnswer(channel.receive(Kind.ANSWER));
    }

    private boolean holdsMoreThan(int bytes) {
        return held.stream().anyMatch(update -> update.length > bytes);
    }

    private void applyHeld() {
        if (held.isEmpty()) {
            return;
        }
        List<byte[]> updates = List.copyOf(held);
        held.clear();
        heldDeletions = 0;
        applied = true;
        if (!document.applyDifference(Updates.merge(updates))) {
            refused = true;
            // Only the first update can have insertions. A full document still takes the deletions.
            updates.stream().skip(1).forEach(document::applyDifference);
        }
    }
}
