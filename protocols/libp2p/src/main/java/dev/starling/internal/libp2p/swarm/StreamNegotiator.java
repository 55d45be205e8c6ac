package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.core.util.Sparse;
import dev.starling.internal.libp2p.yamux.MultistreamMachine;
import dev.starling.internal.libp2p.yamux.MuxInput;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Negotiates the protocol of each stream of a connection before the stream is reported to the application. Inputs for
 * the multiplexer are queued, because these methods run inside the multiplexer's own call.
 */
final class StreamNegotiator {
    /** The time for which a stream that its owner has closed waits for the confirmation, so that its data still arrives. */
    private static final long LINGER_NS = 60_000_000_000L;

    private static final Comparator<NegotiatedStream> BY_DEADLINE = Comparator.<NegotiatedStream>comparingLong(
                    stream -> stream.deadlineNs)
            .thenComparingLong(stream -> stream.number);

    private final Predicate<String> supported;
    private final Consumer<MuxInput> muxerQueue;
    private Map<Long, List<String>> requested = Map.of();

    private Map<Long, NegotiatedStream> all = Map.of();
    /**
     * The streams that are negotiating without an owner, by deadline. While a stream has an owner, the confirmation of a
     * lazy proposal is subject to the owner's timeout.
     */
    private NavigableSet<NegotiatedStream> negotiating = Collections.emptyNavigableSet();

    private boolean earlyFin;

    StreamNegotiator(Predicate<String> supported, Consumer<MuxInput> muxerQueue) {
        this.supported = supported;
        this.muxerQueue = muxerQueue;
    }

    void allowEarlyFin() {
        earlyFin = true;
    }

    int count() {
        return all.size();
    }

    long deadlineNs() {
        return negotiating.isEmpty() ? Env.NEVER : negotiating.first().deadlineNs;
    }

    /**
     * Records the protocols for a stream that is being opened. Returns false if the token is in use or the list is
     * empty.
     */
    boolean request(long token, List<String> protocols) {
        if (protocols.isEmpty() || requested.containsKey(token)) {
            return false;
        }
        requested = Sparse.with(requested, token, protocols);
        return true;
    }

    void refused(long token) {
        takeRequest(token);
    }

    private @Nullable List<String> takeRequest(long token) {
        if (requested.isEmpty()) {
            return null;
        }
        List<String> protocols = requested.remove(token);
        if (requested.isEmpty()) {
            requested = Map.of();
        }
        return protocols;
    }

    private void endNegotiation(long number) {
        NegotiatedStream stream = all.get(number);
        if (stream != null && !negotiating.isEmpty()) {
            negotiating.remove(stream);
            if (negotiating.isEmpty()) {
                negotiating = Collections.emptyNavigableSet();
            }
        }
    }

    void opened(long token, long number, Env<? super ConnectionOutput> env) {
        List<String> protocols = takeRequest(token);
        if (protocols == null) {
            throw new IllegalStateException("the multiplexer opened a stream for the unknown token " + token);
        }
        MultistreamMachine negotiation = protocols.size() == 1
                ? MultistreamMachine.lazy(protocols.getFirst())
                : MultistreamMachine.initiator(protocols);
        begin(new NegotiatedStream(number, token, true, negotiation), env);
    }

    void accepted(long number, Env<? super ConnectionOutput> env) {
        begin(
                new NegotiatedStream(
                        number, 0, false, MultistreamMachine.responder(protocol -> accepts(number, protocol))),
                env);
    }

    private boolean accepts(long number, String protocol) {
        boolean accepted = supported.test(protocol);
        Objects.requireNonNull(all.get(number)).refusals += accepted ? 0 : 1;
        return accepted;
    }

    private void begin(NegotiatedStream stream, Env<? super ConnectionOutput> env) {
        all = Sparse.with(all, stream.number, stream);
        negotiate(stream, new LayerInput.Begin(), env);
        if (!stream.announced) {
            setDeadline(stream, env.nowNs() + MultistreamMachine.TIMEOUT_NS);
        }
    }

