package dev.starling.peer.journal;

import dev.starling.srp.SrpPacket;
import java.util.List;
import java.util.function.Consumer;

/** Implemented by stores whose disk can fail while they are loaded. What they could not read is not lost, and must not be taken for absent. */
public final class PartialLoad {
    private PartialLoad() {}

    /** A {@code PeerStore} that reads its packets again after a failure. */
    public interface OfPackets {
        /** Returns whether {@code load} has returned no packets because of a failure. */
        boolean hasLoadFailed();

        /** Sets the receiver of each later read. It runs on any thread, must not block, and can get packets that it already has. */
        void onLaterLoad(Consumer<List<SrpPacket>> receiver);
    }

    /** A {@code ProtocolStore} that continues without the content that it could not read. */
    public interface OfRecords {
        boolean isIncomplete();

        /** Returns whether the blob or some records were left out because they are damaged. */
        default boolean isDamaged() {
            return false;
        }
    }
}
