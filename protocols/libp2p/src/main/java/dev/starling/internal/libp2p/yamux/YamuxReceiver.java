package dev.starling.internal.libp2p.yamux;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Env;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the frames from the remote peer. Invalid input never causes an exception; fatal violations are returned as a
 * rejection.
 */
final class YamuxReceiver {
    private final YamuxConfig config;
    private final YamuxStreamTable streams;
    private final YamuxPings pings;
    private final YamuxSender sender;
    private final YamuxCounters counters;
    private final YamuxFrameDecoder decoder = new YamuxFrameDecoder();
    private final YamuxStreamIdWindow usedIds = new YamuxStreamIdWindow();
    /** The stream that the current frame body belongs to, or null to discard the body. */
    private @Nullable YamuxStream current;

    private boolean finAfterBody;
    private boolean refusing;
    private @Nullable YamuxFrame last;
    private @Nullable MuxCode remoteCode;
    private long remoteNumber;
    private long resetCode;

    YamuxReceiver(
            YamuxConfig config,
            YamuxStreamTable streams,
            YamuxPings pings,
            YamuxSender sender,
            YamuxCounters counters) {
        this.config = config;
        this.streams = streams;
        this.pings = pings;
        this.sender = sender;
        this.counters = counters;
    }

    /** Rejects all further inbound streams. */
    void refuseStreams() {
        refusing = true;
    }

    /** Returns the code of the remote peer's GoAway, or null if it has not sent one. */
    @Nullable
    MuxCode remoteCode() {
        return remoteCode;
    }

    /** Returns a human-readable reason for the remote peer's GoAway. */
    String remoteReason() {
        return remoteNumber > MuxCode.INTERNAL_ERROR.ordinal()
                ? ErrorCodes.ofConnection(remoteNumber)
                : String.valueOf(remoteCode);
    }

    /** Returns the error code of the remote peer's latest reset, or 0 if it had no code. */
    long resetCode() {
        return resetCode;
    }

    /** Returns a human-readable form of the last received header. */
    String lastFrame() {
        return String.valueOf(last);
    }

    /** Consumes all of {@code data} and returns null, or returns the rejection that requires closing the connection. */
    @Nullable
    YamuxRejection feed(ByteBuffer data, Env<? super MuxOutput> env) {
        pings.onDataReceived(data.remaining(), env.nowNs());
        return decoder.feed(data, new YamuxFrameDecoder.FrameHandler() {
            @Override
            public @Nullable YamuxRejection header(YamuxFrame frame) {
                return onHeader(frame, env);
            }

            @Override
            public void body(ByteBuffer fragment, boolean last) {
                onBody(fragment, last, env);
            }
        });
    }

    private @Nullable YamuxRejection onHeader(YamuxFrame frame, Env<? super MuxOutput> env) {
        last = frame;
        if (frame.version() != YamuxCodec.VERSION) {
            return YamuxRejection.WRONG_VERSION;
        }
        return switch (frame.type()) {
            case YamuxCodec.DATA, YamuxCodec.WINDOW_UPDATE -> onStreamFrame(frame, env);
            case YamuxCodec.PING -> {
                onPing(frame, env);
                yield null;
            }
            case YamuxCodec.GO_AWAY -> {
                onGoAway(frame, env);
                yield null;
            }
            default -> YamuxRejection.UNKNOWN_TYPE;
        };
    }

    private void onPing(YamuxFrame frame, Env<? super MuxOutput> env) {
        if (frame.has(YamuxCodec.SYN)) {
            sender.flushPongsIfFull(env);
            if (!pings.onPing(frame.length(), env.nowNs())) {
                counters.count(YamuxRejection.PING_FLOOD);
            }
        }
        if (frame.has(YamuxCodec.ACK) && !pings.onPong(frame.length(), env)) {
            counters.count(YamuxRejection.UNASKED_PONG);
        }
        if (!frame.has(YamuxCodec.SYN) && !frame.has(YamuxCodec.ACK)) {
            counters.count(YamuxRejection.PING_WITHOUT_FLAG);
        }
    }

    private void onGoAway(YamuxFrame frame, Env<? super MuxOutput> env) {
        if (remoteCode == null) {
            env.out(new MuxOutput.GoneAway());
        }
        remoteNumber = frame.length();
        remoteCode = frame.length() == 0
                ? MuxCode.NORMAL
                : frame.length() == 1 ? MuxCode.PROTOCOL_ERROR : MuxCode.INTERNAL_ERROR;
    }

