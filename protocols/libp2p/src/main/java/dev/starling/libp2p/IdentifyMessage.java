package dev.starling.libp2p;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.PublicKey;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.libp2p.identify.AddressFieldReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A peer's description of itself (libp2p specs, identify): {@code {1: key, 2: listen addresses…, 3: protocols…, 4:
 * observed address, 5: protocol version, 6: agent, 8: signed peer record}}. In a push, an absent field means that its
 * value has not changed.
 *
 * @param key the sender's public key
 * @param listenAddresses the sender's listen addresses, without its peer id
 * @param protocols the protocols that the sender supports
 * @param observedAddress the recipient's address as the sender observes it
 * @param protocolVersion by convention {@code ipfs/0.1.0}
 * @param agentVersion the name and version of the sender's implementation
 * @param record the sender's signed peer record, which has not been verified yet
 */
public record IdentifyMessage(
        Optional<PublicKey> key,
        List<Multiaddr> listenAddresses,
        List<String> protocols,
        Optional<Multiaddr> observedAddress,
        Optional<String> protocolVersion,
        Optional<String> agentVersion,
        Optional<SignedEnvelope> record) {
    /** The protocol id for requesting the remote peer's information. */
    public static final String PROTOCOL = "/ipfs/id/1.0.0";

    /** The protocol id for pushing changes to the remote peer. */
    public static final String PUSH_PROTOCOL = "/ipfs/id/push/1.0.0";

    /** The maximum size of one message part that go-libp2p accepts, in bytes. */
    public static final int MESSAGE_BYTES_MAX = 8192;

    /** The maximum number of parts in one message. */
    public static final int PARTS_MAX = 10;

    /** The maximum number of addresses stored for a peer. */
    public static final int ADDRESSES_MAX = 64;

    /** The maximum number of protocols stored for a peer, as in go-libp2p. */
    public static final int PROTOCOLS_MAX = 1024;

    /** The maximum size of a stored protocol id, agent version or protocol version, in bytes. */
    public static final int TEXT_BYTES_MAX = 256;

    /** The message without any fields. */
    public static final IdentifyMessage EMPTY = new IdentifyMessage(
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    public IdentifyMessage {
        listenAddresses = List.copyOf(listenAddresses);
        protocols = List.copyOf(protocols);
    }

    /**
     * Decodes and merges the parts of a message. Peers split long messages, and later parts add to earlier ones.
     *
     * @throws IllegalArgumentException if a part is malformed, or exceeds a limit that no honest peer reaches
     */
    public static IdentifyMessage of(List<Bytes> parts) {
        if (parts.size() > PARTS_MAX) {
            throw new IllegalArgumentException(
                    "the identify message has " + parts.size() + " parts; the limit is " + PARTS_MAX);
        }
        Collector collector = new Collector();
        parts.forEach(part -> collector.read(ProtoReader.of(part)));
        return collector.message();
    }

    private static final class Collector {
        private Optional<PublicKey> key = Optional.empty();
        private final List<Multiaddr> listenAddresses = new ArrayList<>();
        private final List<String> protocols = new ArrayList<>();
        private Optional<Multiaddr> observedAddress = Optional.empty();
        private Optional<String> protocolVersion = Optional.empty();
        private Optional<String> agentVersion = Optional.empty();
        private Optional<SignedEnvelope> record = Optional.empty();

        void read(ProtoReader in) {
            while (in.next()) {
                switch (in.field()) {
                    case 1 -> key = tryDecode(in, PublicKey::of).or(() -> key);
                    case 2 -> AddressFieldReader.add(in, listenAddresses, ADDRESSES_MAX);
                    case 3 -> protocol(in.bytes(MESSAGE_BYTES_MAX));
                    case 4 -> {
                        List<Multiaddr> observed = new ArrayList<>();
                        AddressFieldReader.add(in, observed, 1);
                        observedAddress = observed.stream().findFirst();
                    }
                    case 5 -> protocolVersion = Optional.of(text(in.bytes(MESSAGE_BYTES_MAX)));
                    case 6 -> agentVersion = Optional.of(text(in.bytes(MESSAGE_BYTES_MAX)));
                    case 8 -> record = tryDecode(in, SignedEnvelope::of).or(() -> record);
                    default -> in.skip();
                }
            }
        }

        /**
         * Decodes a field, or returns empty if it is invalid. As in go-libp2p and rust-libp2p, the rest of the message
         * is still used.
         */
        private static <T> Optional<T> tryDecode(ProtoReader in, Function<Bytes, T> read) {
            Bytes binary = in.bytes(MESSAGE_BYTES_MAX);
            try {
                return Optional.of(read.apply(binary));
            } catch (IllegalArgumentException unreadable) {
                return Optional.empty();
            }
        }

        /** Adds a protocol id. An oversized id is skipped, because truncation would turn it into a different id. */
        private void protocol(Bytes id) {
            if (protocols.size() < PROTOCOLS_MAX && !id.isEmpty() && id.length() <= TEXT_BYTES_MAX) {
                protocols.add(id.text());
            }
        }

        private static String text(Bytes bytes) {
            return bytes.slice(0, Math.min(bytes.length(), TEXT_BYTES_MAX)).text();
        }

        IdentifyMessage message() {
            return new IdentifyMessage(
                    key, listenAddresses, protocols, observedAddress, protocolVersion, agentVersion, record);
        }
    }

    /**
     * Encodes the message in one or two parts. As in go-libp2p, the signed record goes into a second part if the first
     * would otherwise exceed {@code partBytesMax}.
     *
     * @param partBytesMax the size limit of a part; every implementation accepts 4096
     */
    public List<Bytes> encoded(int partBytesMax) {
        ProtoWriter out = new ProtoWriter();
        key.ifPresent(value -> out.bytes(1, value.encoded()));
        listenAddresses.forEach(address -> out.bytes(2, address.bytes()));
        protocols.forEach(protocol -> out.text(3, protocol));
        observedAddress.ifPresent(address -> out.bytes(4, address.bytes()));
        protocolVersion.ifPresent(text -> out.text(5, text));
        agentVersion.ifPresent(text -> out.text(6, text));
        if (record.isEmpty()) {
            return List.of(out.toBytes());
        }
        Bytes sealed = record.get().encoded();
        if (out.length() + sealed.length() + 4 <= partBytesMax) {
            return List.of(out.bytes(8, sealed).toBytes());
        }
        return List.of(out.toBytes(), new ProtoWriter().bytes(8, sealed).toBytes());
    }

    /** Returns this message updated with the fields of a push. */
    public IdentifyMessage updatedWith(IdentifyMessage push) {
        return new IdentifyMessage(
                push.key.or(() -> key),
                push.listenAddresses.isEmpty() ? listenAddresses : push.listenAddresses,
                push.protocols.isEmpty() ? protocols : push.protocols,
                push.observedAddress.or(() -> observedAddress),
                push.protocolVersion.or(() -> protocolVersion),
                push.agentVersion.or(() -> agentVersion),
                push.record.or(() -> record));
    }
}
