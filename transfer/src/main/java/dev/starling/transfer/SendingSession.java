package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.concurrent.MessageQueue;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.wormhole.Code;
import dev.starling.wormhole.WormholePlan;
import dev.starling.wormhole.json.JsonValues;
import dev.starling.wormhole.transit.Offer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The sender's session with one receiver, from the key exchange to the last byte. */
final class SendingSession implements AutoCloseable {

    /** The time that a disconnected receiver has to return. It may notice the failure only through its idle timeout. */
    private static final Duration RETURNS_WITHIN = SealedPipe.SILENT_FOR.plusSeconds(15);

    private static final Duration CONNECTED_WITHIN = Duration.ofSeconds(60);
    private static final int BLOCK_BYTES = 256 << 10;

    private final Transfers transfers;
    private final ProtocolHost host;
    private final Gift gift;
    private final @Nullable Giving giving;
    private final TransferOptions options;
    private final WormholePlan plan;
    private final MessageQueue<Sending.News> news;
    private final Pending<Code> code;
    private volatile @Nullable Meeting meeting;
    private volatile boolean active;
    private volatile boolean connected;
    private volatile boolean met;
    private volatile boolean over;
    private volatile long done;
    private volatile long kept;
    private volatile String way = "";
    private volatile @Nullable Pipe pipe;
    private volatile boolean abandoned;
    /** The progress at the last stall check, or −1 before the first one. */
    private long seen = -1;

    private boolean stuck;
    private volatile boolean cutOff;

