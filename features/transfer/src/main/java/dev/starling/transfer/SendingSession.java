package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.internal.host.MessageQueue;
import dev.starling.internal.transfer.wormhole.WormholePlan;
import dev.starling.internal.transfer.wormhole.transit.Offer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The sender's session with one receiver, from the key exchange to the last byte. */
final class SendingSession implements AutoCloseable {

    /** The time that a disconnected receiver has to return. It may notice the failure only through its idle timeout. */
    private static final Duration RETURN_TIMEOUT = AesGcmPipe.IDLE_TIMEOUT.plusSeconds(15);

    private static final int BLOCK_BYTES = 256 << 10;

    private final Transfers transfers;
    private final ProtocolHost host;
    private final Payload payload;
    private final @Nullable PieceSender pieceSender;
    private final TransferOptions options;
    private final WormholePlan plan;
    private final MessageQueue<OutgoingTransfer.SessionEvent> events;
    private final Pending<Code> code;
    private volatile @Nullable MailboxSession mailbox;
    private volatile boolean active;
    private volatile boolean connected;
    private volatile boolean met;
    private volatile boolean over;
    private volatile long done;
    private volatile long kept;
    private volatile String path = "";
    private volatile @Nullable Pipe pipe;
    private volatile boolean abandoned;
    /** The progress at the last stall check, or −1 before the first one. */
    private long seen = -1;

    private boolean stuck;
    private volatile boolean cutOff;

    SendingSession(
            Transfers transfers,
            Payload payload,
            @Nullable PieceSender pieceSender,
            TransferOptions options,
            WormholePlan plan,
            MessageQueue<OutgoingTransfer.SessionEvent> events,
            Pending<Code> code) {
        this.transfers = transfers;
        this.payload = payload;
        this.pieceSender = pieceSender;
        this.options = options;
        this.plan = plan;
        this.events = events;
        this.code = code;
        host = transfers.host();
    }

    boolean isActive() {
        return active && !over;
    }

    /** Returns whether data is being transferred to the receiver, or was until a moment ago. */
    boolean isConnected() {
        return isActive() && connected;
    }

    /** Returns whether there was no progress since the last call. */
    boolean isStuck() {
        stuck = isActive() && done == seen;
        seen = done;
        return stuck;
    }

    /** Returns the last result of {@link #isStuck}, or true if the connection is known to have ended. */
    boolean wasStuck() {
        return (stuck || cutOff) && isActive();
    }

    /** Aborts this session, because the receiver has returned in another one. */
    void abandon() {
        abandoned = true;
        Pipe present = pipe;
        if (present != null) {
            present.abort();
        }
    }

    /** Returns whether a receiver has arrived and has not finished. */
    boolean hasPartner() {
        return met && !over;
    }

    boolean isOver() {
        return over;
    }

    long done() {
        return done;
    }

    long kept() {
        return kept;
    }

    String path() {
        return path;
    }

    void run() {
        MailboxSession made = new MailboxSession(host, options, plan);
        mailbox = made;
        plan.code().ifPresent(code::complete);
        MailboxChannel channel = new MailboxChannel(made, options, code::complete);
        try {
            MailboxChannel.Agreed agreed = channel.agree();
            met = true;
            events.put(new OutgoingTransfer.SessionEvent.Joined());
            OutgoingTransfer.SessionEvent end = serve(made, channel, agreed);
            over = true;
            events.put(end);
        } catch (PeerException failed) {
            events.put(new OutgoingTransfer.SessionEvent.Failed(failed));
        } finally {
            over = true;
            made.close();
        }
    }

    private OutgoingTransfer.SessionEvent serve(
            MailboxSession made, MailboxChannel channel, MailboxChannel.Agreed agreed) {
        try {
            channel.verify(agreed.keys(), reason -> made.send(Offer.refused(reason)));
            return switch (payload) {
                case Payload.Text(String text) -> {
                    made.send(new Offer.Text(text).message());
                    awaitAnswer(channel);
                    events.put(new OutgoingTransfer.SessionEvent.Accepted());
                    yield new OutgoingTransfer.SessionEvent.Finished();
                }
                case Payload.Files(Contents contents) -> files(made, channel, agreed, contents);
            };
        } catch (PeerException failed) {
            return active
                    ? new OutgoingTransfer.SessionEvent.Broken(true, failed)
                    : failed.code() == PeerException.Code.RESET
                            ? new OutgoingTransfer.SessionEvent.Refused(failed)
                            : new OutgoingTransfer.SessionEvent.Broken(false, failed);
        }
    }

