package dev.starling.webrtc;

import dev.starling.config.TurnCredentials;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.webrtc.loop.IceServers;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The settings of {@link WebRtc}. No STUN or TURN server is used unless it is named here. Not thread-safe. */
public final class WebRtcOptions {
    private static final Pattern NAME_AND_PORT = Pattern.compile("[^:/]*\\p{L}[^:/]*:[0-9]+");

    private final List<Multiaddr> stunServers = new ArrayList<>();
    private final List<IceServers.Turn> turnServers = new ArrayList<>();
    private boolean relayOnly;
    private boolean trustCandidates;
    private boolean forwardOffers;
    private IpAddress bind = IpAddress.ANY;
    private int directVersion = 1;
    private Duration connectTimeout = Duration.ofSeconds(30);

    WebRtcOptions() {}

    /**
     * Adds a STUN server, which reports this host's public address.
     *
     * @param address a host and a UDP port, such as {@code 192.0.2.7:3478} or {@code stun:example.org:3478}
     * @throws PeerException with {@code BAD_ADDRESS} for anything else
     */
    public WebRtcOptions stun(String address) {
        stunServers.add(server("stun:", address));
        return this;
    }

    /**
     * Adds a TURN server, which relays a connection if no direct path works. It also acts as a STUN server.
     *
     * @param address a host and a UDP port, such as {@code 192.0.2.7:3478} or {@code turn:example.org:3478}
     * @throws PeerException with {@code BAD_ADDRESS} for anything else
     */
    public WebRtcOptions turn(String address, String user, String password) {
        return turn(address, () -> Optional.of(new TurnCredentials(user, password)));
    }

    /**
     * Like {@link #turn(String, String, String)}, with credentials that expire.
     *
     * @param credentials called for each new connection, which does not use the server if the result is empty; it must not block
     */
    public WebRtcOptions turn(String address, Supplier<Optional<TurnCredentials>> credentials) {
        turnServers.add(new IceServers.Turn(server("turn:", address), credentials));
        return this;
    }

    private static Multiaddr server(String scheme, String address) {
        String bare = address.startsWith(scheme) ? address.substring(scheme.length()) : address;
        if (NAME_AND_PORT.matcher(bare).matches()) {
            var parts = Addresses.parseLibp2p(bare).components();
            return Multiaddr.parse("/dns/" + parts.getFirst().text() + "/udp/"
                    + parts.getLast().text());
        }
        return Multiaddr.of(Addresses.parseUdp(bare), "udp");
    }

    /** Sets whether only TURN is used, which hides this host's addresses from the remote peer. The default is false. */
    public WebRtcOptions relayOnly(boolean value) {
        relayOnly = value;
        return this;
    }

    /**
     * Sets whether signalled candidates may name loopback or private addresses and privileged ports. By default they
     * may not, so that a remote peer cannot direct packets to local services. A browser in the same network connects
     * either way, but two Starling peers in one private network need this on at least one side.
     */
    public WebRtcOptions trustCandidates(boolean value) {
        trustCandidates = value;
        return this;
    }

    /**
     * Sets the local IP address of signalled connections, each of which has a free UDP port of its own. The default is
     * {@code 0.0.0.0}, and {@code ::} adds IPv6. If the peer listens on only one IP address, and that reaches the STUN and TURN
     * servers, it replaces either wildcard.
     *
     * @throws IllegalArgumentException if the text is not an IP address
     */
    public WebRtcOptions bind(String ip) {
        bind = IpAddress.parse(ip);
        return this;
    }

    /**
     * Sets the version of webrtc-direct for dialing. The default is 1, which all servers accept. A listener always
     * accepts both.
     *
     * @throws IllegalArgumentException if the version is not 1 or 2
     */
    public WebRtcOptions directVersion(int version) {
        if (version != 1 && version != 2) {
            throw new IllegalArgumentException("the version of webrtc-direct must be 1 or 2, not " + version);
        }
        directVersion = version;
        return this;
    }

    /**
     * Sets how long a {@link PeerConnection} waits for the answer, and then how long it tries to connect. The default
     * is 30 seconds.
     *
     * @throws IllegalArgumentException unless the timeout is between one second and one day
     */
    public WebRtcOptions connectTimeout(Duration timeout) {
        if (timeout.toSeconds() < 1 || timeout.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("the connect timeout must be between 1 s and 1 day, not " + timeout);
        }
        connectTimeout = timeout;
        return this;
    }

    /**
     * Sets whether a webrtc-direct listener passes offers from web pages without libp2p to the connected peers that
     * serve {@code /starling/webrtc-offer/1.0.0}, as a seed does. The default is false.
     */
    public WebRtcOptions forwardOffers(boolean value) {
        forwardOffers = value;
        return this;
    }

    boolean forwardOffers() {
        return forwardOffers;
    }

    IceServers ice() {
        if (relayOnly && turnServers.isEmpty()) {
            throw new IllegalArgumentException("relayOnly needs a TURN server; add one with turn(…)");
        }
        Optional<IpAddress> reporter = trustCandidates ? Optional.empty() : PeerBook.UNKNOWN_SOURCE;
        return new IceServers(
                stunServers,
                turnServers,
                relayOnly,
                address -> PeerBook.acceptable(Multiaddr.of(address, "udp"), reporter));
    }

    IpAddress bind() {
        return bind;
    }

    int directVersion() {
        return directVersion;
    }

    Duration connectTimeout() {
        return connectTimeout;
    }
}
