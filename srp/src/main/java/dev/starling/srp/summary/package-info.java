/**
 * What a cache holds, in few bytes: hashes of sets of packet ids by which two peers find out what one of them lacks
 * (docs/protocol/srp.md §8). {@link dev.starling.srp.summary.SummaryTrie} keeps the ids and their hashes, {@link
 * dev.starling.srp.summary.CacheSummary} is one level of it on the wire, {@link dev.starling.srp.summary.Comparison} how far two peers
 * have come.
 */
@NullMarked
package dev.starling.srp.summary;

import org.jspecify.annotations.NullMarked;
