package dev.starling.documents;

import dev.starling.document.Document;
import dev.starling.document.Updates;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One synchronization over {@link Documents#PROTOCOL}, for peers of earlier releases. Both sides exchange state vectors, and each sends
 * the other's difference in one frame.
 */
final class LegacyExchange {
    private static final int FRAME_BYTES_MAX = 64 << 20;
    /** The limit for a state vector, which is read before the peer has proved that it knows the secret. It suffices for 100,000 clients. */
    private static final int VECTOR_BYTES_MAX = 1 << 20;
    /** The final byte of an exchange whose difference was not applied. */
    private static final byte REFUSED = 1;
    /** The claim that lets only one such download run at a time. No client has this id. */
    private static final long CLAIM = -1;

    private final OpenDocument document;
    private final Stream stream;
    private final DocumentKeys keys;
    private final RandomGenerator random;
    private final ProblemReporter problems;

    LegacyExchange(
            OpenDocument document, Stream stream, DocumentKeys keys, RandomGenerator random, ProblemReporter problems) {
        this.document = document;
        this.stream = stream;
        this.keys = keys;
        this.random = random;
        this.problems = problems;
    }

    SyncResult initiate(Transfers transfers) {
        PeerId source = stream.connection().remote();
        if (!transfers.beginDownload(source, CLAIM)) {
            return SyncResult.BUSY;
        }
        try {
            write(document.locked(Document::stateVector));
            Optional<byte[]> lacking = readDifference();
            if (lacking.isEmpty()) {
                return SyncResult.REFUSED;
            }
            byte[] theirs = keys.readFrame(stream, VECTOR_BYTES_MAX);
            long edit = document.backlog().latest();
            boolean sent = writeDifference(theirs);
            stream.closeWrite();
            boolean taken = document.applyDifference(lacking.get());
            // The end of the stream without a further byte confirms that the responder has applied the difference.
            boolean confirmed = sent && stream.read().length == 0;
            if (confirmed) {
                document.backlog().onConfirmed(edit);
            }
            return confirmed && taken ? SyncResult.COMPLETE : SyncResult.REFUSED;
        } finally {
            transfers.endDownload(source, /* interrupted= */ false);
        }
    }

    /** Reads the initiator's state vector. It is empty in an invitation to start an exchange. */
    byte[] readRequest() {
        return keys.readFrame(stream, VECTOR_BYTES_MAX);
    }

    /** Responds to a request, and returns false if a difference is too long. */
    boolean respond(byte[] theirs) {
        long edit = document.backlog().latest();
        if (!writeDifference(theirs)) {
            return false;
        }
        write(document.locked(Document::stateVector));
        Optional<byte[]> difference = readDifference();
        // The initiator sends its difference only after it has read this peer's.
        document.backlog().onConfirmed(edit);
        if (difference.isPresent() && !document.applyDifference(difference.get())) {
            // A reset would make the initiator send everything again at once.
            stream.write(new byte[] {REFUSED});
        }
        return difference.isPresent();
    }

    private boolean writeDifference(byte[] vector) {
        Optional<byte[]> difference = document.locked(open ->
                open.memoryBytes() > FRAME_BYTES_MAX && Updates.differenceExceeds(open, vector, FRAME_BYTES_MAX)
                        ? Optional.empty()
                        : Optional.of(open.encodeDiff(vector))
                                .filter(update -> update.length <= FRAME_BYTES_MAX - DocumentKeys.OVERHEAD_BYTES));
        difference.ifPresentOrElse(this::write, this::refuse);
        return difference.isPresent();
    }

    private Optional<byte[]> readDifference() {
        try {
            return Optional.of(keys.readFrame(stream, FRAME_BYTES_MAX));
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.TOO_LARGE) {
                throw e;
            }
            refuse();
            return Optional.empty();
        }
    }

    private void refuse() {
        problems.report(ProblemReporter.Kind.TOO_LONG_TO_SEND);
        stream.reset();
    }

    private void write(byte[] content) {
        keys.writeFrame(stream, content, random);
    }
}
