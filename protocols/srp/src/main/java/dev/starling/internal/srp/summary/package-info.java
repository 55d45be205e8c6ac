/**
 * Cache summaries: hashes over sets of packet ids, with which two peers find the packets that one of them lacks
 * (docs/protocol/srp.md §8). {@link dev.starling.internal.srp.summary.SummaryTrie} stores the ids and their hashes,
 * {@link dev.starling.internal.srp.summary.CacheSummary} is one level of it on the wire, and
 * {@link dev.starling.internal.srp.summary.ComparisonState} tracks the progress of a comparison.
 */
@NullMarked
package dev.starling.internal.srp.summary;

import org.jspecify.annotations.NullMarked;
