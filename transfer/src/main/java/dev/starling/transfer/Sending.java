package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.concurrent.MessageQueue;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.wormhole.Code;
import dev.starling.wormhole.WormholePlan;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Something that is being given. Waits for as many receivers as were asked for; the code serves until each has all of it, also after
 * an attempt that broke off.
 */
public final class Sending implements AutoCloseable {
    /** Whoever has been asked whether he wants it may have gone without a word. */
    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(5);
    /** Whoever gets nothing for so long may have been cut off, and come back by the code before the connection is known to be dead. */
    private static final Duration MOVES_WITHIN = Duration.ofSeconds(3);

    /** Whoever was being asked when the code was spent has so long to answer. */
    private static final Duration LAST_ANSWER = Duration.ofMinutes(1);

    private static final Duration GOOD_BYE = Duration.ofSeconds(1);

    /** What receivers are told when the sender stops before they have everything. */
    static final String GIVEN_UP = "the sender has given up";

    /** What the sessions tell. */
    sealed interface News {
        /** Somebody has come who knows the code. */
        record Met() implements News {}

        /** He wants it. */
        record Wanted() implements News {}

        /** His connection has ended before he had it; he may come back by it, or by the code. */
        record CutOff() implements News {}

        /** He has it. */
        record Finished() implements News {}

        /** He does not want it, or the two could not agree. */
        record Refused(PeerException why) implements News {}

        /** It broke off; whether he had said that he wanted it. */
        record Broken(boolean wanted, PeerException why) implements News {}

        /** Nobody can come any more: the code is spent, or the server has gone. */
        record Failed(PeerException why) implements News {}

        /** The user has enough. */
        record Closed() implements News {}
    }

    private final Transfers transfers;
    private final ProtocolHost host;
    private final Gift gift;
    private final TransferOptions options;
    private final MessageQueue<News> news;
    private final Pending<Code> code;
    private final Pending<Boolean> end;
    private final List<SendingSession> sessions = new CopyOnWriteArrayList<>();
    private final @Nullable Giving giving;
    private final AtomicInteger finished = new AtomicInteger();
    private volatile boolean closed;

    private Sending(Transfers transfers, Gift gift, TransferOptions options) {
        this.transfers = transfers;
        this.gift = gift;
        this.options = options;
        host = transfers.host();
        news = new MessageQueue<>(host);
        code = host.pending();
        end = host.pending();
        Bytes id = Transit.drawn(host, Taking.ID_BYTES);
        giving = gift instanceof Gift.Files(Contents contents)
                ? new Giving(host, contents, id, options.receivers())
                : null;
    }

    static Sending begin(Transfers transfers, Gift gift, TransferOptions options) {
        Sending sending = new Sending(transfers, gift, options);
        sending.host.apart("sending", sending::run);
        return sending;
    }

    private void run() {
        Optional<PeerException> failed = Optional.empty();
        try {
            work();
        } catch (PeerException why) {
            failed = Optional.of(why);
        }
        closed = true;
        String reason = failed.isPresent() ? GIVEN_UP : "somebody else has got it by this code";
        sessions.forEach(session -> session.giveUp(reason));
        if (gift instanceof Gift.Files(Contents contents)) {
            contents.close();
        }
        failed.ifPresentOrElse(
                why -> {
                    code.fail(why);
                    end.fail(why);
                },
                () -> end.complete(true));
    }

    /** How many sessions there are of each kind. For the thread that runs the sending. */
    private static final class Counts {
        int open;
        int asked;
        int taking;
        boolean stuck;

        @Nullable
        PeerException spent;
    }

    private void work() {
        Counts counts = new Counts();
        boolean again = false;
        while (finished.get() < options.receivers()) {
            PeerException spent = counts.spent;
            if (spent != null && counts.taking == 0) {
                Duration within = sessions.stream().anyMatch(SendingSession::hasPartner) ? LAST_ANSWER : Duration.ZERO;
                hear(news.next(within).orElseThrow(() -> spent), counts);
                continue;
            }
            boolean room = counts.stuck || counts.taking + finished.get() < options.receivers();
            if (counts.open == 0 && counts.asked == 0 && room && spent == null) {
                begin(again);
                again = true;
                counts.open++;
            }
            Optional<News> told = news.next(patience(counts));
            if (told.isPresent()) {
                hear(told.get(), counts);
            } else {
                // Somebody else may come meanwhile, or the same once more.
                counts.asked = 0;
                counts.stuck = sessions.stream().filter(SendingSession::isStuck).count() > 0;
            }
        }
    }

