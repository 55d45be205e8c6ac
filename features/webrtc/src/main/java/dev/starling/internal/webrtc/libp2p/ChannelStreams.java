package dev.starling.internal.webrtc.libp2p;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.host.flow.ReceiveWindow;
import dev.starling.internal.libp2p.yamux.Multiplexer;
import dev.starling.internal.libp2p.yamux.MuxCode;
import dev.starling.internal.libp2p.yamux.MuxEnd;
import dev.starling.internal.libp2p.yamux.MuxInput;
import dev.starling.internal.libp2p.yamux.MuxOutput;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.datachannel.Session;
import dev.starling.internal.webrtc.loop.SessionRunner;
import dev.starling.internal.webrtc.sctp.Delivery;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Presents the data channels of a session as libp2p streams. Events are collected as they happen and emitted with the
 * next input.
 *
 * <p>SCTP has one receive window for all channels. Two Starlings therefore send each other a limit for each stream, and
 * data within it does not occupy that window. The unread bytes of any other sender close it, which slows the sender down. A reader
 * that keeps it closed for ten seconds while other streams are open is reset, because it blocks them.
 */
final class ChannelStreams implements Multiplexer {
    private static final long STALL_NS = 10_000_000_000L;
    private static final long FIN_ACK_TIMEOUT_NS = 5_000_000_000L;
    /** The limit for events before the remote peer is authenticated. */
    private static final int EARLY_EVENTS_MAX = 512;
    /**
     * The bytes that are dropped after STOP_SENDING before the writer is reset. go-libp2p sends STOP_SENDING whenever it
     * closes a stream, often before our side of the protocol negotiation has been written.
     */
    private static final int DISCARDED_BYTES_MAX = 2048;

    private final SessionRunner runner;
    private final Session session;
    private final YamuxConfig.Streams limits;
    private final YamuxConfig.Windows windows;
    private final YamuxMachine.Growth growth;
    private final Map<Long, ChannelStream> streams = new LinkedHashMap<>();
    private final Map<Channel, ChannelStream> byChannel = new HashMap<>();
    /** The streams that wait for FIN_ACK or are abandoned, with the times at which they are given up. */
    private final Map<ChannelStream, Long> lingering = new LinkedHashMap<>();

    private final ArrayDeque<MuxOutput> events = new ArrayDeque<>();
    private final ArrayDeque<Long> tokens = new ArrayDeque<>(0);
    private final Set<Long> notTaken = new HashSet<>();
    private long lastNumber;
    private int outboundStreams;
    private long chargedBytes;
    private long waitingBytes;
    private long takenBytes;
    private long undeliveredBytes;
    private long resetCode;
    private long stallNs = Env.NEVER;
    /** Whether the remote peer sends and obeys limits. */
    private boolean limited;

    /** Whether an event of the session has set a deadline. The connection reads the deadlines only after an input. */
    private boolean hasNewDeadline;

    private boolean begun;
    private boolean goingAway;
    private boolean closed;

    ChannelStreams(SessionRunner runner, YamuxConfig config, YamuxMachine.Growth growth) {
        this.runner = runner;
        this.growth = growth;
        limits = config.streams();
        windows = config.windows();
        session = runner.session();
    }

    /** Returns whether an input is needed to emit events or to make progress. */
    boolean needsPoll() {
        return !events.isEmpty() || (!closed && (goingAway || hasNewDeadline || !tokens.isEmpty()));
    }

    // ---- events of the session

    void accepted(Channel channel) {
        if (closed || goingAway || byChannel.size() - outboundStreams >= limits.inboundMax() + lingering.size()) {
            runner.loop().count("stream-refused");
            session.send(channel, Frame.encode(Frame.RESET_STREAM), false, 0);
            session.close(channel);
            return;
        }
        ChannelStream stream = add(channel, false);
        events.add(new MuxOutput.Accepted(stream.number));
        events.add(new MuxOutput.Writable(stream.number, ChannelStream.FIRST_CREDIT_BYTES));
        limitEarlyEvents();
    }

