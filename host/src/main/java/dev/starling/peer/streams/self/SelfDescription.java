package dev.starling.peer.streams.self;

import dev.starling.encoding.Multiaddr;
import dev.starling.identify.IdentifyMessage;
import dev.starling.identify.PeerRecord;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.identity.SignedEnvelope;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** What this host says about itself: to each what they can use. On the home loop writes; read from any. */
public final class SelfDescription {
    static final String PROTOCOL_VERSION = "ipfs/0.1.0";

    /** What one audience is told. */
    private record Told(List<Multiaddr> addresses, SignedEnvelope record) {}

    /** A state of the addresses; each audience's part of it is signed when somebody first asks. */
    private final class Addresses {
        final List<Multiaddr> all;
        final long sequence;
        final Map<Audience, Told> told = new ConcurrentHashMap<>(4);

        Addresses(List<Multiaddr> all, long sequence) {
            this.all = List.copyOf(all);
            this.sequence = sequence;
        }

        Told to(Audience audience) {
            return told.computeIfAbsent(audience, them -> {
                List<Multiaddr> useful = all.stream().filter(them::canUse).toList();
                return new Told(useful, PeerRecord.seal(identity, sequence, useful));
            });
        }
    }

    private final Identity identity;
    private final String agent;
    private volatile Addresses addresses = new Addresses(List.of(), 0);
    private volatile List<String> protocols = List.of();
    private final AtomicInteger version = new AtomicInteger();

    public SelfDescription(Identity identity, String agent) {
        this.identity = identity;
        this.agent = agent;
    }

    /** Another number after each change; to be asked for before the message. */
    public int version() {
        return version.get();
    }

    public String agent() {
        return agent;
    }

    public List<String> protocols() {
        return protocols;
    }

    /** All, whoever can use them. */
    public List<Multiaddr> addresses() {
        return addresses.all;
    }

    /** What whoever is seen at this address is told. */
    public List<Multiaddr> addressesFor(Multiaddr observed) {
        return addresses.to(Audience.at(observed)).addresses();
    }

    /** Other addresses need another record; its number is later than every one before (RFC 0003). */
    public void addresses(List<Multiaddr> now, long epochMs) {
        addresses = new Addresses(now, Math.max(addresses.sequence + 1, epochMs));
        version.incrementAndGet();
    }

    public void protocols(List<String> now) {
        protocols = List.copyOf(now);
        version.incrementAndGet();
    }

    /** The message for one connection. */
    public IdentifyMessage message(Multiaddr observed) {
        Told told = addresses.to(Audience.at(observed));
        return new IdentifyMessage(
                Optional.of(PublicKey.ed25519(identity.publicKey())),
                told.addresses(),
                protocols,
                Optional.of(observed),
                Optional.of(PROTOCOL_VERSION),
                Optional.of(agent),
                Optional.of(told.record()));
    }
}
