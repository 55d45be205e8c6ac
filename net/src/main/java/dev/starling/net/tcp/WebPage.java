package dev.starling.net.tcp;

import dev.starling.core.IpAddress;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.WebQuestion;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Gets one page for somebody whom a stranger has told its address. The name is looked up once, the address judged, and that one connected to; the JDK's own client would
 * look it up again, and might be told another.
 */
final class WebPage {
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final int SENT_ON_MAX = 5;
    private static final int HEAD_BYTES_MAX = 32 << 10;
    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    /**
     * An answer.
     *
     * @param headers by their names in lower case
     */
    private record Answer(int status, Map<String, String> headers, byte[] body) {}

    /** Fails where bytes only drip: a server would else keep us for ever. */
    private static final class Brisk extends FilterInputStream {
        /** A kilobyte a second. */
        private static final long NS_PER_BYTE = 1_000_000;

        private long untilNs = System.nanoTime() + 2 * PATIENCE.toNanos();

        Brisk(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (System.nanoTime() - untilNs > 0) {
                throw new IOException("it answers too slowly");
            }
            int count = super.read(into, offset, length);
            untilNs += count * NS_PER_BYTE;
            return count;
        }
    }

    private WebPage() {}

    /** As {@link dev.starling.peer.link.LinkDriver#fetch} says. */
    static byte[] fetch(WebQuestion question) {
        URI at = question.address();
        for (int sentOn = 0; sentOn <= SENT_ON_MAX; sentOn++) {
            Answer answer;
            try {
                answer = ask(at, question);
            } catch (IOException e) {
                throw new PeerException(
                        PeerException.Code.UNREACHABLE, "cannot reach " + at.getHost() + ": " + e.getMessage(), e);
            }
            String further = answer.headers().get("location");
            if (answer.status() / 100 != 3 || further == null) {
                check(answer, at, question);
                return answer.body();
            }
            at = at.resolve(further);
        }
        throw new PeerException(
                PeerException.Code.PROTOCOL, question.address().getHost() + " sends us on again and again");
    }

    private static void check(Answer answer, URI at, WebQuestion question) {
        // A server that knows no parts gives all, which serves where that is not longer.
        boolean all = answer.status() == 200 && question.begin().orElse(0) == 0;
        String part = "bytes " + question.begin().orElse(0) + "-";
        boolean some = answer.status() == 206
                && question.begin().isPresent()
                && answer.headers().getOrDefault("content-range", "").startsWith(part);
        if (!all && !some) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    at.getHost() + " answers with status " + answer.status()
                            + (answer.status() / 100 == 2 ? " and another part than was asked for" : ""));
        }
    }

    private static Answer ask(URI at, WebQuestion question) throws IOException {
        String scheme = String.valueOf(at.getScheme()).toLowerCase(Locale.ROOT);
        boolean secure = scheme.equals("https");
        String host = at.getHost();
        if (host == null || !(secure || scheme.equals("http"))) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, at + " is no address of the web");
        }
        InetAddress ip = InetAddress.getByName(host);
        if (!question.mayBeAsked().test(IpAddress.of(ip.getAddress()))) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    host + " is " + ip.getHostAddress() + ", a private address, which is asked with --private only");
        }
        int port = at.getPort() < 0 ? secure ? HTTPS : HTTP : at.getPort();
        try (Socket plain = new Socket()) {
            if (question.from().isPresent()) {
                plain.bind(new InetSocketAddress(
                        InetAddress.getByAddress(question.from().get().toArray()), 0));
            }
            plain.connect(new InetSocketAddress(ip, port), (int) PATIENCE.toMillis());
            plain.setSoTimeout((int) PATIENCE.toMillis());
            if (!secure) {
                return talk(plain, at, question);
            }
            try (SSLSocket socket = (SSLSocket)
                    ((SSLSocketFactory) SSLSocketFactory.getDefault()).createSocket(plain, host, port, true)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                return talk(socket, at, question);
            }
        }
    }

    private static Answer talk(Socket socket, URI at, WebQuestion wanted) throws IOException {
        int bytesMax = wanted.bytesMax();
        String part = wanted.begin().isPresent()
                ? "Range: bytes=" + wanted.begin().getAsLong() + "-"
                        + (wanted.begin().getAsLong() + bytesMax - 1) + "\r\n"
                : "";
        String path = at.getRawPath() == null || at.getRawPath().isEmpty() ? "/" : at.getRawPath();
        String question = "GET " + path + (at.getRawQuery() == null ? "" : "?" + at.getRawQuery()) + " HTTP/1.1\r\n"
                + "Host: " + at.getRawAuthority() + "\r\n"
                + "User-Agent: Starling\r\nAccept: */*\r\n" + part + "Connection: close\r\n\r\n";
        socket.getOutputStream().write(question.getBytes(StandardCharsets.ISO_8859_1));
        InputStream in = new BufferedInputStream(new Brisk(socket.getInputStream()));
        int[] left = {HEAD_BYTES_MAX};
        String[] status = line(in, left).split(" ", 3);
        if (status.length < 2 || !status[0].startsWith("HTTP/1.") || !status[1].matches("[1-5][0-9]{2}")) {
            throw new IOException("it does not speak HTTP");
        }
        Map<String, String> headers = new HashMap<>();
        for (String line = line(in, left); !line.isEmpty(); line = line(in, left)) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                headers.put(
                        line.substring(0, colon).strip().toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).strip());
            }
        }
        boolean cut = headers.getOrDefault("transfer-encoding", "")
                .toLowerCase(Locale.ROOT)
                .contains("chunked");
        byte[] body = cut ? chunks(in, bytesMax) : body(in, headers.getOrDefault("content-length", ""), bytesMax);
        return new Answer(Integer.parseInt(status[1]), headers, body);
    }

    private static String line(InputStream in, int[] left) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || --left[0] < 0) {
                throw new IOException("its answer ends too soon, or begins too long");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private static byte[] body(InputStream in, String length, int bytesMax) throws IOException {
        boolean known = length.matches("[0-9]{1,15}");
        long wanted = known ? Long.parseLong(length) : bytesMax + 1L;
        byte[] body = wanted > bytesMax && known ? new byte[0] : in.readNBytes((int) Math.min(wanted, bytesMax + 1L));
        if ((known && wanted > bytesMax) || body.length > bytesMax) {
            throw tooLong(bytesMax);
        }
        if (known && body.length < wanted) {
            throw new IOException("its answer ends too soon");
        }
        return body;
    }

    private static byte[] chunks(InputStream in, int bytesMax) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        while (true) {
            String size = line(in, new int[] {HEAD_BYTES_MAX}).split(";", 2)[0].strip();
            if (!size.matches("[0-9a-fA-F]{1,7}")) {
                throw new IOException("its answer has no length");
            }
            int count = Integer.parseInt(size, 16);
            if (count == 0) {
                return body.toByteArray();
            }
            if (body.size() + count > bytesMax) {
                throw tooLong(bytesMax);
            }
            body.write(in.readNBytes(count));
            line(in, new int[] {HEAD_BYTES_MAX});
        }
    }

    private static PeerException tooLong(int bytesMax) {
        return new PeerException(PeerException.Code.TOO_LARGE, "the answer has more than " + bytesMax + " bytes");
    }
}
