package dev.starling.peer.journal;

import dev.starling.core.Bytes;
import dev.starling.srp.SrpState;
import java.util.List;

/**
 * Receives stored content that a running service has missed because of a read error. The service registers it before its first write.
 * The store then reads again, and delays the replacement of the content until it has been merged.
 */
public interface LateLoad<T> {
    /**
     * Merges the content into the service's state. It is called at most once, on the store's thread, and must not block.
     *
     * @param merged must be run, on any thread, after the merged state has been passed to the store
     */
    void merge(T stored, Runnable merged);

    /** A {@code ProtocolStore} that reads again after a failure. */
    interface OfProtocol {
        void onLateBlob(LateLoad<Bytes> receiver);

        /** The receiver can get records that it already has. */
        void onLateRecords(LateLoad<List<Bytes>> receiver);
    }

    /** A {@code PeerStore} that reads the known peers again after a failure. */
    interface OfPeers {
        /** The state has no packets. */
        void onLatePeers(LateLoad<SrpState> receiver);

        void onLatePeerBook(LateLoad<Bytes> receiver);
    }
}
