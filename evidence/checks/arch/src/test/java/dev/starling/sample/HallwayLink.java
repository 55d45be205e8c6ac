package dev.starling.sample;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.peer.link.Link;
import dev.starling.peer.link.LinkHandler;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.SecuredLink;
import dev.starling.swarm.ConnectionSetup;
import dev.starling.swarm.ConnectionStack;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a connection within a process. */
class HallwayLink implements Link {
    /** One whose streams are its own. */
    static final class Secured extends HallwayLink implements SecuredLink {
        private final Identity other;

        Secured(LinkLoop loop, Multiaddr address, Identity other) {
            super(loop, address);
            this.other = other;
        }

        @Override
        public ConnectionStack connection(ConnectionSetup setup) {
            return new HallwayStreams(setup, other);
        }
    }

    private final LinkLoop loop;
    private final Multiaddr address;
    private final Deque<Consumer<LinkHandler>> early = new ArrayDeque<>();
    private @Nullable HallwayLink other;
    private @Nullable LinkHandler handler;
    private boolean closed;

    HallwayLink(LinkLoop loop, Multiaddr address) {
        this.loop = loop;
        this.address = address;
    }

    void meets(HallwayLink end) {
        other = end;
    }

    void serves(LinkHandler whom) {
        handler = whom;
        early.forEach(news -> news.accept(whom));
        early.clear();
    }

    private void tell(Consumer<LinkHandler> news) {
        loop.execute(() -> {
            LinkHandler present = handler;
            if (closed) {
                return;
            }
            if (present == null) {
                early.add(news);
            } else {
                news.accept(present);
            }
        });
    }

    private void tellOther(Consumer<LinkHandler> news) {
        HallwayLink end = other;
        if (end != null) {
            end.tell(news);
        }
    }

    @Override
    public LinkLoop loop() {
        return loop;
    }

    @Override
    public Multiaddr localAddress() {
        return address;
    }

    @Override
    public Multiaddr remoteAddress() {
        return address;
    }

    @Override
    public void write(ByteBuffer data) {
        byte[] copy = new byte[data.remaining()];
        data.get(copy);
        tell(own -> own.sent(copy.length));
        tellOther(whom -> {
            whom.received(ByteBuffer.wrap(copy));
            whom.pause();
        });
    }

    @Override
    public void flush() {}

    @Override
    public void finish() {
        tellOther(LinkHandler::ended);
        end("finished");
    }

    @Override
    public void abort() {
        HallwayLink end = other;
        if (end != null) {
            end.end("reset");
        }
        end("aborted");
    }

    private void end(String code) {
        tell(whom -> {
            closed = true;
            whom.closed(code, code);
        });
    }

    @Override
    public void reading(boolean wanted) {}
}
