package dev.starling.internal.simulator.link;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.simulator.tcp.TcpConnection;
import dev.starling.internal.simulator.tcp.TcpStack;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.Listening;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A simulated listener on one port of a node's host. */
public final class SimListener implements Listening, TcpStack.Listener {
    private final SimLinkDriver driver;
    private final LinkAcceptor acceptor;
    private final TcpStack host;
    private final TransportAddress.Kind over;
    private @Nullable Endpoint at;

    public SimListener(SimLinkDriver driver, LinkAcceptor acceptor, TcpStack host, TransportAddress.Kind over) {
        this.driver = driver;
        this.acceptor = acceptor;
        this.host = host;
        this.over = over;
    }

    public void bound(Endpoint endpoint) {
        at = endpoint;
    }

    @Override
    public void accepted(TcpConnection connection) {
        SimLink link = SimLink.of(driver, connection);
        if (over == TransportAddress.Kind.WEB_SOCKET) {
            link.webSocket();
            link.handler(WsUpgrade.listener(link, () -> serve(link)));
        } else {
            serve(link);
        }
    }

    @Override
    public Object owner() {
        return driver;
    }

    private void serve(SimLink link) {
        driver.counts().accepted();
        link.serve(acceptor);
    }

    /** Returns the port if this listener uses the given transport, and otherwise 0. */
    public int port(TransportAddress.Kind wanted) {
        Endpoint bound = at;
        return over != wanted || bound == null ? 0 : bound.port();
    }

    @Override
    public List<Multiaddr> addresses() {
        Endpoint bound = at;
        return bound == null ? List.of() : List.of(new TransportAddress(bound, over).multiaddr());
    }

    @Override
    public void close() {
        Endpoint bound = at;
        if (bound != null) {
            at = null;
            host.unlisten(bound.port());
            driver.forget(this);
        }
    }
}
