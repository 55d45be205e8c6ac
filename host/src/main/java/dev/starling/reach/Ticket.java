package dev.starling.reach;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multibase;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.host.bootstrap.TicketSearch;
import dev.starling.internal.host.libp2p.identify.AddressSelection;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A peer id with the addresses that are needed to reach the peer, as one checksummed word such as
 * {@code starlingaefcmab…}. A ticket is not a secret and grants no access. Its addresses are only hints: the connection
 * is authenticated by the peer id. Instances are immutable and thread-safe.
 *
 * <pre>{@code
 * String text = Ticket.of(server).toString();
 * Connection connection = Ticket.parse(text).connect(client, Duration.ofSeconds(30));
 * }</pre>
 */
public final class Ticket {
    /** The maximum number of addresses, and of bootstrap peers. */
    public static final int ADDRESSES_MAX = 16;

    private static final String PREFIX = "starling";
    private static final byte VERSION = 1;
    private static final int CHECKSUM_BYTES = 4;
    private static final int TEXT_CHARS_MAX = 65_536;
    /** A shorter word with the prefix is probably a name. The shortest ticket has 80 characters. */
    private static final int RECOGNIZED_CHARS = 41;

    private static final int PEER_ID = 1;
    private static final int ADDRESS = 2;
    private static final int BOOTSTRAP = 3;

    private final PeerId peerId;
    private final List<Multiaddr> addresses;
    private final List<Multiaddr> bootstrap;

    private Ticket(PeerId peerId, List<Multiaddr> addresses, List<Multiaddr> bootstrap) {
        this.peerId = peerId;
        this.addresses = addresses;
        this.bootstrap = bootstrap;
    }

    /**
     * Creates a ticket from the first {@link #ADDRESSES_MAX} distinct entries of each list.
     *
     * @param addresses the peer's own addresses, with or without its id at the end
     * @param bootstrap the addresses of relays or DHT nodes through which the peer can be found by its id
     * @throws PeerException with {@code BAD_ADDRESS} if one of {@code addresses} ends with another peer's id
     */
    public static Ticket of(PeerId peerId, List<Multiaddr> addresses, List<Multiaddr> bootstrap) {
        for (Multiaddr address : addresses) {
            if (!address.peerId().orElse(peerId).equals(peerId)) {
                throw new PeerException(
                        PeerException.Code.BAD_ADDRESS,
                        "the address " + address + " belongs to another peer than " + peerId + "; leave it out");
            }
        }
        List<Multiaddr> bare = addresses.stream()
                .flatMap(address -> address.withoutPeerId().stream())
                .toList();
        return new Ticket(peerId, limited(bare), limited(bootstrap));
    }

    /** Returns a ticket with a running peer's current addresses and its bootstrap peers. This method does not block. */
    public static Ticket of(Peer peer) {
        return of(
                peer.peerId(),
                AddressSelection.fit(peer.addresses(), ADDRESSES_MAX),
                ProtocolHost.of(peer).bootstrap());
    }

    private static List<Multiaddr> limited(List<Multiaddr> all) {
        return all.stream().distinct().limit(ADDRESSES_MAX).toList();
    }

    /** Returns whether a text begins like a ticket. {@link #parse} may still find it damaged. */
    public static boolean isTicket(String text) {
        String word = normalize(text);
        return word.startsWith(PREFIX) && word.length() >= RECOGNIZED_CHARS && !word.matches(".*[:/].*");
    }

    /** Removes what mail programs, terminals and QR scanners add: quotes, line breaks and capitals. */
    private static String normalize(String text) {
        return Texts.pasted(text).replaceAll("\\s", "").toLowerCase(Locale.ROOT);
    }

