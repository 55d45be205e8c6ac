package dev.starling.internal.ipfs.exchange;

import dev.starling.internal.ipfs.bitswap.BitswapMessage;
import dev.starling.internal.ipfs.bitswap.WantInput;
import java.util.ArrayList;
import java.util.List;

/**
 * The blocks and presences of one message, after hashing.
 *
 * @param input the client's view of the message
 * @param blocks the data, in the order of the input's blocks
 */
record Response(WantInput.Received input, List<BitswapMessage.Payload> blocks) {
    /** Hashes the blocks on the calling thread. */
    static Response hashed(
            String source, List<BitswapMessage.Payload> blocks, List<BitswapMessage.Presence> presences) {
        List<WantInput.Arrived> arrived = new ArrayList<>(blocks.size());
        for (BitswapMessage.Payload block : blocks) {
            arrived.add(new WantInput.Arrived(block.hash(), block.data().remaining()));
        }
        return new Response(new WantInput.Received(source, arrived, presences), blocks);
    }
}
