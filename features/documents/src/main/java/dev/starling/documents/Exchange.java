package dev.starling.documents;

import dev.starling.document.MalformedUpdate;
import dev.starling.documents.SyncChannel.Kind;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.documents.wire.ByteReader;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One synchronization of a document with a neighbour. Both send their digests. If those differ, the replica with fewer changes downloads
 * what it lacks, and then the other one does. Data moves only on the receiver's request, so the receiver can avoid duplicates.
 * A peer with a store confirms a state only when it is durable.
 */
final class Exchange {
    /** The sender's timeout. It hears nothing while a slow link drains its buffers. */
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(5);

    /** How long a confirmation waits for the disk. The neighbour waits longer for it. */
    private static final Duration STORE_TIMEOUT = Duration.ofMinutes(1);

    /** @param confirmed whether the sender needs no further write to confirm this state */
    private record Hello(Digest digest, boolean confirmed) {}

    private record Done(SyncResult result, Digest digest) {}

    private final TopicDocument document;
    private final SyncChannel channel;
    private final Download download;
    private final Upload upload;
    private @Nullable Digest shared;

    Exchange(TopicDocument document, SyncChannel channel, Transfers transfers, ProblemReporter problems) {
        this.document = document;
        this.channel = channel;
        download = new Download(document, channel, transfers, problems);
        upload = new Upload(document, channel, transfers);
    }

    /** Runs the exchange, and throws if the stream breaks or the neighbour violates the protocol. */
    SyncResult run(boolean initiator) {
        long edit = document.backlog().latest();
        Hello hello = document.locked(any -> new Hello(upload.offer(), document.isConfirmable()));
        Hello reply = greet(hello, initiator);
        Digest local = hello.digest;
        Digest remote = reply.digest;
        shared = local;
        if (hello.confirmed && hello.equals(reply)) {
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

    private Hello greet(Hello local, boolean initiator) {
        Hello remote = initiator ? null : receiveHello();
        channel.send(Kind.HELLO, out -> {
            SyncChannel.writeDigest(out, local.digest);
            out.u8(local.confirmed ? 1 : 0);
        });
        return remote != null ? remote : receiveHello();
    }

    private Hello receiveHello() {
        ByteReader in = channel.receive(Kind.HELLO);
        return new Hello(SyncChannel.readDigest(in), in.u8() != 0);
    }

    private Done download(Digest remote) {
        channel.timeout(TopicDocument.EXCHANGE_TIMEOUT);
        SyncResult result = download.run(remote);
        Digest digest = upload.offer();
        boolean unstored = result == SyncResult.COMPLETE && !document.awaitConfirmable(STORE_TIMEOUT);
        Done done = new Done(unstored ? SyncResult.REFUSED : result, digest);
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
