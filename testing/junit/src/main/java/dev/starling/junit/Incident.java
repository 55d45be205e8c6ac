package dev.starling.junit;

import java.util.List;

/**
 * The pattern of faults that begin together. A run often repeats one pattern, with other victims and amounts.
 *
 * @param durationMs the duration of the faults, or their mean duration if they are staggered
 */
record Incident(List<FaultKind> kinds, Scope scope, long durationMs, Recovery recovery) {
    /** How several victims return. */
    enum Recovery {
        TOGETHER,
        STAGGERED,
        /**
         * One victim stays frozen for much longer, or until its next crash. A repetition then changes the set of live nodes, which
         * exposes whatever the previous set has not made durable.
         */
        WITH_STRAGGLER
    }

    /** The nodes that share the fate of the first victim. */
    enum Scope {
        ALONE,
        /** Some of the nodes that run the same program. */
        SOME_REPLICAS,
        /** All nodes that run the same program. */
        REPLICAS,
        SOME_NODES,
        ALL_NODES
    }
}