    private ChannelStream add(Channel channel, boolean outbound) {
        long number = ++lastNumber;
        ChannelStream stream = new ChannelStream(number, channel, outbound, new ReceiveWindow(number, windows, growth));
        streams.put(stream.number, stream);
        byChannel.put(channel, stream);
        return stream;
    }

    private void limitEarlyEvents() {
        if (!begun && events.size() > EARLY_EVENTS_MAX) {
            runner.abort("too-early", "the remote peer sent too much before it was authenticated");
        }
    }

    void received(Channel channel, byte[] message) {
        ChannelStream stream = byChannel.get(channel);
        ByteBuffer data = ByteBuffer.wrap(message);
        try {
            while (stream != null && byChannel.containsKey(channel) && data.hasRemaining()) {
                Bytes frame = stream.frames.read(data);
                if (frame != null) {
                    receive(stream, Frame.decode(frame));
                }
            }
        } catch (IllegalArgumentException malformed) {
            runner.loop().count("stream-malformed");
            fail(Objects.requireNonNull(stream));
        }
        limitEarlyEvents();
    }

    private void receive(ChannelStream stream, Frame frame) {
        limited |= frame.limit() > 0;
        stream.sendLimit = Math.max(stream.sendLimit, frame.limit());
        if (!frame.data().isEmpty() && !stream.finReceived && !stream.readingStopped) {
            changeUnread(stream, frame.data().length());
            events.add(new MuxOutput.Data(
                    stream.number, ByteBuffer.wrap(frame.data().backingArray())));
        }
        if (frame.flag() == Frame.FIN && !stream.finReceived) {
            stream.finReceived = true;
            sendFlag(stream, Frame.FIN_ACK);
            events.add(new MuxOutput.Finished(stream.number));
        } else if (frame.flag() == Frame.RESET_STREAM && !(stream.finReceived && stream.finSent)) {
            fail(stream);
        }
        stream.remoteStopped |= frame.flag() == Frame.STOP_SENDING;
        stream.finAcknowledged |= frame.flag() == Frame.FIN_ACK && stream.finSent;
        sendHeld(stream);
        settle(stream);
    }

    void dequeued(Channel channel) {
        ChannelStream stream = byChannel.get(channel);
        if (stream == null) {
            return;
        }
        int bytes = stream.queued.remove();
        stream.midFrame = bytes == ChannelStream.PREFIX;
        if (bytes > 0) {
            waitingBytes -= bytes;
            takenBytes += bytes;
            if (!stream.finSent) {
                events.add(new MuxOutput.Writable(stream.number, stream.creditFor(bytes)));
            }
        }
    }

    void channelClosed(Channel channel) {
        ChannelStream stream = byChannel.get(channel);
        if (stream == null) {
            return;
        }
        boolean blocked = !stream.finSent && stream.queued.stream().anyMatch(bytes -> bytes > DISCARDED_BYTES_MAX);
        stream.remoteStopped = true;
        if (stream.finReceived && !blocked && stream.held.isEmpty()) {
            closeChannel(stream, false);
            settle(stream);
        } else {
            fail(stream);
        }
    }

    /** Reports that the remote peer has closed the session on purpose. */
    void closedByRemote(String reason) {
        close(MuxEnd.NORMAL, reason);
    }

    // ---- stream states

    private void changeUnread(ChannelStream stream, long bytes) {
        stream.unreadBytes += bytes;
        stream.window.receive(Math.max(0, bytes));
        long charged = Math.max(0, stream.unreadBytes - (limited && begun ? stream.window.size() : 0));
        chargedBytes += charged - stream.chargedBytes;
        stream.chargedBytes = charged;
        session.association().unread(chargedBytes);
        if (!session.association().isWindowClosed()) {
            stallNs = Env.NEVER;
        } else if (bytes < 0 || stallNs == Env.NEVER) {
            stallNs = runner.loop().env().nowNs() + STALL_NS;
        }
    }

