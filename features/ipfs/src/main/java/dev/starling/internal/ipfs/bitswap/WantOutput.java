package dev.starling.internal.ipfs.bitswap;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An output of the {@link WantMachine}. */
public sealed interface WantOutput {
    /** Sends wantlist entries to a source. */
    record Send(String source, List<BitswapMessage.Entry> entries) implements WantOutput {}

    /**
     * Passes a block of the current {@link WantInput.Received} to a session.
     *
     * @param index the position of the block in that input
     * @param providers the number of sources that the session downloads from
     */
    record Deliver(long session, Multihash hash, int index, int providers) implements WantOutput {}

    /**
     * Asks the driver to look for more providers.
     *
     * @param missing the session's oldest want if the session makes no progress, and otherwise null
     */
    record Search(long session, @Nullable Cid missing) implements WantOutput {}

    /**
     * A session has received nothing within its timeout, and its wants were withdrawn.
     *
     * @param missing its oldest want
     * @param lacking the sources that answered DONT_HAVE
     * @param silent the sources that did not answer, or did not send what they had announced
     * @param corrupt the sources that sent blocks with a wrong hash
     */
    record Stalled(long session, Cid missing, List<String> lacking, List<String> silent, List<String> corrupt)
            implements WantOutput {}

    /** Reports an event for the counters. */
    record Noticed(String source, Event event) implements WantOutput {}

    /** The events that are counted. */
    enum Event {
        /** A block had already arrived from another source, or was no longer wanted. */
        DUPLICATE,
        /** A block has a hash that was never requested. */
        CORRUPT,
        /** A source has lost its requests because it sent nothing. */
        SILENT,
        /** An overdue block was also requested from a faster source. */
        HEDGED,
        /** A source is no longer asked, because it has sent several corrupt blocks. */
        DISTRUSTED
    }
}
