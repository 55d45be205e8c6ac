package dev.starling.internal.host.libp2p;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.PathDelay;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A link decorator that delays inbound bytes to simulate latency. Delayed bytes are always delivered before the link's
 * close event. It buffers as much as the remote side sends within the delay.
 */
final class DelayedLink implements Link, LinkHandler {
    /** @param bytes the data, or null for the end of the stream */
    private record DelayedChunk(long atNs, @Nullable ByteBuffer bytes) {}

    private final Link link;
    private final PathDelay delay;
    private final LinkLoop.Timer timer;
    private final ArrayDeque<DelayedChunk> held = new ArrayDeque<>();
    private @Nullable LinkHandler handler;
    private boolean reading = true;
    private boolean closed;

    private DelayedLink(Link link, PathDelay delay) {
        this.link = link;
        this.delay = delay;
        timer = link.loop().timer(this::release);
    }

    /** Returns an acceptor that passes each inbound link to {@code acceptor} with the delay. */
    static LinkAcceptor accepting(LinkAcceptor acceptor, PathDelay delay) {
        return link -> {
            DelayedLink delayed = new DelayedLink(link, delay);
            delayed.handler = acceptor.accepted(delayed);
            return delayed;
        };
    }

    /** Like {@link #accepting}, for dialed links, whose local ports the delay learns. */
    static LinkAcceptor dialing(LinkAcceptor acceptor, PathDelay delay) {
        return link -> {
            link.localAddress().endpoint().ifPresent(delay::began);
            return accepting(acceptor, delay).accepted(link);
        };
    }

    private LinkHandler handler() {
        LinkHandler served = handler;
        if (served == null) {
            throw new IllegalStateException("the link has no handler yet");
        }
        return served;
    }

    private void hold(@Nullable ByteBuffer bytes) {
        long delayNs = link.remoteAddress().endpoint().map(delay::delayNs).orElse(0L);
        DelayedChunk last = held.peekLast();
        long atNs = link.loop().nowNs() + delayNs;
        held.add(new DelayedChunk(last == null ? atNs : Math.max(last.atNs, atNs), bytes));
        scheduleNext();
    }

    private void scheduleNext() {
        DelayedChunk first = held.peek();
        timer.at(first == null || !reading || closed ? Env.NEVER : first.atNs);
    }

    private void release() {
        deliverUntil(link.loop().nowNs());
        scheduleNext();
    }

    private void deliverUntil(long untilNs) {
        boolean some = false;
        for (DelayedChunk first = held.peek(); reading && first != null && first.atNs <= untilNs; first = held.peek()) {
            held.remove();
            ByteBuffer bytes = first.bytes;
            if (bytes == null) {
                handler().ended();
            } else {
                handler().received(bytes);
                some = true;
            }
        }
        if (some) {
            handler().pause();
        }
    }

    @Override
    public void received(ByteBuffer data) {
        ByteBuffer copy = ByteBuffer.allocate(data.remaining());
        hold(copy.put(data).flip());
    }

    @Override
    public void pause() {
        // The handler receives its own pause after the delayed bytes.
    }

    @Override
    public void sent(int bytes) {
        handler().sent(bytes);
    }

    @Override
    public void ended() {
        hold(null);
    }

    @Override
    public void closed(String code, String reason) {
        deliverUntil(Long.MAX_VALUE);
        closed = true;
        held.clear();
        scheduleNext();
        handler().closed(code, reason);
    }

    @Override
    public LinkLoop loop() {
        return link.loop();
    }

    @Override
    public Multiaddr localAddress() {
        return link.localAddress();
    }

    @Override
    public Multiaddr remoteAddress() {
        return link.remoteAddress();
    }

    @Override
    public void write(ByteBuffer data) {
        link.write(data);
    }

    @Override
    public void flush() {
        link.flush();
    }

    @Override
    public void finish() {
        link.finish();
    }

    @Override
    public void abort() {
        held.clear();
        link.abort();
    }

    @Override
    public void reading(boolean wanted) {
        reading = wanted;
        link.reading(wanted);
        scheduleNext();
    }
}
