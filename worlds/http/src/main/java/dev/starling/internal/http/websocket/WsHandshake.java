package dev.starling.internal.http.websocket;

import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadLimits;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.core.http.Syntax;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.random.RandomGenerator;

/**
 * The messages of the WebSocket opening handshake (RFC 6455 §4). It accepts any Origin: browsers are peers, cookies and
 * addresses grant no rights, and the secure channel inside authenticates the peer.
 */
public final class WsHandshake {
    /** The limits of the head that a client receives, or a listener of the WebSocket transport. */
    public static final HeadLimits LIMITS = new HeadLimits(4 << 10, 8 << 10, 12 << 10, 100, 0);

    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final int KEY_BYTES = 16;

    private WsHandshake() {}

    /** Returns a reader for the other side's head. */
    public static HeadReader newReader() {
        return new HeadReader(Syntax.STRICT, LIMITS);
    }

    public static String newKey(RandomGenerator random) {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return Base64.getEncoder().encodeToString(key);
    }

    /** Returns the Sec-WebSocket-Accept value for a key. */
    public static String accept(String key) {
        byte[] digest = Hashes.sha1((key + ACCEPT_SUFFIX).getBytes(StandardCharsets.ISO_8859_1));
        return Base64.getEncoder().encodeToString(digest);
    }

    public static String request(String host, String target, String key) {
        return "GET " + target + " HTTP/1.1\r\nHost: " + host
                + "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: " + key
                + "\r\nSec-WebSocket-Version: 13\r\n\r\n";
    }

    /**
     * Validates an upgrade request.
     *
     * @param path the only accepted path; {@code /} accepts all, because proxies pass on their own
     * @return the request's key
     * @throws HttpException with the status for the response
     */
    public static String checkRequest(Head head, String path) throws HttpException {
        String[] line = head.line().split(" ", -1);
        require(line.length == 3, 400, "the request line is invalid");
        require(line[2].equals("HTTP/1.1"), 400, "another version than HTTP/1.1");
        require(head.values("host").size() == 1, 400, "not exactly one Host");
        boolean upgrade = head.has("upgrade", "websocket") && head.has("connection", "upgrade");
        require(upgrade, 426, "no request for a WebSocket");
        require(line[0].equals("GET"), 400, "a WebSocket is asked for by GET");
        require(head.only("sec-websocket-version").equals("13"), 426, "another WebSocket version than 13");
        require(!head.has("transfer-encoding"), 400, "a request with a body");
        require(head.value("content-length").orElse("0").equals("0"), 400, "a request with a body");
        int query = line[1].indexOf('?');
        String asked = query < 0 ? line[1] : line[1].substring(0, query);
        require(path.equals("/") || asked.equals(path), 404, "another path than " + path);
        String key = head.only("sec-websocket-key");
        require(isKey(key), 400, "a Sec-WebSocket-Key that is not of 16 bytes");
        return key;
    }

    private static boolean isKey(String key) {
        try {
            return Base64.getDecoder().decode(key).length == KEY_BYTES;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns the first offered subprotocol, as Node's {@code ws} does, or the empty string. */
    public static String subprotocol(Head head) {
        return head.tokens("sec-websocket-protocol").stream()
                .filter(Head::isToken)
                .findFirst()
                .orElse("");
    }

    public static String response(String key) {
        return response(key, "");
    }

    public static String response(String key, String subprotocol) {
        return "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: "
                + accept(key) + (subprotocol.isEmpty() ? "" : "\r\nSec-WebSocket-Protocol: " + subprotocol)
                + "\r\n\r\n";
    }

    /**
     * Validates the server's response.
     *
     * @throws HttpException if it is not a valid upgrade
     */
    public static void checkResponse(Head head, String key) throws HttpException {
        String[] line = head.line().split(" ", 3);
        require(line.length >= 2 && line[0].startsWith("HTTP/1."), 400, "it does not speak HTTP/1.1");
        require(line[1].equals("101"), 400, "it answered with status " + printable(line[1]) + advice(line[1]));
        require(
                head.has("upgrade", "websocket") && head.has("connection", "upgrade"),
                400,
                "it upgrades to another protocol");
        require(
                head.only("sec-websocket-accept").equals(accept(key)),
                400,
                "its Sec-WebSocket-Accept does not match the key");
        require(
                head.tokens("sec-websocket-extensions").isEmpty(),
                400,
                "it selected an extension that was not offered");
        require(head.tokens("sec-websocket-protocol").isEmpty(), 400, "it selected a subprotocol that was not offered");
    }

    /** Returns advice for a status, which usually comes from a proxy. */
    private static String advice(String status) {
        return switch (status) {
            case "400", "426" ->
                "; a proxy in front of the host has to speak HTTP/1.1 to it, and to pass on the headers Upgrade and Connection";
            case "403" -> "; the server refuses this address or this host name, so ask its operator";
            case "404" ->
                "; the server has no WebSocket for this name and path (in a multiaddr, /http-path/… sets the path)";
            case "502", "503", "504" -> "; a proxy is there, and the host behind it does not answer";
            default -> "";
        };
    }

    private static String printable(String text) {
        return text.length() <= 3 && text.chars().allMatch(c -> c > ' ' && c < 0x7f) ? text : "(invalid)";
    }

    private static void require(boolean condition, int status, String message) throws HttpException {
        if (!condition) {
            throw new HttpException(status, message);
        }
    }
}
