package dev.starling.node.rooms.browser;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.core.crypto.AesGcm;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.internal.documents.wire.Json;
import dev.starling.internal.host.bootstrap.ServiceDirectory;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.webrtc.WebRtc;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lets the exported page join a room with an invitation link. The page's offer and this peer's answer pass through a
 * seed. Both are encrypted with a key from the link's fragment, so the seed can neither read nor replace them.
 */
public final class InvitedBrowsers {
    private static final String PROTOCOL = "/starling/webrtc-offer/1.0.0";
    private static final int MESSAGE_BYTES_MAX = 16 << 10;
    private static final Duration POLL = Duration.ofMillis(100);

    /** A seed that browsers can reach, with its services. */
    public record Seed(Multiaddr address, ServiceDirectory services) {
        /** Waits for a connected peer that listens on webrtc-direct and lists its services. */
        public static Seed find(World world, Peer peer, Duration timeout) {
            for (Duration end = world.elapsed().plus(timeout); world.elapsed().compareTo(end) < 0; world.sleep(POLL)) {
                for (Connection connection : peer.connections()) {
                    Optional<Seed> seed = of(connection, timeout);
                    if (seed.isPresent()) {
                        return seed.get();
                    }
                }
            }
            throw new PeerException(
                    PeerException.Code.UNREACHABLE,
                    "--static-url needs a seed that browsers can reach, but "
                            + (peer.connections().isEmpty()
                                    ? "no peer is connected; check the address of --bootstrap, and that its seed is running"
                                    : "no connected peer listens on webrtc-direct; start the seed as 'starling seed --all'"));
        }

        private static Optional<Seed> of(Connection connection, Duration timeout) {
            Optional<IpAddress> ip = connection.remoteAddress().endpoint().map(Endpoint::ip);
            try {
                Optional<Multiaddr> direct = connection.identified().await(POLL).stream()
                        .flatMap(identified -> identified.message().listenAddresses().stream())
                        .filter(address -> address.has(MultiaddrProtocol.WEBRTC_DIRECT)
                                && address.has(MultiaddrProtocol.CERTHASH)
                                && !address.has(MultiaddrProtocol.P2P_CIRCUIT)
                                && ip.isPresent()
                                && address.endpoint().map(Endpoint::ip).equals(ip))
                        .findFirst();
                return direct.map(address -> new Seed(address, ServiceDirectory.query(connection, timeout)));
            } catch (PeerException notASeed) {
                return Optional.empty();
            }
        }

        Optional<Endpoint> stun() {
            return address.endpoint()
                    .filter(any -> services.stunPort() != 0)
                    .map(endpoint -> new Endpoint(endpoint.ip(), services.stunPort()));
        }

        /** Returns the URL of the seed's TURN server if it issues credentials, and otherwise that of its STUN server. */
        public Optional<String> iceUrl() {
            return stun().map(at -> (services.turnUser().isEmpty() ? "stun:" : "turn:") + at);
        }
    }

    private final WebRtcRoom room;
    private final Peer peer;
    private final Seed seed;
    private final byte[] key;
    private final SecureRandom random = new SecureRandom();

    public InvitedBrowsers(WebRtcRoom room, Peer peer, Seed seed) {
        this.room = room;
        this.peer = peer;
        this.seed = seed;
        // The link stays valid for as long as the identity, the room and its secret stay the same.
        // The key derives from the exact output of JSON.stringify, and Jackson escapes some characters differently.
        Bytes context = Bytes.utf8(Json.write(List.of("starling room invitation", room.name, room.password)));
        key = Hashes.hkdfSha256(peer.identity().seed().backingArray(), context.backingArray(), AesGcm.KEY_BYTES);
    }

    /** Returns the link for a page at the given URL. Browsers do not send its fragment to any server. */
    public String link(String pageUrl) {
        return pageUrl + "#room=" + URLEncoder.encode(room.name, StandardCharsets.UTF_8)
                + "&seed=" + seed.address().withoutPeerId().orElseThrow()
                + "&stun=" + seed.services().stunPort()
                + "&peer=" + peer.peerId()
                + "&key=" + Base64.getUrlEncoder().withoutPadding().encodeToString(key);
    }

    /**
     * Starts to answer offers.
     *
     * @param iceServers returns the servers that the page may use for calls
     */
    public void serve(WebRtc rtc, Supplier<List<?>> iceServers) {
        peer.handle(PROTOCOL, stream -> {
            try {
                answer(stream, rtc, iceServers.get());
            } catch (PeerException e) {
                room.notes.accept("refused a browser: " + e.getMessage());
                // A reset rejects the invitation. After an empty response, the page only tries again.
                if (e.code() == PeerException.Code.PROTOCOL) {
                    stream.reset();
                }
            }
        });
    }

    /** A message is a nonce and an AES-GCM ciphertext. The answer's associated data is the nonce of its offer. */
    private void answer(Stream stream, WebRtc rtc, List<?> iceServers) {
        stream.timeout(Duration.ofSeconds(10));
        byte[] sealed = stream.readAll(MESSAGE_BYTES_MAX);
        byte[] nonce = Arrays.copyOf(sealed, AesGcm.IV_BYTES);
        byte[] offer = new byte[sealed.length];
        int length = new AesGcm(key, nonce)
                .open(0, nonce, 0, 0, sealed, nonce.length, sealed.length - nonce.length, offer, 0);
        if (length < 0) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL, "its invitation is for another room or an earlier secret");
        }
        if (room.isClosed()) {
            // A dismissed page reconnects at once, and its new connection would delay the end of this peer.
            return;
        }
        String sdp = room.answer(rtc, Bytes.of(offer, 0, length).text(), true).localDescription();
        byte[] answer = Bytes.utf8(
                        JsonValues.write(Map.of("sdp", sdp, "password", room.password, "iceServers", iceServers)))
                .backingArray();
        byte[] ownNonce = new byte[AesGcm.IV_BYTES];
        random.nextBytes(ownNonce);
        byte[] response = Arrays.copyOf(ownNonce, ownNonce.length + answer.length + AesGcm.TAG_BYTES);
        new AesGcm(key, ownNonce).seal(0, nonce, 0, nonce.length, answer, 0, answer.length, response, ownNonce.length);
        stream.write(response);
    }
}
