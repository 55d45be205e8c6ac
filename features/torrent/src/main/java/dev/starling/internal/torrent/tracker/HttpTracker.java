package dev.starling.internal.torrent.tracker;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Bencoded;
import dev.starling.internal.torrent.metainfo.PackedPeers;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the requests and responses of HTTP trackers. */
public final class HttpTracker {
    private static final int VALUES_MAX = 20_000;
    private static final int PEERS_MAX = 1_000;
    private static final int SCRAPED_MAX = 100;
    private static final int TRACKER_ID_BYTES_MAX = 256;
    private static final int SOON_SECONDS = 120;
    private static final String PLAIN = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~";

    private HttpTracker() {}

    /** Returns the announce URL. */
    public static String announceUrl(String tracker, Announce announce) {
        return tracker
                + (tracker.indexOf('?') < 0 ? "?" : "&")
                + "info_hash=" + encoded(announce.infoHash())
                + "&peer_id=" + encoded(announce.peerId())
                + "&port=" + announce.port()
                + "&uploaded=" + announce.sent()
                + "&downloaded=" + announce.received()
                + "&left=" + announce.left()
                + "&compact=1&numwant=" + announce.wanted()
                + (announce.event() == Announce.Event.NONE
                        ? ""
                        : "&event=" + announce.event().name().toLowerCase(Locale.ROOT));
    }

    /**
     * Returns the announce URL with the client's identification.
     *
     * @param key identifies the client when its address changes (BEP 7)
     * @param trackerId the {@code tracker id} of an earlier answer, or empty
     */
    public static String announceUrl(String tracker, Announce announce, int key, Bytes trackerId) {
        return announceUrl(tracker, announce) + "&key="
                + HexFormat.of().withUpperCase().toHexDigits(key)
                + (trackerId.isEmpty() ? "" : "&trackerid=" + encoded(trackerId));
    }

    /** Returns the reason if a body is a tracker's refusal. */
    public static Optional<String> failureReason(byte[] body) {
        return dictionary(body)
                .flatMap(response -> response.get("failure reason"))
                .flatMap(Bencoded::text);
    }

    /** Returns the id that the tracker wants to get back with later announces. */
    public static Optional<Bytes> trackerId(byte[] body) {
        return dictionary(body)
                .map(response -> response.bytes("tracker id"))
                .filter(id -> !id.isEmpty() && id.length() <= TRACKER_ID_BYTES_MAX);
    }

    /** Decodes a response. Server-side scripts may put white space before it, and white space or warnings after it. */
    private static Optional<Bencoded> dictionary(byte[] body) {
        int start = 0;
        while (start < body.length && Character.isWhitespace(body[start])) {
            start++;
        }
        try {
            return Optional.of(Bencoded.first(Arrays.copyOfRange(body, start, body.length), VALUES_MAX))
                    .filter(Bencoded::isTable);
        } catch (IllegalArgumentException notBencoded) {
            return Optional.empty();
        }
    }

    private static IllegalArgumentException notAnAnswer(byte[] body) {
        String start = Bytes.of(body, 0, Math.min(body.length, 64)).text().strip();
        String what = body.length == 0 ? "empty" : start.startsWith("<") ? "a web page" : "not a bencoded dictionary";
        return new IllegalArgumentException("this is not a tracker's answer: it is " + what);
    }

    private static String encoded(Bytes bytes) {
        StringBuilder text = new StringBuilder();
        for (byte b : bytes.backingArray()) {
            char c = (char) (b & 0xff);
            if (PLAIN.indexOf(c) >= 0) {
                text.append(c);
            } else {
                text.append('%').append(Bytes.of(b).hex());
            }
        }
        return text.toString();
    }

    /**
     * Parses an announce response.
     *
     * @throws IllegalArgumentException with the tracker's failure reason, or if the response is malformed
     */
    public static Announce.Response parseResponse(byte[] body) {
        Bencoded response = dictionary(body).orElseThrow(() -> notAnAnswer(body));
        response.get("failure reason").flatMap(Bencoded::text).ifPresent(reason -> {
            throw new IllegalArgumentException("it refuses: " + reason);
        });
        List<Endpoint> peers = new ArrayList<>(PackedPeers.unpack(response.bytes("peers"), true, PEERS_MAX));
        peers.addAll(PackedPeers.unpack(response.bytes("peers6"), false, PEERS_MAX));
        for (Bencoded peer : response.items("peers")) {
            Endpoint at = endpoint(peer);
            if (at != null && peers.size() < PEERS_MAX) {
                peers.add(at);
            }
        }
        // A client that has found no other peer may use the minimum interval (BEP 3).
        long usual = response.number("interval", 1800);
        return new Announce.Response(
                Math.clamp(peers.size() <= 1 ? response.number("min interval", usual) : usual, 0, 1 << 20),
                Math.clamp(response.number("complete", 0), 0, Integer.MAX_VALUE),
                Math.clamp(response.number("incomplete", 0), 0, Integer.MAX_VALUE),
                peers);
    }

    /** Counts the peers of an announce response that {@link #parseResponse} skips because they have no valid IP address. */
    public static int skippedPeers(byte[] body) {
        return (int) dictionary(body).stream()
                .flatMap(response -> response.items("peers").stream())
                .filter(peer -> endpoint(peer) == null)
                .count();
    }

    /** A peer that a tracker lists by its DNS name (BEP 3). */
    public record NamedPeer(String host, int port) {}

