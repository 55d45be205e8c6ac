package dev.starling.documents;

import dev.starling.document.Updates;
import dev.starling.document.sync.Digest;
import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.documents.SyncChannel.Kind;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One synchronization of a document with a neighbour. Both send their digests. If those differ, the replica with fewer changes downloads
 * what it lacks, and then the other one does. Data moves only on the receiver's request, so the receiver can avoid duplicates.
 */
final class Exchange {
    static final String PROTOCOL = "/starling/documents/2.0.0";

    /** The sender's timeout. It hears nothing while a slow link drains its buffers. */
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(5);

    private record Done(SyncResult result, Digest digest) {}

    private final OpenDocument document;
    private final SyncChannel channel;
    private final Download download;
    private final Upload upload;
    private @Nullable Digest shared;

    Exchange(OpenDocument document, SyncChannel channel, Transfers transfers, ProblemReporter problems) {
        this.document = document;
        this.channel = channel;
        download = new Download(document, channel, transfers, problems);
        upload = new Upload(document, channel, transfers);
    }

    /** Runs the exchange, and throws if the stream breaks or the neighbour violates the protocol. */
    SyncResult run(boolean initiator) {
        long edit = document.backlog().latest();
        Digest local = document.locked(Updates::digest);
        Digest remote = greet(local, initiator);
        shared = local;
        if (local.equals(remote)) {
            document.backlog().onConfirmed(edit);
            return SyncResult.COMPLETE;
        }
        boolean first = local.units() == remote.units() ? initiator : local.units() < remote.units();
        Done own;
        Done theirs;
        if (first) {
            own = download(remote);
            if (own.result == SyncResult.BUSY) {
                return SyncResult.BUSY;
            }
            theirs = upload(edit);
            shared = own.digest;
        } else {
            theirs = upload(edit);
            if (theirs.result == SyncResult.BUSY) {
                return SyncResult.BUSY;
            }
            own = download(theirs.digest);
            shared = own.digest.equals(theirs.digest) ? own.digest : local;
        }
        return own.result.compareTo(theirs.result) > 0 ? own.result : theirs.result;
    }

    /** Returns a state of this replica that the neighbour has, after a complete exchange. */
    Digest shared() {
        return Objects.requireNonNull(shared);
    }

    /** Returns whether a repetition would start further on. */
    boolean hasProgressed() {
        return download.hasProgressed();
    }

    private Digest greet(Digest local, boolean initiator) {
        Digest remote = initiator ? null : SyncChannel.readDigest(channel.receive(Kind.HELLO));
        channel.send(Kind.HELLO, out -> SyncChannel.writeDigest(out, local));
        return remote != null ? remote : SyncChannel.readDigest(channel.receive(Kind.HELLO));
    }

    private Done download(Digest remote) {
        channel.timeout(OpenDocument.EXCHANGE_TIMEOUT);
        Done done = new Done(download.run(remote), document.locked(Updates::digest));
        channel.send(Kind.DONE, out -> {
            out.u8(done.result.ordinal());
            SyncChannel.writeDigest(out, done.digest);
        });
        return done;
    }

    private Done upload(long edit) {
        channel.timeout(UPLOAD_TIMEOUT);
        ByteReader in = upload.run();
        int result = in.u8();
        if (result > SyncResult.REFUSED.ordinal()) {
            throw new MalformedUpdate("the result of the download is unknown");
        }
        Done done = new Done(SyncResult.values()[result], SyncChannel.readDigest(in));
        if (done.result == SyncResult.COMPLETE) {
            document.backlog().onConfirmed(edit);
        }
        return done;
    }
}