    private void consumed(ChannelStream stream, long bytes) {
        if (limited
                && !stream.finReceived
                && stream.window.consume(bytes, runner.loop().env().nowNs(), session.association()::rttNs)) {
            sendControl(stream, Frame.encodeLimit(stream.window.limit(), Bytes.EMPTY));
        }
        changeUnread(stream, -bytes);
        settle(stream);
    }

    private void sendFlag(ChannelStream stream, int flag) {
        sendControl(stream, Frame.encode(flag));
    }

    private void sendControl(ChannelStream stream, byte[] frame) {
        if (session.send(stream.channel, frame, false, 0)) {
            stream.queued.add(0);
        }
    }

    /** Releases what a stream no longer needs. */
    private void settle(ChannelStream stream) {
        boolean finished = stream.finSent && stream.finReceived;
        if (finished && stream.unreadBytes == 0) {
            release(stream);
        }
        if (finished && stream.isDelivered() && stream.queued.stream().allMatch(bytes -> bytes <= 0)) {
            closeChannel(stream, true);
        } else if (!stream.channelClosed && (finished || stream.isAbandoned())) {
            // The time for FIN_ACK counts from when the FIN has left the queue; see expire().
            long deadlineNs = runner.loop().env().nowNs() + (finished ? FIN_ACK_TIMEOUT_NS : limits.lingerNs());
            hasNewDeadline |= deadlineNs < lingering.getOrDefault(stream, Env.NEVER);
            lingering.merge(stream, deadlineNs, Math::min);
        }
    }

    private void release(ChannelStream stream) {
        if (!stream.gone) {
            stream.gone = true;
            stream.window.release();
            changeUnread(stream, -stream.unreadBytes);
            streams.remove(stream.number);
            outboundStreams -= stream.outbound ? 1 : 0;
            events.add(new MuxOutput.Gone(stream.number));
        }
    }

    /** @param intended whether the bytes that are still queued were given up by the application */
    private void closeChannel(ChannelStream stream, boolean intended) {
        if (!stream.channelClosed) {
            stream.channelClosed = true;
            long queued = stream.queued.stream()
                            .mapToLong(bytes -> Math.max(0, bytes))
                            .sum()
                    + stream.held.stream().mapToLong(ByteBuffer::remaining).sum();
            stream.held.clear();
            waitingBytes -= queued;
            undeliveredBytes += intended ? 0 : queued;
            stream.queued.clear();
            byChannel.remove(stream.channel);
            lingering.remove(stream);
            session.close(stream.channel);
        }
    }

    private void reset(ChannelStream stream, boolean intended) {
        if (!stream.channelClosed) {
            // The remote peer must be able to parse the reset, so a frame is never cut short.
            if (!stream.midFrame) {
                session.discard(stream.channel);
            }
            sendFlag(stream, Frame.RESET_STREAM);
        }
        closeChannel(stream, intended);
        release(stream);
    }

    private void fail(ChannelStream stream) {
        if (!stream.gone) {
            events.add(new MuxOutput.WasReset(stream.number));
        }
        reset(stream, false);
    }

    // ---- inputs

