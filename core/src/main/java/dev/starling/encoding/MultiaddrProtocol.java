package dev.starling.encoding;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The protocols that can appear in a {@link Multiaddr}: the multiaddr codes of the multicodec table that libp2p uses.
 * Starling can parse all of them, but has transports for only some. The constants are immutable and thread-safe.
 */
public enum MultiaddrProtocol {
    /** An IPv4 address. */
    IP4(4, "ip4", MultiaddrValueCodec.IPV4),
    /** A TCP port. */
    TCP(6, "tcp", MultiaddrValueCodec.PORT),
    /** A DCCP port. */
    DCCP(33, "dccp", MultiaddrValueCodec.PORT),
    /** An IPv6 address. */
    IP6(41, "ip6", MultiaddrValueCodec.IPV6),
    /** The zone of a scoped IPv6 address. */
    IP6ZONE(42, "ip6zone", MultiaddrValueCodec.TEXT),
    /** The prefix length of an IP network. */
    IPCIDR(43, "ipcidr", MultiaddrValueCodec.PREFIX_LENGTH),
    /** A host name that resolves to IPv4 or IPv6 addresses. */
    DNS(53, "dns", MultiaddrValueCodec.DOMAIN),
    /** A host name that resolves to IPv4 addresses. */
    DNS4(54, "dns4", MultiaddrValueCodec.DOMAIN),
    /** A host name that resolves to IPv6 addresses. */
    DNS6(55, "dns6", MultiaddrValueCodec.DOMAIN),
    /** A domain name whose {@code _dnsaddr} TXT records contain multiaddrs. */
    DNSADDR(56, "dnsaddr", MultiaddrValueCodec.DOMAIN),
    /** An SCTP port. */
    SCTP(132, "sctp", MultiaddrValueCodec.PORT),
    /** A UDP port. */
    UDP(273, "udp", MultiaddrValueCodec.PORT),
    /** The obsolete webrtc-star transport. */
    P2P_WEBRTC_STAR(275, "p2p-webrtc-star", MultiaddrValueCodec.NONE),
    /** The obsolete predecessor of {@link #WEBRTC_DIRECT}. */
    P2P_WEBRTC_DIRECT(276, "p2p-webrtc-direct", MultiaddrValueCodec.NONE),
    /** The obsolete stardust transport. */
    P2P_STARDUST(277, "p2p-stardust", MultiaddrValueCodec.NONE),
    /** WebRTC to a public server, without signalling. */
    WEBRTC_DIRECT(280, "webrtc-direct", MultiaddrValueCodec.NONE),
    /** WebRTC with signalling through a relay. */
    WEBRTC(281, "webrtc", MultiaddrValueCodec.NONE),
    /** A circuit through the relay that the preceding components address. */
    P2P_CIRCUIT(290, "p2p-circuit", MultiaddrValueCodec.NONE),
    /** The UDP-based Data Transfer Protocol. */
    UDT(301, "udt", MultiaddrValueCodec.NONE),
    /** The Micro Transport Protocol (uTP). */
    UTP(302, "utp", MultiaddrValueCodec.NONE),
    /** The path of a Unix domain socket. The path extends to the end of the address, so no component can follow it. */
    UNIX(400, "unix", MultiaddrValueCodec.PATH),
    /** A peer id. The former name {@code ipfs} is also accepted when parsing. */
    P2P(421, "p2p", MultiaddrValueCodec.PEER_ID),
    /** HTTP over TLS, an older notation for {@code /tls/http}. */
    HTTPS(443, "https", MultiaddrValueCodec.NONE),
    /** A Tor onion service of version 2, with its port. */
    ONION(444, "onion", MultiaddrValueCodec.ONION2),
    /** A Tor onion service of version 3, with its port. */
    ONION3(445, "onion3", MultiaddrValueCodec.ONION3),
    /** An I2P destination in base64. */
    GARLIC64(446, "garlic64", MultiaddrValueCodec.GARLIC64),
    /** An I2P address in base32. */
    GARLIC32(447, "garlic32", MultiaddrValueCodec.GARLIC32),
    /** TLS. */
    TLS(448, "tls", MultiaddrValueCodec.NONE),
    /** The server name to send in the TLS handshake (Server Name Indication). */
    SNI(449, "sni", MultiaddrValueCodec.DOMAIN),
    /** The Noise secure channel. */
    NOISE(454, "noise", MultiaddrValueCodec.NONE),
    /** QUIC draft 29. The QUIC of RFC 9000 is {@link #QUIC_V1}. */
    QUIC(460, "quic", MultiaddrValueCodec.NONE),
    /** QUIC version 1 (RFC 9000). */
    QUIC_V1(461, "quic-v1", MultiaddrValueCodec.NONE),
    /** WebTransport. */
    WEBTRANSPORT(465, "webtransport", MultiaddrValueCodec.NONE),
    /** The multihash of a server's certificate. */
    CERTHASH(466, "certhash", MultiaddrValueCodec.HASH),
    /** WebSocket. */
    WS(477, "ws", MultiaddrValueCodec.NONE),
    /** WebSocket over TLS, an older notation for {@code /tls/ws}. */
    WSS(478, "wss", MultiaddrValueCodec.NONE),
    /** The obsolete websocket-star transport. */
    P2P_WEBSOCKET_STAR(479, "p2p-websocket-star", MultiaddrValueCodec.NONE),
    /** HTTP. */
    HTTP(480, "http", MultiaddrValueCodec.NONE),
    /** A percent-encoded HTTP path. */
    HTTP_PATH(481, "http-path", MultiaddrValueCodec.PERCENT_CODED),
    /** An in-process address, given as an unsigned 64-bit number. */
    MEMORY(777, "memory", MultiaddrValueCodec.NUMBER),
    /** The unencrypted plaintext 2.0 channel. */
    PLAINTEXTV2(7367777, "plaintextv2", MultiaddrValueCodec.NONE);

    private static final Map<String, MultiaddrProtocol> BY_NAME = new HashMap<>();
    private static final Map<Long, MultiaddrProtocol> BY_CODE = new HashMap<>();

    static {
        for (MultiaddrProtocol protocol : values()) {
            BY_NAME.put(protocol.label, protocol);
            BY_CODE.put(protocol.code, protocol);
        }
        BY_NAME.put("ipfs", P2P);
    }

    private final long code;
    private final String label;
    final MultiaddrValueCodec value;

    MultiaddrProtocol(long code, String label, MultiaddrValueCodec value) {
        this.code = code;
        this.label = label;
        this.value = value;
    }

    static @Nullable MultiaddrProtocol ofName(String name) {
        return BY_NAME.get(name);
    }

    static @Nullable MultiaddrProtocol ofCode(long code) {
        return BY_CODE.get(code);
    }

    /** Returns the code in the multicodec table. */
    public long code() {
        return code;
    }

    /** Returns the name used in the text form of an address, such as {@code quic-v1}. */
    public String label() {
        return label;
    }

    /** Returns whether a value follows the protocol name. */
    public boolean hasValue() {
        return value != MultiaddrValueCodec.NONE;
    }

    /** Returns the same name as {@link #label()}. */
    @Override
    public String toString() {
        return label;
    }
}
