package dev.starling.internal.http;

import dev.starling.core.IpAddress;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.core.http.Response;
import dev.starling.internal.core.http.Syntax;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Asks a proxy for a tunnel. It never reads past the proxy's reply, so the socket can be handed to any protocol afterwards. */
final class ProxyHandshake {
    private static final byte SOCKS_VERSION = 5;
    private static final byte NO_AUTHENTICATION = 0;
    private static final byte PASSWORD = 2;
    private static final int IPV4 = 1;
    private static final int NAME = 3;
    private static final int IPV6 = 4;
    /** The reply codes of RFC 1928 §6, from 1 on. */
    private static final List<String> SOCKS_ERRORS = List.of(
            "general failure",
            "not allowed by its rules",
            "network unreachable",
            "host unreachable",
            "connection refused",
            "TTL expired",
            "command not supported",
            "address type not supported");

    private ProxyHandshake() {}

    /** Sends a CONNECT request (RFC 9110 §9.3.6). */
    static void httpConnect(Socket socket, HttpUrl proxy, String host, int port, Duration timeout) throws IOException {
        String authority = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        Head request = new Head("CONNECT " + authority + " HTTP/1.1").with("Host", authority);
        socket.getOutputStream()
                .write(proxy.basicAuthorization()
                        .map(value -> request.with("Proxy-Authorization", value))
                        .orElse(request)
                        .encode());
        int status;
        try {
            status = Response.read(
                            SocketInput.unbuffered(socket, timeout),
                            "CONNECT",
                            Syntax.TOLERANT,
                            HttpConnection.LIMITS,
                            0)
                    .status();
        } catch (HttpException invalid) {
            throw new IOException("its reply is not HTTP", invalid);
        }
        if (status >= 300) {
            throw new IOException("it answers CONNECT with status " + status
                    + (status == 407 ? "; put a valid USER:PASSWORD@ into the proxy's URL" : ""));
        }
    }

    /** Sends a SOCKS5 CONNECT request (RFC 1928). */
    static void socks5(Socket socket, HttpUrl proxy, String host, int port) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        authenticate(socket, in, proxy.credentials());
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(new byte[] {SOCKS_VERSION, 1, 0});
        if (host.matches("[0-9]+(\\.[0-9]+){3}|.*:.*")) {
            IpAddress ip = IpAddress.parse(host);
            request.write(ip.v4() ? IPV4 : IPV6);
            request.writeBytes(ip.toArray());
        } else {
            request.write(NAME);
            writeText(host, request);
        }
        request.write(port >> 8);
        request.write(port);
        request.writeTo(socket.getOutputStream());
        int code = in.readUnsignedShort() & 0xff;
        if (code != 0) {
            throw new IOException(code <= SOCKS_ERRORS.size() ? SOCKS_ERRORS.get(code - 1) : "SOCKS error " + code);
        }
        int type = in.readUnsignedShort() & 0xff;
        int addressBytes = type == NAME ? in.readUnsignedByte() : type == IPV4 ? 4 : 16;
        in.readFully(new byte[addressBytes + Short.BYTES]);
    }

    /** Negotiates the method, and sends the password if the proxy wants it (RFC 1929). */
    private static void authenticate(Socket socket, DataInputStream in, String credentials) throws IOException {
        byte[] greeting = credentials.isEmpty()
                ? new byte[] {SOCKS_VERSION, 1, NO_AUTHENTICATION}
                : new byte[] {SOCKS_VERSION, 2, NO_AUTHENTICATION, PASSWORD};
        socket.getOutputStream().write(greeting);
        if (in.readByte() != SOCKS_VERSION) {
            throw new IOException("its reply is not SOCKS5");
        }
        byte method = in.readByte();
        if (method == NO_AUTHENTICATION) {
            return;
        }
        if (method != PASSWORD || credentials.isEmpty()) {
            throw new IOException("it requires authentication; put USER:PASSWORD@ into the proxy's URL");
        }
        ByteArrayOutputStream login = new ByteArrayOutputStream();
        login.write(1);
        for (String part : credentials.split(":", 2)) {
            writeText(part, login);
        }
        login.writeTo(socket.getOutputStream());
        if ((in.readUnsignedShort() & 0xff) != 0) {
            throw new IOException("it rejects the user name or password");
        }
    }

    private static void writeText(String text, ByteArrayOutputStream out) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > 255) {
            throw new IOException("SOCKS5 limits names and passwords to 255 bytes");
        }
        out.write(bytes.length);
        out.writeBytes(bytes);
    }
}
