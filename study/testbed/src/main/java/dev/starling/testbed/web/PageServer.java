package dev.starling.testbed.web;

import dev.starling.internal.http.site.LocalServer;
import dev.starling.internal.http.site.Site;
import dev.starling.internal.http.site.Token;
import java.io.IOException;

/** Serves a testbed's web UI and its API on loopback. */
public final class PageServer implements AutoCloseable {
    /** The default port. */
    public static final int PORT = 8700;

    /** The number of ports to try, starting at the default. */
    private static final int PORT_TRIES = 10;

    private static final int BODY_BYTES_MAX = 4 << 20;

    private final Runs runs;
    private final LocalServer server;
    private final String token;
    private final LaunchTicket ticket;

    private PageServer(Runs runs, LocalServer server, String token, LaunchTicket ticket) {
        this.runs = runs;
        this.server = server;
        this.token = token;
        this.ticket = ticket;
    }

    /**
     * Starts serving on {@code localhost}.
     *
     * @param port the port, 0 for any free one, or −1 for the default or the next free one
     * @throws LocalServer.PortTaken if the port is in use
     */
    public static PageServer open(int port, Runs runs) throws IOException {
        String token = Token.random();
        LaunchTicket ticket = new LaunchTicket(token, System::nanoTime);
        Site site = ticket.addTo(new TestbedRoutes(runs));
        PortBinder<LocalServer> binder =
                at -> LocalServer.open(new LocalServer.Settings("localhost", at, token, BODY_BYTES_MAX), site);
        return new PageServer(runs, port < 0 ? atUsualPort(binder) : binder.at(port), token, ticket);
    }

    /** Opens a server on a port. */
    interface PortBinder<T> {
        T at(int port) throws IOException;
    }

    static <T> T atUsualPort(PortBinder<T> opening) throws IOException {
        for (int port = PORT; ; port++) {
            try {
                return opening.at(port);
            } catch (LocalServer.PortTaken taken) {
                if (port + 1 == PORT + PORT_TRIES) {
                    throw taken;
                }
            }
        }
    }

    /** Returns the URL to open. The token is in the fragment, which browsers do not send to servers. */
    public String url() {
        return "http://localhost:" + port() + "/#token=" + token;
    }

    /** Returns a URL without the token, for a browser's command line. It opens the page once, within two minutes. */
    public String newLaunchUrl() {
        return ticket.issueUrl(port());
    }

    /** Returns the listen port. */
    public int port() {
        return server.port();
    }

    /** Returns the number of connected clients. */
    public int readers() {
        return runs.readers();
    }

    @Override
    public void close() {
        server.close();
        runs.closePanel();
    }
}