    /** Returns those of the {@linkplain #skippedPeers skipped peers} that have a plausible host name and a port. */
    public static List<NamedPeer> namedPeers(byte[] body) {
        return dictionary(body).stream()
                .flatMap(response -> response.items("peers").stream())
                .filter(peer -> endpoint(peer) == null)
                .map(peer -> new NamedPeer(peer.text("ip", ""), Math.clamp(peer.number("port", 0), 0, 65_536)))
                .filter(peer ->
                        peer.host().matches("[\\p{L}\\p{N}._-]{1,253}") && peer.port() > 0 && peer.port() < 65_536)
                .toList();
    }

    /** Parses a peer in the dictionary format. Returns null for a host name or an invalid address. */
    private static @Nullable Endpoint endpoint(Bencoded peer) {
        try {
            return new Endpoint(IpAddress.parse(peer.text("ip", "")), Math.clamp(peer.number("port", 0), 0, 65_535));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    // ---- server side

    /**
     * Parses an announce request.
     *
     * @param query the query string, without the question mark
     * @throws IllegalArgumentException with the reason, if a parameter is missing or invalid
     */
    public static Announce parseRequest(String query) {
        Map<String, Bytes> given = new HashMap<>();
        for (String part : query.split("&", 50)) {
            int equals = part.indexOf('=');
            if (equals > 0) {
                given.put(part.substring(0, equals), decoded(part.substring(equals + 1)));
            }
        }
        Bytes infoHash = given.getOrDefault("info_hash", Bytes.EMPTY);
        Bytes peerId = given.getOrDefault("peer_id", Bytes.EMPTY);
        long port = number(given, "port", 0);
        if (infoHash.length() != 20 || peerId.length() != 20 || port < 1 || port > 65_535) {
            throw new IllegalArgumentException(
                    "info_hash and peer_id must have 20 bytes each, and port must be 1 to 65535");
        }
        Announce.Event event = Announce.Event.NONE;
        for (Announce.Event one : Announce.Event.values()) {
            event = one.name()
                            .toLowerCase(Locale.ROOT)
                            .equals(given.getOrDefault("event", Bytes.EMPTY).text())
                    ? one
                    : event;
        }
        return new Announce(
                infoHash,
                peerId,
                (int) port,
                number(given, "uploaded", 0),
                number(given, "downloaded", 0),
                number(given, "left", 1),
                event,
                Math.clamp(number(given, "numwant", 50), 0, 200));
    }

    private static long number(Map<String, Bytes> given, String name, long otherwise) {
        String text = given.getOrDefault(name, Bytes.EMPTY).text();
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : otherwise;
    }

    /** Percent-decodes arbitrary bytes. */
    private static Bytes decoded(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == '%' && i + 2 < text.length() && isHex(text, i + 1)) {
                bytes.write(Integer.parseInt(text, i + 1, i + 3, 16));
                i += 2;
            } else {
                bytes.write(text.charAt(i) == '+' ? ' ' : text.charAt(i));
            }
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    private static boolean isHex(String text, int at) {
        return Character.digit(text.charAt(at), 16) >= 0 && Character.digit(text.charAt(at + 1), 16) >= 0;
    }

    /** Encodes a response in the compact format, which all clients request. */
    public static byte[] encode(Announce.Response answer) {
        return Bencode.table(Map.of(
                "interval", Bencode.number(answer.intervalSeconds()),
                "min interval", Bencode.number(Math.min(answer.intervalSeconds(), SOON_SECONDS)),
                "complete", Bencode.number(answer.seeds()),
                "incomplete", Bencode.number(answer.leeches()),
                "peers", Bencode.bytes(PackedPeers.pack(answer.peers(), true)),
                "peers6", Bencode.bytes(PackedPeers.pack(answer.peers(), false))));
    }

    /**
     * Returns the info-hashes of a scrape request (BEP 48).
     *
     * @throws IllegalArgumentException if it has none
     */
    public static List<Bytes> parseScrape(String query) {
        List<Bytes> hashes = Stream.of(query.split("&", SCRAPED_MAX + 1))
                .filter(part -> part.startsWith("info_hash="))
                .map(part -> decoded(part.substring(part.indexOf('=') + 1)))
                .filter(hash -> hash.length() == 20)
                .distinct()
                .toList();
        if (hashes.isEmpty()) {
            throw new IllegalArgumentException("name an info_hash of 20 bytes");
        }
        return hashes;
    }

    /** Encodes a scrape response. Completed downloads are not counted. */
    public static byte[] encodeScrape(Map<Bytes, Announce.Response> swarms) {
        ByteArrayOutputStream files = new ByteArrayOutputStream();
        files.write('d');
        // The keys are binary.
        swarms.entrySet().stream()
                .sorted(Comparator.comparing(swarm -> swarm.getKey().hex()))
                .forEach(swarm -> {
                    files.writeBytes(Bencode.bytes(swarm.getKey()));
                    files.writeBytes(Bencode.table(Map.of(
                            "complete", Bencode.number(swarm.getValue().seeds()),
                            "downloaded", Bencode.number(0),
                            "incomplete", Bencode.number(swarm.getValue().leeches()))));
                });
        files.write('e');
        return Bencode.table(Map.of("files", files.toByteArray()));
    }

    /** Encodes a failure response. */
    public static byte[] refusal(String reason) {
        return Bencode.table(Map.of("failure reason", Bencode.text(reason)));
    }
}
