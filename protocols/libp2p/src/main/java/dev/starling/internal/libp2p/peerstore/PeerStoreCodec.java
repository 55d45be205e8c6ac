package dev.starling.internal.libp2p.peerstore;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.libp2p.AddressKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes and decodes snapshots of the peer store in Protobuf wire format: {@code {1: version, 2: wall-clock time in
 * ms, 3: peer…}}. A peer is {@code {1: id, 2: reached, 3: ms since last seen, 4: address…, 5: key, 6: record, 7:
 * sequence number of the record, 8: agent, 9: protocol…, 10: latency in ns, 11: source network}}, and an address is
 * {@code {1: multiaddr, 2: kind, 3: ms left, 4: failures}}.
 *
 * <p>The decoder reads only what this class has written. The file has a checksum, so a snapshot that is invalid anyway
 * is rejected as a whole.
 */
final class PeerStoreCodec {
    private static final int VERSION = 1;
    /** The maximum duration, 73 years, which keeps sums from overflowing. */
    private static final long MS_MAX = Long.MAX_VALUE / (4 * MS);

    private static final int PEER_ID_BYTES_MAX = 64;
    private static final int RECORD_BYTES_MAX = 16 << 10;
    private static final int KEY_BYTES_MAX = 4 << 10;
    private static final AddressKind[] KINDS = AddressKind.values();

    private PeerStoreCodec() {}

    static Bytes encode(DefaultPeerBook book, long nowNs, long epochMs, int bytesMax) {
        ProtoWriter out = new ProtoWriter().varint(1, VERSION).varint(2, Math.max(0, epochMs));
        for (PeerEntry entry : book.byPriority()) {
            ProtoWriter peer = encode(entry, nowNs);
            if (out.length() + peer.length() + 8 > bytesMax) {
                break;
            }
            out.message(3, peer);
        }
        return out.toBytes();
    }

    private static ProtoWriter encode(PeerEntry entry, long nowNs) {
        ProtoWriter out = new ProtoWriter()
                .bytes(1, entry.peer.bytes())
                .bool(2, entry.reached)
                .varint(3, entry.connected ? 0 : Math.max(0, (nowNs - entry.seenNs) / MS));
        for (Map.Entry<Bytes, PeerEntry.AddressState> address : entry.ranked(nowNs)) {
            PeerEntry.AddressState known = address.getValue();
            out.message(
                    4,
                    new ProtoWriter()
                            .bytes(1, address.getKey())
                            .varint(2, known.kind.ordinal())
                            .varint(3, Math.max(0, (known.untilNs - nowNs) / MS))
                            .varint(4, known.failures));
        }
        if (!entry.key.isEmpty()) {
            out.bytes(5, entry.key);
        }
        if (!entry.record.isEmpty()) {
            out.bytes(6, entry.record);
        }
        if (entry.sequenced) {
            out.fixed64(7, entry.sequence);
        }
        if (!entry.agent.isEmpty()) {
            out.text(8, entry.agent);
        }
        entry.protocols.forEach(protocol -> out.text(9, protocol));
        if (entry.latencyNs > 0) {
            out.varint(10, entry.latencyNs);
        }
        entry.source.ifPresent(source -> out.bytes(11, source.toArray()));
        return out;
    }

