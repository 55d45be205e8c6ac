package dev.starling.testbed.web;

import dev.starling.internal.http.site.LocalServer;
import dev.starling.internal.http.site.Token;
import java.io.IOException;

/** Serves a testbed's web UI and its API on loopback. */
public final class PageServer implements AutoCloseable {
    /** The default port. */
    public static final int PORT = 8700;

    /** The number of ports to try, starting at the default. */
    private static final int PORT_TRIES = 10;

    private static final int BODY_BYTES_MAX = 1 << 20;

    private final EventFeed feed;
    private final LocalServer server;
    private final String token;
    private final LaunchTicket ticket;

    private PageServer(EventFeed feed, LocalServer server, String token, LaunchTicket ticket) {
        this.feed = feed;
        this.server = server;
        this.token = token;
        this.ticket = ticket;
    }

    /**
     * Starts serving.
     *
     * @param host {@code localhost}, or another name of loopback
     * @param port the port, or 0 for any free one
     * @throws LocalServer.PortTaken if the port is in use
     * @throws IllegalArgumentException if the host is not a loopback address
     */
    public static PageServer open(String host, int port, Shown shown) throws IOException {
        String token = Token.random();
        LocalServer.Settings settings = new LocalServer.Settings(host, port, token, BODY_BYTES_MAX);
        LaunchTicket ticket = new LaunchTicket(token, System::nanoTime);
        EventFeed feed = new EventFeed(shown);
        try {
            return new PageServer(
                    feed, LocalServer.open(settings, ticket.addTo(new TestbedRoutes(feed))), token, ticket);
        } catch (IOException e) {
            feed.close();
            throw e;
        }
    }

    /** Starts serving on the default port or the next free one. */
    public static PageServer open(Shown shown) throws IOException {
        return atUsualPort(port -> open("localhost", port, shown));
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

    /** Switches to another testbed. */
    public void show(Shown shown) {
        feed.show(shown);
    }

    /** Switches to an overlay, until another testbed or overlay is shown. */
    public void show(OverlayStage stage) {
        feed.show(stage);
    }

    /** Switches to a demonstration, until another run is shown. */
    public void show(DemoStage stage) {
        feed.show(stage);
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
        return feed.readers();
    }

    @Override
    public void close() {
        server.close();
        feed.close();
    }
}