    private void setDeadline(NegotiatedStream stream, long deadlineNs) {
        if (negotiating.isEmpty()) {
            negotiating = new TreeSet<>(BY_DEADLINE);
        }
        negotiating.remove(stream);
        stream.deadlineNs = deadlineNs;
        negotiating.add(stream);
    }

    private void lingerIfClosed(NegotiatedStream stream, long nowNs) {
        if (stream.writeClosed && stream.stopReadingHeld) {
            setDeadline(stream, nowNs + LINGER_NS);
        }
    }

    void data(long number, ByteBuffer data, Env<? super ConnectionOutput> env) {
        NegotiatedStream stream = all.get(number);
        if (stream == null) {
            muxerQueue.accept(new MuxInput.Consumed(number, data.remaining()));
            return;
        }
        if (stream.negotiation == null) {
            env.out(new ConnectionOutput.Data(number, data));
            return;
        }
        int before = data.remaining();
        int[] passedUp = new int[1];
        negotiate(stream, new LayerInput.FromBelow(data), env, up -> passedUp[0] += up);
        int own = before - passedUp[0];
        if (own > 0 && all.containsKey(number)) {
            muxerQueue.accept(new MuxInput.Consumed(number, own));
        }
    }

    private void negotiate(NegotiatedStream stream, LayerInput input, Env<? super ConnectionOutput> env) {
        negotiate(stream, input, env, up -> {});
    }

    private void negotiate(
            NegotiatedStream stream, LayerInput input, Env<? super ConnectionOutput> env, Consumer<Integer> passedUp) {
        MultistreamMachine negotiation = stream.negotiation;
        if (negotiation == null) {
            return;
        }
        negotiation.handle(input, env.as(output -> {
            switch (output) {
                case LayerOutput.Down<String>(ByteBuffer data) -> send(stream, data);
                case LayerOutput.Up<String>(ByteBuffer data) -> {
                    passedUp.accept(data.remaining());
                    env.out(new ConnectionOutput.Data(stream.number, data));
                }
                case LayerOutput.Ready<String>(String protocol) -> announce(stream, protocol, env);
                case LayerOutput.End<String>() -> env.out(new ConnectionOutput.Finished(stream.number));
                case LayerOutput.Fail<String>(String code, String reason) -> fail(stream, code, reason, env);
            }
        }));
        if (negotiation.transparent()) {
            stream.negotiation = null;
            endNegotiation(stream.number);
            if (stream.finishHeld) {
                muxerQueue.accept(new MuxInput.Finish(stream.number));
            }
            if (stream.stopReadingHeld) {
                muxerQueue.accept(new MuxInput.StopReading(stream.number));
            }
        }
    }

    /** Sends negotiation bytes. They total at most 17 KiB, which is less than a stream's initial write credit. */
    private void send(NegotiatedStream stream, ByteBuffer data) {
        byte[] copy = new byte[data.remaining()];
        data.get(copy);
        stream.writable -= copy.length;
        muxerQueue.accept(new MuxInput.Write(stream.number, ByteBuffer.wrap(copy)));
    }

    private void announce(NegotiatedStream stream, String protocol, Env<? super ConnectionOutput> env) {
        stream.announced = true;

        env.out(
                stream.outbound
                        ? new ConnectionOutput.Opened(stream.token, stream.number, protocol)
                        : new ConnectionOutput.Accepted(stream.number, protocol));
        grantWriteCredit(stream, env);
    }

    private static void grantWriteCredit(NegotiatedStream stream, Env<? super ConnectionOutput> env) {
        if (stream.announced && stream.writable > 0) {
            int bytes = stream.writable;
            stream.writable = 0;
            env.out(new ConnectionOutput.Writable(stream.number, bytes));
        }
    }

