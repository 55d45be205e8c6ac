package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate;
import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.documents.SyncChannel.Kind;
import dev.starling.encoding.PeerId;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.sync.StagedUpdate;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Fetches what a neighbour has and this replica lacks: first the insertions, in parts, and then the rest of a <i>cut</i>, which is
 * the neighbour's state at one moment. All of it is applied as one transaction, so no reader sees half of an edit. A later download
 * from the same neighbour continues with what an interrupted one has received.
 */
final class Download {
    /** An interrupted download that has received less than this starts again, from any neighbour. */
    private static final int KEPT_BYTES_MIN = 4 << 10;

    private final TopicDocument document;
    private final SyncChannel channel;
    private final Transfers transfers;
    private final ProblemReporter problems;
    private final PeerId source;

    private boolean progressed;

    Download(TopicDocument document, SyncChannel channel, Transfers transfers, ProblemReporter problems) {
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
        if (document.locked(CRDT::digest).equals(remote)) {
            return SyncResult.COMPLETE;
        }
        // Neighbours with equal digests offer the same updates, so the others need not even be queried.
        if (!transfers.beginDownload(source, remote.written() + remote.deleted())) {
            return SyncResult.BUSY;
        }
        StagedUpdate staged = transfers.staged(source, document.locked(CRDT::stage));
        boolean resumable = false;
        try {
            resume(staged);
            if (document.locked(CRDT::digest).written() != remote.written() && !fetchInsertions(staged)) {
                transfers.releaseClaims(source);
                resumable = staged.memoryBytes() >= KEPT_BYTES_MIN;
                return SyncResult.BUSY;
            }
            fetchCut(staged);
            return document.applyDifference(staged) ? SyncResult.COMPLETE : SyncResult.REFUSED;
        } catch (DocumentFull full) {
            problems.report(ProblemReporter.Kind.FULL);
            return SyncResult.REFUSED;
        } catch (PeerException broken) {
            resumable = staged.memoryBytes() >= KEPT_BYTES_MIN
                    || transfers.partial(source).isPresent();
            progressed &= resumable;
            throw broken;
        } finally {
            transfers.endDownload(source, /* interrupted= */ resumable);
        }
    }

    private void resume(StagedUpdate staged) {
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
            receiveRest(partial, staged);
        }
        transfers.forgetPartial(source);
    }

    /** Returns false if another download is fetching updates of the same clients. */
    private boolean fetchInsertions(StagedUpdate staged) {
        RangeQuery query = new RangeQuery(document.locked(any -> staged.writtenIds()));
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
        IdRanges wanted = missing.minus(document.locked(any -> staged.writtenIds()));
        if (wanted.size() > 0) {
            channel.send(Kind.WANT, wanted::write);
            receiveParts(staged);
        }
        return true;
    }

    private void receiveParts(StagedUpdate staged) {
        boolean more = true;
        while (more) {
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
            receiveRest(partial, staged);
            if (more) {
                channel.send(Kind.NEXT, out -> {});
            }
        }
    }

    private void receiveRest(PartialPart partial, StagedUpdate staged) {
        while (!partial.isComplete()) {
            partial.add(channel.receive(Kind.DATA).block());
            progressed = true;
        }
        transfers.forgetPartial(source);
        stage(partial.take(), staged);
    }

    private void stage(byte[] part, StagedUpdate staged) {
        long bytes = document.locked(any -> {
            staged.add(part);
            return staged.memoryBytes();
        });
        if (!transfers.onStaged(source, bytes)) {
            throw new DocumentFull(bytes);
        }
    }

    /** Fetches the insertions that the neighbour has gained during this download, and its deletions at that same moment. */
    private void fetchCut(StagedUpdate staged) {
        long expected = document.locked(any -> staged.deletedFingerprint());
        channel.send(Kind.CUT, out -> SyncChannel.writeLong(out, expected));
        ByteReader cut = channel.receive(Kind.CUT);
        boolean deletionsDiffer = cut.u8() != 0;
        if (cut.u8() != 0) {
            receiveParts(staged);
        }
        if (deletionsDiffer) {
            RangeQuery query = new RangeQuery(document.locked(any -> staged.deletedIds()));
            while (!query.isDone()) {
                IdRanges missing = ask(Kind.QUERY_DELETED, query);
                if (missing.size() > 0) {
                    stage(missing.toDeletions(), staged);
                    progressed = true;
                }
            }
        }
    }

    private IdRanges ask(Kind kind, RangeQuery query) {
        channel.send(kind, query::write);
        return query.onAnswer(channel.receive(Kind.ANSWER));
    }
}