    /** Handles a Data or WindowUpdate frame in the order SYN, ACK, length, FIN, RST. */
    private @Nullable YamuxRejection onStreamFrame(YamuxFrame frame, Env<? super MuxOutput> env) {
        current = null;
        boolean data = frame.type() == YamuxCodec.DATA;
        if (data && frame.length() > config.windows().bytesMax()) {
            return YamuxRejection.FRAME_TOO_LARGE;
        }
        if (frame.has(YamuxCodec.SYN)) {
            YamuxRejection refused = onSyn(frame, env);
            if (refused != null && refused.closes()) {
                return refused;
            }
            if (refused != null) {
                counters.count(refused);
                return null;
            }
        }
        YamuxStream stream = streams.get(frame.stream());
        if (stream == null) {
            counters.count(frame.has(YamuxCodec.RST) ? YamuxRejection.LATE_RESET : YamuxRejection.UNKNOWN_STREAM);
            return null;
        }
        if (frame.has(YamuxCodec.ACK) && !streams.acknowledge(stream)) {
            counters.count(YamuxRejection.UNASKED_ACK);
        }
        boolean reset = frame.has(YamuxCodec.RST);
        if (reset && !data) {
            // go-yamux puts an error code into the length field, where others send 0 (libp2p specs, pull request 622).
            // It is not a window update.
            resetCode = frame.length();
            onReset(stream, env);
            return null;
        }
        YamuxRejection refused = data ? onLength(stream, frame.length(), env) : onCredit(stream, frame.length(), env);
        if (refused != null || stream.removed) {
            return refused;
        }
        if (reset) {
            resetCode = 0;
            onReset(stream, env);
            return null;
        }
        current = stream;
        finAfterBody = frame.has(YamuxCodec.FIN);
        if (finAfterBody && (!data || frame.length() == 0)) {
            onFin(stream, env);
        }
        return null;
    }

    private @Nullable YamuxRejection onSyn(YamuxFrame frame, Env<? super MuxOutput> env) {
        long id = frame.stream();
        if (!streams.isRemoteId(id)) {
            return YamuxRejection.WRONG_ID;
        }
        YamuxRejection refused = checkStreamId(id);
        if (refused != null) {
            boolean handled = refused.closes() || frame.has(YamuxCodec.RST) || sender.reset(id, env);
            return handled ? refused : YamuxRejection.CONTROL_FLOOD;
        }
        YamuxStream stream = streams.accept(id, env.nowNs());
        sender.update(stream);
        env.out(new MuxOutput.Accepted(id));
        env.out(new MuxOutput.Writable(id, stream.writable));
        return null;
    }

    /** Returns the reason for rejecting an inbound stream with this id, or null to accept it. */
    private @Nullable YamuxRejection checkStreamId(long id) {
        if (streams.get(id) != null) {
            return YamuxRejection.DUPLICATE_STREAM;
        }
        return switch (usedIds.register(id)) {
            case USED -> YamuxRejection.DUPLICATE_STREAM;
            case FORGOTTEN -> YamuxRejection.LATE_SYN;
            case NEW -> {
                if (refusing) {
                    yield YamuxRejection.SYN_AFTER_GO_AWAY;
                }
                yield streams.mayAccept() ? null : YamuxRejection.TOO_MANY_STREAMS;
            }
        };
    }

    private @Nullable YamuxRejection onCredit(YamuxStream stream, long increment, Env<? super MuxOutput> env) {
        if (!stream.addCredit(increment)) {
            return YamuxRejection.CREDIT_OVERFLOW;
        }
        if (increment > 0) {
            streams.onProgress(stream, env.nowNs());
        }
        sender.update(stream);
        return null;
    }

    private @Nullable YamuxRejection onLength(YamuxStream stream, long length, Env<? super MuxOutput> env) {
        if (length > 0 && stream.finReceived) {
            counters.count(YamuxRejection.DATA_AFTER_FIN);
            resetCode = 0;
            if (!sender.reset(stream.id, env)) {
                return YamuxRejection.CONTROL_FLOOD;
            }
            onReset(stream, env);
            return null;
        }
        return stream.window.announce(length) ? null : YamuxRejection.WINDOW_OVERRUN;
    }

    private void onBody(ByteBuffer fragment, boolean last, Env<? super MuxOutput> env) {
        YamuxStream stream = current;
        if (stream == null || stream.removed) {
            return;
        }
        int bytes = fragment.remaining();
        stream.window.deliver(bytes);
        if (stream.discarding) {
            stream.window.consume(bytes);
            sender.update(stream);
        } else {
            env.out(new MuxOutput.Data(stream.id, fragment));
        }
        if (last && finAfterBody) {
            onFin(stream, env);
        }
    }

    private void onFin(YamuxStream stream, Env<? super MuxOutput> env) {
        if (stream.finReceived) {
            return;
        }
        stream.finReceived = true;
        streams.onHalfClosed(stream);
        streams.checkStalled(stream, env.nowNs());
        env.out(new MuxOutput.Finished(stream.id));
        if (stream.done()) {
            sender.remove(stream, env);
        }
    }

    private void onReset(YamuxStream stream, Env<? super MuxOutput> env) {
        streams.countUndelivered(stream);
        env.out(new MuxOutput.WasReset(stream.id));
        sender.remove(stream, env);
    }
}
