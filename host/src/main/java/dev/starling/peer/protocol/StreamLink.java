package dev.starling.peer.protocol;

import dev.starling.encoding.Multiaddr;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Link} that is tunnelled through a stream of another connection, as circuit relay requires. Use it as the
 * result of a {@link StreamUse} whose machine passes bytes through once it is ready. The link and all its callbacks run
 * on the event loop of the connection that carries it.
 *
 * @param <R> the result of the machine's handshake
 */
public final class StreamLink<R> implements Link, StreamUse.Result<R> {
    /** This exceeds the amount that a connection buffers in its link. */
    private static final int WAITING_BYTES_MAX = 2 << 20;

    private final LinkLoop loop;
    private final Multiaddr local;
    private final Multiaddr remote;
    private final LinkAcceptor acceptor;
    private final Failure failure;
    private @Nullable OpenedStream stream;
    private @Nullable LinkHandler handler;
    private int sentBytes;

    /**
     * The callback for a stream that ends before the link is established. It runs on the carrying connection's event
     * loop.
     */
    @FunctionalInterface
    public interface Failure {
        /** Called with the code and reason of {@link StreamUse.Result#ended}. */
        void failed(String code, String reason);
    }

    /**
     * Creates a link that is passed to {@code acceptor} when the stream's machine is ready.
     *
     * @param loop the event loop of the carrying connection, on which {@code acceptor} and {@code failure} are called
     */
    public StreamLink(LinkLoop loop, Multiaddr local, Multiaddr remote, LinkAcceptor acceptor, Failure failure) {
        this.loop = loop;
        this.local = local;
        this.remote = remote;
        this.acceptor = acceptor;
        this.failure = failure;
    }

    // ---- the stream ----

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
        opened.markAsLink();
    }

    @Override
    public int waitingBytesMax() {
        return WAITING_BYTES_MAX;
    }

    /** Passes the link to its acceptor in a separate task, outside the machine's call stack. */
    @Override
    public void ready(R value) {
        reading(false);
        loop.execute(() -> {
            // Data that has arrived in the meantime is delivered afterwards, unless the acceptor suspends reading.
            reading(true);
            try {
                handler = acceptor.accepted(this);
            } catch (RuntimeException e) {
                abort();
                throw e;
            }
        });
    }

    @Override
    public void received(ByteBuffer data) {
        LinkHandler user = handler;
        if (user != null) {
            user.received(data);
            user.pause();
        }
    }

    /** Notifies the handler in a separate task, so that this never happens inside {@link #write}. */
    @Override
    public void sent(int bytes) {
        if (sentBytes == 0) {
            loop.execute(() -> {
                int all = sentBytes;
                sentBytes = 0;
                notifyHandler(user -> user.sent(all));
            });
        }
        sentBytes += bytes;
    }

    @Override
    public void finished() {
        notifyHandler(LinkHandler::ended);
    }

    @Override
    public void ended(String code, String reason) {
        loop.execute(() -> {
            LinkHandler user = handler;
            handler = null;
            if (user == null) {
                failure.failed(code, reason);
            } else {
                user.closed(code, reason);
            }
        });
    }

    private void notifyHandler(Consumer<LinkHandler> notification) {
        LinkHandler user = handler;
        if (user != null) {
            notification.accept(user);
        }
    }

    private void use(Consumer<OpenedStream> action) {
        OpenedStream open = stream;
        if (open != null) {
            action.accept(open);
        }
    }

    // ---- the link ----

    @Override
    public LinkLoop loop() {
        return loop;
    }

    @Override
    public Multiaddr localAddress() {
        return local;
    }

    @Override
    public Multiaddr remoteAddress() {
        return remote;
    }

    @Override
    public void write(ByteBuffer data) {
        use(open -> open.write(data));
    }

    @Override
    public void flush() {}

    @Override
    public void finish() {
        use(OpenedStream::finish);
    }

    @Override
    public void abort() {
        use(OpenedStream::reset);
    }

    @Override
    public void reading(boolean wanted) {
        use(open -> open.reading(wanted));
    }
}
