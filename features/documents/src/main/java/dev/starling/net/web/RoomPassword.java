package dev.starling.net.web;

import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.RequestTarget;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a room's password from the headers of a request, because proxies and browsers log URLs. A page cannot set
 * headers on a WebSocket, so it offers the password as a subprotocol there. Both forms use UTF-8 in base64url.
 */
final class RoomPassword {
    static final String HEADER = "starling-password";
    /** The server selects this subprotocol to confirm that it has read the password. */
    private static final String CONFIRMATION = "starling.password";

    private static final String PREFIX = CONFIRMATION + ".";

    private RoomPassword() {}

    /**
     * Returns the target with the password of the headers, if any, as its parameter {@code password}.
     *
     * @throws HttpException if that password is not base64url
     */
    static RequestTarget merge(HttpExchange request, RequestTarget target) throws HttpException {
        Optional<String> encoded = request.header(HEADER).or(() -> offered(request));
        if (encoded.isEmpty()) {
            return target;
        }
        Map<String, String> query = new HashMap<>(target.query());
        try {
            query.put("password", new String(Base64.getUrlDecoder().decode(encoded.get()), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException malformed) {
            throw new HttpException(400, "the password in the request's headers must be encoded as base64url");
        }
        return new RequestTarget(target.path(), query);
    }

    /** Returns the subprotocol that confirms the password, if the client has offered both. */
    static Optional<String> confirmation(HttpExchange request) {
        return offered(request)
                .filter(password -> request.head().has("sec-websocket-protocol", CONFIRMATION))
                .map(password -> CONFIRMATION);
    }

    private static Optional<String> offered(HttpExchange request) {
        return request.head().tokens("sec-websocket-protocol").stream()
                .filter(token -> token.startsWith(PREFIX))
                .map(token -> token.substring(PREFIX.length()))
                .findFirst();
    }
}