    SendingSession(
            Transfers transfers,
            Gift gift,
            @Nullable Giving giving,
            TransferOptions options,
            WormholePlan plan,
            MessageQueue<Sending.News> news,
            Pending<Code> code) {
        this.transfers = transfers;
        this.gift = gift;
        this.giving = giving;
        this.options = options;
        this.plan = plan;
        this.news = news;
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

    String way() {
        return way;
    }

    void run() {
        Meeting made = new Meeting(host, options.serverAddresses(), plan);
        meeting = made;
        plan.code().ifPresent(code::complete);
        Talk talk = new Talk(made, options, code::complete);
        try {
            Talk.Agreed agreed = talk.agree();
            met = true;
            news.put(new Sending.News.Met());
            Sending.News end = serve(made, talk, agreed);
            over = true;
            news.put(end);
        } catch (PeerException failed) {
            news.put(new Sending.News.Failed(failed));
        } finally {
            over = true;
            made.close();
        }
    }

    private Sending.News serve(Meeting made, Talk talk, Talk.Agreed agreed) {
        try {
            talk.verify(agreed.keys(), reason -> made.say(Offer.refused(reason)));
            return switch (gift) {
                case Gift.Text(String text) -> {
                    made.say(new Offer.Text(text).message());
                    awaitAnswer(talk);
                    news.put(new Sending.News.Wanted());
                    yield new Sending.News.Finished();
                }
                case Gift.Files(Contents contents) -> files(made, talk, agreed, contents);
            };
        } catch (PeerException failed) {
            return active
                    ? new Sending.News.Broken(true, failed)
                    : failed.code() == PeerException.Code.RESET
                            ? new Sending.News.Refused(failed)
                            : new Sending.News.Broken(false, failed);
        }
    }

    private Sending.News files(Meeting made, Talk talk, Talk.Agreed agreed, Contents contents) {
        try (Transit transit = new Transit(host, true, options)) {
            made.say(transit.hints().message());
            Optional<Partner> partner = agreed.partner();
            if (partner.isPresent()) {
                Arrivals arrivals = new Arrivals(partner.get(), transit, talk);
                Bytes ticket = Transfers.ticket(agreed.keys());
                transfers.expect(partner.get().peer(), ticket, arrivals::serve);
                try {
                    made.say(Offered.message(contents.listing(), options.from()));
                    wanted(talk);
                    boolean byLibp2p = !host.addresses().isEmpty();
                    arrivals.await(
                            ticket, () -> transit.connect(agreed.keys(), talk.theirs(), byLibp2p, CONNECTED_WITHIN));
                } finally {
                    transfers.expectNot(partner.get().peer(), ticket);
                }
            } else {
                contents.changed().map(Giving::changed).ifPresent(why -> {
                    made.say(Offer.refused(String.valueOf(why.getMessage())));
                    throw why;
                });
                ZipStream zip = contents.listing().folder() ? new ZipStream(contents) : null;
                made.say(offer(contents.listing(), zip).message());
                wanted(talk);
                RecordPipe found = transit.connect(agreed.keys().transit(), talk.theirs(), CONNECTED_WITHIN);
                pipe = found;
                try {
                    plainly(found, contents, zip);
                } catch (RuntimeException failed) {
                    found.abort();
                    throw failed;
                }
            }
            return new Sending.News.Finished();
        }
    }

    private static void awaitAnswer(Talk talk) {
        Map<?, ?> answer = talk.hear();
        if (answer.containsKey("offer")) {
            throw new PeerException(
                    PeerException.Code.RESET, "the other side is also sending; one of the two must run get");
        }
        if (!(answer.get("answer") instanceof Map<?, ?>)) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL, "the other side neither accepted nor rejected the offer");
        }
    }

    private void wanted(Talk talk) {
        awaitAnswer(talk);
        active = true;
        news.put(new Sending.News.Wanted());
    }

    private static Offer offer(Listing listing, @Nullable ZipStream zip) {
        return zip == null
                ? new Offer.File(listing.name(), listing.bytes())
                : new Offer.Folder(listing.name(), zip.bytes(), listing.bytes(), listing.files());
    }

    // ---- to a magic-wormhole receiver

    /** The source of the bytes. */
    private interface Source {
        int read(byte[] into, int length);
    }

    private void plainly(RecordPipe pipe, Contents contents, @Nullable ZipStream zip) {
        way = pipe.way();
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
            throw new PeerException(PeerException.Code.PROTOCOL, "the receiver's acknowledgement is not valid JSON");
        }
        pipe.close();
        if (!(answer instanceof Map<?, ?> told) || !"ok".equals(told.get("ack"))) {
            throw new PeerException(PeerException.Code.RESET, "the receiver did not confirm the transfer");
        }
        if (told.get("sha256") instanceof String theirs
                && !theirs.equals(hash.end().hex())) {
            throw new PeerException(
                    PeerException.Code.RESET, "the receiver's checksum does not match the data that was sent");
        }
    }

    private static void checkUnchanged(Contents contents) {
        contents.changed().ifPresent(changed -> {
            throw Giving.changed(changed);
        });
    }

    // ---- to a Starling receiver

    /** An event of a Starling receiver's connection. */
    private sealed interface Visit {
        /** The receiver has connected. */
        record Began() implements Visit {}

        /** The receiver has everything. */
        record Served() implements Visit {}

        /** The connection has failed. */
        record Broke(PeerException why) implements Visit {}

        /** The receiver did not use the TCP connection, typically because it already has a stream. */
        record Declined(PeerException why) implements Visit {}

        /** No TCP connection could be established. */
        record NoWay(PeerException why) implements Visit {}
    }

    /** Accepts a receiver's first connection, of either kind, and its reconnections over streams. */
    private final class Arrivals {
        private final Partner partner;
        private final Transit transit;
        private final Talk talk;
        private final AtomicBoolean busy = new AtomicBoolean();
        private final MessageQueue<Visit> visits = new MessageQueue<>(host);

        Arrivals(Partner partner, Transit transit, Talk talk) {
            this.talk = talk;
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
            visits.put(new Visit.Began());
            SendingSession.this.pipe = pipe;
            connected = true;
            way = pipe.way();
            Visit end = new Visit.Served();
            try {
                Listing listing = ((Gift.Files) gift).contents().listing();
                Objects.requireNonNull(giving)
                        .to(pipe, Optional.of(partner.peer()), partner.addresses(), (pieces, before) -> {
                            done = Math.min(listing.bytes(), (long) pieces * listing.pieceBytes());
                            kept = Math.min(listing.bytes(), (long) before * listing.pieceBytes());
                        });
            } catch (PeerException broken) {
                end = new Visit.Broke(broken);
            }
            connected = false;
            visits.put(end);
            busy.set(false);
            return end instanceof Visit.Served;
        }

        /** Blocks until the receiver has everything, or has failed to return. */
        void await(Bytes ticket, Supplier<Pipe> plain) {
            host.apart("sending over TCP", () -> plainly(ticket, plain));
            Optional<Visit> next = Optional.of(visits.next());
            boolean here = false;
            Optional<PeerException> gone = Optional.empty();
            while (next.isPresent()) {
                switch (next.get()) {
                    case Visit.Began began -> {
                        here = true;
                        cutOff = false;
                    }
                    case Visit.Served served -> {
                        return;
                    }
                    case Visit.Broke(PeerException why) -> {
                        if (why.code() == PeerException.Code.STORAGE || abandoned) {
                            throw why;
                        }
                        here = false;
                        gone = Optional.of(why);
                        cutOff = true;
                        news.put(new Sending.News.CutOff());
                    }
                    case Visit.Declined(PeerException why) -> gone = gone.or(() -> Optional.of(why));
                    case Visit.NoWay(PeerException why) -> {
                        // This is not a failure if the receiver has connected by a stream.
                        if (!here && gone.isEmpty()) {
                            throw why;
                        }
                    }
                }
                next = here ? Optional.of(visits.next()) : awaitReturn();
            }
            throw gone.orElseThrow();
        }

        private Optional<Visit> awaitReturn() {
            Optional<Visit> next = Optional.empty();
            for (long second = 0; next.isEmpty() && second < RETURNS_WITHIN.toSeconds(); second++) {
                next = talk.hear(Duration.ZERO).containsKey(Talk.DONE)
                        ? Optional.of(new Visit.Served())
                        : visits.next(Duration.ofSeconds(1));
            }
            return next;
        }

        private void plainly(Bytes ticket, Supplier<Pipe> way) {
            Pipe found;
            try {
                found = way.get();
            } catch (PeerException none) {
                visits.put(new Visit.NoWay(none));
                return;
            }
            try {
                if (!Bytes.wrap(found.readExactly(ticket.length())).equals(ticket)) {
                    throw new PeerException(PeerException.Code.PROTOCOL, "the receiver sent a wrong ticket");
                }
            } catch (PeerException unused) {
                found.abort();
                visits.put(new Visit.Declined(unused));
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
    void giveUp(String reason) {
        Meeting present = meeting;
        if (present != null && hasPartner()) {
            present.say(Offer.refused(reason));
            abandon();
        }
        close();
    }

    @Override
    public void close() {
        Meeting present = meeting;
        if (present != null && !over) {
            host.apart("closing the mailbox", present::close);
        }
    }
}
