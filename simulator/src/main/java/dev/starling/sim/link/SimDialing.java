package dev.starling.sim.link;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.sim.tcp.TcpConnection;
import dev.starling.sim.tcp.TcpHost;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** An attempt to connect: a TCP connection, and for {@code /ws} the upgrade over it. Told once, unless it is cancelled. */
public final class SimDialing implements Dialing, TcpConnection.Opening {
    private final SimLinkDriver driver;
    private final Multiaddr address;
    private final LinkAcceptor acceptor;
    private final Failure failure;
    private final ToIntFunction<TcpAddress> port;
    private @Nullable TcpConnection connection;
    private @Nullable SimLink link;
    private boolean webSocket;
    private boolean done;

    /** @param port from which port to dial there; 0 for any */
    public SimDialing(
            SimLinkDriver driver,
            Multiaddr address,
            LinkAcceptor acceptor,
            Failure failure,
            ToIntFunction<TcpAddress> port) {
        this.port = port;
        this.driver = driver;
        this.address = address;
        this.acceptor = acceptor;
        this.failure = failure;
    }

    /** Sends the first segment; an address of null is of no kind that is spoken here. */
    public void begin(boolean closed, @Nullable TcpAddress to) {
        if (done) {
            return;
        }
        if (closed) {
            failed("closed");
        } else if (to == null || to.endpoint().port() == 0) {
            failed("bad-address");
        } else if (!reachable(to.endpoint().ip())) {
            failed("unreachable");
        } else {
            webSocket = to.webSocket();
            int from = port.applyAsInt(to);
            TcpHost host = driver.host(to.over());
            connection = host.connect(from, to.endpoint(), this);
            if (connection == null && from != 0) {
                connection = host.connect(0, to.endpoint(), this);
            }
            if (connection == null) {
                failed("no-port");
            }
        }
    }

    /** Simulated hosts have IPv4 only. */
    private static boolean reachable(IpAddress ip) {
        return !ip.isAny() && (ip.v4() || ip.isLoopback());
    }

    @Override
    public void connected(TcpConnection made) {
        SimLink opened = new SimLink(driver, made);
        link = opened;
        if (webSocket) {
            opened.webSocket();
            opened.handler(WsUpgrade.dialer(opened, this::serves, this::failed));
        } else {
            serves(opened);
        }
    }

    private void serves(SimLink opened) {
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
            failure.failed(code, "cannot connect to " + address + ": " + code + hint(code));
        }
    }

    /** Who moves a program from one machine into the simulation meets this first. */
    private String hint(String code) {
        boolean own = code.equals("refused")
                && TcpAddress.of(address)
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
