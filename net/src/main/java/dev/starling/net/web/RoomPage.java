package dev.starling.net.web;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The page of each room of a {@link WebDoor}, at {@code /ROOM}: cursors, a text, a drawing board and a chat. What it needs lies below
 * {@code /-/}, where {@code /-/cursors.js?room=NAME} brings cursors to any page. Nothing is loaded from elsewhere.
 */
public final class RoomPage implements Site {
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml",
            "txt", "text/plain; charset=utf-8");

    private final Supplier<String> address;
    private final UnaryOperator<String> picture;
    private final UnaryOperator<String> ice;

    /**
     * A page that invites others.
     *
     * @param address where they reach this door, as {@code http://HOST:PORT}; empty for where the page was found
     * @param picture an SVG of a room's address that cameras read, by the name of the room; empty for none
     */
    public RoomPage(Supplier<String> address, UnaryOperator<String> picture) {
        this(address, picture, password -> "[]");
    }

    /**
     * The same, with servers that help browsers to reach each other.
     *
     * @param ice what {@code RTCPeerConnection} takes as {@code iceServers}, by the password that was given; empty for who gets none
     */
    public RoomPage(Supplier<String> address, UnaryOperator<String> picture, UnaryOperator<String> ice) {
        this.address = address;
        this.picture = picture;
        this.ice = ice;
    }

    @Override
    public WebAnswer answer(WebRequest request) {
        String path = request.path();
        if (!path.startsWith("/-/")) {
            return file("index.html");
        }
        return switch (path) {
            case "/-/invite.json" ->
                // An address has nothing that JSON would escape.
                WebAnswer.json(("{\"address\":\"" + address.get() + "\"}").getBytes(StandardCharsets.UTF_8));
            case Visitors.ICE -> {
                String servers = ice.apply(request.query().getOrDefault("password", ""));
                yield servers.isEmpty()
                        ? WebAnswer.refusal(403, "another password is needed")
                        : WebAnswer.json(servers.getBytes(StandardCharsets.UTF_8));
            }
            case "/-/invite.svg" -> {
                String svg = picture.apply(request.query().getOrDefault("room", ""));
                yield svg.isEmpty() ? missing() : content("x.svg", svg.getBytes(StandardCharsets.UTF_8));
            }
            default -> file(path.substring(3));
        };
    }

    /** Names have letters and dashes, so that no path leads elsewhere. */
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
        return WebAnswer.refusal(404, "there is nothing here");
    }
}
