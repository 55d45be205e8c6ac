package dev.starling.internal.host.libp2p.identify;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.identity.SignedEnvelope;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.libp2p.PeerRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * This host's identify information. Each remote peer receives only the addresses that it can use. It is written on the
 * host's event loop and read from any thread.
 */
public final class LocalIdentifyInfo {
    static final String PROTOCOL_VERSION = "ipfs/0.1.0";

    /** This leaves room for the protocol ids in an identify message of 4,096 bytes, which every implementation accepts. */
    private static final int ADDRESS_BYTES_MAX = 2560;

    /** The addresses and the signed record for one network scope. */
    private record Advertisement(List<Multiaddr> addresses, SignedEnvelope record) {}

    /** One version of the addresses. The subset for each network scope is signed on first use. */
    private final class AddressVersion {
        final List<Multiaddr> all;
        final long sequence;
        final Map<NetworkScope, Advertisement> advertisements = new ConcurrentHashMap<>(4);

        AddressVersion(List<Multiaddr> all, long sequence) {
            this.all = List.copyOf(all);
            this.sequence = sequence;
        }

        Advertisement to(NetworkScope audience) {
            return advertisements.computeIfAbsent(audience, scope -> {
                List<Multiaddr> useful = AddressSelection.fit(
                        all.stream().filter(scope::canUse).toList(), IdentifyMessage.ADDRESSES_MAX, ADDRESS_BYTES_MAX);
                return new Advertisement(useful, PeerRecord.seal(identity, sequence, useful));
            });
        }
    }

    private final Identity identity;
    private final String agent;
    private volatile AddressVersion addresses = new AddressVersion(List.of(), 0);
    private volatile List<String> protocols = List.of();
    private final AtomicInteger version = new AtomicInteger();

    public LocalIdentifyInfo(Identity identity, String agent) {
        this.identity = identity;
        this.agent = agent;
    }

    /** Returns a number that increases with each change. Read it before building a message. */
    public int version() {
        return version.get();
    }

    public String agent() {
        return agent;
    }

    public List<String> protocols() {
        return protocols;
    }

    /** Returns all addresses, regardless of scope. */
    public List<Multiaddr> addresses() {
        return addresses.all;
    }

    /** Returns the addresses to advertise to a peer with this remote address. */
    public List<Multiaddr> addressesFor(Multiaddr observed) {
        return addresses.to(NetworkScope.at(observed)).addresses();
    }

    /** Sets new addresses. Their record gets a higher sequence number than all earlier ones (RFC 0003). */
    public void addresses(List<Multiaddr> now, long epochMs) {
        addresses = new AddressVersion(now, Math.max(addresses.sequence + 1, epochMs));
        version.incrementAndGet();
    }

    /** Sets the protocol ids. An equal list causes no push, which would reveal that a hidden protocol has changed. */
    public void protocols(List<String> now) {
        if (!now.equals(protocols)) {
            protocols = List.copyOf(now);
            version.incrementAndGet();
        }
    }

    /** Returns the identify message for a connection with this remote address. */
    public IdentifyMessage message(Multiaddr observed) {
        return message(observed, List.of());
    }

    /** Like {@link #message(Multiaddr)}, with protocol ids that only this connection's peer may see. */
    public IdentifyMessage message(Multiaddr observed, List<String> restricted) {
        Advertisement advertisement = addresses.to(NetworkScope.at(observed));
        return new IdentifyMessage(
                Optional.of(PublicKey.ed25519(identity.publicKey())),
                advertisement.addresses(),
                restricted.isEmpty()
                        ? protocols
                        : Stream.concat(protocols.stream(), restricted.stream()).toList(),
                Optional.of(observed),
                Optional.of(PROTOCOL_VERSION),
                Optional.of(agent),
                Optional.of(advertisement.record()));
    }
}
