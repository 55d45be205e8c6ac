package dev.starling.internal.http.site;

import dev.starling.internal.http.HttpException;
import dev.starling.internal.http.HttpHead;
import dev.starling.internal.http.HttpUrl;
import dev.starling.internal.http.ProxySettings;
import dev.starling.internal.http.TcpConnector;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * A client for the {@link LocalServer} of another process on this machine. It uses the token from the URL that the
 * process printed.
 *
 * @param page the server's URL, {@code http://localhost:PORT}
 * @param token the access token, which is never printed
 */
public record LocalCall(URI page, String token) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(90);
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

    /** The server is always a {@link LocalServer}, so there are no proxies, redirects or transfer codings. */
    private Answer request(String path, Optional<String> json) throws IOException {
        if (token.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the token has a control character; copy the page's address again");
        }
        HttpUrl url = HttpUrl.parse(page.resolve(path).toString());
        byte[] body = json.orElse("").getBytes(StandardCharsets.UTF_8);
        String head = (json.isPresent() ? "POST " : "GET ") + url.target() + " HTTP/1.1\r\nHost: " + url.authority()
                + "\r\nOrigin: " + url.origin() + "\r\n" + LocalAccessControl.TOKEN_HEADER + ": " + token
                + (json.isPresent() ? "\r\nContent-Type: application/json\r\nContent-Length: " + body.length : "")
                + "\r\nConnection: close\r\n\r\n";
        TcpConnector connector = new TcpConnector(ProxySettings.NONE, ip -> true, Optional.empty(), CONNECT_TIMEOUT);
        try (Socket socket = connector.connect(url).socket()) {
            socket.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
            socket.getOutputStream().write(body);
            return read(socket);
        } catch (HttpException invalid) {
            throw new IOException(page + " does not respond with HTTP: " + invalid.reason, invalid);
        }
    }

    private Answer read(Socket socket) throws IOException, HttpException {
        HttpHead head = HttpHead.read(socket, RESPONSE_TIMEOUT);
        String length = head.only("content-length");
        if (!head.line().matches("HTTP/1\\.1 [0-9]{3}.*") || !length.matches("[0-9]{1,9}")) {
            throw new IOException(page + " is not a server of Starling: its response has no status or no length");
        }
        byte[] body = socket.getInputStream().readNBytes(Integer.parseInt(length));
        if (body.length < Integer.parseInt(length)) {
            throw new EOFException(
                    "the response of " + page + " ended after " + body.length + " of " + length + " bytes");
        }
        return new Answer(Integer.parseInt(head.line().substring(9, 12)), new String(body, StandardCharsets.UTF_8));
    }

    /** Returns the URL without the token. */
    @Override
    public String toString() {
        return page.toString();
    }
}
