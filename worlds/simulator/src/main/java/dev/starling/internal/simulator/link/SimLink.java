package dev.starling.internal.simulator.link;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.simulator.tcp.TcpConnection;
import dev.starling.internal.simulator.tcp.TcpConnectionListener;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A simulated link. Its methods never call the handler directly; the event in which the call takes effect does. */
public final class SimLink implements Link, TcpConnectionListener {
    private final SimLinkDriver driver;
    private final TcpConnection connection;
    private final SimLinkLoop loop;
    private boolean webSocket;
    private @Nullable LinkHandler handler;
    /** Whether the handler belongs to the link's user, and not to a WebSocket upgrade. */
    private boolean served;

    /** The unsent bytes of the WebSocket upgrade. */
    private int upgradeBytes;

    private boolean unpaused;
    private boolean aborted;
    private boolean over;

    /** Creates a link. The caller must set its handler before the next event. */
    static SimLink of(SimLinkDriver driver, TcpConnection connection) {
        SimLink link = new SimLink(driver, connection);
        connection.serve(link);
        return link;
    }

    private SimLink(SimLinkDriver driver, TcpConnection connection) {
        this.driver = driver;
        this.connection = connection;
        loop = driver.loopOfLink();
    }

    /** Marks this link as a WebSocket. */
    public void webSocket() {
        webSocket = true;
    }

    /** Sets the handler for the initial upgrade. */
    public void handler(LinkHandler upgrade) {
        handler = upgrade;
    }

    /** Passes the link to its user. */
    public void serve(LinkAcceptor user) {
        served = true;
        driver.counts().opened();
        loop.run(() -> handler = loop.onThisLoop(user.accepted(this)));
    }

    /** Delivers the data that followed the upgrade to the user. */
    public void deliverRemainder(ByteBuffer data) {
        if (data.hasRemaining() && !isOver()) {
            received(data);
        }
    }

    private LinkHandler handler() {
        return Objects.requireNonNull(handler, "the link has no handler");
    }

    /** Returns whether the link has closed or been aborted, so that no more data is delivered. */
    @Override
    public boolean isOver() {
        return over || aborted;
    }

    @Override
    public LinkLoop loop() {
        return loop;
    }

    @Override
    public Multiaddr localAddress() {
        return address(connection.local);
    }

    @Override
    public Multiaddr remoteAddress() {
        return address(connection.remote);
    }

    private Multiaddr address(Endpoint at) {
        return new TransportAddress(at, webSocket ? TransportAddress.Kind.WEB_SOCKET : TransportAddress.Kind.TCP)
                .multiaddr();
    }

    @Override
    public void write(ByteBuffer data) {
        if (isOver()) {
            data.position(data.limit());
        } else {
            upgradeBytes += served ? 0 : data.remaining();
            connection.sending.write(data);
        }
    }

    @Override
    public void flush() {
        if (!isOver()) {
            connection.sending.flush();
        }
    }

    @Override
    public void finish() {
        if (!isOver()) {
            connection.sending.finish();
        }
    }

    @Override
    public void abort() {
        if (!isOver()) {
            aborted = true;
            connection.abort();
            connection.time().soon(() -> over("aborted", "aborted locally"));
        }
    }

    @Override
    public void reading(boolean wanted) {
        connection.receiving.reading(wanted);
    }

    @Override
    public void received(ByteBuffer data) {
        driver.counts().received(data.remaining());
        unpaused = served;
        handler().received(data);
    }

    @Override
    public void pause() {
        if (!isOver() && unpaused) {
            unpaused = false;
            handler().pause();
        }
    }

    @Override
    public void ended() {
        if (!isOver()) {
            handler().ended();
            closeIfFinished();
        }
    }

    /** Called when bytes have been sent, possibly followed by the FIN. */
    @Override
    public void sent(int bytes) {
        if (isOver()) {
            return;
        }
        if (bytes > 0) {
            driver.counts().sent(bytes);
            int own = bytes - Math.min(bytes, upgradeBytes);
            upgradeBytes -= bytes - own;
            if (own > 0) {
                handler().sent(own);
            }
        }
        closeIfFinished();
    }

    private void closeIfFinished() {
        if (connection.sending.ended() && connection.receiving.endDelivered()) {
            over("finished", "both sides have finished");
        }
    }

    /** Closes the link and notifies the handler once. */
    @Override
    public void over(String code, String reason) {
        if (!over) {
            over = true;
            driver.linkClosed(served, code);
            handler().closed(code, reason);
        }
    }

    public TcpConnection connection() {
        return connection;
    }
}
