package dev.starling.net.web;

import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The web page of each room of a {@link RoomServer}, at {@code /ROOM}, with cursors, a text, a drawing board and a chat.
 * Its resources are under {@code /-/}, and {@code /-/cursors.js?room=NAME} adds cursors to any page. It loads nothing
 * from other sites.
 */
public final class RoomPage {
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml",
            "txt", "text/plain; charset=utf-8");

    private final Supplier<String> address;
    private final UnaryOperator<String> picture;
    private final UnaryOperator<String> ice;
    /** The attributes of the root element that name the home room. */
    private final String homeAttributes;

    /**
     * Creates the page.
     *
     * @param address supplies the server's public URL for invitations, as {@code http://HOST:PORT}, or the empty string
     *     for the page's own URL
     * @param picture returns the QR code of a room's URL as SVG, or the empty string for none
     */
    public RoomPage(Supplier<String> address, UnaryOperator<String> picture) {
        this(address, picture, password -> "[]");
    }

    /**
     * Creates the page with ICE servers for WebRTC.
     *
     * @param ice maps a password to the JSON value of {@code iceServers} for {@code RTCPeerConnection}, or to the empty
     *     string to deny access
     */
    public RoomPage(Supplier<String> address, UnaryOperator<String> picture, UnaryOperator<String> ice) {
        this(address, picture, ice, "");
    }

    private RoomPage(
            Supplier<String> address, UnaryOperator<String> picture, UnaryOperator<String> ice, String homeAttributes) {
        this.homeAttributes = homeAttributes;
        this.address = address;
        this.picture = picture;
        this.ice = ice;
    }

    /**
     * Returns a copy for a server that exists for one room. The path {@code /} then leads to that room, and the page of any other room
     * says that it is separate and links to it. Everyone who can open the page learns the room's name.
     *
     * @param hasPassword whether the room has a password; if it has none, a link with a password names another room
     */
    public RoomPage homeRoom(String name, boolean hasPassword) {
        String attributes = " data-home=\"" + encoded(name) + "\" data-open=\"" + !hasPassword + "\"";
        return new RoomPage(address, picture, ice, attributes);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private WebAnswer index() {
        WebAnswer file = file("index.html");
        if (!(file instanceof WebAnswer.Content content)) {
            return file;
        }
        String html = new String(content.body(), StandardCharsets.UTF_8).replace("<html", "<html" + homeAttributes);
        return content("index.html", html.getBytes(StandardCharsets.UTF_8));
    }

    WebAnswer answer(WebRequest request) {
        String path = request.path();
        if (!path.startsWith("/-/")) {
            return index();
        }
        return switch (path) {
            case "/-/invite.json" ->
                // A URL needs no JSON escaping.
                WebAnswer.json(("{\"address\":\"" + address.get() + "\"}").getBytes(StandardCharsets.UTF_8));
            case OriginPolicy.ICE -> {
                String servers = ice.apply(request.query().getOrDefault("password", ""));
                yield servers.isEmpty()
                        ? WebAnswer.error(403, "the password is missing or wrong; open the full address of the room")
                        : WebAnswer.json(servers.getBytes(StandardCharsets.UTF_8));
            }
            case "/-/invite.svg" -> {
                String password = encoded(request.query().getOrDefault("password", ""));
                String fragment = password.isEmpty() ? "" : "#" + password;
                String svg = picture.apply(request.query().getOrDefault("room", "") + fragment);
                yield svg.isEmpty() ? missing() : content("x.svg", svg.getBytes(StandardCharsets.UTF_8));
            }
            default -> file(path.substring(3));
        };
    }

    /** Serves a static resource. Names consist of letters and dashes only, which rules out path traversal. */
    private static WebAnswer file(String name) {
        if (!name.matches("[a-z-]{1,40}\\.(html|js|css|svg|txt)")) {
            return missing();
        }
        try (InputStream in = RoomPage.class.getResourceAsStream("page/" + name)) {
            return in == null ? missing() : content(name, in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static WebAnswer content(String name, byte[] body) {
        return new WebAnswer.Content(
                200, TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "text/plain"), body);
    }

    private static WebAnswer missing() {
        return WebAnswer.error(404, "not found");
    }
}
