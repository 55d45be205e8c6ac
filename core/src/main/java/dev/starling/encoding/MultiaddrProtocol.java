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
    IP4(4, "ip4", MultiaddrValue.IPV4),
    /** A TCP port. */
    TCP(6, "tcp", MultiaddrValue.PORT),
    /** A DCCP port. */
    DCCP(33, "dccp", MultiaddrValue.PORT),
    /** An IPv6 address. */
    IP6(41, "ip6", MultiaddrValue.IPV6),
    /** The zone of a scoped IPv6 address. */
    IP6ZONE(42, "ip6zone", MultiaddrValue.TEXT),
    /** The prefix length of an IP network. */
    IPCIDR(43, "ipcidr", MultiaddrValue.PREFIX_LENGTH),
    /** A host name that resolves to IPv4 or IPv6 addresses. */
    DNS(53, "dns", MultiaddrValue.DOMAIN),
    /** A host name that resolves to IPv4 addresses. */
    DNS4(54, "dns4", MultiaddrValue.DOMAIN),
    /** A host name that resolves to IPv6 addresses. */
    DNS6(55, "dns6", MultiaddrValue.DOMAIN),
    /** A domain name whose {@code _dnsaddr} TXT records contain multiaddrs. */
    DNSADDR(56, "dnsaddr", MultiaddrValue.DOMAIN),
    /** An SCTP port. */
    SCTP(132, "sctp", MultiaddrValue.PORT),
    /** A UDP port. */
    UDP(273, "udp", MultiaddrValue.PORT),
    /** The obsolete webrtc-star transport. */
    P2P_WEBRTC_STAR(275, "p2p-webrtc-star", MultiaddrValue.NONE),
    /** The obsolete predecessor of {@link #WEBRTC_DIRECT}. */
    P2P_WEBRTC_DIRECT(276, "p2p-webrtc-direct", MultiaddrValue.NONE),
    /** The obsolete stardust transport. */
    P2P_STARDUST(277, "p2p-stardust", MultiaddrValue.NONE),
    /** WebRTC to a public server, without signalling. */
    WEBRTC_DIRECT(280, "webrtc-direct", MultiaddrValue.NONE),
    /** WebRTC with signalling through a relay. */
    WEBRTC(281, "webrtc", MultiaddrValue.NONE),
    /** A circuit through the relay that the preceding components address. */
    P2P_CIRCUIT(290, "p2p-circuit", MultiaddrValue.NONE),
    /** The UDP-based Data Transfer Protocol. */
    UDT(301, "udt", MultiaddrValue.NONE),
    /** The Micro Transport Protocol (uTP). */
    UTP(302, "utp", MultiaddrValue.NONE),
    /** The path of a Unix domain socket. The path extends to the end of the address, so no component can follow it. */
    UNIX(400, "unix", MultiaddrValue.PATH),
    /** A peer id. The former name {@code ipfs} is also accepted when parsing. */
    P2P(421, "p2p", MultiaddrValue.PEER_ID),
    /** HTTP over TLS, an older notation for {@code /tls/http}. */
    HTTPS(443, "https", MultiaddrValue.NONE),
    /** A Tor onion service of version 2, with its port. */
    ONION(444, "onion", MultiaddrValue.ONION2),
    /** A Tor onion service of version 3, with its port. */
    ONION3(445, "onion3", MultiaddrValue.ONION3),
    /** An I2P destination in base64. */
    GARLIC64(446, "garlic64", MultiaddrValue.GARLIC64),
    /** An I2P address in base32. */
    GARLIC32(447, "garlic32", MultiaddrValue.GARLIC32),
    /** TLS. */
    TLS(448, "tls", MultiaddrValue.NONE),
    /** The server name to send in the TLS handshake (Server Name Indication). */
    SNI(449, "sni", MultiaddrValue.DOMAIN),
    /** The Noise secure channel. */
    NOISE(454, "noise", MultiaddrValue.NONE),
    /** QUIC draft 29. The QUIC of RFC 9000 is {@link #QUIC_V1}. */
    QUIC(460, "quic", MultiaddrValue.NONE),
    /** QUIC version 1 (RFC 9000). */
    QUIC_V1(461, "quic-v1", MultiaddrValue.NONE),
    /** WebTransport. */
    WEBTRANSPORT(465, "webtransport", MultiaddrValue.NONE),
    /** The multihash of a server's certificate. */
    CERTHASH(466, "certhash", MultiaddrValue.HASH),
    /** WebSocket. */
    WS(477, "ws", MultiaddrValue.NONE),
    /** WebSocket over TLS, an older notation for {@code /tls/ws}. */
    WSS(478, "wss", MultiaddrValue.NONE),
    /** The obsolete websocket-star transport. */
    P2P_WEBSOCKET_STAR(479, "p2p-websocket-star", MultiaddrValue.NONE),
    /** HTTP. */
    HTTP(480, "http", MultiaddrValue.NONE),
    /** A percent-encoded HTTP path. */
    HTTP_PATH(481, "http-path", MultiaddrValue.PERCENT_CODED),
    /** An in-process address, given as an unsigned 64-bit number. */
    MEMORY(777, "memory", MultiaddrValue.NUMBER),
    /** The unencrypted plaintext 2.0 channel. */
    PLAINTEXTV2(7367777, "plaintextv2", MultiaddrValue.NONE);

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
    final MultiaddrValue value;

    MultiaddrProtocol(long code, String label, MultiaddrValue value) {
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
        return value != MultiaddrValue.NONE;
    }

    /** Returns the same name as {@link #label()}. */
    @Override
    public String toString() {
        return label;
    }
}