    private static Duration patience(Counts counts) {
        if (counts.open > 0) {
            return MessageQueue.FOREVER;
        }
        return counts.asked > 0 ? ANSWERS_WITHIN : counts.taking > 0 ? MOVES_WITHIN : MessageQueue.FOREVER;
    }

    private void hear(News told, Counts counts) {
        switch (told) {
            case News.Met met -> {
                counts.open--;
                counts.asked++;
            }
            case News.Wanted wanted -> wanted(counts);
            case News.CutOff gone -> counts.stuck = true;
            case News.Finished done -> {
                counts.taking--;
                int served = finished.incrementAndGet();
                if (served < options.receivers()) {
                    options.notes().accept("it has arrived at " + served + " of " + options.receivers());
                }
            }
            case News.Refused(PeerException why) -> {
                counts.asked = Math.max(0, counts.asked - 1);
                if (options.receivers() == 1) {
                    throw why;
                }
                options.notes().accept(String.valueOf(why.getMessage()));
            }
            case News.Broken(boolean wanted, PeerException why) -> {
                if (wanted) {
                    counts.taking--;
                } else {
                    counts.asked = Math.max(0, counts.asked - 1);
                }
                if (why.code() == PeerException.Code.STORAGE) {
                    throw why;
                }
                options.notes()
                        .accept((wanted ? "a receiver has not got it: " : "")
                                + why.getMessage()
                                + (counts.spent == null ? "; the code still serves" : ""));
            }
            case News.Failed(PeerException why) -> {
                counts.open--;
                counts.spent = why;
                if (sessions.stream().anyMatch(SendingSession::hasPartner)) {
                    options.notes()
                            .accept(why.getMessage()
                                    + "; who has come already still gets it, unless he hesitates for a minute");
                }
            }
            case News.Closed enough -> throw new PeerException(PeerException.Code.CLOSED, "the sending was given up");
        }
    }

    private void wanted(Counts counts) {
        counts.asked = Math.max(0, counts.asked - 1);
        counts.taking++;
        if (counts.taking + finished.get() > options.receivers()) {
            sessions.stream().filter(SendingSession::wasStuck).findFirst().ifPresent(SendingSession::abandon);
        }
        counts.stuck = false;
    }

    private void begin(boolean again) {
        Optional<Code> known = code.isDone() ? code.await(Duration.ZERO) : options.code();
        boolean shared = options.receivers() > 1;
        WormholePlan plan = new WormholePlan(
                known, options.words(), false, again, shared, shared || giving != null, Partner.own(host, true));
        SendingSession session = new SendingSession(transfers, gift, giving, options, plan, news, code);
        sessions.removeIf(SendingSession::isOver);
        sessions.add(session);
        host.apart("sending to one", session::run);
    }

    /**
     * Waits until there is a code.
     *
     * @throws PeerException where there will be none
     */
    public Code code() {
        return code.await(MessageQueue.FOREVER).orElseThrow();
    }

    /**
     * As {@link #code()}, but waits at most so long. The transfer continues after a timeout.
     *
     * @return the code, or empty if the time ends first
     */
    public Optional<Code> code(Duration timeout) {
        return code.await(timeout);
    }

    /**
     * As {@link #await()}, but waits at most so long. The transfer continues after a timeout; {@link #close} ends it.
     *
     * @return false if the time ends first
     */
    public boolean await(Duration timeout) {
        return end.await(timeout).isPresent();
    }

    /**
     * Waits until all receivers have everything.
     *
     * @throws PeerException where it does not come to that
     */
    public void await() {
        end.await(MessageQueue.FOREVER);
    }

    /** How far it is; with several receivers, of the one who has least. */
    public Progress progress() {
        List<SendingSession> active =
                sessions.stream().filter(SendingSession::isConnected).toList();
        long total = gift instanceof Gift.Files(Contents contents)
                ? contents.listing().bytes()
                : 0;
        if (active.isEmpty()) {
            // One who was cut off may come back.
            active = sessions.stream().filter(SendingSession::isActive).toList();
        }
        int receivers = active.size();
        return active.stream()
                .min(Comparator.comparingLong(SendingSession::done))
                .map(least -> new Progress(total, least.done(), least.kept(), least.way(), receivers, finished.get()))
                .orElse(new Progress(total, 0, 0, "", 0, finished.get()));
    }

    /** Gives up, unless it is done; waits a moment, so that whoever is getting it can be told. */
    @Override
    public void close() {
        if (!closed) {
            news.put(new News.Closed());
            try {
                end.await(GOOD_BYE);
            } catch (PeerException givenUp) {
                // As it was meant.
            }
        }
    }
}