    @Override
    public void handle(MuxInput input, Env<? super MuxOutput> env) {
        switch (input) {
            case MuxInput.Begin() -> begun = true;
            case MuxInput.OfByteStream unused ->
                throw new IllegalArgumentException("WebRTC has no byte stream for " + input);
            case MuxInput.Poll() -> {}
            case MuxInput.Open(long token) -> open(token);
            case MuxInput.Write write -> {
                use(write.stream(), stream -> write(stream, write.data()));
                write.data().position(write.data().limit());
            }
            case MuxInput.Finish(long number) -> use(number, this::finish);
            case MuxInput.Reset(long number) -> use(number, stream -> reset(stream, true));
            case MuxInput.StopReading(long number) -> use(number, this::stopReading);
            case MuxInput.Consumed(long number, int bytes) ->
                use(number, stream -> consumed(stream, Math.min(bytes, stream.unreadBytes)));
            case MuxInput.Ping(long token) ->
                events.add(
                        closed
                                ? new MuxOutput.Refused(token, MuxOutput.Refusal.CLOSED)
                                : new MuxOutput.Pong(
                                        token, session.association().rttNs()));
            case MuxInput.GoAway(MuxCode code) -> goAway(code);
            case MuxInput.Tick() -> expire(env.nowNs());
        }
        hasNewDeadline = false;
        openWaiting();
        if (goingAway && isDrained()) {
            close(MuxEnd.NORMAL, "no stream is left after going away");
        }
        for (MuxOutput event = events.poll(); event != null; event = events.poll()) {
            resetCode = event instanceof MuxOutput.WasReset(long number) && notTaken.remove(number) ? NOT_TAKEN : 0;
            env.out(event);
        }
    }

    private void use(long number, Consumer<ChannelStream> action) {
        ChannelStream stream = streams.get(number);
        if (stream != null && !closed) {
            action.accept(stream);
        }
    }

    private void open(long token) {
        if (closed || goingAway) {
            events.add(new MuxOutput.Refused(token, closed ? MuxOutput.Refusal.CLOSED : MuxOutput.Refusal.GONE_AWAY));
        } else if (tokens.size() >= limits.waitingMax()) {
            events.add(new MuxOutput.Refused(token, MuxOutput.Refusal.TOO_MANY_WAITING));
        } else {
            tokens.add(token);
        }
    }

    private void openWaiting() {
        while (!tokens.isEmpty() && outboundStreams < limits.outboundMax()) {
            Channel channel = session.open("", "", Delivery.RELIABLE);
            if (channel == null) {
                return;
            }
            ChannelStream stream = add(channel, true);
            outboundStreams++;
            events.add(new MuxOutput.Opened(tokens.remove(), stream.number));
            events.add(new MuxOutput.Writable(stream.number, ChannelStream.FIRST_CREDIT_BYTES));
        }
    }

    private void write(ChannelStream stream, ByteBuffer data) {
        if (stream.remoteStopped) {
            stream.discardedBytes += data.remaining();
            if (stream.discardedBytes > DISCARDED_BYTES_MAX) {
                undeliveredBytes += stream.discardedBytes;
                notTaken.add(stream.number);
                fail(stream);
            }
            return;
        }
        if (stream.finishing) {
            return;
        }
        waitingBytes += data.remaining();
        if (stream.held.isEmpty()) {
            send(stream, data);
        }
        if (data.hasRemaining()) {
            stream.held.add(ByteBuffer.allocate(data.remaining()).put(data).flip());
        }
    }

    /** Sends the held data that the limit allows, and then a FIN that has waited for it. */
    private void sendHeld(ChannelStream stream) {
        for (ByteBuffer next = stream.held.peek(); next != null; next = stream.held.peek()) {
            send(stream, next);
            if (next.hasRemaining()) {
                return;
            }
            stream.held.remove();
        }
        if (stream.finishing && !stream.finSent) {
            stream.finSent = true;
            sendFlag(stream, Frame.FIN);
        }
    }

