package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.document.MalformedUpdate;
import dev.starling.documents.SyncChannel.Kind;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.sync.PartSource;
import dev.starling.internal.documents.wire.ByteReader;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Serves the requests of a neighbour's {@link Download}. */
final class Upload {
    private final TopicDocument document;
    private final SyncChannel channel;
    private final Transfers transfers;

    /** The insertions of the state whose digest the neighbour has got. */
    private IdRanges written = new IdRanges.Builder().build();
    /** The deletions of the cut, if the neighbour has other ones. */
    private @Nullable IdRanges deleted;
    /** The insertions of the cut beyond {@link #written}. */
    private final Deque<byte[]> tail = new ArrayDeque<>(0);

    private @Nullable PartSource parts;
    private boolean hasSent;

    Upload(TopicDocument document, SyncChannel channel, Transfers transfers) {
        this.document = document;
        this.channel = channel;
        this.transfers = transfers;
    }

    /** Returns the digest of the present state, whose insertions the neighbour's queries then refer to. */
    Digest offer() {
        return document.locked(open -> {
            written = CRDT.writtenIds(open);
            return CRDT.digest(open);
        });
    }

    /** Serves requests until the neighbour sends {@link Kind#DONE}, and returns the content of that message. */
    ByteReader run() {
        try {
            return serve();
        } finally {
            if (hasSent) {
                transfers.suspendSent(channel.remote());
            }
        }
    }

    private ByteReader serve() {
        while (true) {
            SyncChannel.Message request = channel.receive();
            ByteReader in = request.in();
            switch (request.kind()) {
                case QUERY_WRITTEN -> answer(written, in);
                case CUT -> cut(SyncChannel.readLong(in));
                case QUERY_DELETED -> {
                    if (deleted == null) {
                        throw new MalformedUpdate("the peer queried deletions without a cut that has other ones");
                    }
                    answer(deleted, in);
                }
                case WANT -> {
                    IdRanges wanted = IdRanges.read(in);
                    parts = document.locked(open -> CRDT.inParts(open, wanted));
                    sendNextPart();
                }
                case NEXT -> sendNextPart();
                case RESUME -> resume(SyncChannel.readLong(in), in.varUint());
                case DONE -> {
                    // A second exchange with the same neighbour must not discard the part of the first.
                    if (hasSent) {
                        transfers.forgetSent(channel.remote());
                    }
                    return in;
                }
                default -> throw new MalformedUpdate("the peer sent " + request.kind() + " instead of a request");
            }
        }
    }

    /** Fixes the state that the neighbour will show. Parts that were sent earlier contain no deletion that it lacks. */
    private void cut(long deletedFingerprint) {
        int bytesMax = transfers.partBytes();
        tail.clear();
        boolean deletionsDiffer = document.locked(open -> {
            tail.addAll(CRDT.inParts(open, CRDT.writtenIds(open).minus(written)).rest(bytesMax));
            deleted = CRDT.digest(open).deleted() == deletedFingerprint ? null : CRDT.deletedIds(open);
            return deleted != null;
        });
        channel.send(Kind.CUT, out -> {
            out.u8(deletionsDiffer ? 1 : 0);
            out.u8(tail.isEmpty() ? 0 : 1);
        });
        if (!tail.isEmpty()) {
            sendNextPart();
        }
    }

    private void answer(IdRanges set, ByteReader query) {
        channel.send(Kind.ANSWER, out -> RangeQuery.answer(set, query, out, SyncChannel.DATA_BYTES));
    }

    private void sendNextPart() {
        if (!tail.isEmpty()) {
            Transfers.Part next = transfers.keepSent(channel.remote(), tail.removeFirst());
            send(next, 0, !tail.isEmpty());
            return;
        }
        PartSource source = parts;
        if (source == null) {
            throw new MalformedUpdate("the peer requested a part before it named the updates");
        }
        int bytesMax = transfers.partBytes();
        byte[] update = document.locked(open -> source.next(bytesMax));
        send(transfers.keepSent(channel.remote(), update), 0, source.hasNext());
    }

    /** Sends the rest of an interrupted part, or an empty part if this peer no longer has it. */
    private void resume(long id, long offset) {
        Transfers.Part part = transfers
                .sent(channel.remote())
                .filter(kept -> kept.id() == id && offset <= kept.update().length)
                .orElse(new Transfers.Part(0, new byte[0]));
        send(part, (int) Math.min(offset, part.update().length), /* more= */ false);
    }

    private void send(Transfers.Part part, int offset, boolean more) {
        hasSent = true;
        byte[] update = part.update();
        channel.send(Kind.PART, out -> {
            SyncChannel.writeLong(out, part.id());
            out.varUint(update.length);
            out.u8(more ? 1 : 0);
        });
        for (int at = offset; at < update.length; ) {
            byte[] data = Arrays.copyOfRange(update, at, at + Math.min(SyncChannel.DATA_BYTES, update.length - at));
            channel.send(Kind.DATA, out -> out.block(data));
            at += data.length;
        }
    }
}