    /**
     * Parses a ticket, a peer id, or a multiaddr that ends with a peer id. White space and the case of a ticket's
     * letters are ignored.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the text has another form, or if the checksum is wrong
     */
    public static Ticket parse(String text) {
        if (isTicket(text)) {
            return decode(normalize(text));
        }
        String bare = Texts.pasted(text);
        try {
            Multiaddr address = Multiaddr.parse(bare.startsWith("/") ? bare : "/p2p/" + PeerId.parse(bare));
            PeerId id = address.peerId()
                    .orElseThrow(() -> new IllegalArgumentException("the address does not end with /p2p/ID"));
            return of(id, List.of(address), List.of());
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "\"" + bare + "\" is neither a ticket (starling…), nor a peer id (12D3Koo…), nor a multiaddr with a"
                            + " peer id: " + e.getMessage(),
                    e);
        }
    }

    private static Ticket decode(String word) {
        try {
            if (word.length() > TEXT_CHARS_MAX) {
                throw new IllegalArgumentException("too long");
            }
            byte[] all = Multibase.BASE32
                    .decodeDigits(word.substring(PREFIX.length()))
                    .toArray();
            byte[] signed = Arrays.copyOf(all, all.length - CHECKSUM_BYTES);
            if (!Arrays.equals(checksum(signed), Arrays.copyOfRange(all, signed.length, all.length))) {
                throw new IllegalArgumentException("wrong checksum");
            }
            if (signed[0] != VERSION) {
                throw new PeerException(
                        PeerException.Code.BAD_ADDRESS,
                        "the ticket has format " + (signed[0] & 0xff) + ", but this release reads only format "
                                + VERSION + "; upgrade Starling");
            }
            return read(ProtoReader.of(Arrays.copyOfRange(signed, 1, signed.length)));
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "the ticket " + word.substring(0, 16) + "…" + word.substring(word.length() - 8)
                            + " is incomplete or has a wrong character; copy it again",
                    e);
        }
    }

    private static Ticket read(ProtoReader in) {
        PeerId id = null;
        List<Multiaddr> addresses = new ArrayList<>();
        List<Multiaddr> bootstrap = new ArrayList<>();
        while (in.next()) {
            switch (in.field()) {
                case PEER_ID -> id = PeerId.of(in.bytes(Multiaddr.BYTES_MAX));
                case ADDRESS -> addIfKnown(addresses, in.bytes(Multiaddr.BYTES_MAX));
                case BOOTSTRAP -> addIfKnown(bootstrap, in.bytes(Multiaddr.BYTES_MAX));
                default -> in.skip();
            }
        }
        if (id == null) {
            throw new IllegalArgumentException("no peer id");
        }
        return of(id, addresses, bootstrap);
    }

    private static void addIfKnown(List<Multiaddr> list, Bytes encoded) {
        try {
            list.add(Multiaddr.of(encoded));
        } catch (IllegalArgumentException unknownTransport) {
            // The checksum is right, so a later release wrote this address, for a transport that this one cannot dial.
        }
    }

    private static byte[] checksum(byte[] content) {
        return Arrays.copyOf(Hashes.sha256(content), CHECKSUM_BYTES);
    }

    /** Returns the id of the peer. */
    public PeerId peerId() {
        return peerId;
    }

    /** Returns the peer's own addresses, without its id at the end. The list may be empty. */
    public List<Multiaddr> addresses() {
        return addresses;
    }

    /** Returns the relays and DHT nodes through which the peer can be found. The list may be empty. */
    public List<Multiaddr> bootstrap() {
        return bootstrap;
    }

    /**
     * Returns an existing connection to this ticket's peer, or blocks until a new one is established. It tries the
     * ticket's addresses, the relays among the ticket's bootstrap peers, and everything that
     * {@link Peer#connect(PeerId, Duration)} tries. To find the peer in a DHT, {@code from} must have joined it.
     *
     * @param from the local peer
     * @throws PeerException with the codes of {@link Peer#connect(List, Duration)}
     */
    public Connection connect(Peer from, Duration timeout) {
        Subscription hints = ProtocolHost.of(from).add(new TicketSearch(from, peerId, addresses, bootstrap, timeout));
        try (hints) {
            return from.connect(peerId, timeout);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Ticket ticket
                && peerId.equals(ticket.peerId)
                && addresses.equals(ticket.addresses)
                && bootstrap.equals(ticket.bootstrap);
    }

    @Override
    public int hashCode() {
        return Objects.hash(peerId, addresses, bootstrap);
    }

    /** Returns the text that {@link #parse} reads. It consists of lower-case letters and digits. */
    @Override
    public String toString() {
        ProtoWriter fields = new ProtoWriter().bytes(PEER_ID, peerId.bytes());
        addresses.forEach(address -> fields.bytes(ADDRESS, address.bytes()));
        bootstrap.forEach(address -> fields.bytes(BOOTSTRAP, address.bytes()));
        Bytes signed = Bytes.concat(Bytes.wrap(new byte[] {VERSION}), fields.toBytes());
        return PREFIX + Multibase.BASE32.encodeDigits(Bytes.concat(signed, Bytes.wrap(checksum(signed.toArray()))));
    }
}
