package dev.starling.testbed.web;

import dev.starling.internal.http.site.LocalServer;
import dev.starling.internal.http.site.Site;
import dev.starling.internal.http.site.Token;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.testbed.overlay.LookupDetail;
import dev.starling.testbed.overlay.Onlooker;
import dev.starling.testbed.overlay.OverlayPicture;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Serves the web page of a running overlay on loopback. It shows the peers by key, the hops of lookups and messages as
 * they happen, and the controls.
 */
public final class OverlayPage implements Onlooker, AutoCloseable {
    private static final int BODY_BYTES_MAX = 1 << 12;

    private final OverlayStage stage;
    private final StaticFiles files = new StaticFiles();
    private final String token = Token.random();
    private final LaunchTicket ticket = new LaunchTicket(token, System::nanoTime);
    private final LocalServer server;

    private OverlayPage(int port, String command, Function<String, CompletableFuture<String>> controls)
            throws IOException {
        stage = new OverlayStage(command, controls, Optional.empty());
        Site site = ticket.addTo(this::answer);
        server = LocalServer.open(new LocalServer.Settings("localhost", port, token, BODY_BYTES_MAX), site);
    }

    /**
     * Starts serving.
     *
     * @param port 0 for any free port, or −1 for the default port or the next free one
     * @param command the command line that starts the run
     * @param controls executes a line in the syntax of {@link dev.starling.testbed.overlay.OverlayControl}; its future
     *     completes with a description of the effect, or fails with the reason
     * @throws LocalServer.PortTaken if the port is in use
     */
    public static OverlayPage open(int port, String command, Function<String, CompletableFuture<String>> controls)
            throws IOException {
        return port < 0
                ? PageServer.atUsualPort(usual -> new OverlayPage(usual, command, controls))
                : new OverlayPage(port, command, controls);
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

    @Override
    public boolean isThere() {
        return stage.isThere();
    }

    @Override
    public void lookups(List<LookupDetail> details) {
        stage.lookups(details);
    }

    @Override
    public void sees(OverlayPicture picture) {
        stage.sees(picture);
    }

    @Override
    public void roundIsOver(double beganMs, OverlayPicture picture) {
        stage.roundIsOver(beganMs, picture);
    }

    private WebAnswer answer(WebRequest request) {
        boolean post = request.method().equals("POST");
        return switch (request.path()) {
            case "/api/events" -> post ? notFound() : new WebAnswer.Events(stage::join);
            case "/api/rounds" -> post ? notFound() : stage.rounds(request);
            case "/api/control" -> post ? stage.control(request) : notFound();
            default -> post ? notFound() : file(request.path());
        };
    }

    private WebAnswer file(String path) {
        return files.file(path.equals("/") ? "/overlay.html" : path).orElseGet(OverlayPage::notFound);
    }

    private static WebAnswer notFound() {
        return WebAnswer.error(404, "there is no such page");
    }

    @Override
    public void close() {
        server.close();
        stage.close();
    }
}
