package dev.starling.peer.protocol;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.link.Link;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkHandler;
import dev.starling.peer.link.LinkLoop;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A link over a stream of another connection, as a relay's transport needs it: the result of a {@link StreamUse} whose machine passes
 * bytes on once it is ready. It lives on the loop of the connection that carries it.
 *
 * @param <R> what the machine is ready with
 */
public final class StreamLink<R> implements Link, StreamUse.Result<R> {
    /** More than a connection lets wait in its link. */
    private static final int WAITING_BYTES_MAX = 2 << 20;

    private final LinkLoop loop;
    private final Multiaddr local;
    private final Multiaddr remote;
    private final LinkAcceptor acceptor;
    private final Failure failure;
    private @Nullable OpenedStream stream;
    private @Nullable LinkHandler handler;
    private @Nullable Ration ration;
    private int sentBytes;

    /** Told when the stream ends before there is a link. */
    @FunctionalInterface
    public interface Failure {
        /** As of {@link StreamUse.Result#ended}. */
        void failed(String code, String reason);
    }

    /** @param loop of the connection that carries it */
    public StreamLink(LinkLoop loop, Multiaddr local, Multiaddr remote, LinkAcceptor acceptor, Failure failure) {
        this.loop = loop;
        this.local = local;
        this.remote = remote;
        this.acceptor = acceptor;
        this.failure = failure;
    }

    /** What passes is counted against this; before the stream is opened. */
    public StreamLink<R> rationed(Ration given) {
        ration = given;
        return this;
    }

    /** What it is counted against; null for nothing. */
    public @Nullable Ration ration() {
        return ration;
    }

    // ---- the stream ----

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
    }

    @Override
    public int waitingBytesMax() {
        return WAITING_BYTES_MAX;
    }

    /** Whoever uses the link begins in a moment, outside of the machine. */
    @Override
    public void ready(R value) {
        reading(false);
        loop.execute(() -> {
            // What came meanwhile follows afterwards, unless its user wants to wait.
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
        count(used -> used.came(data.remaining()));
        LinkHandler user = handler;
        if (user != null) {
            user.received(data);
            user.pause();
        }
    }

    /** Never inside {@link #write}. */
    @Override
    public void sent(int bytes) {
        if (sentBytes == 0) {
            loop.execute(() -> {
                int all = sentBytes;
                sentBytes = 0;
                tell(user -> user.sent(all));
            });
        }
        sentBytes += bytes;
    }

    @Override
    public void finished() {
        tell(LinkHandler::ended);
    }

    @Override
    public void ended(String code, String reason) {
        loop.execute(() -> {
            LinkHandler user = handler;
            handler = null;
            count(Ration::end);
            if (user == null) {
                failure.failed(code, reason);
            } else {
                user.closed(code, reason);
            }
        });
    }

    private void count(Consumer<Ration> use) {
        Ration given = ration;
        if (given != null) {
            use.accept(given);
        }
    }

    private void tell(Consumer<LinkHandler> news) {
        LinkHandler user = handler;
        if (user != null) {
            news.accept(user);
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
        count(used -> used.left(data.remaining()));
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
