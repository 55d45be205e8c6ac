package dev.starling.internal.torrent.swarm;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Bencoded;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The metadata exchange (BEP 9). The whole info dictionary is fetched separately from each of a few peers, so that one
 * peer cannot corrupt the others' parts.
 */
final class MetadataExchange {
    private static final int PART_BYTES = 16 << 10;
    private static final int BYTES_MAX = 32 << 20;
    private static final int SOURCES_MAX = 3;
    /** The number of pipelined requests. Transmission flushes its output only every two seconds. */
    private static final int PIPELINE_DEPTH = 8;

    private static final int VALUES_MAX = 100;
    /** How many times the metadata is served to one peer. A response costs much more than a request. */
    private static final int TIMES_MAX = 3;

    /** The time after which a silent peer is replaced by another. */
    private static final long TIMEOUT_NS = 10 * SECOND;
    /** The delay before a peer that rejected or ignored a request is asked again. */
    private static final long RETRY_DELAY_NS = 60 * SECOND;

    private static final int REQUEST = 0;
    private static final int DATA = 1;
    private static final int REJECT = 2;

    private final Bytes infoHash;
    private @Nullable Bytes info;
    private final Map<Integer, Fetch> fetches = new HashMap<>();

    /** The download from one peer. Memory is allocated as data arrives, not by the announced length. */
    private static final class Fetch {
        final SwarmPeer from;
        final int bytes;
        final ByteArrayOutputStream all = new ByteArrayOutputStream();
        long untilNs;
        int asked;

        Fetch(SwarmPeer from, long nowNs) {
            this.from = from;
            bytes = from.extensions.metadataBytes;
            untilNs = nowNs + TIMEOUT_NS;
        }

        int parts() {
            return all.size() / PART_BYTES;
        }

        /** Returns the requests that fill the pipeline. */
        List<Bytes> nextRequests() {
            List<Bytes> requests = new ArrayList<>();
            while (asked < Math.min(parts() + PIPELINE_DEPTH, Math.ceilDiv(bytes, PART_BYTES))) {
                requests.add(message(REQUEST, asked++, Map.of()));
            }
            return requests;
        }
    }

    MetadataExchange(Bytes infoHash) {
        this.infoHash = infoHash;
    }

    void known(Bytes whole) {
        info = whole;
        fetches.clear();
    }

    /** Returns the metadata size to announce, or 0 while it is unknown. */
    int bytes() {
        return info == null ? 0 : info.length();
    }

    /**
     * Starts a download from a peer and returns the first requests. Returns none if the metadata is known or enough
     * peers are sending it.
     */
    List<Bytes> begin(SwarmPeer partner, long nowNs) {
        if (info != null
                || partner.extensions.metadataId == 0
                || partner.extensions.metadataBytes < 1
                || partner.extensions.metadataBytes > BYTES_MAX
                || fetches.size() >= SOURCES_MAX
                || partner.metadata.retryNs > nowNs
                || fetches.values().stream().anyMatch(one -> one.from.addressKey.equals(partner.addressKey))) {
            return List.of();
        }
        Fetch fetch = new Fetch(partner, nowNs);
        fetches.put(partner.peer, fetch);
        return fetch.nextRequests();
    }

    void leave(SwarmPeer partner) {
        fetches.remove(partner.peer);
    }

    /** Drops the downloads that have timed out. Called once per second. */
    void tick(long nowNs) {
        fetches.values().removeIf(fetch -> {
            boolean silent = fetch.untilNs <= nowNs;
            fetch.from.metadata.retryNs = silent ? nowNs + RETRY_DELAY_NS : fetch.from.metadata.retryNs;
            return silent;
        });
    }

    private static Bytes message(int type, int part, Map<String, byte[]> more) {
        Map<String, byte[]> all = new HashMap<>(more);
        all.put("msg_type", Bencode.number(type));
        all.put("piece", Bencode.number(part));
        return Bytes.wrap(Bencode.table(all));
    }

    /** The result of handling a message. */
    sealed interface Outcome {
        record Nothing() implements Outcome {}

        record Answer(List<Bytes> messages) implements Outcome {}

        record Whole(Bytes info) implements Outcome {}

        /** The peer sent data that does not match the info-hash. */
        record Wrong() implements Outcome {}
    }

    /**
     * Handles a ut_metadata message.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    Outcome received(SwarmPeer partner, Bytes body, long nowNs) {
        Bencoded message = Bencoded.first(body.backingArray(), VALUES_MAX);
        int part = (int) message.number("piece", -1);
        return switch ((int) message.number("msg_type", -1)) {
            case REQUEST -> new Outcome.Answer(List.of(answer(partner, part)));
            case DATA -> data(partner, part, body.slice(message.end(), body.length()), nowNs);
            case REJECT -> {
                fetches.remove(partner.peer);
                partner.metadata.retryNs = nowNs + RETRY_DELAY_NS;
                yield new Outcome.Nothing();
            }
            default -> new Outcome.Nothing();
        };
    }

    private Bytes answer(SwarmPeer to, int part) {
        Bytes whole = info;
        if (whole == null
                || part < 0
                || (long) part * PART_BYTES >= whole.length()
                || to.metadata.bytesSent >= TIMES_MAX * (long) whole.length()) {
            return message(REJECT, Math.max(0, part), Map.of());
        }
        int from = part * PART_BYTES;
        to.metadata.bytesSent += Math.min(PART_BYTES, whole.length() - from);
        return Bytes.concat(
                message(DATA, part, Map.of("total_size", Bencode.number(whole.length()))),
                whole.slice(from, Math.min(whole.length(), from + PART_BYTES)));
    }

    private Outcome data(SwarmPeer partner, int part, Bytes data, long nowNs) {
        Fetch fetch = fetches.get(partner.peer);
        if (fetch == null || part != fetch.parts()) {
            return new Outcome.Nothing();
        }
        if (data.length() != Math.min(PART_BYTES, fetch.bytes - fetch.all.size())) {
            return new Outcome.Wrong();
        }
        fetch.all.writeBytes(data.backingArray());
        fetch.untilNs = nowNs + TIMEOUT_NS;
        if (fetch.all.size() < fetch.bytes) {
            return new Outcome.Answer(fetch.nextRequests());
        }
        fetches.remove(partner.peer);
        byte[] all = fetch.all.toByteArray();
        boolean right = Bytes.wrap(Hashes.sha1(all)).equals(infoHash)
                || Bytes.wrap(Hashes.sha256(all)).slice(0, infoHash.length()).equals(infoHash);
        return right ? new Outcome.Whole(Bytes.wrap(all)) : new Outcome.Wrong();
    }

    /** The metadata that one peer has been sent, and the time from which it may be asked again. */
    static final class PeerQuota {
        private long bytesSent;
        private long retryNs = Long.MIN_VALUE;
    }
}
