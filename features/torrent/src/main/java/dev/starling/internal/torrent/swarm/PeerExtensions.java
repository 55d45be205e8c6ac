package dev.starling.internal.torrent.swarm;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Bencoded;
import dev.starling.internal.torrent.metainfo.PackedPeers;
import dev.starling.internal.torrent.wire.WireCodec;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The extension handshake (BEP 10) and peer exchange (BEP 11) with one peer. */
final class PeerExtensions {
    /** The local extension message ids. */
    static final int METADATA = 1;

    static final int PEX = 2;

    private static final int SEED = 0x02;
    private static final int REACHED = 0x10;

    private static final int VALUES_MAX = 1_000;
    private static final int PEX_PEERS_MAX = 50;
    private static final int REQUESTS_MAX = 500;

    /** Starling's own handshake key, which gives the longest block that it serves, in bytes. */
    private static final String BLOCK_MAX = "starling_block";

    // The values of the peer's handshake. A message id of 0 marks an unsupported extension.
    int metadataId;
    int pexId;
    int metadataBytes;
    int requestsMax = 250;
    long blockBytesMax = PiecePicker.BLOCK_BYTES;

    private final Set<Endpoint> pexAdvertised = new LinkedHashSet<>();
    private long nextPexNs = Long.MIN_VALUE;

    /** Returns whether to accept a PEX message now, and if so, refuses others for {@code gapNs}. */
    boolean admitPex(long nowNs, long gapNs) {
        boolean due = nowNs >= nextPexNs;
        nextPexNs = due ? nowNs + gapNs : nextPexNs;
        return due;
    }

    /** Encodes the local extension handshake. */
    static Bytes handshake(int metadataBytes, int port, boolean contacts) {
        Map<String, byte[]> kinds = new LinkedHashMap<>();
        kinds.put("ut_metadata", Bencode.number(METADATA));
        if (contacts) {
            kinds.put("ut_pex", Bencode.number(PEX));
        }
        Map<String, byte[]> all = new LinkedHashMap<>();
        all.put("m", Bencode.table(kinds));
        all.put("v", Bencode.text("Starling"));
        all.put("reqq", Bencode.number(REQUESTS_MAX));
        all.put(BLOCK_MAX, Bencode.number(WireCodec.LONG_BLOCK_BYTES));
        if (metadataBytes > 0) {
            all.put("metadata_size", Bencode.number(metadataBytes));
        }
        if (port > 0) {
            all.put("p", Bencode.number(port));
        }
        return Bytes.wrap(Bencode.table(all));
    }

    /**
     * Applies a peer's extension handshake. A repeated handshake changes only the keys that it contains.
     *
     * @return the peer's listening port, or 0 if it is unknown
     */
    int applyHandshake(Bytes body, int listenPort) {
        Bencoded fields = Bencoded.first(body.backingArray(), VALUES_MAX);
        Bencoded kinds = fields.get("m").orElse(fields);
        metadataId = (int) kinds.number("ut_metadata", metadataId) & 0xff;
        pexId = (int) kinds.number("ut_pex", pexId) & 0xff;
        metadataBytes = Math.clamp(fields.number("metadata_size", metadataBytes), 0, Integer.MAX_VALUE);
        requestsMax = Math.clamp(fields.number("reqq", requestsMax), 1, REQUESTS_MAX);
        blockBytesMax = fields.number(BLOCK_MAX, blockBytesMax);
        return Math.clamp(fields.number("p", listenPort), 0, 65_535);
    }

    /**
     * Encodes a PEX message with the peers that were added and dropped since the last one. Returns empty if nothing has
     * changed.
     */
    Optional<Bytes> pex(Collection<SwarmPeer> partners, int pieces) {
        List<Endpoint> added = new ArrayList<>();
        ByteArrayOutputStream flags = new ByteArrayOutputStream();
        ByteArrayOutputStream flagsV6 = new ByteArrayOutputStream();
        Set<Endpoint> now = new HashSet<>();
        for (SwarmPeer other : partners) {
            if (other.extensions != this && (other.dialed || other.listenPort != 0)) {
                now.add(other.address());
                if (added.size() < PEX_PEERS_MAX && pexAdvertised.add(other.address())) {
                    added.add(other.address());
                    (other.at.ip().v4() ? flags : flagsV6)
                            .write((other.isSeed(pieces) ? SEED : 0) | (other.dialed ? REACHED : 0));
                }
            }
        }
        List<Endpoint> dropped = pexAdvertised.stream()
                .filter(one -> !now.contains(one))
                .limit(PEX_PEERS_MAX)
                .toList();
        dropped.forEach(pexAdvertised::remove);
        if (added.isEmpty() && dropped.isEmpty()) {
            return Optional.empty();
        }
        Map<String, byte[]> all = new LinkedHashMap<>();
        all.put("added", Bencode.bytes(PackedPeers.pack(added, true)));
        all.put("added.f", Bencode.bytes(flags.toByteArray()));
        all.put("dropped", Bencode.bytes(PackedPeers.pack(dropped, true)));
        all.put("added6", Bencode.bytes(PackedPeers.pack(added, false)));
        all.put("added6.f", Bencode.bytes(flagsV6.toByteArray()));
        all.put("dropped6", Bencode.bytes(PackedPeers.pack(dropped, false)));
        return Optional.of(Bytes.wrap(Bencode.table(all)));
    }

    /** Returns the added peers of a PEX message. */
    static List<Endpoint> addedPeers(Bytes body) {
        Bencoded fields = Bencoded.first(body.backingArray(), VALUES_MAX);
        List<Endpoint> all = new ArrayList<>(PackedPeers.unpack(fields.bytes("added"), true, 2 * PEX_PEERS_MAX));
        all.addAll(PackedPeers.unpack(fields.bytes("added6"), false, 2 * PEX_PEERS_MAX));
        return all;
    }
}
