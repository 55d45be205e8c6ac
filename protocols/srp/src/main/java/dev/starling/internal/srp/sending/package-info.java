/**
 * The send path of a peer, which decides which datagrams may be sent and in which order (docs/protocol/srp.md §11 and
 * §16). This package deals with addresses and bytes, not with packets.
 *
 * <pre>
 *   DestinationFilter ──► AmplificationLimiter ──► SendQueue ──► socket
 *   (allowed addresses)   (allowed volume)         (order: one SendLane per SendClass)
 * </pre>
 *
 * <p>{@link dev.starling.internal.srp.sending.SeenPackets} detects duplicates, and
 * {@link dev.starling.internal.srp.sending.ReferencePeerQuota} tracks how many packets a reference peer still accepts.
 */
@NullMarked
package dev.starling.internal.srp.sending;

import org.jspecify.annotations.NullMarked;