    private void fail(NegotiatedStream stream, String code, String reason, Env<? super ConnectionOutput> env) {
        forget(stream.number);
        // A request can look like further proposals. After the remote peer's FIN, closing leaves no stream behind.
        boolean ended = stream.refusals > 0 && stream.remoteFinished;
        if (ended || (stream.refusals == 1 && !CloseCode.TIMEOUT.is(code))) {
            // This was the request or the FIN behind a lazy proposal. Over QUIC and WebRTC, a reset would discard the
            // refusal.
            muxerQueue.accept(new MuxInput.Finish(stream.number));
            muxerQueue.accept(new MuxInput.StopReading(stream.number));
            return;
        }
        muxerQueue.accept(new MuxInput.Reset(stream.number));
        if (stream.announced) {
            env.out(new ConnectionOutput.WasReset(stream.number, code));
            env.out(new ConnectionOutput.Gone(stream.number));
        } else if (stream.outbound) {
            env.out(new ConnectionOutput.Refused(stream.token, code, reason));
        }
    }

    /**
     * Defers our FIN if the stream is still negotiating and the remote peer may be js-libp2p, which resets a stream that ends while it is
     * still reading the proposal. Returns whether it did. The written data has already been sent, so this costs a round trip only if the
     * remote handler reads to the end of the stream before it responds.
     */
    boolean deferFinish(long number, long nowNs) {
        NegotiatedStream stream = all.get(number);
        if (stream == null || stream.negotiation == null) {
            return false;
        }
        stream.writeClosed = true;
        stream.finishHeld = !earlyFin;
        lingerIfClosed(stream, nowNs);
        return stream.finishHeld;
    }

    /**
     * Defers StopReading if the stream is still negotiating, because the response must still be read. Returns whether
     * it did.
     */
    boolean deferStopReading(long number, long nowNs) {
        NegotiatedStream stream = all.get(number);
        if (stream == null || stream.negotiation == null) {
            return false;
        }
        stream.stopReadingHeld = true;
        lingerIfClosed(stream, nowNs);
        return true;
    }

    void finished(long number, Env<? super ConnectionOutput> env) {
        NegotiatedStream stream = all.get(number);
        if (stream == null) {
            return;
        }
        if (stream.negotiation != null) {
            stream.remoteFinished = true;
            negotiate(stream, new LayerInput.EndBelow(), env);
        } else {
            env.out(new ConnectionOutput.Finished(number));
        }
    }

    /**
     * Handles a reset.
     *
     * @param code the code for {@link ConnectionOutput.WasReset}
     */
    void wasReset(long number, String code, Env<? super ConnectionOutput> env) {
        NegotiatedStream stream = all.get(number);
        if (stream != null && stream.announced) {
            env.out(new ConnectionOutput.WasReset(number, code));
        } else if (stream != null && stream.outbound) {
            forget(number);
            env.out(new ConnectionOutput.Refused(
                    stream.token, CloseCode.RESET.code, "the remote peer reset the new stream"));
        }
    }

    void writable(long number, int bytes, Env<? super ConnectionOutput> env) {
        NegotiatedStream stream = all.get(number);
        if (stream != null) {
            stream.writable += bytes;
            grantWriteCredit(stream, env);
        }
    }

    void gone(long number, Env<? super ConnectionOutput> env) {
        NegotiatedStream stream = all.get(number);
        forget(number);
        if (stream != null && stream.announced) {
            env.out(new ConnectionOutput.Gone(number));
        }
    }

    /** Discards the state of a stream. */
    void forget(long number) {
        endNegotiation(number);
        all = Sparse.without(all, number);
    }

    void tick(Env<? super ConnectionOutput> env) {
        while (deadlineNs() <= env.nowNs()) {
            negotiate(negotiating.first(), new LayerInput.Tick(), env);
        }
    }

    /** Handles the end of the connection by refusing all pending open requests. */
    void closed(Env<? super ConnectionOutput> env) {
        requested
                .keySet()
                .forEach(token -> env.out(new ConnectionOutput.Refused(
                        token, CloseCode.CLOSED.code, "the connection ended before the stream was open")));
        all.values().stream()
                .filter(stream -> stream.outbound && !stream.announced)
                .forEach(stream -> env.out(new ConnectionOutput.Refused(
                        stream.token, CloseCode.CLOSED.code, "the connection ended before the stream was open")));
        requested = Map.of();
        all = Map.of();
        negotiating = Collections.emptyNavigableSet();
    }
}
