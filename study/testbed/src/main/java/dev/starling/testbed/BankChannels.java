package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.overlay.snapshot.SnapshotMessage;

/** The channels of a {@link BankPeer}. The methods are called under the bank's lock and must not block. */
interface BankChannels {
    /** Sends a message to a neighbour if a channel to it is open. */
    void send(Bytes to, SnapshotMessage message);

    /** Closes all channels. */
    void close();
}
