package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Precomputation;
import dev.starling.libp2p.GossipMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A received RPC between {@link GossipMachine#prepare} and {@link GossipMachine#receive}, while its signatures are verified. */
public final class PreparedRpc {
    /** The verification of a message, which all RPCs with an equal message share. */
    record Check(Bytes id, GossipMessage message, Precomputation<Boolean> valid) {}

    final PeerId from;
    final Bytes encoded;
    /** Null if the RPC has not been decoded. */
    final @Nullable Rpc decoded;

    final List<Check> checks = new ArrayList<>(1);

    PreparedRpc(PeerId from, Bytes encoded, @Nullable Rpc decoded) {
        this.from = from;
        this.encoded = encoded;
        this.decoded = decoded;
    }

    /** Returns the size of the RPC in bytes. */
    public int length() {
        return encoded.length();
    }

    /** Returns whether another thread has yet to verify one of its signatures. */
    public boolean isDelegated() {
        for (Check check : checks) {
            if (check.valid.isDelegated()) {
                return true;
            }
        }
        return false;
    }
}
