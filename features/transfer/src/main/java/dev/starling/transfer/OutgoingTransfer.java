package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.internal.host.MessageQueue;
import dev.starling.internal.transfer.wormhole.WormholePlan;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing transfer. It runs in the background until the configured number of receivers have everything. The code
 * stays valid until then, even after an interrupted attempt. This class is thread-safe.
 */
public final class OutgoingTransfer implements AutoCloseable {
    /**
     * After this time, another receiver may join, because one that is deciding about the offer may have left silently.
     */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);
    /**
     * After this time without progress, a receiver may return by the code before its old connection is known to be
     * dead.
     */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(3);

    /** The time that a receiver has to accept the offer after the code has become invalid. */
    private static final Duration FINAL_ANSWER_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** An event from a receiver's session. */
    sealed interface SessionEvent {
        /** A receiver with the right code has arrived. */
        record Joined() implements SessionEvent {}

        /** The receiver has accepted the offer. */
        record Accepted() implements SessionEvent {}

        /** The receiver's connection ended early. It may reconnect, or return by the code. */
        record CutOff() implements SessionEvent {}

        /** The receiver has everything. */
        record Finished() implements SessionEvent {}

        /** The receiver has rejected the offer, or the verification has failed. */
        record Refused(PeerException why) implements SessionEvent {}

        /** The session has failed. {@code wanted} is true if the receiver had accepted the offer. */
        record Broken(boolean wanted, PeerException why) implements SessionEvent {}

        /** No further receiver can arrive, because the code is invalid or the server is gone. */
        record Failed(PeerException why) implements SessionEvent {}

        /** The application has closed the transfer. */
        record Closed() implements SessionEvent {}
    }

    private final Transfers transfers;
    private final ProtocolHost host;
    private final Payload payload;
    private final TransferOptions options;
    private final MessageQueue<SessionEvent> events;
    private final Pending<Code> code;
    private final Pending<Boolean> end;
    private final List<SendingSession> sessions = new CopyOnWriteArrayList<>();
    private final @Nullable PieceSender pieceSender;
    private final AtomicInteger finished = new AtomicInteger();
    private volatile boolean closed;

    OutgoingTransfer(Transfers transfers, Payload payload, TransferOptions options) {
        this.transfers = transfers;
        this.payload = payload;
        this.options = options;
        host = transfers.host();
        events = new MessageQueue<>(host);
        code = host.pending();
        end = host.pending();
        Bytes id = TransitConnector.randomBytes(host, PieceReceiver.ID_BYTES);
        pieceSender = payload instanceof Payload.Files(Contents contents)
                ? new PieceSender(TransferRuntime.of(host), contents, id, options.receivers())
                : null;
    }

    static OutgoingTransfer begin(Transfers transfers, Payload payload, TransferOptions options) {
        OutgoingTransfer sending = new OutgoingTransfer(transfers, payload, options);
        sending.host.spawn("sending", sending::run);
        return sending;
    }

    private void run() {
        Optional<PeerException> failed = Optional.empty();
        try {
            if (!options.hasServer()) {
                options.complete();
            }
            work();
            Omissions.requireNone("the copy", omissions());
        } catch (PeerException why) {
            failed = Optional.of(why);
        }
        closed = true;
        String reason = finished.get() < options.receivers()
                ? MailboxChannel.GIVEN_UP
                : "another receiver has already used this code";
        sessions.forEach(session -> session.cancel(reason));
        if (payload instanceof Payload.Files(Contents contents)) {
            contents.close();
        }
        failed.ifPresentOrElse(
                why -> {
                    code.fail(why);
                    end.fail(why);
                },
                () -> end.complete(true));
    }

    /** The number of sessions in each state. Only the transfer's own thread accesses it. */
    private static final class Counts {
        int open;
        int asked;
        int downloading;
        boolean stuck;

        @Nullable
        PeerException codeFailure;
    }

    private void work() {
        Counts counts = new Counts();
        boolean again = false;
        while (finished.get() < options.receivers()) {
            PeerException codeFailure = counts.codeFailure;
            if (codeFailure != null && counts.downloading == 0) {
                Duration within =
                        sessions.stream().anyMatch(SendingSession::hasPartner) ? FINAL_ANSWER_TIMEOUT : Duration.ZERO;
                handle(events.next(within).orElseThrow(() -> codeFailure), counts);
                continue;
            }
            boolean room = counts.stuck || counts.downloading + finished.get() < options.receivers();
            if (counts.open == 0 && counts.asked == 0 && room && codeFailure == null) {
                begin(again);
                again = true;
                counts.open++;
            }
            Optional<SessionEvent> event = events.next(eventTimeout(counts));
            if (event.isPresent()) {
                handle(event.get(), counts);
            } else {
                // Let another receiver join meanwhile, or the same one again.
                counts.asked = 0;
                counts.stuck = sessions.stream().filter(SendingSession::isStuck).count() > 0;
            }
        }
    }

    private static Duration eventTimeout(Counts counts) {
        if (counts.open > 0) {
            return MessageQueue.FOREVER;
        }
        return counts.asked > 0 ? ANSWER_TIMEOUT : counts.downloading > 0 ? STALL_TIMEOUT : MessageQueue.FOREVER;
    }

    private void handle(SessionEvent event, Counts counts) {
        switch (event) {
            case SessionEvent.Joined met -> {
                counts.open--;
                counts.asked++;
            }
            case SessionEvent.Accepted wanted -> onAccepted(counts);
            case SessionEvent.CutOff gone -> counts.stuck = true;
            case SessionEvent.Finished done -> {
                counts.downloading--;
                int served = finished.incrementAndGet();
                if (served < options.receivers()) {
                    options.notes().accept("delivered to " + served + " of " + options.receivers() + " receivers");
                }
            }
            case SessionEvent.Refused(PeerException why) -> {
                counts.asked = Math.max(0, counts.asked - 1);
                if (options.receivers() == 1) {
                    throw why;
                }
                options.notes().accept(String.valueOf(why.getMessage()));
            }
            case SessionEvent.Broken(boolean wanted, PeerException why) -> {
                if (wanted) {
                    counts.downloading--;
                } else {
                    counts.asked = Math.max(0, counts.asked - 1);
                }
                if (why.code() == PeerException.Code.STORAGE) {
                    throw why;
                }
                options.notes()
                        .accept((wanted ? "the transfer to a receiver failed: " : "")
                                + why.getMessage()
                                + (counts.codeFailure == null ? "; the code is still valid" : ""));
            }
            case SessionEvent.Failed(PeerException why) -> {
                counts.open--;
                counts.codeFailure = why;
                if (sessions.stream().anyMatch(SendingSession::hasPartner)) {
                    options.notes()
                            .accept(why.getMessage()
                                    + "; receivers that are already connected can still accept within a minute");
                }
            }
            case SessionEvent.Closed enough ->
                throw new PeerException(PeerException.Code.CLOSED, "the transfer was cancelled");
        }
    }

    private void onAccepted(Counts counts) {
        counts.asked = Math.max(0, counts.asked - 1);
        counts.downloading++;
        if (counts.downloading + finished.get() > options.receivers()) {
            sessions.stream().filter(SendingSession::wasStuck).findFirst().ifPresent(SendingSession::abandon);
        }
        counts.stuck = false;
    }

    private void begin(boolean again) {
        Optional<Code> knownCode = code.isDone() ? code.await(Duration.ZERO) : options.code();
        boolean shared = options.receivers() > 1;
        WormholePlan plan = new WormholePlan(
                knownCode,
                options.words(),
                false,
                again,
                shared,
                shared || pieceSender != null,
                RemoteStarling.ofSender(transfers));
        SendingSession session = new SendingSession(transfers, payload, pieceSender, options, plan, events, code);
        sessions.removeIf(SendingSession::isOver);
        sessions.add(session);
        host.spawn("sending to one", session::run);
    }

    /**
     * Blocks until the code has been allocated, and returns it.
     *
     * @throws PeerException if no code can be allocated, for example with {@code UNREACHABLE} if the mailbox server is
     *     down
     */
    public Code code() {
        return code.await(MessageQueue.FOREVER).orElseThrow();
    }

    /** Blocks like {@link #code()}, and returns the mailbox server that the receiver must use. */
    public URI server() {
        code();
        return options.server();
    }

    /**
     * Like {@link #code()}, with a timeout. The transfer continues after the timeout.
     *
     * @return the code, or empty if the time runs out
     */
    public Optional<Code> code(Duration timeout) {
        return code.await(timeout);
    }

    /**
     * Like {@link #await()}, with a timeout. The transfer continues after the timeout; {@link #close} ends it.
     *
     * @return false if the time runs out
     */
    public boolean await(Duration timeout) {
        return end.await(timeout).isPresent();
    }

    /**
     * Blocks until all receivers have everything.
     *
     * @throws PeerException with {@code RESET} if the only receiver rejects the offer, {@code PROTOCOL} if a wrong code
     *     was tried, {@code STORAGE} if the files change or cannot be read, {@code CLOSED} if this transfer is closed,
     *     or the code of a network failure. With the subcode {@code incomplete}, all has arrived except the {@linkplain #omissions omissions}
     */
    public void await() {
        end.await(MessageQueue.FOREVER);
    }

    /** Describes each entry that the contents lack, or that a receiver could not get so far. It does not block. */
    public List<String> omissions() {
        return pieceSender == null ? List.of() : pieceSender.omissions();
    }

    /** Describes the entries that a receiver's copy lacks and that the caller has {@linkplain Contents#acceptOmissions accepted}, without blocking. */
    public List<String> acceptedOmissions() {
        return pieceSender == null ? List.of() : pieceSender.acceptedOmissions();
    }

    /**
     * Returns the current progress without blocking. With several receivers, it describes the one that has received the
     * least.
     */
    public Progress progress() {
        List<SendingSession> active =
                sessions.stream().filter(SendingSession::isConnected).toList();
        long total = payload instanceof Payload.Files(Contents contents)
                ? contents.listing().bytes()
                : 0;
        if (active.isEmpty()) {
            // A disconnected receiver may still return.
            active = sessions.stream().filter(SendingSession::isActive).toList();
        }
        int receivers = active.size();
        return active.stream()
                .min(Comparator.comparingLong(SendingSession::done))
                .map(least -> new Progress(total, least.done(), least.kept(), least.path(), receivers, finished.get()))
                .orElse(new Progress(total, 0, 0, "", 0, finished.get()));
    }

    /**
     * Cancels the transfer unless it is complete. It blocks for up to a second so that the receivers can be notified.
     */
    @Override
    public void close() {
        if (!closed) {
            events.put(new SessionEvent.Closed());
            try {
                end.await(CLOSE_TIMEOUT);
            } catch (PeerException givenUp) {
                // The cancellation was intended.
            }
        }
    }
}
