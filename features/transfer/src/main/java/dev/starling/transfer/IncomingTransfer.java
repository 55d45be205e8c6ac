package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.host.MessageQueue;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.internal.transfer.wormhole.WormholePlan;
import dev.starling.internal.transfer.wormhole.transit.Offer;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An incoming transfer. Call {@link #awaitOffer()} first, and then {@link #accept(Store)} or {@link #refuse}. Use it from
 * one thread; only {@link #progress} and {@link #close} are thread-safe.
 */
public final class IncomingTransfer implements AutoCloseable {
    /** The head start of the TCP connection over libp2p: the delay of RFC 8305 §5, plus time for the handshake. */
    private static final Duration HEAD_START = Duration.ofMillis(400);

    private static final Duration REDIAL_TIMEOUT = Duration.ofSeconds(5);

    /** The maximum number of reconnection attempts to a sender that was reached once. */
    private static final int ATTEMPTS = 15;

    /** The maximum number of consecutive meetings by the code that bring no new piece. */
    private static final int FRUITLESS_MAX = 2;
    /** The maximum backoff in seconds. Two receivers that wait for the same sender keep meeting each other. */
    private static final long BACKOFF_S_MAX = 16;

    /**
     * The time for which a new stream is attempted before the code is used again. After a stream, both sides may need
     * to reconnect to their relay.
     */
    private static final Duration RECONNECT_AFTER_STREAM = Duration.ofSeconds(20);

    private static final Duration RECONNECT_AFTER_SOCKET = Duration.ofSeconds(10);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    /** A file up to this size uses a limited libp2p relay, which is faster than waiting for hole punching. */
    private static final int SMALL_FILE_BYTES = 64 << 10;

    private static final int BLOCK_BYTES = 256 << 10;

    private final Transfers transfers;
    private final ProtocolHost host;
    private final TransferOptions options;
    private final Code code;
    private volatile MailboxSession mailbox;
    private MailboxChannel channel;
    private MailboxChannel.@Nullable Agreed agreed;
    private @Nullable Offered offer;
    private Map<?, ?> message = Map.of();
    private volatile @Nullable PieceReceiver receiver;

    /** The pipe on which data is arriving, if any. */
    private volatile @Nullable Pipe inUse;

    /** Completes when the latest use of the store has ended and its files are closed. */
    private volatile @Nullable Pending<Boolean> storeReleased;
    /** Where the data was saved, or null until then. */
    private volatile @Nullable String saved;

    private final Pending<Boolean> closed;
    private volatile long total;
    private volatile long done;
    private volatile String way = "";

    IncomingTransfer(Transfers transfers, Code code, TransferOptions options) {
        this.transfers = transfers;
        this.options = options;
        host = transfers.host();
        this.code = code;
        closed = host.pending();
        mailbox = openMailbox(false);
        channel = new MailboxChannel(mailbox, options, any -> {});
    }

    private MailboxSession openMailbox(boolean again) {
        return new MailboxSession(
                host,
                options,
                new WormholePlan(
                        Optional.of(code),
                        2,
                        true,
                        again,
                        /* shared= */ true,
                        /* lasting= */ false,
                        RemoteStarling.own(host, false)));
    }

    /** Waits for the sender, and skips other receivers that are waiting for it. */
    private MailboxChannel.Agreed awaitSender() {
        for (long backoffS = 0; ; backoffS = Math.clamp(2 * backoffS, 1, BACKOFF_S_MAX)) {
            MailboxChannel.Agreed met = channel.agree();
            if (met.partner().isEmpty() || met.partner().get().isSender()) {
                return met;
            }
            mailbox.close();
            closed.await(Duration.ofSeconds(backoffS));
            reopenMailbox();
        }
    }

    private void reopenMailbox() {
        mailbox = openMailbox(true);
        channel = channel.withSession(mailbox);
        // A concurrent close may have closed only the previous session.
        if (closed.isDone()) {
            mailbox.close();
        }
    }

    /**
     * Blocks until the sender is present, and returns its offer.
     *
     * @throws PeerException with {@code UNREACHABLE} if the mailbox server cannot be reached, {@code PROTOCOL} if the
     *     code is wrong, {@code RESET} if the sender cancels, or {@code CLOSED} if this transfer is closed
     */
    public Offered awaitOffer() {
        Offered known = offer;
        if (known != null) {
            return known;
        }
        MailboxChannel.Agreed met = awaitSender();
        agreed = met;
        channel.verify(met.keys(), reason -> mailbox.send(Offer.refused(reason)));
        message = channel.receive();
        Offered received = Offered.of(message)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.PROTOCOL,
                        "the sender's offer is of an unsupported kind; ask the sender for a file, a folder or a text"));
        offer = received;
        if (received instanceof Offered.Files files) {
            total = files.bytes();
        } else {
            mailbox.send(Offer.accepted(true));
        }
        return received;
    }

    /**
     * Like {@link #awaitOffer()}, with a timeout.
     *
     * @throws PeerException with {@code TIMEOUT} if no offer arrives in time; this transfer is then closed
     */
    public Offered awaitOffer(Duration timeout) {
        return within(timeout, "the sender's offer has not arrived", this::awaitOffer);
    }

    /**
     * Like {@link #accept(Store)}, with a timeout for the whole transfer. A running call to the store or to a callback is
     * not interrupted.
     *
     * @throws PeerException with {@code TIMEOUT} if the data does not arrive in time; this transfer is then closed, and
     *     if the offer is resumable, the next attempt continues from what has arrived
     */
    public String accept(Store store, Duration timeout) {
        try {
            return within(timeout, "the transfer has not finished", () -> accept(store));
        } catch (PeerException e) {
            // The time may run out while the mailbox of a complete transfer is being closed.
            return requireComplete(Optional.ofNullable(saved).orElseThrow(() -> e));
        }
    }

    private String requireComplete(String where) {
        Omissions.requireNone(where, omissions());
        return where;
    }

    /** Returns where the data was saved, or empty until it is. */
    public Optional<String> saved() {
        return Optional.ofNullable(saved);
    }

    /** Describes each entry that the saved data lacks, because the sender has left it out or the store could not hold it. */
    public List<String> omissions() {
        PieceReceiver last = receiver;
        return last == null ? List.of() : last.omissions();
    }

    /** The work runs on another thread, because some of its waits, such as a dial, outlast {@link #close}. */
    private <T> T within(Duration timeout, String problem, Supplier<T> work) {
        Pending<Supplier<T>> outcome = host.pending();
        host.spawn("getting within a timeout", () -> {
            try {
                T value = work.get();
                outcome.complete(() -> value);
            } catch (RuntimeException failure) {
                outcome.complete(() -> {
                    throw failure;
                });
            }
        });
        Optional<Supplier<T>> done = Optional.empty();
        try {
            done = outcome.await(timeout);
        } finally {
            if (done.isEmpty()) {
                abort();
                mailbox.closeInBackground();
            }
        }
        // The work gets a moment to close the store's files, so that the caller can resume at once.
        Pending<Boolean> released = storeReleased;
        if (done.isEmpty() && released != null) {
            released.await(RETRY_INTERVAL);
        }
        return done.orElseThrow(() -> new PeerException(
                        PeerException.Code.TIMEOUT, problem + " within " + timeout.toMillis() + " ms"))
                .get();
    }

    /**
     * Rejects the offer and sends the reason to the sender's user. It blocks for up to five seconds while the message
     * is delivered.
     */
    public void refuse(String reason) {
        mailbox.send(Offer.refused(reason));
        mailbox.close();
    }

    /**
     * Rejects the offer for now and sends the reason to the sender's user. It blocks like {@link #refuse}.
     *
     * @return whether the code stays valid for another attempt, which is the case if the sender is Starling
     */
    public boolean postpone(String reason) {
        MailboxChannel.Agreed met = agreed;
        boolean serves = met != null && met.partner().isPresent();
        mailbox.send(serves ? Map.of("error", reason, MailboxChannel.LATER, true) : Offer.refused(reason));
        mailbox.close();
        return serves;
    }

    /**
     * Accepts the offer, and blocks until all data is stored. The transfer is closed afterwards.
     *
     * @return a human-readable description of where the data was saved
     * @throws PeerException with {@code STORAGE} if the store fails, {@code UNSUPPORTED} if the offer is a text, or the
     *     code of a network failure; if the offer is resumable, the next attempt continues from what has arrived. With the
     *     subcode {@code incomplete}, the data is {@linkplain #saved saved}, but has {@linkplain #omissions omissions}
     */
    public String accept(Store store) {
        if (!(awaitOffer() instanceof Offered.Files files)) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "the offer is a text, which needs no download; read it from the offer");
        }
        try {
            int fruitless = 0;
            while (true) {
                PieceReceiver before = receiver;
                try {
                    return requireComplete(receiveOnce(files, store));
                } catch (PeerException broken) {
                    PieceReceiver last = receiver;
                    if (last == null || last == before || last.pieces() == 0) {
                        throw broken;
                    }
                    fruitless = last.has() > last.kept() ? 0 : fruitless + 1;
                    if (fruitless > FRUITLESS_MAX || !isInterruption(broken)) {
                        throw broken;
                    }
                    meetAgain(broken);
                }
            }
        } finally {
            close();
        }
    }

    private String receiveOnce(Offered.Files files, Store store) {
        MailboxChannel.Agreed met = Objects.requireNonNull(agreed);
        // The sender may have cancelled while the user was deciding.
        channel.check();
        try (TransitConnector transit = new TransitConnector(host, false, options)) {
            mailbox.send(transit.hints().message());
            mailbox.send(Offer.accepted(false));
            return files.resumable() && met.partner().isPresent()
                    ? fromStarling(
                            transit,
                            met,
                            met.partner().get().without(LoopbackPolicy.forServer(options.server())),
                            files,
                            store)
                    : save(
                            transit.connect(met.keys().transit(), channel.remoteHints(), options.peerTimeout()),
                            pipe -> fromWormhole(pipe, files, store));
        }
    }

    private String save(Pipe pipe, Function<Pipe, String> download) {
        Pending<Boolean> released = host.pending();
        storeReleased = released;
        try {
            String where = download.apply(pipe);
            saved = where;
            inUse = null;
            return where;
        } finally {
            released.complete(true);
        }
    }

    /** Meets the sender by the code again. It may be the same process, or one that was restarted with the same code. */
    private void meetAgain(PeerException broken) {
        PeerException cause = broken;
        try {
            // A sender that stops reports this through the mailbox.
            channel.receive(RETRY_INTERVAL);
        } catch (PeerException reported) {
            if (!channel.isCancelled()) {
                throw reported;
            }
            cause = reported;
        }
        boolean stopped = channel.isCancelled();
        if (stopped && !channel.senderMayRestart()) {
            throw cause;
        }
        options.notes()
                .accept(
                        stopped
                                ? "the sender has stopped; waiting " + Timeouts.text(options.peerTimeout())
                                        + " for it to restart with the same code"
                                : "the connection broke off (" + broken.getMessage() + "); trying again by the code");
        mailbox.close();
        reopenMailbox();
        Offered before = offer;
        offer = null;
        Pending<Boolean> met = host.pending();
        host.spawn("sender timeout", () -> {
            if (met.await(options.peerTimeout()).isEmpty()) {
                close();
            }
        });
        try {
            if (!awaitOffer().equals(before)) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        "the sender now offers other content than when the download began; ask the sender for"
                                + " a new code");
            }
        } catch (PeerException none) {
            if (none.code() != PeerException.Code.CLOSED) {
                throw none;
            }
            throw stopped ? cause : gone(broken);
        } finally {
            met.complete(true);
        }
    }

    private static PeerException gone(PeerException broken) {
        return new PeerException(
                broken.code(),
                "the sender cannot be reached any more (" + broken.getMessage() + "); ask the sender to send it again",
                broken);
    }

    /** Returns the current progress. It does not block. */
    public Progress progress() {
        PieceReceiver present = receiver;
        if (present == null || present.pieces() == 0) {
            return new Progress(total, done, 0, way, 0, 0);
        }
        return new Progress(total, present.hasBytes(), present.keptBytes(), way, 0, 0);
    }

    private void use(Pipe pipe) {
        inUse = pipe;
        if (!pipe.path().equals(way) && !pipe.path().equals(Pipe.DIRECTLY)) {
            options.notes().accept("there is no direct connection; receiving " + pipe.path());
        }
        way = pipe.path();
        if (closed.isDone()) {
            pipe.abort();
        }
    }

    // ---- from a Starling sender

    private String fromStarling(
            TransitConnector transit,
            MailboxChannel.Agreed met,
            RemoteStarling partner,
            Offered.Files files,
            Store store) {
        PieceReceiver made = new PieceReceiver(host, transfers.exchange(), store, options);
        receiver = made;
        Pipe pipe = connectFirst(transit, met, partner);
        // Whether no libp2p stream can reach the sender.
        boolean onlyByCode = !isReachableByLibp2p(partner) || pipe.usesTransitRelay();
        boolean calledUs = !transit.hasReached();
        for (int attempt = 1; ; attempt++) {
            int before = made.has();
            try {
                use(pipe);
                // The ticket selects this pipe; the sender uses no other.
                byte[] ticket = Transfers.ticket(met.keys()).backingArray();
                pipe.write(ticket, 0, ticket.length);
                String where = save(pipe, from -> made.receive(from, files));
                mailbox.send(Map.of(MailboxChannel.DONE, made.notSaved().isEmpty()));
                return where;
            } catch (PeerException broken) {
                pipe.abort();
                // If the sender dialed this peer, only a new meeting can repeat the path that worked.
                onlyByCode |= calledUs && !(pipe instanceof StreamPipe) && made.has() > made.kept();
                if (!isWorthAnother(broken) || attempt >= ATTEMPTS || onlyByCode) {
                    throw broken;
                }
                attempt = made.has() > before ? 1 : attempt;
                options.notes().accept("the connection broke off (" + broken.getMessage() + "); trying again");
                pipe = reconnect(
                        partner, broken, pipe instanceof StreamPipe ? RECONNECT_AFTER_STREAM : RECONNECT_AFTER_SOCKET);
            }
        }
    }

    private boolean isReachableByLibp2p(RemoteStarling partner) {
        return !partner.addresses().isEmpty()
                || transfers.peer().connections().stream()
                        .anyMatch(one -> one.remote().equals(partner.peer()));
    }

    /** The result of an attempt to reach the sender: a pipe, or the failure. */
    private record Attempt(Optional<Pipe> pipe, Optional<PeerException> failed) {}

    /**
     * Races a TCP connection, which is faster and has a head start, against a libp2p stream, and returns the winner.
     */
    private Pipe connectFirst(TransitConnector transit, MailboxChannel.Agreed met, RemoteStarling partner) {
        MessageQueue<Attempt> attempts = new MessageQueue<>(host);
        AtomicBoolean settled = new AtomicBoolean();
        boolean byLibp2p = isReachableByLibp2p(partner);
        attempt(
                attempts,
                settled,
                "TCP connection to the sender",
                () -> transit.connect(met.keys(), channel.remoteHints(), byLibp2p, options.peerTimeout()));
        Optional<Attempt> next = attempts.next(byLibp2p ? HEAD_START : MessageQueue.FOREVER);
        if (next.isEmpty()) {
            attempt(attempts, settled, "libp2p connection to the sender", () -> stream(partner, options.peerTimeout()));
            next = attempts.next(REDIAL_TIMEOUT);
            if (next.isEmpty()) {
                channel.check();
                options.notes().accept("not connected to the sender yet; still trying");
                next = Optional.of(attempts.next());
            }
            if (next.get().pipe().isEmpty()) {
                channel.check();
                String why = next.get().failed().orElseThrow().getMessage();
                options.notes().accept(why + "; trying another connection");
                Attempt last = attempts.next();
                next = Optional.of(new Attempt(
                        last.pipe(),
                        last.failed().map(too -> new PeerException(too.code(), too.getMessage() + "; " + why, too))));
            }
        }
        transit.close();
        Optional<PeerException> none = next.get().failed();
        return next.get().pipe().orElseThrow(none::orElseThrow);
    }

    /**
     * Starts an attempt on another thread.
     *
     * @param settled whether another attempt has already won
     */
    private void attempt(MessageQueue<Attempt> attempts, AtomicBoolean settled, String name, Supplier<Pipe> connector) {
        host.spawn(name, () -> {
            try {
                Pipe pipe = connector.get();
                if (!closed.isDone() && settled.compareAndSet(false, true)) {
                    attempts.put(new Attempt(Optional.of(pipe), Optional.empty()));
                } else {
                    pipe.abort();
                    if (closed.isDone()) {
                        throw new PeerException(PeerException.Code.CLOSED, "the transfer was cancelled");
                    }
                }
            } catch (PeerException failed) {
                attempts.put(new Attempt(Optional.empty(), Optional.of(failed)));
            }
        });
    }

    private boolean isWorthAnother(PeerException broken) {
        return isInterruption(broken) && !channel.isCancelled();
    }

    private boolean isInterruption(PeerException broken) {
        return switch (broken.code()) {
            case RESET, CLOSED, TIMEOUT, UNREACHABLE -> !closed.isDone();
            default -> false;
        };
    }

    private Pipe stream(RemoteStarling partner, Duration within) {
        Connection first =
                LoopbackPolicy.forServer(options.server()).connect(host, partner.peer(), partner.addresses(), within);
        if (offer instanceof Offered.Files files && files.files() == 1 && files.bytes() <= SMALL_FILE_BYTES) {
            return Transfers.openStream(first);
        }
        // If a transit relay is configured, wait longer so that it can win.
        boolean named =
                options.relay().isPresent() || !channel.remoteHints().relays().isEmpty();
        Connection connection =
                DirectConnections.await(transfers.peer(), first, Transfers.DIRECT_WAIT.multipliedBy(named ? 2 : 1));
        if (connection.relayLimit().isPresent()) {
            throw new PeerException(
                    PeerException.Code.UNREACHABLE,
                    "the sender is reachable only through a relay whose data limit is"
                            + " too low; use one without limits, such as 'starling seed --relay'");
        }
        return Transfers.openStream(connection);
    }

    private Pipe reconnect(RemoteStarling partner, PeerException broken, Duration within) {
        Pending<Boolean> late = host.pending();
        host.eventLoop()
                .execute(() -> host.eventLoop()
                        .timer(() -> late.complete(true))
                        .at(host.eventLoop().nowNs() + within.toNanos()));
        while (!late.isDone()) {
            // A sender that cancels reports this through the mailbox.
            channel.receive(RETRY_INTERVAL);
            try {
                return stream(partner, REDIAL_TIMEOUT);
            } catch (PeerException gone) {
                if (gone.code() == PeerException.Code.INTERRUPTED) {
                    throw gone;
                }
            }
        }
        throw broken;
    }

    // ---- from a magic-wormhole sender

    private String fromWormhole(Pipe pipe, Offered.Files files, Store store) {
        use(pipe);
        Offer known = Offer.of(message).orElseThrow();
        long bytes = switch (known) {
            case Offer.Folder folder -> folder.zipBytes();
            case Offer.File file -> file.bytes();
            case Offer.Text text -> 0;
        };
        total = bytes;
        try (Store.Part part = files.folder()
                ? store.zipped(files.name(), bytes, files.bytes())
                : store.part(Listing.file(files.name(), bytes, 0, 0))) {
            Hashes.Running hash = new Hashes.Running();
            byte[] block = new byte[BLOCK_BYTES];
            for (long at = 0; at < bytes; ) {
                int count = pipe.read(block, 0, (int) Math.min(block.length, bytes - at));
                if (count < 0) {
                    throw new PeerException(
                            PeerException.Code.RESET,
                            "the sender closed the connection before the end"
                                    + " of the file; ask the sender to send it again");
                }
                hash.update(block, 0, count);
                part.write(at, block, 0, count);
                at += count;
                done = at;
            }
            String where = part.finish();
            part.reportChanges(options.notes());
            byte[] last = Bytes.utf8(JsonValues.write(
                            Map.of("ack", "ok", "sha256", hash.digest().hex())))
                    .backingArray();
            try {
                pipe.write(last, 0, last.length);
                pipe.close();
            } catch (PeerException senderGone) {
                // The file is saved, even though the acknowledgement failed.
                pipe.abort();
            }
            return where;
        }
    }

    /** Cancels the transfer unless it is complete. It blocks for up to five seconds while the mailbox is closed. */
    @Override
    public void close() {
        abort();
        mailbox.close();
    }

    private void abort() {
        closed.complete(true);
        Pipe present = inUse;
        if (present != null) {
            present.abort();
        }
    }
}
