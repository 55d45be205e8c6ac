package dev.starling.internal.ipfs.bitswap;

import dev.starling.core.Env;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The client's state of one retrieval. */
final class SessionState {
    final long id;
    final long timeoutNs;
    /** All wants, oldest first. */
    final SequencedSet<PendingWant> wants = new LinkedHashSet<>();
    /** The wants that are not in flight, the most urgent first. */
    final SequencedSet<PendingWant> queue = new LinkedHashSet<>();
    /** The wants that no provider can serve, and about which all sources were therefore asked. */
    final Set<PendingWant> broadcast = new LinkedHashSet<>();
    /** The sources that have shown some of the content, each with its number of consecutive DONT_HAVEs. */
    final Map<SourceState, Integer> providers = new LinkedHashMap<>();

    /** The time of the last block, or at which the session got wants after having had none. */
    long blockNs;
    /** The last time at which a source with one of the session's requests was sending. */
    long receivingNs;

    /** The first provider that a search has named. */
    @Nullable
    String firstNamed;

    long searchNs = Env.NEVER;
    long searchIntervalNs;
    boolean hasSearched;

    SessionState(long id, long timeoutNs) {
        this.id = id;
        this.timeoutNs = timeoutNs;
    }
}
