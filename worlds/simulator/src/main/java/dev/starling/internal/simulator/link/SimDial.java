package dev.starling.internal.simulator.link;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.simulator.tcp.TcpConnection;
import dev.starling.internal.simulator.tcp.TcpStack;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A simulated dial: a TCP connection, followed by the WebSocket upgrade for {@code /ws}. It reports its result once,
 * unless it is cancelled.
 */
public final class SimDial implements Dialing, TcpConnection.DialListener {
    private final SimLinkDriver driver;
    private final Multiaddr address;
    private final LinkAcceptor acceptor;
    private final Failure failure;
    private final ToIntFunction<TransportAddress> port;
    private @Nullable TcpConnection connection;
    private @Nullable SimLink link;

    private boolean webSocket;
    private boolean done;

    /** @param port returns the local port for a destination, or 0 for any port */
    public SimDial(
            SimLinkDriver driver,
            Multiaddr address,
            LinkAcceptor acceptor,
            Failure failure,
            ToIntFunction<TransportAddress> port) {
        this.port = port;

        this.driver = driver;
        this.address = address;
        this.acceptor = acceptor;
        this.failure = failure;
    }

    /** Sends the SYN. A null address stands for an unsupported one. */
    public void begin(boolean closed, @Nullable TransportAddress to) {
        if (done) {
            return;
        }
        if (closed) {
            failed(CloseCode.CLOSED.code);
        } else if (to == null || to.endpoint().port() == 0) {
            failed("bad-address");
        } else if (!reachable(to.endpoint().ip())) {
            failed(CloseCode.UNREACHABLE.code);
        } else {
            webSocket = to.webSocket();
            int from = port.applyAsInt(to);
            TcpStack host = driver.tcp();

            connection = host.connect(from, to.endpoint(), this);
            if (connection == null && from != 0) {
                connection = host.connect(0, to.endpoint(), this);
            }
            if (connection == null) {
                failed(CloseCode.NO_PORT.code);
            } else {
                connection.owner = driver;
            }
        }
    }

    /** Returns whether an IP address can be dialed. Simulated hosts have only IPv4. */
    private static boolean reachable(IpAddress ip) {
        return !ip.isWildcard() && (ip.v4() || ip.isLoopback());
    }

    @Override
    public void connected(TcpConnection made) {
        SimLink opened = SimLink.of(driver, made);
        link = opened;
        if (webSocket) {
            opened.webSocket();
            opened.handler(WsUpgrade.dialer(opened, this::complete, this::failed));
        } else {
            complete(opened);
        }
    }

    private void complete(SimLink opened) {
        done = true;
        driver.forget(this);
        driver.counts().dialed();
        opened.serve(acceptor);
    }

    @Override
    public void failed(String code) {
        if (!done) {
            done = true;
            driver.forget(this);
            driver.counts().failed(code);
            driver.inProcess(() -> failure.failed(code, "cannot connect to " + address + ": " + code + hint(code)));
        }
    }

    /** Returns a hint for dials to loopback, the most common mistake when a program is moved into the simulator. */
    private String hint(String code) {
        boolean own = CloseCode.REFUSED.is(code)
                && TransportAddress.of(address)
                        .filter(to -> to.endpoint().ip().isLoopback())
                        .isPresent();
        return own
                ? "; each simulated peer has a host and a loopback of its own, so listen at 0.0.0.0 to be reached by others"
                : "";
    }

    @Override
    public void cancel() {
        if (done) {
            return;
        }
        done = true;
        driver.forget(this);
        driver.counts().failed("cancelled");
        SimLink opened = link;
        TcpConnection begun = connection;
        if (opened != null) {
            opened.abort();
        } else if (begun != null) {
            begun.abort();
        }
    }
}