    /** Sends data up to the limit, which no longer applies once the remote peer discards what it receives. */
    private void send(ChannelStream stream, ByteBuffer data) {
        long limit = limited && !stream.remoteStopped ? stream.sendLimit : Long.MAX_VALUE;
        while (data.hasRemaining() && stream.sentBytes < limit) {
            // The first limit accompanies data, because other implementations may take a frame without data or flag for
            // the end.
            boolean first = stream.sentBytes == 0;
            int bytesMax = first ? Frame.DATA_BESIDE_LIMIT_BYTES_MAX : Frame.DATA_BYTES_MAX;
            int bytes = (int) Math.min(Math.min(bytesMax, data.remaining()), limit - stream.sentBytes);
            ByteBuffer part = data.slice(data.position(), bytes);
            data.position(data.position() + bytes);
            stream.sentBytes += bytes;
            List<byte[]> messages = first
                    ? List.of(Frame.encodeLimit(
                            stream.window.limit(),
                            Bytes.wrap(ByteBuffer.allocate(bytes).put(part).array())))
                    : Frame.encode(part);
            if (messages.size() > 1) {
                stream.queued.add(ChannelStream.PREFIX);
            }
            stream.queued.add(bytes);
            messages.forEach(message -> session.send(stream.channel, message, false, 0));
        }
    }

    private void finish(ChannelStream stream) {
        if (!stream.finishing) {
            stream.finishing = true;
            sendHeld(stream);
            settle(stream);
        }
    }

    private void stopReading(ChannelStream stream) {
        if (!stream.readingStopped && !stream.finReceived) {
            sendFlag(stream, Frame.STOP_SENDING);
        }
        stream.readingStopped = true;
        changeUnread(stream, -stream.unreadBytes);
        settle(stream);
    }

    private void goAway(MuxCode code) {
        goingAway = true;
        refuseWaiting(MuxOutput.Refusal.GONE_AWAY);
        if (code != MuxCode.NORMAL) {
            close(MuxEnd.CLOSED_HERE, "closed by this side");
            runner.abort(Session.CLOSED, "closed by this side");
        }
    }

    /** Returns whether closing loses nothing. A browser drops the data that it has not read when its session ends. */
    private boolean isDrained() {
        return streams.values().stream().allMatch(ChannelStream::isAbandoned)
                && byChannel.values().stream().allMatch(ChannelStream::isDelivered)
                && unarrivedBytes() == 0;
    }

    private void refuseWaiting(MuxOutput.Refusal reason) {
        tokens.forEach(token -> events.add(new MuxOutput.Refused(token, reason)));
        tokens.clear();
    }

    private void close(MuxEnd end, String reason) {
        if (!closed) {
            closed = true;
            refuseWaiting(MuxOutput.Refusal.CLOSED);
            byChannel.clear();
            events.add(new MuxOutput.Closed(end, reason));
        }
    }

    private void expire(long nowNs) {
        for (ChannelStream stream : List.copyOf(lingering.keySet())) {
            if (lingering.getOrDefault(stream, Env.NEVER) > nowNs) {
                continue;
            }
            if (!stream.queued.isEmpty()) {
                lingering.put(stream, nowNs + FIN_ACK_TIMEOUT_NS);
            } else if (stream.finReceived) {
                closeChannel(stream, true);
            } else {
                reset(stream, true);
            }
        }
        if (nowNs >= stallNs) {
            stallNs = session.association().isWindowClosed() ? nowNs + STALL_NS : Env.NEVER;
            if (stallNs != Env.NEVER && streams.size() > 1) {
                runner.loop().count("stream-stalled");
                fail(Collections.max(streams.values(), Comparator.comparingLong(stream -> stream.unreadBytes)));
            }
        }
    }

    @Override
    public long deadlineNs() {
        long next = stallNs;
        for (long deadlineNs : lingering.values()) {
            next = Math.min(next, deadlineNs);
        }
        return closed ? Env.NEVER : next;
    }

    // ---- delivery state

    @Override
    public long resetCode() {
        return resetCode;
    }

    @Override
    public long undeliveredBytes() {
        return undeliveredBytes;
    }

    @Override
    public long unarrivedBytes() {
        return closed ? 0 : waitingBytes + session.association().unacknowledgedBytes();
    }

    @Override
    public long takenBytes() {
        return takenBytes;
    }

    @Override
    public long waitingBytes() {
        return waitingBytes;
    }
}
