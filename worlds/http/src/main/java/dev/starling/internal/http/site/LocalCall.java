package dev.starling.internal.http.site;

import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.core.http.Response;
import dev.starling.internal.http.HttpConnection;
import dev.starling.internal.http.HttpUrl;
import dev.starling.internal.http.ProxySettings;
import dev.starling.internal.http.TcpConnector;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client for the {@link LocalServer} of another process on this machine. It uses the token from the URL that the
 * process printed.
 *
 * @param page the server's URL, {@code http://localhost:PORT}
 * @param token the access token, which is never printed
 */
public record LocalCall(URI page, String token) {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int BODY_BYTES_MAX = 1 << 30;
    private static final String FRAGMENT = "token=";

    /** An HTTP response. */
    public record Answer(int status, String body) {}

    /**
     * Parses a URL such as {@code http://localhost:8700/#token=…}.
     *
     * @throws IllegalArgumentException if it is not on loopback or has no token
     */
    public static LocalCall fromUrl(String address) {
        URI uri;
        try {
            uri = URI.create(address.strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "not the address of a testbed's page; expected"
                            + " http://localhost:PORT/#token=…, as the testbed printed it",
                    e);
        }
        String fragment = uri.getFragment() == null ? "" : uri.getFragment();
        boolean here = "http".equals(uri.getScheme())
                && ("localhost".equals(uri.getHost()) || "127.0.0.1".equals(uri.getHost()))
                && uri.getPort() > 0;
        if (!here || !fragment.startsWith(FRAGMENT)) {
            throw new IllegalArgumentException("the address of a testbed's page must be"
                    + " http://localhost:PORT/#token=…, as the testbed printed it");
        }
        return new LocalCall(
                URI.create("http://" + uri.getHost() + ":" + uri.getPort()), fragment.substring(FRAGMENT.length()));
    }

    /**
     * Sends a GET request and waits for the response.
     *
     * @throws IOException if the server does not respond
     */
    public Answer get(String path) throws IOException {
        return request(path, Optional.empty());
    }

    /**
     * Sends a POST request and waits for the response.
     *
     * @param json the body
     * @throws IOException if the server does not respond
     */
    public Answer post(String path, String json) throws IOException {
        return request(path, Optional.of(json));
    }

    private Answer request(String path, Optional<String> json) throws IOException {
        if (token.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the token has a control character; copy the page's address again");
        }
        HttpUrl url = HttpUrl.parse(page.resolve(path).toString());
        List<Head.Header> headers = new ArrayList<>(List.of(
                new Head.Header("Origin", url.origin()),
                new Head.Header(LocalAccessControl.TOKEN_HEADER, token.strip()),
                Head.Header.CLOSE));
        json.ifPresent(text -> headers.add(new Head.Header("Content-Type", "application/json")));
        TcpConnector connector = new TcpConnector(ProxySettings.NONE, ip -> true, Optional.empty(), TIMEOUT);
        try (HttpConnection connection = HttpConnection.open(url, connector)) {
            Response response = connection.send(
                    url,
                    headers,
                    json.map(text -> text.getBytes(StandardCharsets.UTF_8)).orElse(null));
            if (response.framing().kind() != Framing.Kind.LENGTH
                    || response.framing().length() > BODY_BYTES_MAX) {
                throw new IOException(
                        page + " is not a server of Starling: its response has no length, or is too long");
            }
            return new Answer(response.status(), new String(connection.readAllBytes(), StandardCharsets.UTF_8));
        } catch (HttpException invalid) {
            throw new IOException(page + " does not respond with HTTP: " + invalid.reason, invalid);
        }
    }

    /** Returns the URL without the token. */
    @Override
    public String toString() {
        return page.toString();
    }
}
