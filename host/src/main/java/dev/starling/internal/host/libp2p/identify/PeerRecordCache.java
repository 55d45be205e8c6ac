package dev.starling.internal.host.libp2p.identify;

import dev.starling.identity.PublicKey;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.host.LruCache;
import dev.starling.libp2p.PeerRecord;

/**
 * A cache of the latest verified record of a few hundred peers. A peer that reconnects or pushes unchanged addresses sends the
 * same bytes, and verifying them is a tenth of the cost of a connection. This class is thread-safe.
 */
public final class PeerRecordCache {
    private static final int RECORDS_MAX = 256;
    /** Records with a longer payload are verified each time. */
    private static final int PAYLOAD_BYTES_MAX = 2048;

    private record Opened(SignedEnvelope envelope, PeerRecord record) {}

    private final LruCache<PublicKey, Opened> opened = new LruCache<>(RECORDS_MAX);

    /**
     * Verifies an envelope and returns its record, like {@link PeerRecord#open}.
     *
     * @throws IllegalArgumentException if the record is malformed or its signature is invalid
     */
    public PeerRecord open(SignedEnvelope envelope) {
        Opened known = opened.get(envelope.key());
        if (known != null && known.envelope().equals(envelope)) {
            return known.record();
        }
        PeerRecord record = PeerRecord.open(envelope);
        if (envelope.payload().length() <= PAYLOAD_BYTES_MAX) {
            opened.put(envelope.key(), new Opened(envelope, record));
        }
        return record;
    }
}