    static List<PeerEntry> decode(Bytes snapshot, PeerBookConfig config, long nowNs, long epochMs) {
        Map<PeerId, PeerEntry> entries = new LinkedHashMap<>();
        ProtoReader in = ProtoReader.of(snapshot);
        long version = 0;
        long downtimeMs = 0;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> version = in.varint();
                case 2 -> {
                    long writtenMs = in.varint();
                    require(writtenMs >= 0, "the peer store snapshot has an invalid timestamp");
                    downtimeMs = Math.clamp(epochMs - writtenMs, 0, MS_MAX);
                }
                case 3 -> {
                    PeerEntry entry = new PeerReader(config, nowNs, downtimeMs).read(in.message());
                    require(
                            entries.size() < config.peersMax() || entries.containsKey(entry.peer),
                            "the peer store snapshot has too many peers");
                    entries.put(entry.peer, entry);
                }
                default ->
                    throw new IllegalArgumentException("the peer store snapshot has the unknown field " + in.field());
            }
            require(version == VERSION, "the peer store snapshot has version " + version + " instead of " + VERSION);
        }
        require(version == VERSION, "the peer store snapshot has no version");
        // A snapshot lists the most valuable peer first. The store evicts in insertion order, so the list is reversed.
        return new ArrayList<>(entries.values()).reversed();
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    private static long bounded(long number) {
        require(number >= 0 && number <= MS_MAX, "a number in the peer store snapshot is too large");
        return number;
    }

    /** Decodes one peer of a snapshot. */
    private record PeerReader(PeerBookConfig config, long nowNs, long downtimeMs) {
        PeerEntry read(ProtoReader in) {
            require(
                    in.next() && in.field() == 1,
                    "a peer entry in the peer store snapshot does not begin with the peer id");
            PeerEntry entry = new PeerEntry(PeerId.of(in.bytes(PEER_ID_BYTES_MAX)), Optional.empty(), nowNs);
            List<String> protocols = new ArrayList<>();
            while (in.next()) {
                switch (in.field()) {
                    case 2 -> entry.reached = in.bool();
                    case 3 -> entry.seenNs = nowNs - ns(downtimeMs + bounded(in.varint()));
                    case 4 -> address(in.message(), entry);
                    case 5 -> entry.key = PublicKey.of(in.bytes(KEY_BYTES_MAX)).encoded();
                    case 6 ->
                        entry.record =
                                SignedEnvelope.of(in.bytes(RECORD_BYTES_MAX)).encoded();
                    case 7 -> {
                        entry.sequence = in.fixed64();
                        entry.sequenced = true;
                    }
                    case 8 -> entry.agent = in.text(4 * DefaultPeerBook.AGENT_CHARS_MAX);
                    case 9 -> {
                        require(
                                protocols.size() < config.protocolsMax(),
                                "a peer in the peer store snapshot has too many protocols");
                        protocols.add(in.text(4 * DefaultPeerBook.PROTOCOL_CHARS_MAX));
                    }
                    case 10 -> entry.latencyNs = bounded(in.varint());
                    case 11 ->
                        entry.source = Optional.of(IpAddress.of(in.bytes(16).toArray()));
                    default ->
                        throw new IllegalArgumentException(
                                "a peer entry in the peer store snapshot has the unknown field " + in.field());
                }
            }
            entry.protocols(protocols, config.peerBytesMax());
            return entry;
        }

        private void address(ProtoReader in, PeerEntry entry) {
            Bytes address = Bytes.EMPTY;
            long kind = 0;
            long leftMs = 0;
            long failures = 0;
            while (in.next()) {
                switch (in.field()) {
                    case 1 ->
                        address = Multiaddr.of(in.bytes(Multiaddr.BYTES_MAX)).bytes();
                    case 2 -> kind = in.varint();
                    case 3 -> leftMs = bounded(in.varint());
                    case 4 -> failures = in.varint();
                    default ->
                        throw new IllegalArgumentException(
                                "an address entry in the peer store snapshot has the unknown field " + in.field());
                }
            }
            require(
                    !address.isEmpty() && kind >= 0 && kind < KINDS.length,
                    "an address in the peer store snapshot is incomplete");
            require(
                    failures >= 0 && failures < 1000,
                    "an address entry in the peer store snapshot has the invalid failure count " + failures);
            require(
                    entry.addresses.size() < config.addressesMax(),
                    "a peer in the peer store snapshot has too many addresses");
            if (leftMs > downtimeMs) {
                long untilNs = nowNs + ns(leftMs - downtimeMs);
                entry.addresses.put(address, new PeerEntry.AddressState(KINDS[(int) kind], untilNs, (int) failures));
            }
        }

        private static long ns(long ms) {
            return Math.min(ms, MS_MAX) * MS;
        }
    }
}