    private OutgoingTransfer.SessionEvent files(
            MailboxSession made, MailboxChannel channel, MailboxChannel.Agreed agreed, Contents contents) {
        try (TransitConnector transit = new TransitConnector(host, true, options)) {
            made.send(transit.hints().message());
            Optional<RemoteStarling> partner = agreed.partner();
            if (partner.isPresent()) {
                ReceiverConnections arrivals = new ReceiverConnections(partner.get(), transit, channel);
                Bytes ticket = Transfers.ticket(agreed.keys());
                transfers.expect(partner.get().peer(), ticket, arrivals::serve);
                try {
                    made.send(Offered.message(contents.listing(), options.from()));
                    awaitAcceptance(channel);
                    boolean byLibp2p = !host.addresses().isEmpty();
                    arrivals.await(
                            ticket,
                            () -> transit.connect(
                                    agreed.keys(), channel.remoteHints(), byLibp2p, options.peerTimeout()));
                } finally {
                    transfers.stopExpecting(partner.get().peer(), ticket);
                }
            } else {
                contents.changed().map(PieceSender::changed).ifPresent(why -> {
                    made.send(Offer.refused(String.valueOf(why.getMessage())));
                    throw why;
                });
                Contents plain = contents.withoutLinks();
                FolderZipStream zip = plain.listing().folder() ? new FolderZipStream(plain) : null;
                made.send(offer(plain.listing(), zip).message());
                awaitAcceptance(channel);
                TransitRecordPipe found =
                        transit.connect(agreed.keys().transit(), channel.remoteHints(), options.peerTimeout());
                pipe = found;
                try {
                    toWormhole(found, plain, zip);
                    Objects.requireNonNull(pieceSender).omit(plain);
                } catch (RuntimeException failed) {
                    found.abort();
                    throw failed;
                }
            }
            return new OutgoingTransfer.SessionEvent.Finished();
        }
    }

