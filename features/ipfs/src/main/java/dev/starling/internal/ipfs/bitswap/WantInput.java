package dev.starling.internal.ipfs.bitswap;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An input of the {@link WantMachine}. A source is a peer or an HTTP gateway, and is known by a name that the driver chooses. */
public sealed interface WantInput {
    /**
     * A block that a session needs.
     *
     * @param expectedBytes an estimate of its size, which counts against the source's window
     */
    record Wanted(Cid cid, int expectedBytes) {}

    /**
     * A block that has arrived.
     *
     * @param hash the hash that the driver has computed, or null if the hash function is not supported
     */
    record Arrived(@Nullable Multihash hash, int bytes) {}

    /** A source can take requests. */
    record SourceUp(String source) implements WantInput {}

    /** A source has gone, and has forgotten its wants. */
    record SourceDown(String source) implements WantInput {}

    /**
     * Starts a session, which is the retrieval of related blocks.
     *
     * @param timeoutNs the session is reported as stalled after it has waited this long for a block
     */
    record Open(long session, long timeoutNs) implements WantInput {}

    /** Adds wants to a session, the most urgent first. The driver bounds their number. */
    record Request(long session, List<Wanted> blocks) implements WantInput {}

    /** A DHT node or a router has named a source as a provider of a session's content. The source need not be up yet. */
    record Named(long session, String source) implements WantInput {}

    /** Withdraws all wants of a session, which keeps its providers. */
    record Clear(long session) implements WantInput {}

    /** Withdraws all wants of a session and ends it. */
    record Close(long session) implements WantInput {}

    /** A source has sent blocks or presences. */
    record Received(String source, List<Arrived> blocks, List<BitswapMessage.Presence> presences)
            implements WantInput {}

    /** A source is in the middle of sending a message. */
    record Receiving(String source) implements WantInput {}

    /** The deadline has been reached. */
    record Tick() implements WantInput {}
}
