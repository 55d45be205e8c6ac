package dev.starling.internal.ipfs.bitswap;

import dev.starling.encoding.Cid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A block that at least one session needs. Sessions share it, because a server has only one wantlist entry for each block. */
final class PendingWant {
    /** The state of the want at one source. */
    enum Status {
        /** A want-have is unanswered. */
        PROBED,
        /** The source has answered HAVE. */
        HAS,
        /** A want-block is in flight. */
        REQUESTED,
        /** The source has answered DONT_HAVE, and remembers the want. */
        LACKS,
        /** The source did not answer a want-block in time. */
        ABANDONED
    }

    final Cid cid;
    final int expectedBytes;
    final List<SessionState> sessions = new ArrayList<>(1);
    final Map<SourceState, Status> statuses = new LinkedHashMap<>(2);

    /** The number of sources at which the want is {@link Status#REQUESTED}. */
    int requests;

    PendingWant(Cid cid, int expectedBytes) {
        this.cid = cid;
        this.expectedBytes = expectedBytes;
    }

    boolean mayRequestFrom(SourceState source) {
        Status status = statuses.get(source);
        return status == null || status == Status.PROBED || status == Status.HAS;
    }
}