    private static void awaitAnswer(MailboxChannel channel) {
        Map<?, ?> answer = channel.receive();
        if (answer.containsKey("offer")) {
            throw new PeerException(
                    PeerException.Code.RESET,
                    "the other side is also sending; one of the two must run get ('starling get CODE') to receive");
        }
        if (!(answer.get("answer") instanceof Map<?, ?>)) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the other side neither accepted nor rejected the offer; send it again with a new code");
        }
    }

    private void awaitAcceptance(MailboxChannel channel) {
        awaitAnswer(channel);
        active = true;
        events.put(new OutgoingTransfer.SessionEvent.Accepted());
    }

    private static Offer offer(Listing listing, @Nullable FolderZipStream zip) {
        return zip == null
                ? new Offer.File(listing.name(), listing.bytes())
                : new Offer.Folder(listing.name(), zip.bytes(), listing.bytes(), listing.files());
    }

    // ---- to a magic-wormhole receiver

    /** The source of the bytes. */
    private interface Source {
        int read(byte[] into, int length);
    }

    private void toWormhole(TransitRecordPipe pipe, Contents contents, @Nullable FolderZipStream zip) {
        path = pipe.path();
        connected = true;
        long total = zip == null ? contents.listing().bytes() : zip.bytes();
        Hashes.Running hash = new Hashes.Running();
        byte[] block = new byte[BLOCK_BYTES];
        Source source = zip == null
                ? (into, length) -> {
                    contents.read(done, into, 0, length);
                    return length;
                }
                : (into, length) -> zip.read(into, 0, length);
        checkUnchanged(contents);
        for (long sent = 0; sent < total; ) {
            int count = source.read(block, (int) Math.min(block.length, total - sent));
            if (sent + count == total) {
                // A receiver that has the last byte treats the file as final.
                checkUnchanged(contents);
            }
            hash.update(block, 0, count);
            pipe.write(block, 0, count);
            sent += count;
            done = sent;
        }
        Object answer = JsonValues.parse(Bytes.wrap(pipe.record()).text());
        if (answer == null) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the receiver's acknowledgement is not valid JSON" + TransferFraming.VIOLATION);
        }
        pipe.close();
        if (!(answer instanceof Map<?, ?> fields) || !"ok".equals(fields.get("ack"))) {
            throw new PeerException(
                    PeerException.Code.RESET,
                    "the receiver did not confirm the transfer; check whether it has arrived, or send it again");
        }
        if (fields.get("sha256") instanceof String theirs
                && !theirs.equals(hash.digest().hex())) {
            throw new PeerException(
                    PeerException.Code.RESET,
                    "the receiver's checksum does not match the data that was sent; send it again");
        }
    }

    private static void checkUnchanged(Contents contents) {
        contents.changed().ifPresent(changed -> {
            throw PieceSender.changed(changed);
        });
    }

    // ---- to a Starling receiver

    /** An event of a Starling receiver's connection. */
    private sealed interface ConnectionEvent {
        /** The receiver has connected. */
        record Connected() implements ConnectionEvent {}

        /** The receiver has everything. */
        record Served() implements ConnectionEvent {}

        /** The connection has failed. */
        record Failed(PeerException why) implements ConnectionEvent {}

        /** The receiver did not use the TCP connection, typically because it already has a stream. */
        record Declined(PeerException why) implements ConnectionEvent {}

        /** No TCP connection could be established. */
        record Unreachable(PeerException why) implements ConnectionEvent {}
    }

    /** Accepts a receiver's first connection, of either kind, and its reconnections over streams. */
    private final class ReceiverConnections {
        private final RemoteStarling partner;
        private final TransitConnector transit;
        private final MailboxChannel channel;
        private final AtomicBoolean busy = new AtomicBoolean();
        private final MessageQueue<ConnectionEvent> connectionEvents = new MessageQueue<>(host);

        ReceiverConnections(RemoteStarling partner, TransitConnector transit, MailboxChannel channel) {
            this.channel = channel;
            this.transit = transit;
            this.partner = partner;
        }

        /** Serves the receiver on the calling thread, and returns whether it has everything. */
        boolean serve(Pipe pipe) {
            if (!active || !busy.compareAndSet(false, true)) {
                // A receiver reconnects only after its connection has ended, so abort the old one. Its next attempt is
                // served.
                Pipe before = SendingSession.this.pipe;
                if (before != null) {
                    before.abort();
                }
                pipe.abort();
                return false;
            }
            transit.close();
            connectionEvents.put(new ConnectionEvent.Connected());
            SendingSession.this.pipe = pipe;
            connected = true;
            path = pipe.path();
            ConnectionEvent end = new ConnectionEvent.Served();
            try {
                Listing listing = ((Payload.Files) payload).contents().listing();
                Objects.requireNonNull(pieceSender)
                        .serve(pipe, Optional.of(partner.peer()), partner.addresses(), (pieces, before) -> {
                            done = Math.min(listing.bytes(), (long) pieces * listing.pieceBytes());
                            kept = Math.min(listing.bytes(), (long) before * listing.pieceBytes());
                        });
            } catch (PeerException broken) {
                end = new ConnectionEvent.Failed(broken);
            }
            connected = false;
            connectionEvents.put(end);
            busy.set(false);
            return end instanceof ConnectionEvent.Served;
        }

        /** Blocks until the receiver has everything, or has failed to return. */
        void await(Bytes ticket, Supplier<Pipe> plain) {
            host.spawn("sending over TCP", () -> serveOverTcp(ticket, plain));
            Optional<ConnectionEvent> next = Optional.of(connectionEvents.next());
            boolean here = false;
            Optional<PeerException> gone = Optional.empty();
            while (next.isPresent()) {
                switch (next.get()) {
                    case ConnectionEvent.Connected began -> {
                        here = true;
                        cutOff = false;
                    }
                    case ConnectionEvent.Served served -> {
                        return;
                    }
                    case ConnectionEvent.Failed(PeerException why) -> {
                        if (why.code() == PeerException.Code.STORAGE || abandoned) {
                            throw why;
                        }
                        here = false;
                        gone = Optional.of(why);
                        cutOff = true;
                        events.put(new OutgoingTransfer.SessionEvent.CutOff());
                    }
                    case ConnectionEvent.Declined(PeerException why) -> gone = gone.or(() -> Optional.of(why));
                    case ConnectionEvent.Unreachable(PeerException why) -> {
                        // This is not a failure if the receiver has connected by a stream.
                        if (!here && gone.isEmpty()) {
                            throw why;
                        }
                    }
                }
                next = here ? Optional.of(connectionEvents.next()) : awaitReturn();
            }
            throw gone.orElseThrow();
        }

        private Optional<ConnectionEvent> awaitReturn() {
            Optional<ConnectionEvent> next = Optional.empty();
            for (long second = 0; next.isEmpty() && second < RETURN_TIMEOUT.toSeconds(); second++) {
                Object complete = channel.receive(Duration.ZERO).get(MailboxChannel.DONE);
                if (Boolean.FALSE.equals(complete)) {
                    Objects.requireNonNull(pieceSender).omit(List.of("links that the receiver could not save"));
                }
                next = complete != null
                        ? Optional.of(new ConnectionEvent.Served())
                        : connectionEvents.next(Duration.ofSeconds(1));
            }
            return next;
        }

        private void serveOverTcp(Bytes ticket, Supplier<Pipe> path) {
            Pipe found;
            try {
                found = path.get();
            } catch (PeerException none) {
                connectionEvents.put(new ConnectionEvent.Unreachable(none));
                return;
            }
            try {
                if (!Bytes.wrap(found.readExactly(ticket.length())).equals(ticket)) {
                    throw new PeerException(
                            PeerException.Code.PROTOCOL,
                            "the receiver did not prove that it knows the code; send again with a new code");
                }
            } catch (PeerException unused) {
                found.abort();
                connectionEvents.put(new ConnectionEvent.Declined(unused));
                return;
            }
            if (serve(found)) {
                found.close();
            } else {
                found.abort();
            }
        }
    }

    /** Cancels the session, and sends the reason to a receiver that is present. */
    void cancel(String reason) {
        MailboxSession present = mailbox;
        if (present != null && hasPartner()) {
            present.send(Offer.refused(reason));
            abandon();
        }
        close();
    }

    @Override
    public void close() {
        MailboxSession present = mailbox;
        if (present != null && !over) {
            present.closeInBackground();
        }
    }
}
