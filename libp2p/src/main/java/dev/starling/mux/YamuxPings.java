package dev.starling.mux;

import dev.starling.core.Env;
import dev.starling.tables.TokenBucket;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Our pings, which measure the round trip and whether the remote side lives, and our answers to its pings. */
final class YamuxPings {

    /** What a ping of ours is for. */
    private enum Purpose {
        /** To see every while whether the other side lives. */
        PERIODIC,
        /** The application wants to know the answer. */
        ASKED,
        /** To see whether all that was sent before has come. */
        ARRIVAL
    }

    /** A ping of ours. */
    private record Ask(Purpose purpose, long token, long sinceNs, long sentBytes) {}

    private static final SequencedMap<Long, Ask> NOTHING = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(1));

    private final YamuxConfig.Pings config;
    /** Null while there are none. */
    private @Nullable ArrayDeque<Ask> waiting;

    private SequencedMap<Long, Ask> unanswered = NOTHING;
    /** Null while there are none. */
    private @Nullable ArrayDeque<Long> answers;

    private boolean ownUnderWay;
    private boolean arrivalAsked;
    /** So many of the bytes that were sent have come, says the answer to a ping behind them. */
    private long arrivedBytes;

    private long nextNs = Env.NEVER;
    private long heardNs;
    private long roomNs;
    private long rttNs = -1;
    /** Made for the first question: most connections never see one. */
    private @Nullable TokenBucket answersRate;

    YamuxPings(YamuxConfig.Pings config) {
        this.config = config;
    }

    /** The smoothed round trip, or −1 while unknown. */
    long rttNs() {
        return rttNs;
    }

    void begin(long nowNs) {
        heardNs = nowNs;
        roomNs = nowNs;
        nextNs = nowNs;
        tick(nowNs);
    }

    /** Something has come from the remote side. */
    void heard(long nowNs) {
        heardNs = nowNs;
    }

    /** The layers below move. */
    void moved(long nowNs) {
        roomNs = nowNs;
    }

    /** Puts the periodic ping into the queue when it is due. */
    void tick(long nowNs) {
        if (nowNs < nextNs) {
            return;
        }
        nextNs = nowNs + config.periodNs();
        if (!ownUnderWay) {
            ownUnderWay = true;
            waits(new Ask(Purpose.PERIODIC, 0, nowNs, 0));
        }
    }

    /** A ping for the application; false if too many are under way. */
    boolean ask(long token, long nowNs) {
        if ((waiting == null ? 0 : waiting.size()) + unanswered.size() >= config.unansweredMax()) {
            return false;
        }
        waits(new Ask(Purpose.ASKED, token, nowNs, 0));
        return true;
    }

    long arrivedBytes() {
        return arrivedBytes;
    }

    /**
     * Whether the other side has got so many bytes; if that is not known, it is asked.
     *
     * @param sentBytes all that was sent until now
     */
    boolean arrived(long sentBytes, long nowNs) {
        if (arrivedBytes >= sentBytes) {
            return true;
        }
        if (!arrivalAsked) {
            arrivalAsked = true;
            waits(new Ask(Purpose.ARRIVAL, 0, nowNs, 0));
        }
        return false;
    }

    private void waits(Ask ask) {
        ArrayDeque<Ask> queue = waiting;
        if (queue == null) {
            queue = new ArrayDeque<>(1);
            waiting = queue;
        }
        queue.addLast(ask);
    }

    /** A ping has come; false if it is not to be answered, being one too many in a short time. */
    boolean question(long value, long nowNs) {
        TokenBucket rate = answersRate;
        if (rate == null) {
            rate = TokenBucket.perSecond(config.pongsPerSecond(), config.pongsBurst());
            answersRate = rate;
        }
        if (answersFull() || !rate.take(1, nowNs)) {
            return false;
        }
        ArrayDeque<Long> due = answers;
        if (due == null) {
            due = new ArrayDeque<>(1);
            answers = due;
        }
        due.addLast(value);
        return true;
    }

    boolean answersFull() {
        return (answers == null ? 0 : answers.size()) >= config.pongsMax();
    }

    /** An answer has come; false if nobody asked. */
    boolean answer(long value, Env<? super MuxOutput> env) {
        Ask ask = unanswered.isEmpty() ? null : unanswered.remove(value);
        if (ask == null) {
            return false;
        }
        if (unanswered.isEmpty()) {
            unanswered = NOTHING;
        }
        long tookNs = env.nowNs() - ask.sinceNs;
        rttNs = rttNs < 0 ? tookNs : (rttNs + tookNs) / 2;
        arrivedBytes = Math.max(arrivedBytes, ask.sentBytes);
        switch (ask.purpose) {
            case PERIODIC -> ownUnderWay = false;
            case ASKED -> env.out(new MuxOutput.Pong(ask.token, tookNs));
            case ARRIVAL -> arrivalAsked = false;
        }
        return true;
    }

    boolean answerDue() {
        return answers != null;
    }

    /**
     * The value of the next answer to send.
     *
     * @throws IllegalStateException when none is due
     */
    long takeAnswer() {
        ArrayDeque<Long> due = answers;
        if (due == null) {
            throw new IllegalStateException("no answer is due");
        }
        long value = due.removeFirst();
        if (due.isEmpty()) {
            answers = null;
        }
        return value;
    }

    boolean questionDue() {
        return waiting != null;
    }

    /**
     * The value of the next ping to send; random, so that nobody can answer before it has come.
     *
     * @param sentBytes what was sent before it
     */
    long takeQuestion(long sentBytes, Env<? super MuxOutput> env) {
        ArrayDeque<Ask> queue = waiting;
        if (queue == null) {
            throw new IllegalStateException("no ping is due");
        }
        Ask ask = queue.removeFirst();
        if (queue.isEmpty()) {
            waiting = null;
        }
        long value = env.random().nextInt() & YamuxCodec.UINT32_MAX;
        while (unanswered.containsKey(value)) {
            value = (value + 1) & YamuxCodec.UINT32_MAX;
        }
        if (unanswered.isEmpty()) {
            unanswered = new LinkedHashMap<>(4);
        }
        unanswered.put(value, new Ask(ask.purpose, ask.token, env.nowNs(), sentBytes));
        return value;
    }

    /** When the remote side counts as dead: a ping is unanswered, or finds no room, and nothing else moves either. */
    long deadNs() {
        if (!unanswered.isEmpty()) {
            Map.Entry<Long, Ask> sent = unanswered.firstEntry();
            return Math.max(sent.getValue().sinceNs, heardNs) + config.answerNs();
        }
        Ask ask = waiting == null ? null : waiting.peekFirst();
        return ask == null ? Env.NEVER : Math.max(ask.sinceNs, Math.max(heardNs, roomNs)) + config.answerNs();
    }

    long deadlineNs() {
        return Math.min(nextNs, deadNs());
    }
}
